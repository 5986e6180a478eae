/**
 * The status that a Job's controller may write. It counts each pod once: it lists the pod in uncountedTerminatedPods,
 * removes the pod's finalizer, and then replaces the entry with an increment. Invariants 88, 89 and 90.
 * Source: pkg/controller/job/job_controller.go syncJob, trackJobStatusAndRemoveFinalizers, enactJobFinished, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { conditionOf, isTrue } from "#model/api-server/status-laws.ts"
import { hasObservedOwnWrites } from "#model/controller/expectations.ts"
import type { Bounds, StatusWrite } from "#model/controller/owner-view.ts"
import { censusOf } from "#model/controllers/job/census.ts"
import { isFinished, isIndexed, type Job } from "#model/controllers/job/laws.ts"
import { decidedOutcome, messages, outcomeWithoutPods, recordedOutcome } from "#model/controllers/job/outcome.ts"
import { isDone } from "#model/controllers/job/pod-rules.ts"
import {
  actionFor,
  hasFailed,
  hasSucceeded,
  indexesIn,
  isInRange,
  isTracked,
  type Result,
  uncountedOf
} from "#model/controllers/job/pods.ts"
import type { View } from "#model/controllers/job/view.ts"
import type { Rule } from "#model/described.ts"
import { uncounted_max } from "#model/limits/controllers/job.ts"
import { equal } from "#model/objects/equality.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod } from "#model/objects/pod.ts"
import { millisOf } from "#model/objects/time.ts"
import { isOver, isReady } from "#model/pod/phase.ts"

type Write = StatusWrite<Job>

const results: ReadonlyArray<Result> = ["failed", "succeeded"]
const isBetween = (least: number, value: number, most: number): boolean => least <= value && value <= most

/** The pods that the sync has created count as active, and those that it has deleted as terminating. */
const countsPods = (view: View, { owner: { status } }: Write): boolean => {
  const { created, deleted } = view.sync
  const { active, terminating } = censusOf(view)
  const surely = active.filter(({ metadata }) => deleted.surely.has(metadata.uid))
  const possibly = active.filter(({ metadata }) => deleted.possibly.has(metadata.uid))
  const deletions = (status.terminating ?? 0) - terminating.length
  const creations = (status.active ?? 0) - active.length + deletions
  const readyDeletions = active.filter(isReady).length - (status.ready ?? 0)
  const readyDeletions_max = Math.min(deletions, possibly.filter(isReady).length)
  return (
    isBetween(surely.length, deletions, possibly.length) &&
    isBetween(created.surely, creations, created.possibly) &&
    isBetween(surely.filter(isReady).length, readyDeletions, readyDeletions_max)
  )
}

/** The result under which the pod is listed once it is done. A failing Job lists its running pods as failed. */
const resultOf = (job: Job, pod: Pod, isFailing: boolean): Result | undefined => {
  const { uid } = pod.metadata
  if (!isTracked(pod) || !isInRange(job, pod)) return undefined
  if (results.some((result) => uncountedOf(job, result).includes(uid))) return undefined
  if (hasSucceeded(pod)) return isIndexed(job) ? undefined : "succeeded"
  return (isFailing || hasFailed(job, pod)) && actionFor(job, pod) !== "Ignore" ? "failed" : undefined
}

/**
 * The uids that this sync adds to a list. A sync that finds the outcome in the status acts on it only if its
 * expectations are satisfied and all its deletions have succeeded.
 */
const additions = (view: View, written: Job, result: Result): Bounds<ReadonlyArray<string>> => {
  const { owner: job, pods } = view.cached
  const listedWith = (outcome: Job): ReadonlyArray<string> => {
    const isFailing = isTrue(outcome.status.conditions, "FailureTarget")
    const listed = pods.filter((pod) => resultOf(job, pod, isFailing) === result && isDone(view, outcome, pod))
    return listed.map(({ metadata }) => metadata.uid)
  }
  const possibly = listedWith({ ...job, status: written.status })
  if (recordedOutcome(job) === undefined) return { surely: possibly, possibly }
  return { surely: listedWith({ ...job, status: { ...job.status, conditions: [] } }), possibly }
}

