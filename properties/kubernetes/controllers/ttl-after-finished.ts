/** Properties of the TTL controller: a finished Job is kept for ttlSecondsAfterFinished and then deleted. */
import { specification, type View, type Write } from "#model/controllers/ttl-after-finished.ts"
import { keyOf } from "#model/kinds.ts"
import type { Job } from "#model/objects/job.ts"
import { beginsDeletion, isOnlyForItself, writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { keyIn } from "#properties/kubernetes/controller/description.ts"
import { type Property, sometimes } from "#properties/framework/property.ts"
import { cachedComponent, liveIn } from "#properties/framework/specification/cached.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"

const queue = "ttl_jobs_to_delete"

const ttlController = cachedComponent<View, Write>({
  name: "the TTL controller",
  part: "ttl-after-finished-controller",
  queues: [queue],
  of: "jobs",
  reads: ["jobs"],
  liveReads: ["jobs"],
  reaction_ms: 0,
  specification,
  viewOf: (caches, job: Job, origin) => ({
    job: liveIn(caches, origin, "jobs", keyOf(job)) ?? job,
    now_ms: origin.now_ms
  }),
  writeOf: ({ line }, history) =>
    beginsDeletion(history, line) ? { type: "job.deleted", uid: line.entity } : undefined,
  madeFor: (_, { line, object }, history) => (isOnlyForItself(history, line, object) ? keyOf(object) : undefined)
})

export const properties: ReadonlyArray<Property> = [
  allowed(ttlController, {
    id: "ttl-after-finished.no-early-deletion",
    says: "the TTL controller deletes a finished Job no earlier than ttlSecondsAfterFinished allows",
    needs: [writersAndFaults],
    conditions: { "job.deleted": "all" }
  }),
  prompt(ttlController, {
    id: "ttl-after-finished.expired-job-deleted",
    says: "a finished Job is deleted within seconds after its ttlSecondsAfterFinished have passed",
    work: { deletion: "job.deleted" }
  }),
  settled(ttlController, {
    id: "ttl-after-finished.converges",
    says: "at quiescence no finished Job has outlived its ttlSecondsAfterFinished",
    needs: [writersAndFaults]
  }),
  sometimes({
    id: "ttl-after-finished.job-deleted",
    says: "a finished Job is deleted because its TTL has expired",
    each: "sync.wrote",
    while: ({ verb }, { entity }) => verb === "delete" && keyIn(queue, entity) !== undefined
  })
]
