/**
 * Validates a Job's status. Any controller may manage Jobs, so the API server enforces what clients rely on. Only the
 * fields that change are validated.
 *
 * Source: kubernetes apis/batch/validation validateJobStatus, ValidateJobStatusUpdate; registry/batch/job/strategy.go
 * getStatusValidationOptions, v1.36.
 */
import {
  type Causes, duplicate, invalidValue, notNegative, required, unfit
} from "#model/objects/causes.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import { equal } from "#model/objects/equality.ts"
import { isFinished, isIndexed, type Job, type JobStatus } from "#model/objects/job.ts"
import { countOf, indexesOf } from "#model/objects/job/indexes.ts"
import { validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { millisOf } from "#model/objects/time.ts"

const counters = ["active", "succeeded", "failed", "ready", "terminating"] as const
const conditions = "status.conditions"

const validateUncounted = ({ uncountedTerminatedPods: uncounted = {} }: JobStatus): Causes => {
  const seen = new Set<string>()
  return (["succeeded", "failed"] as const).flatMap((list) => (uncounted[list] ?? []).flatMap((uid, i): Causes => {
    const field = `status.uncountedTerminatedPods.${list}[${i}]`
    if (uid === "") return [invalidValue(field, uid, "must not be empty")]
    if (seen.has(uid)) return [duplicate(field, uid)]
    seen.add(uid)
    return []
  }))
}

/** The parts of the status that this update changes. */
const newsOf = (job: Job, existing: Job) => {
  const flips = (type: string): boolean => hasCondition(job.status, type) !== hasCondition(existing.status, type)
  const changes = (field: keyof JobStatus): boolean => !equal(job.status[field], existing.status[field])
  return { flips, changes, finishes: isFinished(job) !== isFinished(existing) }
}

const validateOutcome = (job: Job, existing: Job): Causes => {
  const { changes, finishes, flips } = newsOf(job, existing)
  const { status } = job
  const [isComplete, hasFailed, failing, succeeding] =
    ["Complete", "Failed", "FailureTarget", "SuccessCriteriaMet"].map((type) => hasCondition(status, type))
  const { completionTime, startTime } = status
  const completes = flips("Complete")
  const isNew = completes || changes("completionTime")
  return [
    ...((completes || flips("Failed")) && isComplete && hasFailed
      ? [unfit(conditions, "cannot set Complete=True and Failed=true conditions")] : []),
    ...((completes || flips("FailureTarget")) && isComplete && failing
      ? [unfit(conditions, "cannot set Complete=True and FailureTarget=true conditions")] : []),
    ...(isNew && completionTime !== undefined && !isComplete ? [invalidValue("status.completionTime", completionTime,
      "cannot set completionTime when there is no Complete=True condition")] : []),
    ...(isNew && completionTime === undefined && isComplete
      ? [required("status.completionTime", "completionTime is required for Complete jobs")] : []),
    ...((changes("startTime") || changes("completionTime")) && startTime !== undefined && completionTime !== undefined
      && millisOf(completionTime) < millisOf(startTime)
      ? [invalidValue("status.completionTime", completionTime, "must be equal to or after `startTime`")] : []),
    ...((flips("Failed") || changes("failedIndexes")) && hasFailed && !failing
      ? [unfit(conditions, "cannot set Failed=True condition without the FailureTarget=true condition")] : []),
    ...((completes || flips("SuccessCriteriaMet")) && isComplete && !succeeding
      ? [unfit(conditions, "cannot set Complete=True condition without the SuccessCriteriaMet=true condition")] : []),
    ...validateEnd(job, finishes, changes)
  ]
}

const validateEnd = (job: Job, finishes: boolean, changes: (field: keyof JobStatus) => boolean): Causes => {
  if (!isFinished(job)) return []
  const { active = 0, startTime, terminating = 0, uncountedTerminatedPods: uncounted } = job.status
  const uncountedPods = (uncounted?.failed ?? []).length + (uncounted?.succeeded ?? []).length
  const wantsNone = job.spec.suspend && job.spec.completions === 0
  return [
    ...((finishes || changes("active")) && active > 0
      ? [invalidValue("status.active", active, "active>0 is invalid for finished job")] : []),
    ...((finishes || changes("startTime")) && !wantsNone && startTime === undefined
      ? [required("status.startTime", "startTime is required for finished job")] : []),
    ...((finishes || changes("uncountedTerminatedPods")) && uncountedPods > 0
      ? [invalidValue("status.uncountedTerminatedPods", uncounted, "must be empty for finished job")] : []),
    ...((finishes || changes("terminating")) && terminating > 0
      ? [invalidValue("status.terminating", terminating, "terminating>0 is invalid for finished job")] : [])
  ]
}

const validateIndexes = (job: Job, existing: Job): Causes => {
  const { changes } = newsOf(job, existing)
  const { completedIndexes = "", failedIndexes } = job.status
  const { backoffLimitPerIndex, completions } = job.spec
  const [completed, failed] = [changes("completedIndexes"), changes("failedIndexes")]
  const checkIndexes = (text: string): string | undefined => {
    const count = completions === undefined ? 0 : countOf(text, completions)
    return typeof count === "string" ? count : undefined
  }
  const [ofCompleted, ofFailed] = [checkIndexes(completedIndexes), checkIndexes(failedIndexes ?? "")]
  const both = completions === undefined ? [] : [...indexesOf(failedIndexes ?? "", completions)]
    .filter((index) => indexesOf(completedIndexes, completions).has(index))
  return [
    ...(completed && ofCompleted !== undefined ? [invalidValue("status.completedIndexes", completedIndexes,
      `error parsing completedIndexes: ${ofCompleted}`)] : []),
    ...(failed && backoffLimitPerIndex !== undefined && ofFailed !== undefined ? [invalidValue("status.failedIndexes",
      failedIndexes, `error parsing failedIndexes: ${ofFailed}`)] : []),
    ...(completed && completedIndexes !== "" && !isIndexed(job) ? [invalidValue("status.completedIndexes",
      completedIndexes, "cannot set non-empty completedIndexes when non-indexed completion mode")] : []),
    ...(failed && backoffLimitPerIndex === undefined && failedIndexes !== undefined ? [invalidValue(
      "status.failedIndexes", failedIndexes, "cannot set non-null failedIndexes when backoffLimitPerIndex is null")]
      : []),
    ...((completed || failed) && both.length > 0 ? [invalidValue("status.failedIndexes", failedIndexes,
      `failedIndexes and completedIndexes overlap at index: ${both[0]!}`)] : [])
  ]
}

/** Terminal conditions and counters may not be taken back. */
const validateMemory = ({ spec, status }: Job, existing: Job): Causes => {
  const old = existing.status
  const keeps = (type: string): boolean => !hasCondition(old, type) || hasCondition(status, type)
  const isElastic = isIndexed({ spec }) && spec.completions === spec.parallelism
  const resumes = hasCondition(old, "Suspended") && (status.conditions ?? []).some((one) =>
    one.type === "Suspended" && one.status === "False")
  const isLower = (name: "failed" | "succeeded"): boolean => (status[name] ?? 0) < (old[name] ?? 0)
  return [
    ...["Failed", "Complete", "FailureTarget"].filter((type) => !keeps(type))
      .map((type) => unfit(conditions, `cannot disable the terminal ${type}=True condition`)),
    ...(isLower("failed") ? [invalidValue("status.failed", status.failed, "cannot decrease the failed counter")] : []),
    ...(isLower("succeeded") && !isElastic
      ? [invalidValue("status.succeeded", status.succeeded, "cannot decrease the succeeded counter")] : []),
    ...(status.completionTime !== undefined && old.completionTime !== undefined
      && status.completionTime !== old.completionTime
      ? [invalidValue("status.completionTime", status.completionTime, "field is immutable")] : []),
    ...(old.startTime !== undefined && old.startTime !== status.startTime && !resumes && !spec.suspend
      ? [invalidValue("status.startTime", status.startTime, "field is immutable for unsuspended job once set")] : []),
    ...(keeps("SuccessCriteriaMet") ? []
      : [unfit(conditions, "cannot disable the SuccessCriteriaMet=True condition")]),
    ...(hasCondition(old, "Complete") && !hasCondition(old, "SuccessCriteriaMet")
      && hasCondition(status, "SuccessCriteriaMet")
      ? [unfit(conditions, "cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions")] : [])
  ]
}

export const validateJobStatusUpdate = (job: Job, existing: Job): Causes => {
  const { status } = job
  const { changes } = newsOf(job, existing)
  const succeeding = hasCondition(status, "SuccessCriteriaMet")
  return [
    ...validateMetaUpdate(job.metadata, existing.metadata),
    ...counters.flatMap((name) => notNegative(`status.${name}`, status[name])), ...validateUncounted(status),
    ...validateOutcome(job, existing), ...validateIndexes(job, existing),
    ...((changes("ready") || changes("active")) && (status.ready ?? 0) > (status.active ?? 0)
      ? [invalidValue("status.ready", status.ready, "cannot set more ready pods than active")] : []),
    ...(["Failed", "FailureTarget"].filter((type) => succeeding && hasCondition(status, type))
      .map((type) => unfit(conditions, `cannot set SuccessCriteriaMet=True and ${type}=true conditions`))),
    ...(job.spec.successPolicy !== undefined && !succeeding && hasCondition(status, "Complete")
      ? [unfit(conditions, "cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True")] : []),
    ...validateMemory(job, existing)
  ]
}
