/**
 * The work that a Job's controller owes.
 * Source: pkg/controller/job/job_controller.go syncJob, manageJob, enactJobFinished, syncOrphanPod, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isTrue } from "#model/api-server/status-laws.ts"
import { controllerOf } from "#model/controller.ts"
import { dueClaims } from "#model/controller/claims.ts"
import { censusOf, missingPods, pendingIndexes, surplusOf } from "#model/controllers/job/census.ts"
import { isFinished, isIndexed, type Job } from "#model/controllers/job/laws.ts"
import { deadlineOf_ms, decidedOutcome, outcomeWithoutPods, recordedOutcome } from "#model/controllers/job/outcome.ts"
import { isDone } from "#model/controllers/job/pod-rules.ts"
import { isExternallyManaged, isTracked, uncountedOf } from "#model/controllers/job/pods.ts"
import { claiming, mayCreateFrom_ms, type View, type Write } from "#model/controllers/job/view.ts"
import { detailOf, differenceOfCounts } from "#model/difference.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isReady } from "#model/pod/phase.ts"
import type { Work } from "#model/specification.ts"

type Owed = Generator<Work<Write>>

const statusWork = (name: string, detail: string): Work<Write> => ({ name, write: "status.written", detail })

/** A time before every deadline but one of zero seconds. */
const beforeDeadline_ms = 0

/** The Unix time at which the back-off of the first missing pod ends. */
export const nextCreation_ms = (view: View): number => {
  if (!isIndexed(view.cached.owner)) return mayCreateFrom_ms(view, undefined)
  return pendingIndexes(view).reduce((first_ms, index) => Math.min(first_ms, mayCreateFrom_ms(view, index)), Infinity)
}

function* whileRunning(view: View): Owed {
  const { cached } = view
  const { spec, status } = cached.owner
  const { active, wanted } = censusOf(view)
  const pods = `it has ${active.length} active pods, and wants ${wanted}`
  if (surplusOf(view).count > 0) yield { name: "deletion", write: "pod.deleted", detail: pods }
  else if (missingPods(view) > 0) {
    yield { name: "creation", write: "pod.created", from_ms: nextCreation_ms(view), detail: pods }
  }
  const from_ms = deadlineOf_ms(cached.owner)
  if (active.length === 0 && outcomeWithoutPods(cached, beforeDeadline_ms) !== undefined) {
    yield statusWork("outcome", "it has its completions, but lacks SuccessCriteriaMet")
  } else if (from_ms < Infinity) {
    yield { ...statusWork("outcome", "its activeDeadlineSeconds have passed, but it lacks FailureTarget"), from_ms }
  }
  if (isTrue(status.conditions, "Suspended") !== (spec.suspend === true)) {
    yield statusWork("suspension", `its condition Suspended does not follow spec.suspend ${spec.suspend === true}`)
  } else if (spec.suspend !== true && status.startTime === undefined) {
    yield statusWork("suspension", "it has no startTime")
  }
}

function* whileFinishing(view: View, type: string): Owed {
  const { active, terminating } = censusOf(view)
  if (active.length > 0) {
    yield { name: "deletion", write: "pod.deleted", detail: `its outcome is ${type}, but it has active pods` }
  } else if (recordedOutcome(view.cached.owner) === undefined) yield statusWork("outcome", `it lacks ${type}`)
  else if (terminating.length === 0) {
    yield statusWork("end", `it has ${type} and no running pods, but is neither Complete nor Failed`)
  }
}

const wrongCounts = (view: View): Pick<Work, "detail" | "difference"> | undefined => {
  const { owner: job, pods } = view.cached
  const { active, terminating } = censusOf(view)
  const counts = { active: active.length, ready: active.filter(isReady).length, terminating: terminating.length }
  const difference = differenceOfCounts(job.status, counts)
  if (difference !== undefined) return detailOf(difference)
  const tracked = new Set(pods.filter(isTracked).map(({ metadata }) => metadata.uid))
  const listed = [...uncountedOf(job, "failed"), ...uncountedOf(job, "succeeded")]
  const uid = listed.find((other) => !tracked.has(other))
  return uid === undefined ? undefined : { detail: `it has not counted a pod that has lost its finalizer (${uid})` }
}

const whileManaged = "The state is running or finishing, the Job has no deletionTimestamp"

export const work = {
  tracking: "The state is neither ignored nor finished, and a tracked pod is done.",
  creation: `The state is running, there is no surplus, and a pod is missing. It is due from the end of the back-off, or
    with backoffLimitPerIndex from the earliest end among the pending indexes.`,
  deletion: `${whileManaged}, and there is a surplus; or, in the state finishing, a pod is active.`,
  outcome: `${whileManaged}, no pod is active, and the status lacks the outcome. Otherwise, in the state running, it is
    due from the end of activeDeadlineSeconds, even if that is past or a pod is active.`,
  end: `${whileManaged}, the status has the outcome, and no pod is active or terminating. The Job then gets the
    condition Complete and a completionTime, or the condition Failed.`,
  suspension: `The state is running, and whether the condition Suspended is True differs from spec.suspend, or the Job
    is not suspended and has no startTime. The new startTime is now_ms.`,
  status: `${whileManaged}, and one of these is true:
    - status.active, ready or terminating does not count its pods.
    - A pod that uncountedTerminatedPods lists is no longer tracked.`,
  abandonment: `Outside any Job's sync, a tracked pod loses its finalizer in these cases:
    - It has no controller, even if a Job is about to adopt it.
    - It has a deletionTimestamp, and its controller is a Job that no longer exists. The cache decides that.
    - It has a deletionTimestamp, and its Job is Complete or Failed and has no other manager.

    The property job.orphan-finalizer-removed has the deadline.`
}

export function* due(view: View): Owed {
  const { cached } = view
  const job = cached.owner
  if (isExternallyManaged(job) || isFinished(job)) return
  const done = cached.pods.find((pod) => isTracked(pod) && isDone(view, job, pod))
  if (done !== undefined) {
    const detail = `its pod ${done.metadata.name} is done, but has the job-tracking finalizer`
    yield { name: "tracking", write: "finalizer.removed", detail }
  }
  // The garbage collector's changes to the pods of a terminating Job do not all trigger a sync.
  if (hasDeletionTimestamp(job)) return
  yield* dueClaims(cached, claiming)
  const outcome = decidedOutcome(cached, beforeDeadline_ms)
  yield* outcome === undefined ? whileRunning(view) : whileFinishing(view, outcome.type)
  const counts = wrongCounts(view)
  if (counts !== undefined) yield { name: "status", write: "status.written", field: "status", ...counts }
}

/**
 * True if the controller owes the removal of the finalizer from a pod that no Job will count. `job` is the pod's
 * controller, if that exists. Only a change of a terminating pod, or of one without a controller, triggers this work.
 */
export const isAbandoned = (pod: Pod, job: Job | undefined): boolean => {
  if (!isTracked(pod)) return false
  const reference = controllerOf(pod)
  if (reference === undefined) return true
  if (reference.kind !== "Job" || !hasDeletionTimestamp(pod)) return false
  return job === undefined || (isFinished(job) && !isExternallyManaged(job))
}
