/** A scheduler's decisions as its commits show them, each with the views in which it can have been made. */
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { bindTimeout_ms } from "#model/limits/storage.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod, PodCondition } from "#model/objects/pod.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"
import { isOver } from "#model/pod/phase.ts"
import { isBound } from "#model/scheduler/claims.ts"
import { hasDefaultScheduler, nodeOf } from "#model/scheduler/fit.ts"
import { committed, type History } from "#properties/history.ts"
import { request_ms } from "#properties/history/bounds.ts"
import { writerOf } from "#properties/history/clients.ts"
import type { Commit, PossibleViews, Read } from "#properties/history/possible-views.ts"
import type { Exemption } from "#properties/property.ts"
import { SchedulerRequests } from "#properties/scheduler/outside/requests.ts"

export interface Decision {
  readonly line: Line
  /** The pod as it was committed. */
  readonly pod: Pod
  readonly views: PossibleViews
}

/** A new leader lists again, and the old leader's bindings may still arrive. */
const handover_ms = 60_000 // ASSUMED: the same as for controllers.

export const isGated = ({ spec }: Pod): boolean => (spec.schedulingGates ?? []).length > 0
/** True if the default scheduler has to attempt the pod. */
export const isWaiting = (pod: Pod): boolean =>
  nodeOf(pod) === "" &&
  pod.metadata.deletionTimestamp === undefined &&
  !isOver(pod) &&
  !isGated(pod) &&
  hasDefaultScheduler(pod)
/** True if the pod counts on its node. */
export const isPlaced = (pod: Pod): boolean => nodeOf(pod) !== "" && !isOver(pod)

export const isBindingCommit = ({ object, previous }: Pick<Commit<Pod>, "object" | "previous">): boolean =>
  previous !== undefined && nodeOf(previous) === "" && nodeOf(object) !== ""

/** True if the event is a binding by a scheduler. A recording does not say which client bound a pod. */
export const isBinding = (history: History, line: Line): boolean => {
  const change = committed(line, "pods")
  if (change?.type !== "object.updated" || !isBindingCommit(change)) return false
  return hasDefaultScheduler(change.object) && history.views.isBy(line, "scheduler")
}

/** The scheduler chooses a node, and then waits until the pod's claims are bound (PreBind of VolumeBinding, v1.36). */
const waitedSince_ms = (history: History, line: Line, pod: Pod): number => {
  const claims = claimsOf(pod)
  if (claims.length === 0) return Infinity
  // It polls the claims every second.
  const recent = history.views.of(line, { subresource: "binding", decidedSince_ms: line.at_ms - request_ms })
  const wasUnbound = claims.some((key) => {
    const versions = recent.versions("persistentvolumeclaims", key)
    if (versions.some((claim) => claim === undefined || !isBound(claim))) return true
    return recent.versions("persistentvolumes", versions[0]!.spec.volumeName!).includes(undefined)
  })
  if (!wasUnbound) return Infinity
  const earliest_ms = recent.observedUntil_ms("persistentvolumeclaims") - bindTimeout_ms
  return Math.max(history.now.pods.first(pod.metadata.uid)!.at_ms, earliest_ms)
}

/** Returns undefined unless the current event is a binding by a scheduler. */
export const bindingAt = (history: History, line: Line): Decision | undefined => {
  if (!isBinding(history, line)) return undefined
  const pod = committed(line, "pods")!.object
  const decidedSince_ms = waitedSince_ms(history, line, pod)
  return { line, pod, views: history.views.of(line, { subresource: "binding", decidedSince_ms, isUntilCommit: true }) }
}

const scheduledOf = ({ status }: Pod): PodCondition | undefined =>
  status.conditions?.find(({ type }) => type === "PodScheduled")

/** Returns undefined unless the current event is a scheduler's report that a pod fits on no node. */
export const failureAt = (history: History, line: Line): Decision | undefined => {
  const change = committed(line, "pods")
  if (change?.type !== "object.updated" || nodeOf(change.object) !== "") return undefined
  const condition = scheduledOf(change.object)
  if (condition?.reason !== "Unschedulable" || equal(condition, scheduledOf(change.previous))) return undefined
  if (!history.views.isBy(line, "scheduler")) return undefined
  return { line, pod: change.object, views: history.views.of(line, { subresource: "status" }) }
}

