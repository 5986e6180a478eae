/**
 * controllers/job/tally: classifies a Job's pods as active or newly finished, and computes the finished indexes.
 * Source: pkg/controller/job/job_controller.go syncJob, getNewFinishedPods; indexed_job_utils.go, v1.36.
 */
import {
  counts, endedAt_ms, failuresBefore, hasFailed, ignoredBefore, indexOf, isTracked
} from "#impl/controllers/job/pods.ts"
import { failureOf } from "#impl/controllers/job/policies.ts"
import { isIndexed, type Job, type JobStatus } from "#model/objects/job.ts"
import { type Indexes, indexesOf } from "#model/objects/job/indexes.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isReady, isTerminating } from "#model/objects/pod/phase.ts"

export interface Tally {
  readonly pods: ReadonlyArray<Pod>
  readonly active: ReadonlyArray<Pod>
  readonly ready: number
  readonly terminating: number
  /** Finished pods that have the tracking finalizer and are not in the status yet. */
  readonly newlySucceeded: ReadonlyArray<Pod>
  readonly newlyFailed: ReadonlyArray<Pod>
  /** The total of counted, uncounted and newly finished pods. */
  readonly succeeded: number
  readonly failed: number
  /** For an Indexed Job: the completed indexes in the status (`counted`), and including new ones (`completed`). */
  readonly counted: Indexes
  readonly completed: Indexes
  /** Defined only with backoffLimitPerIndex. */
  readonly failedIndexes: Indexes | undefined
  /** The last failed pod of each index. It keeps its finalizer until a replacement carries its failure count. */
  readonly awaited: ReadonlyMap<number | undefined, Pod>
}

export const uncountedOf = ({ uncountedTerminatedPods = {} }: JobStatus) => ({
  succeeded: uncountedTerminatedPods.succeeded ?? [], failed: uncountedTerminatedPods.failed ?? []
})

const failsIndex = (job: Job, pod: Pod): boolean => {
  if (!hasFailed(job, pod)) return false
  const { action, counts: isCounted } = failureOf(job, pod)
  return action === "FailIndex" || (isCounted && failuresBefore(pod) >= job.spec.backoffLimitPerIndex!)
}

const awaitedOf =
  (job: Job, tracked: ReadonlyArray<Pod>, excludedIndexes: ReadonlyArray<Indexes>): Tally["awaited"] => {
  const awaited = new Map<number, Pod>()
  const rank = (pod: Pod): number => failuresBefore(pod) + ignoredBefore(pod)
  for (const pod of tracked) {
    const index = indexOf(job, pod)
    if (index === undefined || !hasFailed(job, pod) || excludedIndexes.some((one) => one.has(index))) continue
    const before = awaited.get(index)
    if (before === undefined || (rank(before) <= rank(pod) && endedAt_ms(pod) >= endedAt_ms(before))) {
      awaited.set(index, pod)
    }
  }
  return awaited
}

const indexesOfPods = (job: Job, pods: ReadonlyArray<Pod>): ReadonlyArray<number> =>
  pods.map((pod) => indexOf(job, pod)).filter((index) => index !== undefined)

export const tallyOf = (job: Job, pods: ReadonlyArray<Pod>): Tally => {
  const { spec, status } = job
  const uncounted = uncountedOf(status)
  const tracked = pods.filter(isTracked)
  const newlyFinished = (list: "succeeded" | "failed", matches: (pod: Pod) => boolean): ReadonlyArray<Pod> =>
    tracked.filter((pod) =>
    !uncounted[list].includes(pod.metadata.uid) && counts(job, pod) && matches(pod))
  const newlySucceeded = newlyFinished("succeeded", (pod) => pod.status.phase === "Succeeded")
  const newlyFailed = newlyFinished("failed", (pod) => hasFailed(job, pod))
  const active = pods.filter(isActive)
  const counted = indexesOf(status.completedIndexes ?? "", spec.completions ?? 0)
  const completed = new Set([...counted,
    ...indexesOfPods(job, tracked.filter((pod) => pod.status.phase === "Succeeded"))])
  const failedIndexes = spec.backoffLimitPerIndex === undefined ? undefined
    : new Set([...indexesOf(status.failedIndexes ?? "", spec.completions ?? 0),
      ...indexesOfPods(job, tracked.filter((pod) => failsIndex(job, pod)))])
  return {
    pods, active, ready: active.filter(isReady).length, terminating: pods.filter(isTerminating).length,
    newlySucceeded, newlyFailed,
    succeeded: isIndexed(job) ? completed.size
      : (status.succeeded ?? 0) + newlySucceeded.length + uncounted.succeeded.length,
    failed: (status.failed ?? 0) + newlyFailed.filter((pod) => failureOf(job, pod).counts).length
      + uncounted.failed.length,
    counted, completed, failedIndexes,
    awaited: failedIndexes === undefined ? new Map()
      : awaitedOf(job, tracked, [completed, failedIndexes, new Set(indexesOfPods(job, active))])
  }
}
