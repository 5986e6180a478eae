/**
 * What follows from a Job and its pods: how many have finished, which indexes are done, and how many pods it wants.
 * Source: pkg/controller/job/job_controller.go syncJob, manageJob, getNewFinishedPods; indexed_job_utils.go, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { type Cached, oncePerSync } from "#model/controller/owner-view.ts"
import { endOf_ms } from "#model/controllers/job/back-off.ts"
import { isIndexed, type Job } from "#model/controllers/job/laws.ts"
import {
  actionFor,
  awaitsTermination,
  failuresAfter,
  failuresBefore,
  hasFailed,
  hasSucceeded,
  indexesIn,
  indexOf,
  isInRange,
  isTracked,
  type Result,
  uncountedOf
} from "#model/controllers/job/pods.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isOver } from "#model/pod/phase.ts"

export interface Census {
  readonly active: ReadonlyArray<Pod>
  readonly terminating: ReadonlyArray<Pod>
  /** The finished pods that have the tracking finalizer, and that the status does not list under that result. */
  readonly newly: Readonly<Record<Result, ReadonlyArray<Pod>>>
  /** These include the pods that the status does not count yet. */
  readonly succeeded: number
  readonly failed: number
  readonly completedIndexes: ReadonlySet<number>
  readonly failedIndexes: ReadonlySet<number>
  /** With backoffLimitPerIndex, by index: the failed pod that keeps its finalizer until it has been replaced. */
  readonly awaitingReplacement: ReadonlyMap<number, Pod>
  /** The number of active pods that the Job wants, unless its outcome is decided. */
  readonly wanted: number
}

const indexesOfPods = (job: Job, pods: ReadonlyArray<Pod>): ReadonlyArray<number> =>
  pods.flatMap((pod) => indexOf(job, pod) ?? [])

const failsIndex = (job: Job, pod: Pod): boolean => {
  const action = actionFor(job, pod)
  if (action === "Ignore") return false
  return action === "FailIndex" || failuresAfter(job, pod).counted > job.spec.backoffLimitPerIndex!
}

const lastFailedPods = (job: Job, failed: ReadonlyArray<Pod>, closed: ReadonlySet<number>): Map<number, Pod> => {
  const attemptOf = (pod: Pod): number => failuresBefore(pod).counted + failuresBefore(pod).ignored
  const last = new Map<number, Pod>()
  for (const pod of failed) {
    const index = indexOf(job, pod)
    if (index === undefined || closed.has(index)) continue
    // As in Kubernetes, the order of the cache decides between equal pods.
    const other = last.get(index) ?? pod
    if (attemptOf(other) <= attemptOf(pod) && endOf_ms(other) <= endOf_ms(pod)) last.set(index, pod)
  }
  return last
}

/** The pod count of a Job. One without completions keeps its pods after the first success, and gets no more. */
const wantedBy = ({ spec }: Job, active: number, succeeded: number): number => {
  const { completions, parallelism = 1, suspend } = spec
  if (suspend === true) return 0
  if (completions === undefined) return succeeded > 0 ? active : parallelism
  return Math.max(0, Math.min(parallelism, completions - succeeded))
}

const count = ({ owner: job, pods }: Cached<Job>): Census => {
  const { spec, status } = job
  const tracked = pods.filter((pod) => isTracked(pod) && isInRange(job, pod))
  const succeededPods = tracked.filter(hasSucceeded)
  const failedPods = tracked.filter((pod) => hasFailed(job, pod))
  const unlisted = (finished: ReadonlyArray<Pod>, result: Result): ReadonlyArray<Pod> =>
    finished.filter(({ metadata }) => !uncountedOf(job, result).includes(metadata.uid))
  const listed = (result: Result): number => (status[result] ?? 0) + uncountedOf(job, result).length
  const newly = { succeeded: unlisted(succeededPods, "succeeded"), failed: unlisted(failedPods, "failed") }
  const active = pods.filter(isActive)
  const completedIndexes = new Set([...indexesIn(job, status.completedIndexes), ...indexesOfPods(job, succeededPods)])
  const perIndex = spec.backoffLimitPerIndex === undefined ? [] : failedPods
  const lastAttempts = perIndex.filter((pod) => failsIndex(job, pod))
  const failedIndexes = new Set([...indexesIn(job, status.failedIndexes), ...indexesOfPods(job, lastAttempts)])
  const closed = new Set([...completedIndexes, ...failedIndexes, ...indexesOfPods(job, active)])
  const succeeded = isIndexed(job) ? completedIndexes.size : listed("succeeded") + newly.succeeded.length
  return {
    active,
    terminating: pods.filter((pod) => hasDeletionTimestamp(pod) && !isOver(pod)),
    newly,
    succeeded,
    failed: listed("failed") + newly.failed.filter((pod) => actionFor(job, pod) !== "Ignore").length,
    completedIndexes,
    failedIndexes,
    awaitingReplacement: lastFailedPods(job, perIndex, closed),
    wanted: wantedBy(job, active.length, succeeded)
  }
}

