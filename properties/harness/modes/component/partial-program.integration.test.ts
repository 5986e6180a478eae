/** `check --without` in real time, with a small controller that takes an address and a token. */
import { rmSync } from "node:fs"
import { expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"

const controller = [process.execPath, packageFile("properties/testing/small-budget-controller.ts")]

const check = async (flags, ...bugs) => {
  const out = newDirectory()
  const words = ["--case", "budget-4bd32e", "--spec-url", "spec", "--out", out, ...flags]
  const result = await inProcess("check", ...words, "--", ...controller, "{server}", "{token}", "{ca}", ...bugs)
  rmSync(out, { recursive: true })
  return result
}

it("the report begins with the cases and the refused requests, and a finding has those of its object", async () => {
  const { status, stdout } = await check(["--without", "ttl-after-finished,disruption"], "no-rights")
  expect(status).toBe(2)
  expect(stdout).toMatch(/^Cases +0 of 1 case passed; 1 failed.*\nRefused +\d+ of the program's \d+ requests\n/m)
  expect(stdout).toMatch(/\n {2}Refused +\d+ × update poddisruptionbudgets\/status with 403 Forbidden: .*"nobody"/)
  expect(stdout).toContain("--without disruption,ttl-after-finished --case budget-4bd32e")
  expect(stdout).toMatch(/\n {2}Required +pdb\.status\/write: Write the status /)
  expect(stdout).toMatch(/\n {2}Read +components\/disruption\.html#pdb\.status\/write, /)
})

it("a program that lacks a waived field holds, and the report names the field", async () => {
  const waivers = ["generation-observed/status.observedGeneration", "status-matches-recent-pods/hasCounts"]
  const flags = ["--without", "disruption", ...waivers.flatMap((waiver) => ["--waive", `disruption.${waiver}`])]
  const { status, stdout } = await check(flags, "no-generation")
  expect(stdout).toContain("work on status.observedGeneration was left undone")
  expect(status).toBe(0)
})

it("a program that polls, and lists a resource that is not served, gets a verdict", async () => {
  const flags = ["--without", "disruption", "--waive", "disruption.status-matches-recent-pods/hasCounts"]
  const correct = await check(flags, "polls", "optional")
  expect([correct.status, correct.stdout]).toEqual([0, expect.stringContaining("1 of 1 case passed")])
  const wrong = await check(flags, "polls", "optional", "no-generation")
  expect(wrong.stdout).toContain("1 failed")
})
