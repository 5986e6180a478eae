/** Accessors for the fields of Jobs and their pods that the Job properties share. */
import { isTrue } from "#model/api-server/status-laws.ts"
import { controllerOf } from "#model/controller.ts"
import { indexesOf } from "#model/controllers/job/laws.ts"
import type { Job } from "#model/objects/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { History } from "#properties/history.ts"

const tracking = "batch.kubernetes.io/job-tracking"

export const isTracked = ({ metadata }: Pod): boolean => metadata.finalizers?.includes(tracking) === true
export const isFailing = ({ status }: Job): boolean => isTrue(status.conditions, "FailureTarget")
/** True if failed pods may be left uncounted, or may wait for their replacement. */
export const hasPolicy = ({ spec }: Job): boolean =>
  spec.podFailurePolicy !== undefined || spec.backoffLimitPerIndex !== undefined
/** Failures that match an Ignore rule appear in no count, but still cause a backoff. */
export const ignoresFailures = ({ spec }: Job): boolean =>
  spec.podFailurePolicy?.rules.some(({ action }) => action === "Ignore") === true
export const isForeign = ({ spec }: Job): boolean =>
  spec.managedBy !== undefined && spec.managedBy !== "kubernetes.io/job-controller"

export const uncountedOf = ({ status }: Job, as: "failed" | "succeeded"): ReadonlyArray<string> =>
  status.uncountedTerminatedPods?.[as] ?? []

export const indexesIn = (text = ""): ReadonlyArray<number> =>
  indexesOf(text).flatMap(([from, to]) => Array.from({ length: to - from + 1 }, (_, i) => from + i))

export const indexNote = "batch.kubernetes.io/job-completion-index"
export const numberOf = ({ metadata }: Pod, note: string): number | undefined => {
  const text = metadata.annotations?.[note]
  return text === undefined ? undefined : Number(text)
}
export const indexOf = (pod: Pod): number | undefined => numberOf(pod, indexNote)

export const jobOf = ({ now }: History, pod: Pod): Job | undefined => {
  const reference = controllerOf(pod)
  const job = reference?.kind === "Job" ? now.jobs.get(reference.uid) : undefined
  return job === undefined || isForeign(job) ? undefined : job
}
