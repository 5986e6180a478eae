/**
 * Checks which of the observed pods a Job adds to uncountedTerminatedPods: exactly the terminated ones, each under its
 * outcome. A failing Job also lists its running pods as failed. An Indexed Job records successes as indexes.
 *
 * Jobs with backoffLimitPerIndex are not checked, because a failed pod waits for its replacement there.
 * Source: pkg/controller/job/job_controller.go trackJobStatusAndRemoveFinalizers, v1.36.
 */
import { isIndexed } from "#model/controllers/job/laws.ts"
import type { Line } from "#model/events.ts"
import { uncounted_max } from "#model/limits/controllers/job.ts"
import type { Job } from "#model/objects/job.ts"
import { isOver } from "#model/pod/phase.ts"
import { ByActor } from "#properties/by-actor.ts"
import { wasLately } from "#properties/controller/recent.ts"
import { isFailing, isTracked, uncountedOf } from "#properties/controllers/job/fields.ts"
import { isAskedFor, type Sight } from "#properties/controllers/job/observed.ts"
import { ruleOf } from "#properties/controllers/job/outcome.ts"
import type { History } from "#properties/history.ts"
import { kept, type Said } from "#properties/property.ts"

/**
 * Checks the sync's first status write. `mayAct` is true if the expectations were satisfied; otherwise the Job may not
 * finish yet, and its running pods do not fail.
 */
export const wrongList = ({ job, news, pods }: Sight, written: Job, mayAct: boolean): string | undefined => {
  if (job.spec.backoffLimitPerIndex !== undefined || pods.length >= uncounted_max
    || (isFailing(written) && !mayAct)) return undefined
  const running = isFailing(written) ? pods.filter((pod) => isTracked(pod) && !isOver(pod) && isAskedFor(job, pod)) : []
  const known = uncountedOf(job, "failed")
  const uidOf = ({ metadata }: Sight["pods"][number]): string => metadata.uid
  const wanted = {
    failed: new Set([...news.failed, ...running].filter((pod) => ruleOf(job, pod)?.action !== "Ignore").map(uidOf)),
    succeeded: new Set(isIndexed(job) ? [] : news.succeeded.map(uidOf).filter((uid) => !known.includes(uid)))
  }
  for (const as of ["failed", "succeeded"] as const) {
    const before = uncountedOf(job, as)
    const fresh = uncountedOf(written, as).filter((uid) => !before.includes(uid))
    const missing = [...wanted[as]].filter((uid) => !before.includes(uid) && !fresh.includes(uid))
    const odd = [...missing, ...fresh.filter((uid) => !wanted[as].has(uid))][0]
    const pod = pods.find(({ metadata }) => metadata.uid === odd)
    if (odd !== undefined) {
      return `${missing.includes(odd) ? "leaves out" : "lists"} ${pod?.metadata.name ?? odd} as ${as}; its phase was `
        + `${pod?.status.phase}`
    }
  }
  return undefined
}

/**
 * Before any fault, the controller never writes an unchanged or invalid status. Exemption: suspending a Job may clear
 * its startTime, without which it cannot finish, and the Job may be resumed before the response arrives.
 */
export const saysNews = ({ calm, now }: History) => {
  /** By key: the revision at which its status was last written. */
  const written = new ByActor<number>()
  return ({ actor, at_ms, entity, event }: Line): Said => {
    if ((event.type !== "sync.wrote" && event.type !== "sync.failed") || event.resource !== "jobs"
      || event.subresource !== "status" || !entity.startsWith("job:") || !calm.isUntouched) return undefined
    if (event.type === "sync.failed") {
      const mayLackStart = wasLately(now.jobs, event.uid ?? "", at_ms, ({ spec }) => spec.suspend === true)
      return event.reason === "Invalid" && !mayLackStart ? `${entity}: its status was rejected as invalid` : undefined
    }
    const before = written.get(actor, entity)
    written.set(actor, entity, event.revision!)
    return before === event.revision ? `${entity}: its status was written without a change` : kept
  }
}