export const censusOf = oncePerSync(count)

interface HasJob {
  readonly cached: Cached<Job>
}

/** The pods that hold a place: the active ones, and the terminating ones that the Job waits for. */
const occupying = (view: HasJob): ReadonlyArray<Pod> => {
  const { active, terminating } = censusOf(view)
  return awaitsTermination(view.cached.owner) ? [...active, ...terminating] : active
}

/** The lowest indexes that are neither finished nor held by a pod, as many as the Job has places for. */
export const pendingIndexes = oncePerSync<Job, ReadonlyArray<number>>((cached) => {
  const job = cached.owner
  const { completedIndexes, failedIndexes, wanted } = censusOf({ cached })
  const holders = occupying({ cached })
  const taken = new Set([...completedIndexes, ...failedIndexes, ...indexesOfPods(job, holders)])
  const pending: Array<number> = []
  for (let index = 0; index < (job.spec.completions ?? 0) && pending.length < wanted - holders.length; index++) {
    if (!taken.has(index)) pending.push(index)
  }
  return pending
})

export const missingPods = (view: HasJob): number =>
  isIndexed(view.cached.owner)
    ? pendingIndexes(view).length
    : Math.max(0, censusOf(view).wanted - occupying(view).length)

export interface Surplus {
  readonly count: number
  /** The active pods of an Indexed Job whose index is invalid, or is shared with another active pod. */
  readonly misplaced: ReadonlySet<Pod>
}

/** An Indexed Job deletes the pods with an invalid index, and all but one of each index, even if it wants more pods. */
export const surplusOf = oncePerSync<Job, Surplus>((cached) => {
  const job = cached.owner
  const { active, wanted } = censusOf({ cached })
  const excess = Math.max(0, active.length - wanted)
  if (!isIndexed(job)) return { count: excess, misplaced: new Set() }
  const holders = new Map<number, number>()
  for (const index of indexesOfPods(job, active)) holders.set(index, (holders.get(index) ?? 0) + 1)
  const misplaced = active.filter((pod) => holders.get(indexOf(job, pod) ?? -1) !== 1)
  return { count: Math.max(excess, active.length - holders.size), misplaced: new Set(misplaced) }
})

export const censusTerms = {
  "newly finished": `A tracked pod that has Succeeded or failed, and that status.uncountedTerminatedPods does not list
    under that result.`,
  "completed indexes": "Those of status.completedIndexes, and those of the tracked pods that have Succeeded.",
  "failed indexes": `Those of status.failedIndexes. With backoffLimitPerIndex also that of each tracked failed pod whose
    action is FailIndex, or is not Ignore while the counted failures of its index, with this one, exceed that limit.`,
  successes: `In an Indexed Job, the number of completed indexes. Otherwise status.succeeded, plus the uncounted and the
    newly finished pods that have Succeeded.`,
  failures:
    "status.failed, plus the uncounted failed pods and the newly finished failed ones whose action is not Ignore.",
  wants: `A suspended Job wants no active pods. One with spec.completions wants the smaller of spec.parallelism and
    spec.completions less its successes, and at least 0. Another wants spec.parallelism, and after a success as many as
    it has.`,
  "awaits replacement": `With backoffLimitPerIndex, of the tracked failed pods of an index that has neither completed
    nor failed and has no active pod, the last: the one with the most failures of its index and the latest end. In the
    order of context.cached.pods, a pod takes the place of an earlier one unless it has fewer failures or ended first.`,
  "pending index": `One of the lowest indexes that have neither completed nor failed, and that no active pod has and no
    terminating one that the Job waits for. There are at most as many as it wants pods, less those pods.`,
  missing: `In an Indexed Job, one pod for each pending index. Otherwise the pods that it wants, less the active ones
    and the terminating ones that it waits for, and at least 0.`,
  surplus: `The number by which the active pods exceed those that the Job wants. In an Indexed Job it is at least the
    number by which they exceed their distinct valid indexes.`
}
