/**
 * controllers/job/tracking: counts each pod exactly once. The controller writes the pod's UID to the status, removes
 * the pod's finalizer, and then replaces the UID with a counter increment. After a crash between two steps, the next
 * sync can resume.
 * Source: pkg/controller/job/job_controller.go trackJobStatusAndRemoveFinalizers, cleanUncountedPodsWithoutFinalizers,
 * canRemoveFinalizer, enactJobFinished, v1.36.
 * Deviates: A Job's failed index is never also reported as completed. Kubernetes may do so; the API server rejects that
 * status, and the controller retries forever. (row index-failed-and-completed)
 */
import { terminalCondition, type Outcome } from "#impl/controllers/job/outcome.ts"
import { counts, hasFailed, indexOf, isTracked } from "#impl/controllers/job/pods.ts"
import { failureOf } from "#impl/controllers/job/policies.ts"
import { type Tally, uncountedOf } from "#impl/controllers/job/tally.ts"
import * as limits from "#model/limits/controllers/job.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import { isIndexed, type Job, type JobStatus } from "#model/objects/job.ts"
import { textOf } from "#model/objects/job/indexes.ts"
import type { Pod } from "#model/objects/pod.ts"

/** Builds uncountedTerminatedPods, omitting empty lists. */
const listOf = (failed: ReadonlyArray<string>, succeeded: ReadonlyArray<string>) =>
  ({ ...(failed.length === 0 ? {} : { failed }), ...(succeeded.length === 0 ? {} : { succeeded }) })

/**
 * Moves pods from uncountedTerminatedPods to the counters, except those that still have the finalizer (`trackedUids`).
 */
export const countReleasedPods = (status: JobStatus, trackedUids: ReadonlySet<string>): JobStatus => {
  const uncounted = uncountedOf(status)
  const stillUncounted = (list: "failed" | "succeeded"): ReadonlyArray<string> =>
    uncounted[list].filter((uid) => trackedUids.has(uid))
  const counted =
    (["failed", "succeeded"] as const).filter((list) => stillUncounted(list).length < uncounted[list].length)
    .map((list) => [list, (status[list] ?? 0) + uncounted[list].length - stillUncounted(list).length] as const)
  return counted.length === 0 ? status : { ...status, ...Object.fromEntries(counted),
    uncountedTerminatedPods: listOf(stillUncounted("failed"), stillUncounted("succeeded")) }
}

export interface Tracked {
  readonly status: JobStatus
  /** The pods whose finalizers may be removed once the status is written. */
  readonly released: ReadonlyArray<Pod>
  /** False if the limit on uncounted pods was reached, which defers the rest to the next sync. */
  readonly hasAllPods: boolean
  /** The terminal condition to add once all pods are counted. */
  readonly end: Outcome | undefined
}

const canRemoveFinalizer = (job: Job, { awaited }: Tally, pod: Pod, isDecided: boolean): boolean =>
  job.metadata.deletionTimestamp !== undefined || isDecided || pod.status.phase === "Succeeded"
    || (hasFailed(job, pod) && awaited.get(indexOf(job, pod)) !== pod)

const withOutcome = (
  status: JobStatus, outcome: Outcome | undefined, now_ms: number
): Pick<Tracked, "end" | "status"> => {
  if (outcome === undefined || outcome.type === "Failed") return { status, end: outcome }
  return {
    status: hasCondition(status, outcome.type) ? status
      : { ...status, conditions: [...status.conditions ?? [], outcome] },
    end: terminalCondition(outcome, outcome.type === "FailureTarget" ? "Failed" : "Complete", now_ms)
  }
}

/** Computes the status to write before any finalizer is removed. */
export const trackPods = (
  job: Job, before: JobStatus, tally: Tally, outcome: Outcome | undefined, now_ms: number
): Tracked => {
  const uncounted = uncountedOf(before)
  const [failed, succeeded] = [new Set(uncounted.failed), new Set(uncounted.succeeded)]
  const newIndexes = new Set<number>()
  const released: Array<Pod> = []
  const isFailing = outcome !== undefined && outcome.type !== "SuccessCriteriaMet"
  let hasAllPods = true
  for (const pod of tally.pods) {
    if (!isTracked(pod) || !canRemoveFinalizer(job, tally, pod, outcome !== undefined)) continue
    released.push(pod)
    const { uid } = pod.metadata
    const index = indexOf(job, pod)
    if (pod.status.phase === "Succeeded" && !failed.has(uid)) {
      if (!isIndexed(job)) succeeded.add(uid)
      else if (index !== undefined) newIndexes.add(index)
    } else if ((hasFailed(job, pod) || isFailing) && counts(job, pod) && failureOf(job, pod).counts) failed.add(uid)
    hasAllPods = newIndexes.size + succeeded.size + failed.size < limits.uncounted_max
    if (!hasAllPods) break
  }
  // Includes pods that counted as failed while terminating and then succeeded, unless their index has failed.
  const completed = new Set([...tally.counted, ...newIndexes,
    ...[...tally.completed].filter((index) => tally.failedIndexes?.has(index) !== true)])
  const indexes = !isIndexed(job) ? {} : {
    ...(completed.size === 0 ? {} : { succeeded: completed.size, completedIndexes: textOf(completed) }),
    ...(tally.failedIndexes === undefined ? {} : { failedIndexes: textOf(tally.failedIndexes) })
  }
  const { completedIndexes: _indexes, succeeded: _succeeded, ...rest } = before
  const status = {
    ...(isIndexed(job) ? rest : before), uncountedTerminatedPods: listOf([...failed], [...succeeded]), ...indexes
  }
  return { released, hasAllPods, ...withOutcome(status, outcome, now_ms) }
}

/** Adds the terminal condition once all pods are counted and none is terminating. The interim one is already set. */
export const withTerminalCondition = (status: JobStatus, { end, hasAllPods }: Tracked): JobStatus =>
  end === undefined || !hasAllPods || status.terminating !== 0 ? status : {
    ...status, conditions: [...status.conditions!, end],
    ...(end.type === "Complete" ? { completionTime: end.lastTransitionTime! } : {})
  }
