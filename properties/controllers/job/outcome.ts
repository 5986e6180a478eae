/**
 * A Job succeeds or fails only for a true reason, and soon after one exists. A status write is conditional on the
 * resourceVersion, so the counts and spec are those that the decision used. No pod loses its finalizer before the
 * decision is written.
 *
 * Exemptions: more pods terminate at once than a status can list, or the Job has another manager.
 * Source: pkg/controller/job/job_controller.go syncJob, pastBackoffLimitOnFailure, pastActiveDeadline;
 * pod_failure_policy.go matchPodFailurePolicy; success_policy.go matchSuccessPolicy, v1.36.
 */
import { conditionOf, isTrue } from "#model/api-server/status-laws.ts"
import { keyOf } from "#model/kinds.ts"
import { epoch_ms } from "#model/limits.ts"
import { uncounted_max } from "#model/limits/controllers/job.ts"
import type { Line } from "#model/events.ts"
import type { Job } from "#model/objects/job.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod } from "#model/objects/pod.ts"
import { equal } from "#model/objects/equality.ts"
import { millisOf } from "#model/objects/time.ts"
import { latePods } from "#properties/controller/recent.ts"
import { Waiting } from "#properties/controller/waiting.ts"
import { indexesIn, indexOf, isForeign, isTracked, uncountedOf } from "#properties/controllers/job/fields.ts"
import { committed, type History } from "#properties/history.ts"
import { kept, type LeadsTo, type Obligation, type Said } from "#properties/property.ts"

type Rule = NonNullable<Job["spec"]["podFailurePolicy"]>["rules"][number]

