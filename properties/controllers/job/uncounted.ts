/**
 * Checks which of the observed pods a Job adds to uncountedTerminatedPods: exactly the terminated ones, each under its
 * outcome. A failing Job also lists its running pods as failed. An Indexed Job records successes as indexes.
 *
 * Jobs with backoffLimitPerIndex are not checked, because a failed pod waits for its replacement there.
 * Source: pkg/controller/job/job_controller.go trackJobStatusAndRemoveFinalizers, v1.36.
 */
import { isIndexed } from "#model/controllers/job/laws.ts"
import { uncounted_max } from "#model/limits/controllers/job.ts"
import type { Job } from "#model/objects/job.ts"
import { isOver } from "#model/pod/phase.ts"
import { isFailing, isInRange, isTracked, uncountedOf } from "#properties/controllers/job/fields.ts"
import type { Observed } from "#properties/controllers/job/observed.ts"
import { ruleOf } from "#properties/controllers/job/outcome.ts"

/**
 * Checks the sync's first status write. `mayAct` is true if the expectations were satisfied; otherwise the Job may not
 * finish yet, and its running pods do not fail.
 */
export const wrongList = ({ job, finished, pods }: Observed, written: Job, mayAct: boolean): string | undefined => {
  if (job.spec.backoffLimitPerIndex !== undefined || pods.length >= uncounted_max
    || (isFailing(written) && !mayAct)) return undefined
  const running = isFailing(written) ? pods.filter((pod) => isTracked(pod) && !isOver(pod) && isInRange(job, pod)) : []
  const known = uncountedOf(job, "failed")
  const uidOf = ({ metadata }: Observed["pods"][number]): string => metadata.uid
  const wanted = {
    failed: new Set([...finished.failed, ...running].filter((pod) => ruleOf(job, pod)?.action !== "Ignore").map(uidOf)),
    succeeded: new Set(isIndexed(job) ? [] : finished.succeeded.map(uidOf).filter((uid) => !known.includes(uid)))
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
