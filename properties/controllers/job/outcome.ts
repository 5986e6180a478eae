/**
 * A Job succeeds or fails only for a true reason, and soon after one exists. A status write is conditional on the
 * resourceVersion, so the counts and spec are those that the decision used. No pod loses its finalizer before the
 * decision is written.
 * Source: pkg/controller/job/job_controller.go syncJob, pastBackoffLimitOnFailure, pastActiveDeadline;
 * pod_failure_policy.go matchPodFailurePolicy; success_policy.go matchSuccessPolicy, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { conditionOf } from "#model/api-server/status-laws.ts"
import { keyOf } from "#model/kinds.ts"
import { uncounted_max } from "#model/limits/controllers/job.ts"
import type { Job } from "#model/objects/job.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod } from "#model/objects/pod.ts"
import { equal } from "#model/objects/equality.ts"
import { millisOf } from "#model/objects/time.ts"
import { recentPodRevisions } from "#properties/controller/recent.ts"
import { unsatisfiedExpectations, PendingExpectations } from "#properties/controller/waiting.ts"
import {
  indexesIn, indexOf, hasOutcomeCondition, isExternallyManaged, isTracked, retriedSync_ms, uncountedOf
} from "#properties/controllers/job/fields.ts"
import { clockSkew } from "#properties/exemptions.ts"
import { committed, type History } from "#properties/history.ts"
import { always, leadsTo, type Property } from "#properties/property.ts"

type Rule = NonNullable<Job["spec"]["podFailurePolicy"]>["rules"][number]

const matchesRule = ({ onExitCodes, onPodConditions = [] }: Rule, { status }: Pod): boolean => {
  if (onExitCodes === undefined) {
    return onPodConditions.some(({ type, status: value }) => conditionOf(status.conditions, type)?.status === value)
  }
  const { containerName, operator, values } = onExitCodes
  return [...status.containerStatuses ?? [], ...status.initContainerStatuses ?? []].some(({ name, state }) => {
    const { exitCode = 0 } = state?.terminated ?? {}
    return exitCode !== 0 && (containerName ?? name) === name && values.includes(exitCode) === (operator === "In")
  })
}
/** The first pod failure policy rule that matches; undefined if the failure counts as usual. */
export const ruleOf = ({ spec }: Job, pod: Pod): Rule | undefined =>
  spec.podFailurePolicy?.rules.find((rule) => matchesRule(rule, pod))

const restartsOf = ({ status }: Pod): number =>
  [...status.containerStatuses ?? [], ...status.initContainerStatuses ?? []]
    .reduce((sum, { restartCount }) => sum + restartCount, 0)
/** With restartPolicy OnFailure, container restarts count toward backoffLimit. */
export const exceedsBackoffLimit = (job: Job, pods: ReadonlyArray<Pod>): boolean => {
  const { spec, status } = job
  const failed = (status.failed ?? 0) + uncountedOf(job, "failed").length
  const restarts = pods.reduce((sum, pod) => sum + restartsOf(pod), 0)
  return failed > spec.backoffLimit || (spec.template.spec?.restartPolicy === "OnFailure"
    && restarts >= Math.max(1, spec.backoffLimit))
}

/**
 * The pods that were listed as failed while terminating, and then succeeded before losing their finalizer. They count
 * toward the decision and complete their index, but appear in no other count (getNewFinishedPods,
 * calculateSucceededIndexes).
 */
const succeededAfterAll = (job: Job, pods: ReadonlyArray<Pod>): ReadonlyArray<Pod> => {
  const listed = uncountedOf(job, "failed")
  return pods.filter((pod) =>
    pod.status.phase === "Succeeded" && isTracked(pod) && listed.includes(pod.metadata.uid))
}

const doneOf = (job: Job, pods: ReadonlyArray<Pod> = []) => {
  const after = succeededAfterAll(job, pods).map(indexOf).filter((index) => index !== undefined)
  return {
    completed: [...new Set([...indexesIn(job.status.completedIndexes), ...after])],
    failed: indexesIn(job.status.failedIndexes)
  }
}
const hasTooManyFailed = (job: Job): boolean => doneOf(job).failed.length > (job.spec.maxFailedIndexes ?? Infinity)
const hasOnlyFailuresLeft = (job: Job, pods?: ReadonlyArray<Pod>): boolean => {
  const { completed, failed } = doneOf(job, pods)
  return failed.length > 0 && failed.length + completed.length >= (job.spec.completions ?? 0)
}
const meetsPolicy = (job: Job, pods?: ReadonlyArray<Pod>): boolean => {
  const { completed } = doneOf(job, pods)
  return completed.length > 0 && (job.spec.successPolicy?.rules ?? []).some(({ succeededCount, succeededIndexes }) => {
    if (succeededIndexes === undefined) return completed.length >= (succeededCount ?? Infinity)
    const required = indexesIn(succeededIndexes)
    const completedCount = required.filter((index) => completed.includes(index)).length
    return completedCount >= Math.min(required.length, succeededCount ?? Infinity)
  })
}
/** True if the status alone shows that the Job must fail. */
const hasFailedTooOften = (job: Job): boolean => hasTooManyFailed(job) || hasOnlyFailuresLeft(job)
  || (job.status.failed ?? 0) + uncountedOf(job, "failed").length > job.spec.backoffLimit
