/**
 * An Indexed Job has one pod per index at a time. The pod is annotated with its index and, under backoffLimitPerIndex,
 * with the index's failure count.
 *
 * Exemptions: a leader change, and a creation without a response that may have committed.
 * Source: kubernetes.io, "Jobs", sections "Completion mode", "Backoff limit per index"; pkg/controller/job
 * indexed_job_utils.go (firstPendingIndexes, getNewIndexFailureCounts), v1.36.
 */
import { isGoing } from "#model/api-server/life.ts"
import { isIndexed } from "#model/controllers/job/laws.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { epoch_ms } from "#model/limits.ts"
import { equal } from "#model/objects/equality.ts"
import type { Job } from "#model/objects/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive } from "#model/pod/phase.ts"
import { lag_ms, latePods, lately } from "#properties/controller/recent.ts"
import { WriteOrigins } from "#properties/controller/staleness.ts"
import { backOffAfter_ms, endOf_ms } from "#properties/controllers/job/back-off-record.ts"
import {
  indexesIn, indexNote, indexOf, isForeign, isTracked, jobOf, numberOf
} from "#properties/controllers/job/fields.ts"
import { ruleOf } from "#properties/controllers/job/outcome.ts"
import { committed, type History } from "#properties/history.ts"
import { kept, type Said } from "#properties/property.ts"

/** Describes what is wrong with the pod's index metadata, or returns undefined. */
export const wrongIndex = (job: Job, pod: Pod): string | undefined => {
  const { metadata: { labels = {}, name }, spec } = pod
  const index = indexOf(pod)
  if (!isIndexed(job)) return index === undefined ? undefined : `${name} has an index, but its Job is not Indexed`
  if (index === undefined) return `${name} has no index`
  const hasCount = numberOf(pod, failureNote) !== undefined
  if (hasCount !== (job.spec.backoffLimitPerIndex !== undefined) || numberOf(pod, ignoredNote) === 0) {
    return `${name} has ${hasCount ? "unexpected" : "missing or invalid"} index failure count annotations`
  }
  return name.startsWith(`${job.metadata.name.slice(0, 40)}`) && name.includes(`-${index}-`)
    && labels[indexNote] === `${index}` && spec.hostname === `${job.metadata.name}-${index}` ? undefined
    : `${name} has index ${index}, but its name, label or hostname does not match`
}

/** Set under backoffLimitPerIndex; the second only if it is not zero. */
const failureNote = "batch.kubernetes.io/job-index-failure-count"
const ignoredNote = "batch.kubernetes.io/job-index-ignored-failure-count"

