/**
 * ttl-after-finished: deletes a Job and its pods once its ttlSecondsAfterFinished has passed.
 *
 * States: those of the shared controller sync (model/controller.ts); a Job's lifecycle is job.job.
 * Time:   ttlSecondsAfterFinished from the lastTransitionTime of Complete or Failed, on the leader's clock.
 * Errors: a failed deletion is retried; a Job whose TTL changed in the meantime is evaluated again.
 * Source: kubernetes.io, "Automatic Cleanup for Finished Jobs"; ttlafterfinished_controller.go, v1.36.
 */
import { isTrue } from "#model/api-server/status-laws.ts"
import type { Job } from "#model/objects/job.ts"
import { millisOf } from "#model/objects/time.ts"

/** The wall-clock time at which the Job expires; undefined if it has not finished or has no TTL. */
export const expiresAt_ms = ({ spec, status }: Job): number | undefined => {
  const { ttlSecondsAfterFinished } = spec
  const end = (status.conditions ?? []).find(({ type }) =>
    (type === "Complete" || type === "Failed") && isTrue(status.conditions, type))
  const finishedAt = end?.lastTransitionTime
  return ttlSecondsAfterFinished === undefined || finishedAt === undefined || finishedAt === null ? undefined
    : millisOf(finishedAt) + ttlSecondsAfterFinished * 1_000
}