export const hasEnough = (job: Job, pods: ReadonlyArray<Pod>): boolean =>
  (job.status.succeeded ?? 0) + uncountedOf(job, "succeeded").length + succeededAfterAll(job, pods).length
    >= (job.spec.completions ?? 1)

/** When activeDeadlineSeconds expires, by the controller's clock. */
export const deadline_ms = ({ spec, status }: Job): number =>
  spec.activeDeadlineSeconds === undefined || spec.suspend === true || status.startTime === undefined ? Infinity
    : millisOf(status.startTime) + spec.activeDeadlineSeconds * 1_000

const criteria: Readonly<Record<string, (job: Job, pods: ReadonlyArray<Pod>, at_ms: number) => boolean>> = {
  BackoffLimitExceeded: exceedsBackoffLimit,
  DeadlineExceeded: (job, _, at_ms) => at_ms >= deadline_ms(job),
  PodFailurePolicy: (job, pods) => pods.some((pod) => ruleOf(job, pod)?.action === "FailJob"),
  MaxFailedIndexesExceeded: hasTooManyFailed,
  FailedIndexes: hasOnlyFailuresLeft,
  SuccessPolicy: meetsPolicy,
  CompletionsReached: hasEnough
}

const pod = "[-a-z0-9.]+/[-a-z0-9.]+"
/** Kubernetes' message for each reason. */
const messages: Readonly<Record<string, RegExp>> = {
  BackoffLimitExceeded: /^Job has reached the specified backoff limit$/,
  DeadlineExceeded: /^Job was active longer than specified deadline$/,
  PodFailurePolicy: new RegExp(`^(Container [-a-z0-9]+ for pod ${pod} failed with exit code [1-9]\\d*|`
    + `Pod ${pod} has condition [A-Za-z]+) matching FailJob rule at index \\d+$`),
  MaxFailedIndexesExceeded: /^Job has exceeded the specified maximal number of failed indexes$/,
  FailedIndexes: /^Job has failed indexes$/,
  SuccessPolicy: /^Matched rules at index \d+$/,
  CompletionsReached: /^Reached expected number of succeeded pods$/
}

const decisions: ReadonlyArray<string> = ["FailureTarget", "SuccessCriteriaMet"]

const justified = always({
  id: "job.outcome-justified", says: "a Job succeeds or fails only for a reason that is true",
  invariants: [90], each: "jobs.updated", needs: ["pods", "times"],
  while: (job, { previous }) => hasOutcomeCondition(job) && !hasOutcomeCondition(previous) && !isExternallyManaged(job),
  unless: [{ name: "uncounted-pods-limit",
    when: (job) => uncountedOf(job, "failed").length + uncountedOf(job, "succeeded").length >= uncounted_max }],
  check: (job, { at_ms, entity, history, line }) => {
    const { conditions, failed = 0, succeeded = 0 } = job.status
    const { lastTransitionTime, message = "", reason = "", type } =
      conditions!.find((one) => one.status === "True" && decisions.includes(one.type))!
    const decided_ms = lastTransitionTime ? millisOf(lastTransitionTime) : at_ms + history.epoch_ms
    // The deciding pod may have been deleted without the controller having observed that yet.
    const wasTrue = [...recentPodRevisions(history, committed(line, "jobs")!.revision, at_ms)].some((revision) =>
      ownValue(criteria, reason)?.(job, history.at(revision).pods.by("owner", entity), decided_ms) === true)
    return (wasTrue && messages[reason]!.test(message)) || `has an unjustified ${type} condition, reason "${reason}" `
      + `(${message}); ${succeeded} have succeeded and ${failed} failed`
  }
})

const suspensions: Readonly<Record<string, string>> =
  { True: "JobSuspended: Job suspended", False: "JobResumed: Job resumed" }
const types: ReadonlySet<string> = new Set(["Suspended", ...decisions, "Complete", "Failed"])

