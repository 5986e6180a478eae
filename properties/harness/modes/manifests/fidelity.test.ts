/** Behaviours of Kubernetes that a user's scenario or property depends on. */
import { describe, expect, it } from "vitest"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"

describe.each(["fidelity", "real-runs"])("%s", (table) => {
  it.each(casesOf(table))("$name", async ({ args, codes, output }) => {
    const { status, stderr, stdout } = await inDirectory(copyOfCases(table), ...args)
    expect(stdout + stderr).toMatch(output)
    expect(codes).toContain(status)
  })
})
