/**
 * ttl-after-finished: deletes a Job and its pods once its ttlSecondsAfterFinished has passed.
 *
 * States: idle, kept, expiring (initial: idle). A Job's lifecycle is job.job.
 * Time:   ttlSecondsAfterFinished from the lastTransitionTime of Complete or Failed, on the leader's clock.
 * Errors: a failed deletion is retried; a Job whose TTL changed in the meantime is evaluated again.
 * Source: kubernetes.io, "Automatic Cleanup for Finished Jobs"; ttlafterfinished_controller.go, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isTrue } from "#model/api-server/status-laws.ts"
import { decisionChart } from "#model/decision-chart.ts"
import type { Job } from "#model/objects/job.ts"
import { millisOf } from "#model/objects/time.ts"
import type { Specification, Work } from "#model/specification.ts"

/** The wall-clock time at which the Job expires; undefined if it has not finished or has no TTL. */
export const expiresAt_ms = ({ spec, status }: Job): number | undefined => {
  const { ttlSecondsAfterFinished } = spec
  const end = (status.conditions ?? []).find(
    ({ type }) => (type === "Complete" || type === "Failed") && isTrue(status.conditions, type)
  )
  const finishedAt = end?.lastTransitionTime
  return ttlSecondsAfterFinished === undefined || finishedAt === undefined || finishedAt === null
    ? undefined
    : millisOf(finishedAt) + ttlSecondsAfterFinished * 1_000
}

export interface View {
  readonly job: Job
  readonly now_ms: number
}
export interface Write {
  readonly type: "job.deleted"
  readonly uid: string
}

const due = ({ job }: View): ReadonlyArray<Work<Write>> => {
  const from_ms = hasDeletionTimestamp(job) ? undefined : expiresAt_ms(job)
  if (from_ms === undefined) return []
  return [{ name: "deletion", write: "job.deleted", from_ms, detail: "it still exists, although its TTL has expired" }]
}

const chart = decisionChart<View, Write>({
  view: {
    job: "The Job. Before a deletion the controller reads it from the API server, since its TTL may have changed.",
    now_ms: "The Unix time on the controller's clock."
  },
  writes: { "job.deleted": "Deletes the Job in the foreground, with event.uid as a precondition." },
  work: { deletion: "From the expiry on, unless the Job has a deletionTimestamp." },
  terms: {
    "the expiry": `The lastTransitionTime of the true condition Complete or Failed, plus spec.ttlSecondsAfterFinished. A
      Job that lacks either has none.`
  },
  states: {
    expiring: {
      when: { requires: "the expiry exists", holds: ({ job }) => expiresAt_ms(job) !== undefined },
      description: "The Job has finished and has a TTL. The sync deletes it, or waits for the expiry.",
      allows: {
        "job.deleted": {
          deletesExpiredJob: {
            isSameJob: {
              requires: "event.uid is that of the Job",
              holds: ({ job }, { uid }) => uid === job.metadata.uid
            },
            hasExpired: {
              requires: "now_ms is not before the expiry",
              holds: ({ job, now_ms }) => now_ms >= expiresAt_ms(job)!
            }
          }
        }
      }
    },
    kept: { description: "The Job has not finished, or has no TTL. The sync writes nothing." }
  }
})

export const specification: Specification<View, Write> = { chart, due }
