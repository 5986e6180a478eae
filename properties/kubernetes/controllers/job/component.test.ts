import { expect, it } from "vitest"
import { writesOf } from "#impl/controllers/job/writes.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { readSavedInput, runInputOf } from "#harness/saved/stored.ts"
import { run } from "#harness/run.ts"

it("the adoption of a failed pod adds exactly one failure to the back-off", () => {
  const file = "traces/regressions/job-adopts-its-failed-pod.json"
  const input = runInputOf(readSavedInput(file).input, file)
  const ofJobs = properties.filter(({ id }) => id.startsWith("job."))
  /** Two pods have failed before the adoption. */
  const violatedWith = (failures) => {
    const writes = (job, tally, backOff, now_ms) =>
      writesOf(job, tally, backOff.failures === 3 ? { ...backOff, failures } : backOff, now_ms)
    return run(input, { properties: ofJobs, parts: { job: { writes } } }).broken?.id
  }
  expect([2, 3, 4].map(violatedWith)).toEqual(["job.backoff-respected", undefined, "job.pods-managed-promptly"])
})