const fits = ({ onExitCodes, onPodConditions = [] }: Rule, { status }: Pod): boolean => {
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
  spec.podFailurePolicy?.rules.find((rule) => fits(rule, pod))

const restartsOf = ({ status }: Pod): number =>
  [...status.containerStatuses ?? [], ...status.initContainerStatuses ?? []]
    .reduce((sum, { restartCount }) => sum + restartCount, 0)
/** With restartPolicy OnFailure, container restarts count toward backoffLimit. */
export const isOverLimit = (job: Job, pods: ReadonlyArray<Pod>): boolean => {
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
    const wanted = indexesIn(succeededIndexes)
    const there = wanted.filter((index) => completed.includes(index)).length
    return there >= Math.min(wanted.length, succeededCount ?? Infinity)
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

const holds: Readonly<Record<string, (job: Job, pods: ReadonlyArray<Pod>, at_ms: number) => boolean>> = {
  BackoffLimitExceeded: isOverLimit,
  DeadlineExceeded: (job, _, at_ms) => at_ms >= deadline_ms(job),
  PodFailurePolicy: (job, pods) => pods.some((pod) => ruleOf(job, pod)?.action === "FailJob"),
  MaxFailedIndexesExceeded: hasTooManyFailed,
  FailedIndexes: hasOnlyFailuresLeft,
  SuccessPolicy: meetsPolicy,
  CompletionsReached: hasEnough
}

const pod = "[-a-z0-9.]+/[-a-z0-9.]+"
/** Kubernetes' message for each reason. */
const words: Readonly<Record<string, RegExp>> = {
  BackoffLimitExceeded: /^Job has reached the specified backoff limit$/,
  DeadlineExceeded: /^Job was active longer than specified deadline$/,
  PodFailurePolicy: new RegExp(`^(Container [-a-z0-9]+ for pod ${pod} failed with exit code [1-9]\\d*|`
    + `Pod ${pod} has condition [A-Za-z]+) matching FailJob rule at index \\d+$`),
  MaxFailedIndexesExceeded: /^Job has exceeded the specified maximal number of failed indexes$/,
  FailedIndexes: /^Job has failed indexes$/,
  SuccessPolicy: /^Matched rules at index \d+$/,
  CompletionsReached: /^Reached expected number of succeeded pods$/
}

const decisions = ["FailureTarget", "SuccessCriteriaMet"] as const
/** True once the outcome is known. The controller still has to terminate and count the pods. */
export const isDecided = ({ status }: Job): boolean => decisions.some((type) => isTrue(status.conditions, type))

export const endsForAReason = (history: History) => (line: Line): Said => {
  const change = committed(line, "jobs")
  if (change?.type !== "object.updated" || isForeign(change.object) || isDecided(change.previous)
    || !isDecided(change.object)) return undefined
  const { object } = change
  const listed = uncountedOf(object, "failed").length + uncountedOf(object, "succeeded").length
  if (listed >= uncounted_max) return undefined
  const { lastTransitionTime, message = "", reason = "", type } = object.status.conditions!.find((one) =>
    one.status === "True" && decisions.some((decision) => decision === one.type))!
  const decided_ms = lastTransitionTime ? millisOf(lastTransitionTime) : line.at_ms + epoch_ms
  // The deciding pod may have been deleted without the controller having observed that yet.
  const isTrueNow = [...latePods(history, change.revision, line.at_ms)].some((revision) => ownValue(holds, reason)?.(
    object, history.at(revision).pods.by("owner", line.entity), decided_ms) === true)
  return isTrueNow && words[reason]!.test(message) ? kept
    : `${object.metadata.name} has an unjustified ${type} condition, reason "${reason}" (${message}); `
      + `${object.status.succeeded ?? 0} have succeeded and ${object.status.failed ?? 0} failed`
}

const pauses: Readonly<Record<string, string>> =
  { True: "JobSuspended: Job suspended", False: "JobResumed: Job resumed" }
const types: ReadonlySet<string> = new Set(["Suspended", ...decisions, "Complete", "Failed"])
/** Conditions use Kubernetes' wording, and the final condition repeats the interim one's reason and message. */
export const staysWithIt = (line: Line): Said => {
  const change = committed(line, "jobs")
  if (change?.type !== "object.updated" || isForeign(change.object)) return undefined
  const { metadata: { name }, status: { conditions = [] } } = change.object
  const odd = conditions.find(({ type }) => !types.has(type))
  if (odd !== undefined) return `${name} has the unknown condition "${odd.type}"`
  const pause = conditions.find(({ type }) => type === "Suspended")
  if (pause !== undefined && `${pause.reason}: ${pause.message}` !== ownValue(pauses, pause.status)) {
    return `${name} has Suspended=${pause.status} with the unexpected reason ${pause.reason} (${pause.message})`
  }
  const before = conditionOf(change.previous.status.conditions, "Suspended")?.status
  if (pause?.status === "False" && before !== "False") {
    if (before === undefined) return `${name} reports JobResumed but was never suspended`
    const { startTime } = change.object.status
    // Allows for two clock readings, each truncated to seconds.
    if (startTime === undefined
      || Math.abs(millisOf(startTime) - millisOf(pause.lastTransitionTime ?? startTime)) > 1_000) {
      return `${name} was resumed at ${pause.lastTransitionTime}, but its startTime is ${startTime}`
    }
  }
  const last = conditions.find(({ status, type }) => status === "True" && (type === "Complete" || type === "Failed"))
  if (last === undefined || conditionOf(change.previous.status.conditions, last.type) !== undefined) return undefined
  const decision = last.type === "Failed" ? "FailureTarget" : "SuccessCriteriaMet"
  const first = conditions.find(({ type }) => type === decision)
  return first?.reason === last.reason && first?.message === last.message ? kept
    : `${name} is ${last.type} for ${last.reason} (${last.message}), expected ${first?.reason} (${first?.message})`
}

/**
 * The status write whose counts decide the outcome also sets the condition, unless some pods could not be deleted or
 * the expectations are unsatisfied.
 */
export const decidesAtOnce = ({ now }: History) => {
  const waiting = new Waiting("job")
  return (line: Line): Said => {
    waiting.line(line)
    const change = committed(line, "jobs")
    if (change?.type !== "object.updated") return undefined
    const key = keyOf(change.object)
    return waiting.isWaiting(key) || waiting.waitedAtLook(key) ? undefined : decided(change, now)
  }
}
const decided = (
  { object, previous }: { readonly object: Job; readonly previous: Job }, now: History["now"]
): Said => {
  if (isForeign(object) || isDecided(object) || equal(object.status, previous.status)
    || (object.status.active ?? 0) > 0) return undefined
  const { name } = object.metadata
  if (hasFailedTooOften(object)) return `${name} has exceeded its failure limit but lacks FailureTarget`
  if (meetsPolicy(object)) return `${name} meets its successPolicy but lacks SuccessCriteriaMet`
  const before = uncountedOf(previous, "failed")
  const failed = uncountedOf(object, "failed").filter((uid) => !before.includes(uid))
  // If the kubelet was unreachable, container statuses may arrive after the pod has failed.
  const isFinal = (uid: string): boolean => now.pods.versions(uid)
    .every((one) => one.object?.status.phase !== "Failed" || ruleOf(object, one.object)?.action === "FailJob")
  const last = failed.find((uid) => now.pods.known(uid)?.status.phase === "Failed" && isFinal(uid))
  return last === undefined ? failed.length > 0 ? kept : undefined
    : `${now.pods.known(last)!.metadata.name} matched a FailJob rule, but ${name} lacks FailureTarget`
}

/** Allows for a sync, its status write and a retry. */
const decides_ms = 90_000 // ASSUMED: MaxJobApiBackOff, and a new leader

/** The simulated time from which the Job's own status calls for a decision; undefined if it does not. */
const dueSince_ms = (job: Job, at_ms: number): number | undefined => {
  const { metadata, spec, status } = job
  if (metadata.deletionTimestamp !== undefined || isForeign(job) || isDecided(job)) return undefined
  const isDue = hasFailedTooOften(job) || meetsPolicy(job) || (spec.completions !== undefined
    && status.startTime !== undefined && (status.succeeded ?? 0) >= spec.completions)
  const until_ms = deadline_ms(job) - epoch_ms
  return isDue ? at_ms : until_ms === Infinity ? undefined : until_ms
}
/** A Job that meets a success or failure criterion eventually reports it. */
export const isSoonDecided: LeadsTo["make"] = (history) => {
  const waiting = new Waiting("job")
  const open = new Map<string, Obligation>()
  return {
    line: (line) => {
      const { at_ms, entity, seq } = line
      waiting.line(line)
      const change = committed(line, "jobs")
      if (change === undefined) return 0
      const since_ms = change.type === "object.deleted" ? undefined : dueSince_ms(change.object, at_ms)
      const before = open.get(entity)
      if (since_ms === undefined) return void open.delete(entity)
      if (before !== undefined && before.since_ms <= since_ms) return 0
      const { name, namespace } = change.object.metadata
      open.set(entity, { entity: `job ${namespace}/${name}`, since_ms,
        // No event marks a deadline.
        ...since_ms === at_ms ? { seq } : {}, within_ms: decides_ms })
      return before === undefined ? 1 : 0
    },
    open: function*() {
      if (!history.calm.doClocksAgree) return
      for (const owed of open.values()) {
        yield { ...owed, within_ms: owed.within_ms + waiting.longer_ms(owed.entity.slice("job ".length)) }
      }
    }
  }
}
