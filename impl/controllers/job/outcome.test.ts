import { expect, it } from "vitest"
import { outcomeOf } from "#impl/controllers/job/outcome.ts"
import { tallyOf } from "#impl/controllers/job/tally.ts"
import type { Job } from "#model/objects/job.ts"

it("a Job with activeDeadlineSeconds 0 fails in its first sync, before it creates a pod", () => {
  const reasonFor = (activeDeadlineSeconds: number) => {
    const job = { spec: { activeDeadlineSeconds, backoffLimit: 6, template: { spec: {} } }, status: {} } as Job
    return outcomeOf(job, tallyOf(job, []), 1_000_000_000)?.reason
  }
  expect(reasonFor(0)).toBe("DeadlineExceeded")
  expect(reasonFor(1)).toBeUndefined()
})
