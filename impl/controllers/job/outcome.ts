/**
 * controllers/job/outcome: decides whether a Job has succeeded or failed. The first matching reason wins, and a
 * recorded decision is final.
 * Source: pkg/controller/job/job_controller.go syncJob, pastBackoffLimitOnFailure, pastActiveDeadline, v1.36.
 */
import { hasFailed } from "#impl/controllers/job/pods.ts"
import { failureOf, successOf } from "#impl/controllers/job/policies.ts"
import type { Tally } from "#impl/controllers/job/tally.ts"
import type { Job, JobCondition } from "#model/objects/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import { millisOf, timeOf } from "#model/objects/time.ts"

type Type = "FailureTarget" | "Failed" | "SuccessCriteriaMet" | "Complete" | "Suspended"
export type Outcome = JobCondition & { readonly type: Type }

export const condition = (
  type: Type, status: "True" | "False", reason: string, message: string, now_ms: number
): Outcome => {
  const now = timeOf(now_ms)
  return { type, status, lastProbeTime: now, lastTransitionTime: now, reason, message }
}

/** Turns an interim condition into the terminal one, with the same reason and message. */
export const terminalCondition = (decision: JobCondition, type: "Failed" | "Complete", now_ms: number): Outcome => {
  const now = timeOf(now_ms)
  return { ...decision, type, lastProbeTime: now, lastTransitionTime: now }
}

/** With restartPolicy OnFailure, container restarts count against backoffLimit. */
const hasRestartedTooOften = ({ spec }: Job, pods: ReadonlyArray<Pod>): boolean => {
  if (spec.template.spec.restartPolicy !== "OnFailure") return false
  const restarts = pods.filter(({ status: { phase } }) => phase === "Running" || phase === "Pending")
    .flatMap(({ status }) => [...status.containerStatuses ?? [], ...status.initContainerStatuses ?? []])
    .reduce((sum, { restartCount }) => sum + restartCount, 0)
  return spec.backoffLimit === 0 ? restarts > 0 : restarts >= spec.backoffLimit
}

/** Time left until activeDeadlineSeconds; Infinity if it is unset or the Job is suspended. The first sync starts it. */
export const activeDeadlineIn_ms = ({ spec, status }: Job, now_ms: number): number =>
  spec.activeDeadlineSeconds === undefined || spec.suspend ? Infinity
    : spec.activeDeadlineSeconds * 1_000 - (status.startTime === undefined ? 0 : now_ms - millisOf(status.startTime))

const failureReasonOf = (job: Job, { completed, failed, failedIndexes, pods }: Tally, now_ms: number):
  readonly [reason: string, message: string] | undefined => {
  const { backoffLimit, completions = 0, maxFailedIndexes } = job.spec
  const policyMessage = pods.filter((pod) => hasFailed(job, pod)).map((pod) => failureOf(job, pod).message)
    .find((message) => message !== undefined)
  if (policyMessage !== undefined) return ["PodFailurePolicy", policyMessage]
  if (failed > backoffLimit || hasRestartedTooOften(job, pods)) {
    return ["BackoffLimitExceeded", "Job has reached the specified backoff limit"]
  }
  if (activeDeadlineIn_ms(job, now_ms) <= 0) return ["DeadlineExceeded",
    "Job was active longer than specified deadline"]
  const failedIndexCount = failedIndexes?.size ?? 0
  if (failedIndexCount > (maxFailedIndexes ?? Infinity)) {
    return ["MaxFailedIndexesExceeded", "Job has exceeded the specified maximal number of failed indexes"]
  }
  return failedIndexCount > 0 && failedIndexCount + completed.size >= completions
    ? ["FailedIndexes", "Job has failed indexes"] : undefined
}

/** Undefined while the Job has neither succeeded nor failed. */
export const outcomeOf = (job: Job, tally: Tally, now_ms: number): Outcome | undefined => {
  const trueCondition = (type: Type) => job.status.conditions?.find((one) => one.type === type && one.status === "True")
  const success = trueCondition("SuccessCriteriaMet")
  if (success !== undefined) return success as Outcome
  const target = trueCondition("FailureTarget")
  if (target !== undefined) return terminalCondition(target, "Failed", now_ms)
  const failed = failureReasonOf(job, tally, now_ms)
  if (failed !== undefined) return condition("FailureTarget", "True", ...failed, now_ms)
  const successMessage = successOf(job, tally.completed)
  return successMessage === undefined ? undefined
    : condition("SuccessCriteriaMet", "True", "SuccessPolicy", successMessage, now_ms)
}
