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
type Own = Pick<Parts, "live">

const finish = ({ status }: Job) => status.conditions?.find(({ status: is, type }) =>
  is === "True" && (type === "Complete" || type === "Failed"))

/** Time until the Job expires. Undefined if it has no TTL, is unfinished or is already terminating. */
const left_ms = (job: Job, wall_ms: number): number | undefined => {
  const { metadata: { deletionTimestamp }, spec: { ttlSecondsAfterFinished } } = job
  const end = finish(job)
  if (ttlSecondsAfterFinished === undefined || deletionTimestamp !== undefined || end === undefined) return undefined
  return millisOf(end.lastTransitionTime!) + ttlSecondsAfterFinished * 1_000 - wall_ms
}

const act = (
  sync: Sync<"jobs">, { object, parts, wall_ms }: Seen<"jobs", never, Own>, on: Services
): Effect.Effect<number | undefined, ApiError> => Effect.gen(function*() {
  const cached_ms = left_ms(object, wall_ms)
  if (cached_ms === undefined || cached_ms > 0) return cached_ms
  sync.begin()
  const job = yield* parts.live(on, object)
  const now_ms = job === undefined ? undefined : left_ms(job, on.process.wall_ms())
  if (now_ms === undefined || now_ms > 0) return now_ms
  const { name, namespace = "", uid } = job!.metadata
  sync.plan([], false, true)
  yield* sync.write({ verb: "delete", resource: "jobs", uid }, on.client.delete("jobs", namespace, name,
    { preconditions: { uid }, propagationPolicy: "Foreground" }))
  return undefined
})

export const controller = make<"jobs", never, Own>("ttl-after-finished-controller", {
  queue: "ttl_jobs_to_delete", of: "jobs", workers,
  parts: {
    live: ({ client }, { metadata: { name, namespace = "" } }) =>
      Effect.catchTag(client.get("jobs", namespace, name), "NotFound", () => Effect.succeed(undefined))
  },
  wakes: (job) => job.metadata.deletionTimestamp === undefined && job.spec.ttlSecondsAfterFinished !== undefined
    && finish(job) !== undefined, act
})
