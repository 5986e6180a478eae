/**
 * controllers/job/pods: reads a Job pod's tracking state, index, failure counts and finish time.
 * Source: pkg/controller/job {job_controller,indexed_job_utils,backoff_utils}.go, v1.36.
 */
import { isIndexed, type Job, trackingFinalizer } from "#model/objects/job.ts"
import type { ContainerStatus, Pod } from "#model/objects/pod.ts"
import { sidecarsOf } from "#model/objects/pod/roles.ts"
import { millisOf } from "#model/objects/time.ts"

export const indexAnnotation = "batch.kubernetes.io/job-completion-index"
export const failuresAnnotation = "batch.kubernetes.io/job-index-failure-count"
export const ignoredAnnotation = "batch.kubernetes.io/job-index-ignored-failure-count"

/** Whether the pod still has the tracking finalizer. */
export const isTracked = ({ metadata: { finalizers = [] } }: Pod): boolean => finalizers.includes(trackingFinalizer)

/** Whether pods are replaced only once Failed, not while terminating. Always true with a podFailurePolicy. */
export const replacesOnlyFailed = ({ spec }: Job): boolean => spec.podReplacementPolicy === "Failed"
/** A terminating pod counts as failed unless the Job waits for it, since it may never report phase Failed. */
export const hasFailed = (job: Job, pod: Pod): boolean => pod.status.phase === "Failed"
  || (!replacesOnlyFailed(job) && pod.metadata.deletionTimestamp !== undefined && pod.status.phase !== "Succeeded")

/** NaN unless the annotation is a decimal int32 that is not negative (parseInt32). */
const numberIn = ({ metadata: { annotations = {} } }: Pod, name: string): number =>
  /^\+?\d+$/.test(annotations[name] ?? "") && Number(annotations[name]) < 2 ** 31 ? Number(annotations[name]) : NaN
/** The pod's completion index. Undefined if it is missing or not below spec.completions. */
export const indexOf = (job: Job, pod: Pod): number | undefined => {
  const index = numberIn(pod, indexAnnotation)
  return index < (job.spec.completions ?? 0) ? index : undefined
}
/** In an Indexed Job, only pods with a valid index count. */
export const counts = (job: Job, pod: Pod): boolean => !isIndexed(job) || indexOf(job, pod) !== undefined

/** The number of failures of the pod's index before this pod. */
export const failuresBefore = (pod: Pod): number => numberIn(pod, failuresAnnotation) || 0
export const ignoredBefore = (pod: Pod): number => numberIn(pod, ignoredAnnotation) || 0

/** The latest finish time of the containers. NaN if one may still be running; -Infinity if there are none. */
const lastFinishedAt_ms = (containers: ReadonlyArray<ContainerStatus>): number =>
  Math.max(...containers.map(({ state }) => state.terminated?.finishedAt ? millisOf(state.terminated.finishedAt) : NaN))

/** The pod's finish time: from its containers, else when it became unready, else when it was deleted or created. */
export const endedAt_ms = ({ metadata, spec, status }: Pod): number => {
  const { containerStatuses = [], initContainerStatuses = [] } = status
  const sidecars = sidecarsOf(spec).map(({ name }) => name)
  const ended_ms = Math.max(lastFinishedAt_ms(containerStatuses) || -Infinity,
    lastFinishedAt_ms(initContainerStatuses.filter(({ name }) => sidecars.includes(name))))
  if (Number.isFinite(ended_ms)) return ended_ms
  const unreadySince =
    status.conditions?.find((one) => one.type === "Ready" && one.status === "False")?.lastTransitionTime
  if (unreadySince) return millisOf(unreadySince)
  const { creationTimestamp, deletionGracePeriodSeconds = 0, deletionTimestamp } = metadata
  return deletionTimestamp === undefined ? millisOf(creationTimestamp)
    : millisOf(deletionTimestamp) - deletionGracePeriodSeconds * 1_000
}
