/** A user can see what a run did, whatever its verdict is. */
import { existsSync, rmSync } from "node:fs"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"

const directory = copyOfCases("inspection")
afterAll(() => rmSync(directory, { recursive: true }))

it.each(casesOf("inspection"))("$name", async ({ args, codes, output }) => {
  const { status, stderr, stdout } = await inDirectory(directory, ...args)
  expect(codes, stdout + stderr).toContain(status)
  expect(stdout + stderr).toMatch(output)
})

it("keeps the page of the last run that holds, and a trace that replays", async () => {
  const ran = await inDirectory(directory, "run", "not-reproduced.scenario.yaml", "--seeds", "2", "--json")
  const { page, trace, verdict } = JSON.parse(ran.stdout)
  expect([verdict, trace]).toEqual(["held", "plimsoll-out/not-reproduced-seed-2.ndjson"])
  expect(existsSync(join(directory, page))).toBe(true)
  expect(JSON.parse((await inDirectory(directory, "replay", trace, "--json")).stdout)).toMatchObject({ same: true })
})
