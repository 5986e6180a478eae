/** Accessors for the fields of Jobs and their pods that the Job properties share. */
import { isTrue } from "#model/api-server/status-laws.ts"
import { controllerOf } from "#model/controller.ts"
import { indexesOf, isIndexed } from "#model/controllers/job/laws.ts"
import { keyOf } from "#model/kinds.ts"
import { retry_ms_max } from "#model/limits/controllers/job.ts"
import type { Job } from "#model/objects/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import { lag_ms } from "#properties/controller/recent.ts"
import { retried_ms } from "#properties/history/bounds.ts"
import type { History } from "#properties/history.ts"
import type { Exemption } from "#properties/property.ts"

/** Allows for a sync after the key's longest backoff. */
export const retriedSync_ms = retry_ms_max + retried_ms

const tracking = "batch.kubernetes.io/job-tracking"

export const isTracked = ({ metadata }: Pod): boolean => metadata.finalizers?.includes(tracking) === true
export const isFailing = ({ status }: Job): boolean => isTrue(status.conditions, "FailureTarget")
/** True once the outcome is known. The controller still has to terminate and count the pods. */
export const hasOutcomeCondition = (job: Job): boolean =>
  isFailing(job) || isTrue(job.status.conditions, "SuccessCriteriaMet")
/** True if failed pods may be left uncounted, or may wait for their replacement. */
export const hasPolicy = ({ spec }: Job): boolean =>
  spec.podFailurePolicy !== undefined || spec.backoffLimitPerIndex !== undefined
/** Failures that match an Ignore rule appear in no count, but still cause a backoff. */
export const ignoresFailures = ({ spec }: Job): boolean =>
  spec.podFailurePolicy?.rules.some(({ action }) => action === "Ignore") === true
export const isExternallyManaged = ({ spec }: Job): boolean =>
  spec.managedBy !== undefined && spec.managedBy !== "kubernetes.io/job-controller"

export const uncountedOf = ({ status }: Job, as: "failed" | "succeeded"): ReadonlyArray<string> =>
  status.uncountedTerminatedPods?.[as] ?? []

export const indexesIn = (text = ""): ReadonlyArray<number> =>
  indexesOf(text).flatMap(([from, to]) => Array.from({ length: to - from + 1 }, (_, i) => from + i))

export const indexAnnotation = "batch.kubernetes.io/job-completion-index"
export const numberOf = ({ metadata }: Pod, annotation: string): number | undefined => {
  const text = metadata.annotations?.[annotation]
  return text === undefined ? undefined : Number(text)
}
export const indexOf = (pod: Pod): number | undefined => numberOf(pod, indexAnnotation)

export const jobOf = ({ now }: History, pod: Pod): Job | undefined => {
  const reference = controllerOf(pod)
  const job = reference?.kind === "Job" ? now.jobs.get(reference.uid) : undefined
  return job === undefined || isExternallyManaged(job) ? undefined : job
}

/** An Indexed Job's completions may have been lowered. An index that is out of range no longer counts at all. */
export const isInRange = (job: Job, pod: Pod): boolean =>
  !isIndexed(job) || (indexOf(pod) ?? Infinity) < (job.spec.completions ?? 0)

/** The number of active pods that the Job requests while it runs. */
export const mostActive = ({ spec: { completions, parallelism = 1 }, status: { succeeded = 0 } }: Job): number =>
  completions === undefined ? parallelism : Math.min(parallelism, Math.max(0, completions - succeeded))

/** A creation that the controller recently took for failed, by default for any reason, may have committed. */
export const failedCreation = ({ at_ms, origins }: History, job: Job, reason?: string): Exemption | undefined => {
  const failure = origins.lastOf(`job:${keyOf(job)}`,
    (event) => event.type === "sync.failed" && (reason ?? event.reason) === event.reason)
  return failure !== undefined && at_ms - failure.at_ms < lag_ms ? { name: "unknown-outcome" } : undefined
}
