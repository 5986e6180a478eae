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
 * Checks the sync's first status write. Unless `expectationsSatisfied`, the Job may not finish yet,
 * and its running pods do not fail.
 */
export const checkUncountedPods =
  ({ job, finished, pods }: Observed, written: Job, expectationsSatisfied: boolean): string | undefined => {
  if (job.spec.backoffLimitPerIndex !== undefined || pods.length >= uncounted_max
    || (isFailing(written) && !expectationsSatisfied)) return undefined
  const running = isFailing(written) ? pods.filter((pod) => isTracked(pod) && !isOver(pod) && isInRange(job, pod)) : []
  const listedAsFailed = uncountedOf(job, "failed")
  const uidOf = ({ metadata }: Observed["pods"][number]): string => metadata.uid
  const expected = {
    failed: new Set([...finished.failed, ...running].filter((pod) => ruleOf(job, pod)?.action !== "Ignore").map(uidOf)),
    succeeded: new Set(isIndexed(job) ? []
      : finished.succeeded.map(uidOf).filter((uid) => !listedAsFailed.includes(uid)))
  }
  for (const outcome of ["failed", "succeeded"] as const) {
    const before = uncountedOf(job, outcome)
    const added = uncountedOf(written, outcome).filter((uid) => !before.includes(uid))
    const missing = [...expected[outcome]].filter((uid) => !before.includes(uid) && !added.includes(uid))
    const mismatch = [...missing, ...added.filter((uid) => !expected[outcome].has(uid))][0]
    const pod = pods.find(({ metadata }) => metadata.uid === mismatch)
    if (mismatch !== undefined) {
      return `${missing.includes(mismatch) ? "leaves out" : "lists"} ${pod?.metadata.name ?? mismatch} `
        + `as ${outcome}; its phase was ${pod?.status.phase}`
    }
  }
  return undefined
}
