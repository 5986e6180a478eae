/** The rows of traces/fixtures/cases/operators. */
import { rmSync } from "node:fs"
import { afterAll, expect, it } from "vitest"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"

const directory = copyOfCases("operators")
afterAll(() => rmSync(directory, { recursive: true }))

it.each(casesOf("operators"))("$name", async ({ args, codes, output }) => {
  const { status, stderr, stdout } = await inDirectory(directory, ...args)
  expect(stdout + stderr).toMatch(output)
  expect(codes).toContain(status)
})