const totalOf = (job: Job, result: Result): number => (job.status[result] ?? 0) + uncountedOf(job, result).length
/** An Indexed Job counts its successes by index. */
const listedResults = (job: Job): ReadonlyArray<Result> => (isIndexed(job) ? ["failed"] : results)
const delisted = ({ owner, previous }: Write, result: Result): ReadonlyArray<string> =>
  uncountedOf(previous, result).filter((uid) => !uncountedOf(owner, result).includes(uid))

const reportsIndexes = (view: View, { owner: job }: Write): boolean => {
  if (!isIndexed(job)) return true
  const { completedIndexes, failedIndexes } = censusOf(view)
  const completed = new Set(indexesIn(job, job.status.completedIndexes))
  const failed = indexesIn(job, job.status.failedIndexes)
  return (
    (job.status.succeeded ?? 0) === completed.size &&
    [...completed].every((index) => completedIndexes.has(index)) &&
    [...completedIndexes].every((index) => completed.has(index) || failedIndexes.has(index)) &&
    failed.length === failedIndexes.size &&
    failed.every((index) => failedIndexes.has(index))
  )
}

const conditionTypes: ReadonlyArray<string> = ["Suspended", "FailureTarget", "SuccessCriteriaMet", "Complete", "Failed"]

const hasKubernetesWording = (_: View, { owner: job, previous }: Write): boolean => {
  const { conditions = [] } = job.status
  const added = conditions.filter((condition) => !previous.status.conditions?.some((old) => equal(old, condition)))
  const interim = recordedOutcome(job)
  return added.every(({ message = "", reason = "", status, type }) => {
    if (!conditionTypes.includes(type) || ownValue(messages, reason)?.test(message) !== true) return false
    if (type === "Suspended") return reason === (status === "True" ? "JobSuspended" : "JobResumed")
    return reason === interim?.reason && message === interim.message
  })
}

/** Two readings of the clock are each truncated to seconds. */
const readings_ms = 1_000

const followsSuspension = ({ cached }: View, { owner: job, previous }: Write): boolean => {
  const before = conditionOf(previous.status.conditions, "Suspended")
  const after = conditionOf(job.status.conditions, "Suspended")
  if (before?.status === after?.status) return true
  if (after === undefined || hasDeletionTimestamp(cached.owner)) return false
  const { startTime } = job.status
  if (cached.owner.spec.suspend === true) return after.status === "True" && startTime === undefined
  if (before === undefined || after.status !== "False" || startTime === undefined) return false
  return Math.abs(millisOf(startTime) - millisOf(after.lastTransitionTime ?? startTime)) <= readings_ms
}

export const statusTerms = {
  "a new condition": `One of event.owner that differs in some field from each of event.previous. Its lastProbeTime and
    lastTransitionTime are now_ms.`,
  "the status": `An absent count is 0, and an absent list is empty. Only a Job with backoffLimitPerIndex has
    failedIndexes.`
}

