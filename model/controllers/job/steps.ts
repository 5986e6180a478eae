/**
 * The Job controller in the exhaustive search. A back-off may end at any time.
 * Deviates: The candidates are those of a Job that is not Indexed, has no deadline and no policies, and is neither
 * suspended nor scaled down. No verdict rests on this, because the exhaustive search claims only its own scope, and the
 * simulator confirms its counterexamples.
 */
import { isBehind, type Mover, moverOf } from "#model/composition/mover.ts"
import { freeName, podOf } from "#model/composition/new-objects.ts"
import { now_ms, patched, type Request, time } from "#model/composition/requests.ts"
import { cachedIn, idleView } from "#model/controller/owner-view.ts"
import { noBackOff } from "#model/controllers/job/back-off.ts"
import { censusOf } from "#model/controllers/job/census.ts"
import { specification } from "#model/controllers/job/decision.ts"
import type { Job } from "#model/controllers/job/laws.ts"
import { outcomeWithoutPods, recordedOutcome } from "#model/controllers/job/outcome.ts"
import { isTracked, type Result, uncountedOf } from "#model/controllers/job/pods.ts"
import type { View, Write } from "#model/controllers/job/view.ts"
import { type Job as StoredJob, type JobCondition, trackingFinalizer } from "#model/objects/job.ts"
import { isOver, isReady } from "#model/pod/phase.ts"

const name = "the Job controller"

const messages: Readonly<Record<string, string>> = {
  BackoffLimitExceeded: "Job has reached the specified backoff limit",
  CompletionsReached: "Reached expected number of succeeded pods"
}

/** A listed pod that has lost its finalizer is counted, and a newly finished one is listed. */
const tallyOf = (view: View, result: Result): { readonly counted: number; readonly listed: ReadonlyArray<string> } => {
  const { owner, pods } = view.cached
  const before = uncountedOf(owner, result)
  const kept = before.filter((uid) => pods.some((pod) => pod.metadata.uid === uid && isTracked(pod)))
  const added = censusOf(view).newly[result].map(({ metadata }) => metadata.uid)
  return { counted: (owner.status[result] ?? 0) + before.length - kept.length, listed: [...kept, ...added].toSorted() }
}

const newConditions = (view: View, hasUncounted: boolean): ReadonlyArray<JobCondition> => {
  const { owner, pods } = view.cached
  const recorded = recordedOutcome(owner)
  if (recorded !== undefined) {
    const type = recorded.type === "FailureTarget" ? "Failed" : "Complete"
    return pods.every(isOver) && !hasUncounted ? [{ ...recorded, type }] : []
  }
  const outcome = censusOf(view).active.length === 0 ? outcomeWithoutPods(view.cached, now_ms) : undefined
  return outcome === undefined ? [] : [{ ...outcome, status: "True", message: messages[outcome.reason]! }]
}

const statusOf = (view: View): Job["status"] => {
  const { active, terminating } = censusOf(view)
  const succeeded = tallyOf(view, "succeeded")
  const failed = tallyOf(view, "failed")
  const added = newConditions(view, succeeded.listed.length + failed.listed.length > 0)
  return {
    startTime: time,
    ...(active.length > 0 && { active: active.length }),
    ...(succeeded.counted > 0 && { succeeded: succeeded.counted }),
    ...(failed.counted > 0 && { failed: failed.counted }),
    ready: active.filter(isReady).length,
    terminating: terminating.length,
    uncountedTerminatedPods: { succeeded: succeeded.listed, failed: failed.listed },
    conditions: [...(view.cached.owner.status.conditions ?? []), ...added]
  }
}

function* candidates(view: View): Generator<Write> {
  const { owner, pods } = view.cached
  const names = pods.map(({ metadata }) => metadata.name)
  const taken = [...names, ...uncountedOf(owner, "succeeded"), ...uncountedOf(owner, "failed")]
  const pod = podOf(owner as StoredJob, {}, freeName(owner as StoredJob, taken))
  yield { type: "pod.created", pod: patched(pod, { metadata: { finalizers: [trackingFinalizer] } }) }
  for (const previous of pods) {
    yield { type: "pod.deleted", pod: previous, previous }
    if (!isTracked(previous)) continue
    yield { type: "finalizer.removed", pod: patched(previous, { metadata: { finalizers: [] } }), previous }
  }
  yield { type: "status.written", previous: owner, owner: { ...owner, status: statusOf(view) } }
}

const requestsOf = (write: Write): ReadonlyArray<Request> => {
  switch (write.type) {
    case "pod.created":
      return [{ verb: "create", target: write.pod }]
    case "pod.deleted":
      return [{ verb: "delete", target: write.previous }]
    case "finalizer.removed":
      return [{ verb: "patch", target: write.previous, parts: { metadata: { finalizers: [] } } }]
    case "status.written": {
      // No rule reads these counts, so they are not stored.
      const { active: _active, ready: _ready, terminating: _terminating, ...status } = write.owner.status
      return [{ verb: "update", target: write.previous as StoredJob, object: { ...write.owner, status } as StoredJob }]
    }
    default:
      return []
  }
}

/** A pod loses its finalizer only after a status has listed it, and that work has no name of its own. */
const due: (typeof specification)["due"] = (view) => {
  const work = [...specification.due(view)]
  const { failed, succeeded } = censusOf(view).newly
  if (failed.length + succeeded.length === 0) return work
  return [...work, { name: "listing", write: "status.written", detail: "it has not listed a finished pod" }]
}

export const jobMover: Mover = moverOf<View, Write>({
  name,
  process: "controller-manager",
  of: "jobs",
  remembers: true,
  specification: { ...specification, due },
  view: (objects, job: StoredJob) => {
    if (isBehind(objects, name, ["pods", "jobs"])) return undefined
    return { ...idleView(cachedIn(objects.pods, job), now_ms), remembered: noBackOff }
  },
  candidates,
  requests: (_, write) => requestsOf(write),
  isWaiting: (view) => Object.values(censusOf(view).newly).some((pods) => pods.length > 0)
})
