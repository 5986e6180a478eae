/** Properties of the TTL controller: a finished Job is kept for ttlSecondsAfterFinished and then deleted. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { expiresAt_ms } from "#model/controllers/ttl-after-finished.ts"
import type { Line } from "#model/events.ts"
import { keyIn } from "#properties/controller/description.ts"
import { clockSkew } from "#properties/exemptions.ts"
import { caughtUp_ms } from "#properties/history/bounds.ts"
import { always, leadsTo, needing, type Property, sometimes } from "#properties/property.ts"

const queue = "ttl_jobs_to_delete"
const isDeletion = ({ verb }: { readonly verb: string }, { entity }: Pick<Line, "entity">): boolean =>
  verb === "delete" && keyIn(queue, entity) !== undefined

export const properties: ReadonlyArray<Property> = [
  needing(["jobs", "times"], always({
    id: "ttl-after-finished.no-early-deletion",
    says: "the TTL controller deletes a finished Job no earlier than ttlSecondsAfterFinished allows",
    trust: { taken: "that it deleted: it must report every Job deletion for which its client receives a response" },
    each: "sync.wrote", while: isDeletion, unless: [clockSkew],
    check: ({ uid }, { at_ms, entity, history, now }) => {
      const job = now.jobs.versions(uid).findLast(({ object }) =>
        object !== undefined && !hasDeletionTimestamp(object))?.object
      if (job === undefined) return true
      const due_ms = expiresAt_ms(job)
      if (due_ms === undefined) return `deleted ${keyIn(queue, entity)}, which has not finished or has no TTL`
      return due_ms - history.epoch_ms <= at_ms
        || `deleted ${keyIn(queue, entity)} before its TTL expired at ${due_ms - history.epoch_ms} ms`
    }
  })),
  leadsTo({
    id: "ttl-after-finished.expired-job-deleted",
    says: "a finished Job is eventually deleted after its ttlSecondsAfterFinished have passed",
    each: "jobs", while: (job) => !hasDeletionTimestamp(job) && expiresAt_ms(job) !== undefined,
    restarts: (job, previous) => expiresAt_ms(job) !== expiresAt_ms(previous),
    from_ms: (job, { history }) => expiresAt_ms(job)! - history.epoch_ms,
    by: "controller-manager", queue, within_ms: caughtUp_ms, unless: [clockSkew],
    detail: (job, { history }) =>
      `it still exists, although its TTL expired at ${expiresAt_ms(job)! - history.epoch_ms} ms`
  }),
  sometimes({ id: "ttl-after-finished.job-deleted", says: "a finished Job is deleted because its TTL has expired",
    each: "sync.wrote", while: isDeletion })
]
