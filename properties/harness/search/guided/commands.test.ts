/** A step of a report that begins with "kubectl" is a command. */
import { rmSync } from "node:fs"
import { afterAll, expect, it } from "vitest"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"

const directory = copyOfCases("commands")
afterAll(() => rmSync(directory, { recursive: true }))

it.each(casesOf("commands"))("$name", async ({ args, codes, output }) => {
  const { status, stderr, stdout } = await inDirectory(directory, ...args)
  expect(codes, stdout + stderr).toContain(status)
  expect(stdout).toMatch(output)
  expect(stdout).toMatch(/Script +sh plimsoll-out\/\S+\.reproduction\/reproduce\.sh CONTEXT/)
})