const conditionsAgree = always({
  id: "job.final-condition-matches-interim",
  says: "a Job's conditions have Kubernetes' wording, and its final condition repeats the interim condition's reason",
  invariants: [90], each: "jobs.updated",
  while: (job, { previous }) => !isExternallyManaged(job) && !equal(job.status.conditions, previous.status.conditions),
  check: ({ status: { conditions = [], startTime } }, { previous }) => {
    const unexpected = conditions.find(({ type }) => !types.has(type))
    if (unexpected !== undefined) return `has the unknown condition "${unexpected.type}"`
    const suspended = conditions.find(({ type }) => type === "Suspended")
    if (suspended !== undefined) {
      const { lastTransitionTime, message, reason, status } = suspended
      if (`${reason}: ${message}` !== ownValue(suspensions, status)) {
        return `has Suspended=${status} with the unexpected reason ${reason} (${message})`
      }
      const before = conditionOf(previous.status.conditions, "Suspended")?.status
      if (status === "False" && before === undefined) return "reports JobResumed but was never suspended"
      // Allows for two clock readings, each truncated to seconds.
      if (status === "False" && before !== "False" && (startTime === undefined
        || Math.abs(millisOf(startTime) - millisOf(lastTransitionTime ?? startTime)) > 1_000)) {
        return `was resumed at ${lastTransitionTime}, but its startTime is ${startTime}`
      }
    }
    const last = conditions.find(({ status, type }) => status === "True" && (type === "Complete" || type === "Failed"))
    if (last === undefined || conditionOf(previous.status.conditions, last.type) !== undefined) return true
    const first = conditions.find(({ type }) => type === (last.type === "Failed" ? decisions[0] : decisions[1]))
    return (first?.reason === last.reason && first?.message === last.message)
      || `is ${last.type} for ${last.reason} (${last.message}), expected ${first?.reason} (${first?.message})`
  }
})

/** The condition that the counts in an undecided Job's status call for. */
const missingCondition = (job: Job, previous: Job, { pods }: History["now"]): string | undefined => {
  if (hasFailedTooOften(job)) return "has exceeded its failure limit but lacks FailureTarget"
  if (meetsPolicy(job)) return "meets its successPolicy but lacks SuccessCriteriaMet"
  // If the kubelet was unreachable, container statuses may arrive after the pod has failed.
  const failsJob = (uid: string): boolean => pods.known(uid)?.status.phase === "Failed" && pods.versions(uid)
    .every(({ object }) => object?.status.phase !== "Failed" || ruleOf(job, object)?.action === "FailJob")
  const pod = uncountedOf(job, "failed").find((uid) => !uncountedOf(previous, "failed").includes(uid) && failsJob(uid))
  return pod && `lacks FailureTarget, although ${pods.known(pod)!.metadata.name} matched a FailJob rule`
}

/** A Job whose pods could not all be deleted still has active pods, and decides later. */
const writtenWithCounts = always({
  id: "job.outcome-written-with-counts",
  says: "the status write whose counts decide a Job's outcome also sets the outcome's condition",
  trust: { taken: "that it awaits its own writes: only after a plan, until its informer observes them, and for at "
    + "most five minutes" },
  invariants: [90], each: "jobs.updated", needs: ["pods"], uses: [PendingExpectations],
  while: (job, { previous }) => !isExternallyManaged(job) && !hasOutcomeCondition(job) && (job.status.active ?? 0) === 0
    && !equal(job.status, previous.status),
  check: (job, { history, now, previous }) => {
    const [missing, waits, entity] =
      [missingCondition(job, previous, now), history.part(PendingExpectations), `job:${keyOf(job)}`]
    return missing
      && (waits.isWaiting(entity) || waits.wasLastSyncBlocked(entity) ? { name: "unsatisfied-expectations" } : missing)
  }
})

/** True if the Job's own status calls for a decision now. */
const isDue = (job: Job): boolean => hasFailedTooOften(job) || meetsPolicy(job)
  || (job.status.startTime !== undefined && (job.status.succeeded ?? 0) >= (job.spec.completions ?? Infinity))

const reported = leadsTo({
  id: "job.outcome-reported", says: "a Job that meets a success or failure criterion eventually reports it",
  trust: { taken: "that it awaits its writes, had a stale cache or got a conflict: compared with its informers and "
    + "its client" },
  invariants: [90], each: "jobs", uses: [PendingExpectations],
  while: (job) => !hasDeletionTimestamp(job) && !isExternallyManaged(job) && !hasOutcomeCondition(job)
    && (isDue(job) || deadline_ms(job) < Infinity),
  restarts: (job, previous) => isDue(job) !== isDue(previous) || deadline_ms(job) !== deadline_ms(previous),
  from_ms: (job, { history }) => isDue(job) ? -Infinity : deadline_ms(job) - history.epoch_ms,
  by: "controller-manager", reads: ["jobs", "pods"], within_ms: retriedSync_ms,
  unless: [clockSkew, unsatisfiedExpectations("job")],
  detail: (job) => `${isDue(job) ? "its counts decide its outcome" : "its deadline has passed"}, but it has neither `
    + "FailureTarget nor SuccessCriteriaMet"
})

export const outcome: ReadonlyArray<Property> = [justified, conditionsAgree, writtenWithCounts, reported]
