/**
 * ttl-after-finished: deletes a Job when its ttlSecondsAfterFinished has run out. Spec:
 * model/controllers/ttl-after-finished.ts.
 *
 * Source: pkg/controller/ttlafterfinished/ttlafterfinished_controller.go processJob, v1.36.
 */
import { Effect } from "effect"
import type { ApiError } from "#impl/client/errors.ts"
import { controller as make, type Seen, type Services } from "#impl/controller.ts"
import type * as framework from "#impl/controller.ts"
import type { Sync } from "#impl/controller/sync.ts"
import { workers } from "#model/limits/controllers/ttl-after-finished.ts"
import type { Job } from "#model/objects/job.ts"
import { millisOf } from "#model/objects/time.ts"

export interface Parts extends framework.Parts {
  /** Reads the live Job, since its TTL may have been extended after the cached version. */
  readonly live: (on: Services, cached: Job) => Effect.Effect<Job | undefined, ApiError>
}
type OwnParts = Pick<Parts, "live">

const finishedCondition = ({ status }: Job) => status.conditions?.find(({ status: is, type }) =>
  is === "True" && (type === "Complete" || type === "Failed"))

/** Time until the Job expires. Undefined if it has no TTL or no finish time, or is already terminating. */
const ttlRemaining_ms = (job: Job, wall_ms: number): number | undefined => {
  const { metadata: { deletionTimestamp }, spec: { ttlSecondsAfterFinished } } = job
  const finishedAt = finishedCondition(job)?.lastTransitionTime
  if (ttlSecondsAfterFinished === undefined || deletionTimestamp !== undefined || !finishedAt) return undefined
  return millisOf(finishedAt) + ttlSecondsAfterFinished * 1_000 - wall_ms
}

const act = (
  sync: Sync<"jobs">, { object, parts, wall_ms }: Seen<"jobs", never, OwnParts>, on: Services
): Effect.Effect<number | undefined, ApiError> => Effect.gen(function*() {
  const cachedRemaining_ms = ttlRemaining_ms(object, wall_ms)
  if (cachedRemaining_ms === undefined || cachedRemaining_ms > 0) return cachedRemaining_ms
  sync.begin()
  const job = yield* parts.live(on, object)
  const liveRemaining_ms = job === undefined ? undefined : ttlRemaining_ms(job, on.process.wall_ms())
  if (liveRemaining_ms === undefined || liveRemaining_ms > 0) return liveRemaining_ms
  const { name, namespace = "", uid } = job!.metadata
  sync.plan([], false, true)
  yield* sync.write({ verb: "delete", resource: "jobs", uid }, on.client.delete("jobs", namespace, name,
    { preconditions: { uid }, propagationPolicy: "Foreground" }))
  return undefined
})

export const controller = make<"jobs", never, OwnParts>("ttl-after-finished-controller", {
  queue: "ttl_jobs_to_delete", of: "jobs", workers,
  parts: {
    live: ({ client }, { metadata: { name, namespace = "" } }) =>
      Effect.catchTag(client.get("jobs", namespace, name), "NotFound", () => Effect.succeed(undefined))
  },
  wakes: (job) => job.metadata.deletionTimestamp === undefined && job.spec.ttlSecondsAfterFinished !== undefined
    && finishedCondition(job) !== undefined, act
})
