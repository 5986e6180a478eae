/**
 * A Job and its pods as the controller observed them, with the counts that follow.
 * Source: pkg/controller/job/job_controller.go getNewFinishedPods, isPodFailed, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isIndexed } from "#model/controllers/job/laws.ts"
import type { Job } from "#model/objects/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isOver } from "#model/pod/phase.ts"
import type { NewlyFinished } from "#properties/controllers/job/back-off-record.ts"
import { indexesIn, indexOf, isInRange, isTracked, uncountedOf } from "#properties/controllers/job/fields.ts"
import { ruleOf } from "#properties/controllers/job/outcome.ts"

/** True if a pod is replaced only once it has terminated, not when it begins terminating. */
export const replacesOnlyFailed = ({ spec }: Job): boolean =>
  spec.podReplacementPolicy === "Failed" || spec.podFailurePolicy !== undefined
export const hasFailed = (job: Job, pod: Pod): boolean =>
  pod.status.phase === "Failed" || (!replacesOnlyFailed(job) && hasDeletionTimestamp(pod) && !isOver(pod))

export interface Observed {
  readonly job: Job
  readonly pods: ReadonlyArray<Pod>
  readonly active: ReadonlyArray<Pod>
  /** Includes the pods that the status does not count yet. */
  readonly succeeded: number
  readonly failed: number
  readonly finished: NewlyFinished
}
export const observe = (job: Job, pods: ReadonlyArray<Pod>): Observed => {
  const { status } = job
  const isNew = (pod: Pod, as: "failed" | "succeeded"): boolean =>
    isTracked(pod) && !uncountedOf(job, as).includes(pod.metadata.uid)
  const succeededPods = pods.filter((pod) => pod.status.phase === "Succeeded")
  const failed = pods.filter((pod) => hasFailed(job, pod) && isNew(pod, "failed") && isInRange(job, pod))
  const countedFailures = failed.filter((pod) => ruleOf(job, pod)?.action !== "Ignore")
  const newlySucceeded = succeededPods.filter((pod) => isNew(pod, "succeeded") && isInRange(job, pod))
  const completed = new Set([...indexesIn(status.completedIndexes), ...succeededPods.filter(isTracked).map(indexOf)]
    .filter((index) => index !== undefined && index < (job.spec.completions ?? 0)))
  return {
    job, pods, active: pods.filter(isActive),
    succeeded: isIndexed(job) ? completed.size : (status.succeeded ?? 0) + uncountedOf(job, "succeeded").length
      + succeededPods.filter((pod) => isNew(pod, "succeeded")).length,
    failed: (status.failed ?? 0) + uncountedOf(job, "failed").length + countedFailures.length,
    finished: {
      succeeded: newlySucceeded, failed,
      areReported: countedFailures.length === failed.length && newlySucceeded.every((pod) =>
        isNew(pod, "failed") && !indexesIn(status.completedIndexes).includes(indexOf(pod) ?? NaN))
    }
  }
}