export const statusWrite: Rule<View, Write> = {
  countsPods: {
    requires: `status.active, ready and terminating count its pods. A pod that the sync has created counts as active,
      and an active one that it has deleted as terminating and as neither active nor ready`,
    holds: countsPods
  },
  listsOnlyFinishedPods: {
    requires: `a pod that enters uncountedTerminatedPods is tracked, in neither list of the cached status, done by the
      new status, and has no invalid index. It enters succeeded if it has Succeeded and the Job is not Indexed. Unless
      it has Succeeded or its action is Ignore, it enters failed if it has failed or the new status has FailureTarget`,
    holds: (view, { owner: job }) =>
      results.every((result) => {
        const allowed = [...uncountedOf(view.cached.owner, result), ...additions(view, job, result).possibly]
        return uncountedOf(job, result).every((uid) => allowed.includes(uid))
      })
  },
  listsEveryFinishedPod: {
    requires: `status.failed and the uncounted failed pods together exceed that sum in the cached status by at least the
      pods that may enter that list. The same holds for succeeded unless the Job is Indexed. If the cached status has
      the outcome, only the pods count that are done without it. A Job with uncounted_max pods or more may list fewer`,
    holds: (view, { owner: job }) =>
      view.cached.pods.length >= uncounted_max ||
      listedResults(job).every((result) => {
        const added = totalOf(job, result) - totalOf(view.cached.owner, result)
        return added >= additions(view, job, result).surely.length
      })
  },
  countsDelistedPods: {
    requires: `status.failed, and status.succeeded unless the Job is Indexed, grow by the number of pods that leave
      their list in uncountedTerminatedPods. Both and status.active are absent instead of 0`,
    holds: (_, write) => {
      const { status } = write.owner
      if (status.active === 0 || results.some((result) => status[result] === 0)) return false
      return listedResults(write.owner).every(
        (result) => (status[result] ?? 0) - (write.previous.status[result] ?? 0) === delisted(write, result).length
      )
    }
  },
  delistsUntrackedPods: {
    requires: "a pod that leaves uncountedTerminatedPods is not tracked, or the sync has removed its finalizer",
    holds: ({ cached, sync }, write) => {
      const left = new Set(results.flatMap((result) => delisted(write, result)))
      const stays = (pod: Pod): boolean => isTracked(pod) && !sync.patched.has(pod.metadata.uid)
      return !cached.pods.some((pod) => left.has(pod.metadata.uid) && stays(pod))
    }
  },
  reportsIndexes: {
    requires: `in an Indexed Job, status.failedIndexes has the failed indexes, status.completedIndexes has the completed
      indexes except perhaps failed ones, and status.succeeded is their number`,
    holds: reportsIndexes
  },
  hasTrueOutcome: {
    requires: `a status that is the first with FailureTarget or SuccessCriteriaMet has the type and the reason of the
      outcome, and its status.active is 0`,
    holds: ({ cached, now_ms }, { owner: job, previous }) => {
      const written = recordedOutcome(job)
      if (written === undefined || recordedOutcome(previous) !== undefined) return true
      const outcome = outcomeWithoutPods(cached, now_ms)
      return written.type === outcome?.type && written.reason === outcome.reason && (job.status.active ?? 0) === 0
    }
  },
  reportsOutcome: {
    requires: `a status without active pods has the outcome, if there is one. Only CompletionsReached is required while
      context.mayAwaitWrites is true`,
    holds: ({ cached, mayAwaitWrites, now_ms }, { owner: job }) => {
      if (recordedOutcome(job) !== undefined || (job.status.active ?? 0) > 0) return true
      if (decidedOutcome(cached, now_ms) !== undefined) return mayAwaitWrites
      return outcomeWithoutPods(cached, now_ms) === undefined
    }
  },
  finishesLast: {
    requires: `the Job becomes Complete or Failed only if the phase of each of its pods is Succeeded or Failed. That may
      be in the same write as the outcome. The API server also requires a startTime, and empty uncountedTerminatedPods`,
    holds: ({ cached }, { owner: job, previous }) =>
      !isFinished(job) || isFinished(previous) || cached.pods.every(isOver)
  },
  hasKubernetesWording: {
    requires: "a new condition has Kubernetes' reason and message, which a final one repeats from the interim one",
    holds: hasKubernetesWording
  },
  followsSuspension: {
    requires: `the condition Suspended is never removed. It changes only to spec.suspend, and not in a Job with a
      deletionTimestamp. When it becomes True, the status has no startTime. It becomes False only from True, and
      startTime is then within 1 s of its lastTransitionTime`,
    holds: followsSuspension
  },
  hasObservedOwnWrites
}
