/**
 * An Indexed Job has one pod per index at a time. The pod is annotated with its index and, under backoffLimitPerIndex,
 * with the index's failure count.
 * Source: kubernetes.io, "Jobs", sections "Completion mode", "Backoff limit per index"; pkg/controller/job
 * indexed_job_utils.go (firstPendingIndexes, getNewIndexFailureCounts), v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isIndexed } from "#model/controllers/job/laws.ts"
import { equal } from "#model/objects/equality.ts"
import type { Job } from "#model/objects/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive } from "#model/pod/phase.ts"
import { recentPodRevisions, recentVersions } from "#properties/controller/recent.ts"
import { unlessStale } from "#properties/controller/staleness.ts"
import { backOffAfter_ms, endOf_ms } from "#properties/controllers/job/back-off-record.ts"
import {
  failedCreation, indexesIn, indexAnnotation, indexOf, isExternallyManaged, isTracked, jobOf, numberOf
} from "#properties/controllers/job/fields.ts"
import { ruleOf } from "#properties/controllers/job/outcome.ts"
import { committed, type History } from "#properties/history.ts"
import { always, type Property } from "#properties/property.ts"

/** Describes what is wrong with the pod's index metadata, or returns undefined. */
export const checkIndex = (job: Job, pod: Pod): string | undefined => {
  const { metadata: { labels = {}, name }, spec } = pod
  const index = indexOf(pod)
  if (!isIndexed(job)) return index === undefined ? undefined : `has an index, but its Job is not Indexed`
  if (index === undefined) return `has no index`
  const hasCount = numberOf(pod, failuresAnnotation) !== undefined
  if (hasCount !== (job.spec.backoffLimitPerIndex !== undefined) || numberOf(pod, ignoredAnnotation) === 0) {
    return `has ${hasCount ? "unexpected" : "missing or invalid"} index failure count annotations`
  }
  return name.startsWith(`${job.metadata.name.slice(0, 40)}`) && name.includes(`-${index}-`)
    && labels[indexAnnotation] === `${index}` && spec.hostname === `${job.metadata.name}-${index}` ? undefined
    : `has index ${index}, but its name, label or hostname does not match`
}

/** Set under backoffLimitPerIndex; the second only if it is not zero. */
const failuresAnnotation = "batch.kubernetes.io/job-index-failure-count"
const ignoredAnnotation = "batch.kubernetes.io/job-index-ignored-failure-count"

interface Failures {
  readonly counted: number
  readonly ignored: number
}
const failuresOf = (pod: Pod): Failures => ({
  counted: numberOf(pod, failuresAnnotation) ?? 0,
  ignored: numberOf(pod, ignoredAnnotation) ?? 0
})
/** The index's failure counts once this pod has failed too. */
const failuresAfter = (job: Job, pod: Pod): Failures => {
  const { counted, ignored } = failuresOf(pod)
  return ruleOf(job, pod)?.action === "Ignore" ? { counted, ignored: ignored + 1 } : { counted: counted + 1, ignored }
}

/**
 * If several pods failed before the first lost its finalizer, the last one by its node's timestamps counts. With clock
 * skew that may be any of them (getPodsWithDelayedDeletionPerIndex).
 */
const checkFailureCounts = (
  job: Job, pod: Pod, before: ReadonlyArray<Pod>, doClocksAgree: boolean
): string | undefined => {
  const recorded = failuresOf(pod)
  const all = before.filter((one) => isTracked(one) && !isActive(one)).map((one) => failuresAfter(job, one))
  const most = Math.max(0, ...all.map(({ counted, ignored }) => counted + ignored))
  const { backoffLimitPerIndex = 0 } = job.spec
  if (recorded.counted > backoffLimitPerIndex) {
    return `was created after ${recorded.counted} index failures (limit ${backoffLimitPerIndex})`
  }
  const isRight = (recorded.counted + recorded.ignored === most || (!doClocksAgree && all.length > 0))
    && (all.length === 0 || all.some(({ counted, ignored }) =>
      counted === recorded.counted && ignored === recorded.ignored))
  return isRight ? undefined : `records ${recorded.counted} counted and `
    + `${recorded.ignored} ignored failures of its index, expected ${most} in total`
}

/**
 * A failed pod keeps its finalizer only until its replacement has inherited the failure count. Not checked on
 * recordings, which never prove that no fault occurred.
 */
const checkHeldFinalizers = (before: ReadonlyArray<Pod>, { faultFree }: History): string | undefined => {
  const held = before.filter(isTracked).length
  return held < 2 || !faultFree.isSinceStart || faultFree.since_ms === undefined ? undefined
    : `replaced ${held} pods that still had their finalizer, expected at most 1`
}

const timestampTolerance_ms = 1_000 // Whole seconds.
/**
 * An index backs off after a failure like a whole Job, even across a leader change, because its pods record the
 * failures. A deleted pod counts as failed from its deletion, before it terminates.
 */
