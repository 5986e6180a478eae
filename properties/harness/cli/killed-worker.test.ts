import { expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { checkWithKilledWorker } from "#properties/testing/killed-worker.ts"

const check = async (signal, file) => {
  const { status, stderr, stdout } = await checkWithKilledWorker(
    { signal, task: 2 },
    "-f",
    packageFile(file),
    "--runs=60"
  )
  expect(stdout, stderr).not.toBe("")
  return { status, ...JSON.parse(stdout) }
}

it.each(["SIGKILL", "SIGTERM"])("check -f reports its finished runs after %s has ended a worker", async (signal) => {
  const { report, runs, status } = await check(signal, "examples/scenario/app.yaml")
  expect([status, report.sentence]).toEqual([5, expect.stringMatching(`^a worker .*${signal}`)])
  expect(runs).toBeGreaterThan(0)
})

it("a violation that was found before remains the verdict", async () => {
  const { report, status } = await check("SIGKILL", "traces/fixtures/cases/skipped-input/unschedulable.yaml")
  expect([status, report.findings[0].property]).toEqual([2, "app.pod-scheduled"])
  expect(report.undecided[0].message).toContain("SIGKILL")
})
