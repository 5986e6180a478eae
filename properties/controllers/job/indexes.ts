/**
 * controllers/job/indexes: an Indexed Job has one pod for each index at a time, which knows its index, and, where
 * failures count by index, how often that has failed.
 *
 * Legal exceptions: a change of the leader; a creation that was never answered, and may have been done.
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
import { Eyes, lag_ms, latePods, lately } from "#properties/controller/recent.ts"
import { backOffAfter_ms, endOf_ms } from "#properties/controllers/job/remembered.ts"
import {
  indexesIn, indexNote, indexOf, isForeign, isTracked, jobOf, numberOf
} from "#properties/controllers/job/said.ts"
import { ruleOf } from "#properties/controllers/job/verdict.ts"
import { committed, type History } from "#properties/history.ts"
import { kept, type Said } from "#properties/property.ts"

/** What a pod has to be told of its index; undefined: it is. */
export const wrongIndex = (job: Job, pod: Pod): string | undefined => {
  const { metadata: { labels = {}, name }, spec } = pod
  const index = indexOf(pod)
  if (!isIndexed(job)) return index === undefined ? undefined : `${name} has an index of a Job that knows none`
  if (index === undefined) return `${name} has no index`
  const hasCount = numberOf(pod, failureNote) !== undefined
  if (hasCount !== (job.spec.backoffLimitPerIndex !== undefined) || numberOf(pod, ignoredNote) === 0) {
    return `${name} ${hasCount ? "tells" : "does not tell"} how often its index has failed`
  }
  return name.startsWith(`${job.metadata.name.slice(0, 40)}`) && name.includes(`-${index}-`)
    && labels[indexNote] === `${index}` && spec.hostname === `${job.metadata.name}-${index}` ? undefined
    : `${name} is of index ${index}, and not named after it or labelled so`
}

/** Written where failures count by index; the second one only when there is something to count. */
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
/** After this pod has failed too. */
const failuresAfter = (job: Job, pod: Pod): Failures => {
  const { counted, ignored } = failuresOf(pod)
  return ruleOf(job, pod)?.action === "Ignore" ? { counted, ignored: ignored + 1 } : { counted: counted + 1, ignored }
}

/**
 * Of several that have failed before the first was let go the last one counts, by the stamps of their nodes: by clocks
 * that disagree it may be any (getPodsWithDelayedDeletionPerIndex).
 */
const wrongFailures = (
  job: Job, pod: Pod, before: ReadonlyArray<Pod>, doClocksAgree: boolean
): string | undefined => {
  const said = failuresOf(pod)
  const all = before.filter((one) => isTracked(one) && !isActive(one)).map((one) => failuresAfter(job, one))
  const most = Math.max(0, ...all.map(({ counted, ignored }) => counted + ignored))
  const { backoffLimitPerIndex = 0 } = job.spec
  if (said.counted > backoffLimitPerIndex) {
    return `${pod.metadata.name} is made after ${said.counted} failures of its index; ${backoffLimitPerIndex} may be`
  }
  const isRight = (said.counted + said.ignored === most || (!doClocksAgree && all.length > 0))
    && (all.length === 0 || all.some(({ counted, ignored }) => counted === said.counted && ignored === said.ignored))
  return isRight ? undefined : `${pod.metadata.name} says that its index has failed ${said.counted} times, and `
    + `${said.ignored} times for reasons that do not count; it has failed ${most} times in all`
}

/**
 * Who has failed is kept for the next one of its index to know of it, and no longer. Of a recorded cluster nobody knows
 * that nothing was wrong.
 */
const keepsTooMany = (pod: Pod, before: ReadonlyArray<Pod>, { calm }: History): string | undefined => {
  const held = before.filter(isTracked).length
  return held < 2 || !calm.isUntouched || calm.wellSince_ms === undefined ? undefined
    : `${held} pods were kept for ${pod.metadata.name} to know of them`
}

const stamps_ms = 1_000 // Whole seconds.
/**
 * After a failure an index waits as a whole Job does, also when its controller was replaced meanwhile: its pods tell of
 * it. Who is deleted counts as failed from then on, and ends later.
 */
const isTooEarly = (
  job: Job, pod: Pod, before: ReadonlyArray<Pod>, { calm, now }: History, at_ms: number
): string | undefined => {
  const { counted, ignored } = failuresOf(pod)
  const last = before.filter((one) => isTracked(one) && one.status.phase === "Failed" && !isGoing(one)
    && equal(failuresAfter(job, one), { counted, ignored }))
  // How its containers ended may be known only after it has failed: its kubelet was away.
  const ends = last.flatMap(({ metadata: { uid } }) => now.pods.versions(uid)
    .flatMap(({ object }) => object?.status.phase === "Failed" ? [endOf_ms(object)] : []))
  const waited_ms = epoch_ms + at_ms - Math.min(...ends)
  return !calm.doClocksAgree || ends.length === 0 || waited_ms + stamps_ms >= backOffAfter_ms(counted + ignored)
    ? undefined : `${pod.metadata.name} is made ${waited_ms} ms after failure ${counted + ignored} of its index`
}

/**
 * "… only when its pods did": one has come to a good end, or the last one has failed, too often or in a way that is
 * final. Who was seen going counts as failed, and may come to a good end on the way, or lose its owner: long ago, where
 * its controller has old copies.
 */
export const endsIndexes = (history: History) => {
  const eyes = history.part(Eyes)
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
          : `${object.metadata.name} has ${wrong} in its ${field}; its pods did not end so`
      }
      ended += fresh.length
    }
    return ended > 0 ? ended : undefined
  }
}
const hasSucceeded = ({ status }: Pod): boolean => status.phase === "Succeeded"

/** "… once at a time". */
export const makesEachOnce = (history: History) => {
  const eyes = history.part(Eyes)
  /** By key: when one of its pods could last not be made, or nobody knew. */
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
      return `${pod.metadata.name} is of index ${index}; ${job.metadata.name} asks for ${job.spec.completions}`
    }
    // Whoever asked for fewer meanwhile has forgotten it, and begins it anew.
    if (versions.every(({ status }) =>
      indexesIn(status.completedIndexes).includes(index) || indexesIn(status.failedIndexes).includes(index))) {
      return `${pod.metadata.name} is made for index ${index}, which has ended`
    }
    const before = history.now.pods.by("owner", job.metadata.uid)
      .filter((one) => indexOf(one) === index && one.metadata.uid !== line.entity)
    const twin = before.find(isActive)
    if (twin !== undefined) return `${pod.metadata.name} is made for index ${index}, which ${twin.metadata.name} has`
    return (job.spec.backoffLimitPerIndex === undefined ? undefined
      : wrongFailures(job, pod, before, history.calm.doClocksAgree) ?? isTooEarly(job, pod, before, history, at_ms)
        ?? keepsTooMany(pod, before, history)) ?? kept
  }
}
