/**
 * Which pods a Job creates, and how many. After a failure it may back off for 10 s, doubling with each further failure
 * up to ten minutes. A new leader has lost that state and acts sooner.
 * Source: kubernetes.io, "Jobs", pod backoff failure policy; pkg/controller/job/job_controller.go manageJob, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isNamedAfter } from "#model/controller.ts"
import { isFinished, isIndexed } from "#model/controllers/job/laws.ts"
import { keyOf } from "#model/kinds.ts"
import type { Job } from "#model/objects/job.ts"
import { isActive, isOver } from "#model/pod/phase.ts"
import { dependentHasOwner } from "#properties/controller/dependents.ts"
import { recentVersions } from "#properties/controller/recent.ts"
import {
  creationRejected, onRestrictions, recovery_ms, restrictingKinds, Restrictions
} from "#properties/controller/rejections.ts"
import { unlessStale } from "#properties/controller/staleness.ts"
import { unsatisfiedExpectations, PendingExpectations } from "#properties/controller/waiting.ts"
import { backOffAfter_ms } from "#properties/controllers/job/back-off-record.ts"
import {
  failedCreation, indexesIn, hasOutcomeCondition, isExternallyManaged, isTracked, jobOf, mostActive
} from "#properties/controllers/job/fields.ts"
import { checkIndex } from "#properties/controllers/job/indexes.ts"
import { missingFromTemplate } from "#properties/controllers/job/template.ts"
import { clockSkew } from "#properties/exemptions.ts"
import { caughtUp_ms, slow } from "#properties/history/bounds.ts"
import { always, type Context, leadsTo, type Property, withTraits } from "#properties/property.ts"

const podHasOwner = withTraits(dependentHasOwner({
  id: "job.pod-has-owner-and-finalizer",
  says: "a Job's pod is created for an existing Job, matches its template and has the job-tracking finalizer",
  invariants: [81, 88], of: "jobs", owns: "pods",
  check: (pod, job, context) => {
    const { labels = {} } = pod.metadata
    if (!isIndexed(job) && !isNamedAfter(job, pod)) return `is not named after its Job ${job.metadata.name}`
    if (!isTracked(pod)) return "lacks the job-tracking finalizer"
    const [uid, name] = [labels["batch.kubernetes.io/controller-uid"], labels["batch.kubernetes.io/job-name"]]
    if (job.spec.manualSelector !== true && (uid !== job.metadata.uid || name !== job.metadata.name)) {
      return `is labelled for the Job ${name} (${uid}), expected ${job.metadata.name} (${job.metadata.uid})`
    }
    // A suspended Job's template may change.
    const missingPart = missingFromTemplate(pod, job)
    return checkIndex(job, pod) ?? (missingPart === undefined
      || recentVersions(context.now.jobs, job, context.at_ms).some((one) => missingFromTemplate(pod, one) === undefined)
      || unlessStale(context, job, `lacks ${missingPart} of its Job's template`))
  }
}), {
  trust: { taken: "that its sync is over 10 s old, which ends the check: a fault of the control plane, its client's "
    + "requests or another client's must explain the delay" }
})

const noExcess = always({
  id: "job.no-excess-active-pods", says: "the Job controller creates no more active pods than the Job requests",
  trust: { taken: "an unknown outcome, which its client must confirm; that its sync is over 10 s old, which ends "
    + "the check: a fault of the control plane, its client's requests or another client's must explain the delay" },
  each: "pods.created", needs: ["jobs", "leases", "times"],
  while: (pod, { history }) => jobOf(history, pod) !== undefined,
  check: (pod, context) => {
    const { at_ms, history, now } = context
    const job = jobOf(history, pod)!
    const active = now.pods.by("owner", job.metadata.uid).filter(isActive).length
    const most = Math.max(...recentVersions(now.jobs, job, at_ms)
      .map((one) => one.spec.suspend === true || isFinished(one) ? 0 : mostActive(one)))
    return active <= most || (failedCreation(history, job, "unknown")
      ?? unlessStale(context, job, `is active pod ${active} of ${keyOf(job)}, expected at most ${most}`))
  }
})

/** The desired number of pods; 0 if the Job is not running or has another manager. */
const desiredOf = (job: Job): number => {
  const { completions, parallelism, suspend } = job.spec
  const { completedIndexes, failedIndexes, succeeded = 0 } = job.status
  if (hasDeletionTimestamp(job) || suspend || hasOutcomeCondition(job) || isFinished(job)
    || isExternallyManaged(job)) return 0
  if (completions === undefined) return succeeded > 0 ? 0 : parallelism
  const done = isIndexed(job) ? indexesIn(completedIndexes).length + indexesIn(failedIndexes).length : succeeded
  return Math.min(parallelism, completions - done)
}
/** Includes terminating pods: the Job may wait for them before it replaces them. */
const unfinished = ({ metadata }: Job, { now }: Context): number =>
  now.pods.by("owner", metadata.uid).filter((pod) => !isOver(pod)).length
/** When each of the Job's pods failed. Failures that a policy ignores appear in no count, but cause a backoff too. */
const failures_ms = ({ metadata }: Job, { now }: Context): ReadonlyArray<number> =>
  [...now.pods.changedBy("owner", metadata.uid, 0)]
    .flatMap((uid) => now.pods.versions(uid).find(({ object }) => object?.status.phase === "Failed")?.at_ms ?? [])
const failuresOf = (job: Job, context: Context): number =>
  Math.max(job.status.failed ?? 0, failures_ms(job, context).length)

const missingPodsCreated = leadsTo({
  id: "job.missing-pods-created", says: "a Job with too few pods eventually gets them once its backoff has passed",
  trust: { taken: "that it awaits its writes, had a stale cache or got a conflict: compared with its informers and "
    + "its client" },
  invariants: [79], each: "jobs", optional: restrictingKinds, uses: [Restrictions, PendingExpectations],
  while: (job, context) => unfinished(job, context) < desiredOf(job),
  restarts: (job, previous) => job.status.failed !== previous.status.failed,
  related: { ...onRestrictions("jobs"), pods: (pod, { history }) => [jobOf(history, pod)] },
  by: "controller-manager", reads: ["jobs", "pods"], queue: "job",
  from_ms: (job, context) => Math.max(...failures_ms(job, context)),
  within_ms: (job, context) =>
    caughtUp_ms + slow(backOffAfter_ms(failuresOf(job, context))) + recovery_ms(context.history, job, "job"),
  unless: [creationRejected, unsatisfiedExpectations("job"),
    // The backoff counts from timestamps, so clock skew can extend it by that skew.
    { ...clockSkew, when: (job, context) => clockSkew.when(job, context) && failuresOf(job, context) > 0 }],
  detail: (job, context) => `it has ${unfinished(job, context)} unfinished pods, expected ${desiredOf(job)}`
})

export const creation: ReadonlyArray<Property> = [podHasOwner, noExcess, missingPodsCreated]