const checkIndexBackoff = (
  job: Job, pod: Pod, before: ReadonlyArray<Pod>, { epoch_ms, faultFree, now }: History, at_ms: number
): string | undefined => {
  const { counted, ignored } = failuresOf(pod)
  const last = before.filter((one) => isTracked(one) && one.status.phase === "Failed" && !hasDeletionTimestamp(one)
    && equal(failuresAfter(job, one), { counted, ignored }))
  // If the kubelet was unreachable, container statuses may arrive after the pod has failed.
  const ends = last.flatMap(({ metadata: { uid } }) => now.pods.versions(uid)
    .flatMap(({ object }) => object?.status.phase === "Failed" ? [endOf_ms(object)] : []))
  const waited_ms = epoch_ms + at_ms - Math.min(...ends)
  return !faultFree.doClocksAgree || ends.length === 0
    || waited_ms + timestampTolerance_ms >= backOffAfter_ms(counted + ignored)
    ? undefined : `was created ${waited_ms} ms after failure ${counted + ignored} of its index`
}

/**
 * An index is completed only if one of its pods succeeded, and failed only if its last pod exceeded the limit or
 * matched a FailIndex rule. A pod that was observed terminating counts as failed, although it may then succeed or lose
 * its owner, possibly long before if the controller's cache is stale.
 */
const indexOutcome = always({
  id: "job.index-outcome-matches-pods",
  says: "an index of an Indexed Job is completed or failed only if its pods ended that way",
  trust: { taken: "that its sync is over 10 s old, which ends the check: a fault of the control plane, its client's "
    + "requests or another client's must explain the delay" },
  each: "jobs.updated", needs: ["pods", "leases", "times"],
  while: (job, { previous: { status } }) => isIndexed(job) && !isExternallyManaged(job)
    && (job.status.completedIndexes !== status.completedIndexes || job.status.failedIndexes !== status.failedIndexes),
  check: (job, context) => {
    const { at_ms, entity, history, line, previous } = context
    const { backoffLimitPerIndex = Infinity } = job.spec
    const hasSucceeded = ({ status }: Pod): boolean => status.phase === "Succeeded"
    const isLast = (pod: Pod): boolean => !isActive(pod) && !hasSucceeded(pod)
      && (ruleOf(job, pod)?.action === "FailIndex" || failuresAfter(job, pod).counted > backoffLimitPerIndex)
    const revisions = [...recentPodRevisions(history, committed(line, "jobs")!.revision, at_ms)]
    for (const [field, is] of [["completedIndexes", hasSucceeded], ["failedIndexes", isLast]] as const) {
      const before = indexesIn(previous.status[field])
      const wrong = indexesIn(job.status[field]).find((index) => !before.includes(index)
        && !revisions.some((revision) =>
          history.at(revision).pods.by("owner", entity).some((pod) => indexOf(pod) === index && is(pod))))
      if (wrong !== undefined) {
        return unlessStale(context, job, `has ${wrong} in its ${field}, but no pod of that index ended that way`)
      }
    }
    return true
  }
})

const checkCreation = (job: Job, pod: Pod, history: History): string | undefined => {
  const { at_ms, faultFree, now } = history
  const index = indexOf(pod)!
  const versions = recentVersions(now.jobs, job, at_ms)
  if (index >= Math.max(...versions.map(({ spec }) => spec.completions ?? 0))) {
    return `has index ${index}, but ${job.metadata.name} has ${job.spec.completions} completions`
  }
  // If completions were lowered and raised again, the index was forgotten and starts over.
  if (versions.every(({ status }) =>
    indexesIn(status.completedIndexes).includes(index) || indexesIn(status.failedIndexes).includes(index))) {
    return `was created for index ${index}, which has already finished`
  }
  const before = now.pods.by("owner", job.metadata.uid)
    .filter((one) => indexOf(one) === index && one.metadata.uid !== pod.metadata.uid)
  const duplicate = before.find(isActive)
  if (duplicate !== undefined) return `duplicates index ${index} of ${duplicate.metadata.name}`
  return job.spec.backoffLimitPerIndex === undefined ? undefined
    : checkFailureCounts(job, pod, before, faultFree.doClocksAgree)
      ?? checkIndexBackoff(job, pod, before, history, at_ms)
      ?? checkHeldFinalizers(before, history)
}

const onePodPerIndex = always({
  id: "job.one-pod-per-index",
  says: "an unfinished index of an Indexed Job gets one pod at a time, with the index's failure count and backoff",
  trust: { taken: "a failed creation, which its client must confirm; that its sync is over 10 s old, which ends the "
    + "check: a fault of the control plane, its client's requests or another client's must explain the delay" },
  each: "pods.created", needs: ["jobs", "leases", "times"],
  while: (pod, { history }) => jobOf(history, pod)?.spec.completionMode === "Indexed",
  check: (pod, context) => {
    const job = jobOf(context.history, pod)!
    const wrong = checkCreation(job, pod, context.history)
    return wrong && (failedCreation(context.history, job) ?? unlessStale(context, job, wrong))
  }
})

export const indexes: ReadonlyArray<Property> = [indexOutcome, onePodPerIndex]