interface Failures {
  readonly counted: number
  readonly ignored: number
}
const failuresOf = (pod: Pod): Failures => ({
  counted: numberOf(pod, failureNote) ?? 0,
  ignored: numberOf(pod, ignoredNote) ?? 0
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
const wrongFailures = (
  job: Job, pod: Pod, before: ReadonlyArray<Pod>, doClocksAgree: boolean
): string | undefined => {
  const said = failuresOf(pod)
  const all = before.filter((one) => isTracked(one) && !isActive(one)).map((one) => failuresAfter(job, one))
  const most = Math.max(0, ...all.map(({ counted, ignored }) => counted + ignored))
  const { backoffLimitPerIndex = 0 } = job.spec
  if (said.counted > backoffLimitPerIndex) {
    return `${pod.metadata.name} was created after ${said.counted} index failures (limit ${backoffLimitPerIndex})`
  }
  const isRight = (said.counted + said.ignored === most || (!doClocksAgree && all.length > 0))
    && (all.length === 0 || all.some(({ counted, ignored }) => counted === said.counted && ignored === said.ignored))
  return isRight ? undefined : `${pod.metadata.name} records ${said.counted} counted and `
    + `${said.ignored} ignored failures of its index, expected ${most} in total`
}

/**
 * A failed pod keeps its finalizer only until its replacement has inherited the failure count. Not checked on
 * recordings, which never prove that no fault occurred.
 */
const keepsTooMany = (pod: Pod, before: ReadonlyArray<Pod>, { calm }: History): string | undefined => {
  const held = before.filter(isTracked).length
  return held < 2 || !calm.isUntouched || calm.wellSince_ms === undefined ? undefined
    : `${held} pods still had their finalizer when ${pod.metadata.name} replaced them, expected at most 1`
}

const stamps_ms = 1_000 // Whole seconds.
/**
 * An index backs off after a failure like a whole Job, even across a leader change, because its pods record the
 * failures. A deleted pod counts as failed from its deletion, before it terminates.
 */
const isTooEarly = (
  job: Job, pod: Pod, before: ReadonlyArray<Pod>, { calm, now }: History, at_ms: number
): string | undefined => {
  const { counted, ignored } = failuresOf(pod)
  const last = before.filter((one) => isTracked(one) && one.status.phase === "Failed" && !isGoing(one)
    && equal(failuresAfter(job, one), { counted, ignored }))
  // If the kubelet was unreachable, container statuses may arrive after the pod has failed.
  const ends = last.flatMap(({ metadata: { uid } }) => now.pods.versions(uid)
    .flatMap(({ object }) => object?.status.phase === "Failed" ? [endOf_ms(object)] : []))
  const waited_ms = epoch_ms + at_ms - Math.min(...ends)
  return !calm.doClocksAgree || ends.length === 0 || waited_ms + stamps_ms >= backOffAfter_ms(counted + ignored)
    ? undefined : `${pod.metadata.name} was created ${waited_ms} ms after failure ${counted + ignored} of its index`
}

/**
 * An index is completed only if one of its pods succeeded, and failed only if its last pod exceeded the limit or
 * matched a FailIndex rule. A pod that was observed terminating counts as failed, although it may then succeed or lose
 * its owner, possibly long before if the controller's cache is stale.
 */
export const endsIndexes = (history: History) => {
  const eyes = history.part(WriteOrigins)
  return (line: Line): Said => {
    const change = committed(line, "jobs")
    if (change?.type !== "object.updated" || !isIndexed(change.object) || isForeign(change.object)) return undefined
    const { object, previous } = change
    const { backoffLimitPerIndex = Infinity } = object.spec
    const isLast = (pod: Pod): boolean => !isActive(pod) && pod.status.phase !== "Succeeded"
      && (ruleOf(object, pod)?.action === "FailIndex" || failuresAfter(object, pod).counted > backoffLimitPerIndex)
    let ended = 0
    for (const [field, is] of [["completedIndexes", hasSucceeded], ["failedIndexes", isLast]] as const) {
      const before = indexesIn(previous.status[field])
      const fresh = indexesIn(object.status[field]).filter((index) => !before.includes(index))
      const wrong = fresh.find((index) => ![...latePods(history, change.revision, line.at_ms)].some((revision) =>
        history.at(revision).pods.by("owner", line.entity).some((pod) => indexOf(pod) === index && is(pod))))
      if (wrong !== undefined) {
        return !eyes.areClear(line, line.entity) ? undefined
          : `${object.metadata.name} has ${wrong} in its ${field}, but no pod of that index ended that way`
      }
      ended += fresh.length
    }
    return ended > 0 ? ended : undefined
  }
}
const hasSucceeded = ({ status }: Pod): boolean => status.phase === "Succeeded"

/** An index has one active pod at a time. */
export const makesEachOnce = (history: History) => {
  const eyes = history.part(WriteOrigins)
  /** By key: when a pod creation last failed or had an unknown outcome. */
  const failedAt_ms = new Map<string, number>()
  return (line: Line): Said => {
    const { at_ms, entity, event } = line
    if (event.type === "sync.failed") {
      if (event.verb === "create" && event.resource === "pods") failedAt_ms.set(entity, at_ms)
      return undefined
    }
    const change = committed(line, "pods")
    const job = change?.type === "object.created" ? jobOf(history, change.object) : undefined
    if (job === undefined || !isIndexed(job) || at_ms - (failedAt_ms.get(`job:${keyOf(job)}`) ?? -Infinity) < lag_ms
      || !eyes.areClear(line, job.metadata.uid)) return undefined
    const pod = change!.object
    const index = indexOf(pod)!
    const versions = [...lately(history.now.jobs, job.metadata.uid, at_ms)].filter((one) => one !== undefined)
    if (index >= Math.max(...versions.map(({ spec }) => spec.completions ?? 0))) {
      return `${pod.metadata.name} has index ${index}, but ${job.metadata.name} has ${job.spec.completions} completions`
    }
    // If completions were lowered and raised again, the index was forgotten and starts over.
    if (versions.every(({ status }) =>
      indexesIn(status.completedIndexes).includes(index) || indexesIn(status.failedIndexes).includes(index))) {
      return `${pod.metadata.name} was created for index ${index}, which has already finished`
    }
    const before = history.now.pods.by("owner", job.metadata.uid)
      .filter((one) => indexOf(one) === index && one.metadata.uid !== line.entity)
    const twin = before.find(isActive)
    if (twin !== undefined) return `${pod.metadata.name} duplicates index ${index} of ${twin.metadata.name}`
    return (job.spec.backoffLimitPerIndex === undefined ? undefined
      : wrongFailures(job, pod, before, history.calm.doClocksAgree) ?? isTooEarly(job, pod, before, history, at_ms)
        ?? keepsTooMany(pod, before, history)) ?? kept
  }
}
