/** Behaviours of Kubernetes that a user's scenario or property depends on. */
import { expect, it } from "vitest"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"

it.each(casesOf("fidelity"))("$name", async ({ args, codes, output }) => {
  const { status, stderr, stdout } = await inDirectory(copyOfCases("fidelity"), ...args)
  expect(stdout + stderr).toMatch(output)
  expect(codes).toContain(status)
})
