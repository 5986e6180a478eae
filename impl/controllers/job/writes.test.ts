import { expect, it } from "vitest"
import { tallyOf } from "#impl/controllers/job/tally.ts"
import { writesOf } from "#impl/controllers/job/writes.ts"
import type { Job } from "#model/objects/job.ts"

it("a Job in back-off syncs again when the back-off ends, but no sooner than after a second", () => {
  const job = { metadata: {}, spec: { parallelism: 1, completions: 1 }, status: {} } as Job
  const waitAt = (now_ms: number) => writesOf(job, tallyOf(job, []), { failures: 1, last_ms: 0 }, now_ms).wait_ms
  expect(waitAt(4_000)).toBe(6_000)
  expect(waitAt(9_900)).toBe(1_000)
})