/** The versions of a pod that the scheduler can have attempted, newest first. Those with the same needs count once. */
export const attemptedVersions = (views: PossibleViews, pod: Pod): ReadonlyArray<Pod> => {
  const found: Array<Pod> = []
  for (const version of views.versions("pods", keyOf(pod))) {
    if (version?.metadata.uid !== pod.metadata.uid || nodeOf(version) !== "" || isGated(version)) continue
    const newer = found.at(-1)
    const isSame = equal(newer?.spec, version.spec) && equal(newer?.metadata.labels, version.metadata.labels)
    if (!isSame) found.push(version)
  }
  return found.length === 0 ? [pod] : found
}

/** Returns true if `check` does for some version of the pod, and otherwise its result for the newest. */
export const inSomeVersion = <Result>({ pod, views }: Decision, check: (version: Pod) => Result): Result => {
  const results = attemptedVersions(views, pod).map(check)
  return (
    results.find((result) => result === true) ?? results.find((result) => typeof result === "object") ?? results[0]!
  )
}

/** kube-scheduler patches and deletes pods by name (PatchPodStatus and DeletePod in util/utils.go, v1.36). */
export const recreatedPod: Exemption = { name: "recreated-pod" }
export const hadNamesake = ({ pod, views }: Decision): boolean =>
  views.versions("pods", keyOf(pod)).some((other) => other !== undefined && other.metadata.uid !== pod.metadata.uid)

/** Reads the changes of Nodes that can matter to a filter. */
export const nodeChanges: Read<Node> = {
  differs: (before, after) =>
    !equal(before.spec, after.spec) ||
    !equal(before.metadata.labels, after.metadata.labels) ||
    !equal(before.status.allocatable, after.status.allocatable)
}

const placedChanges: Read<Pod> = {
  only: isPlaced,
  differs: (before, after) =>
    isPlaced(before) !== isPlaced(after) ||
    before.metadata.deletionTimestamp !== after.metadata.deletionTimestamp ||
    !equal(before.metadata.labels, after.metadata.labels) ||
    !equal(before.spec, after.spec)
}

/** kube-scheduler up to 1.34 fills its queue and its cache in two handlers of one informer, which run concurrently. */
const handlerSkew_ms = 250 // ASSUMED

/**
 * Reads the changes of the pods that count on a node, for an attempt of `subject`. A scheduler that knows that pod has
 * also been sent every earlier change of a pod.
 */
export const podChanges = ({ now }: History, { line, views }: Decision, subject: Pod): Read<Pod> => {
  if (writerOf(line) === undefined || views.wasDelayed(line.at_ms)) return placedChanges
  return { ...placedChanges, atLeast_ms: now.pods.first(subject.metadata.uid)!.at_ms - handlerSkew_ms }
}

/**
 * Returns a test for the earlier bindings that a binding must be compatible with, however stale the cache is. A
 * scheduler counts a pod from its decision until its binding fails. So whichever of two pods it placed later, it placed
 * beside the other. Source: assumeAndReserve and handleBindingCycleError in schedule_one.go, v1.36.
 */
export const countedBindings = (history: History, decision: Decision): ((commit: Commit<Pod>) => boolean) => {
  const { line, pod, views } = decision
  const requests = history.part(SchedulerRequests)
  const hasFailed = (other: Pod): boolean =>
    requests.hasFailedSince(views.observedUntil_ms("pods"), keyOf(other), "binding")
  const isOwn = (commit: Commit<Pod>): boolean => {
    if (writerOf(line) === undefined) {
      const holder = history.holders.of("kube-scheduler", line.at_ms)
      if (holder === undefined) return !history.holders.knows("kube-scheduler") && hasDefaultScheduler(commit.object)
      return hasDefaultScheduler(commit.object) && (!holder.isSuccessor || line.at_ms - holder.since_ms > handover_ms)
    }
    if (views.isAcknowledged(commit)) return true
    const isConcurrent = views.ownRequests(commit).length > 0 && !views.wasDelayed(line.at_ms)
    return isConcurrent && !hasFailed(pod) && !hasFailed(commit.object)
  }
  // It counts the version that it attempted, which may have had other labels.
  return (commit) => isBindingCommit(commit) && isOwn(commit) && attemptedVersions(views, commit.object).length === 1
}
