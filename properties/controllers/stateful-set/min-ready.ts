/**
 * A StatefulSet's pod is available once it has been Ready for minReadySeconds. Until then the controller does not count
 * it in availableReplicas, create the next pod (OrderedReady), or delete the next pod of a rolling update.
 *
 * Deviates: committed objects do not show which client deleted a pod. A deletion is attributed to the controller only
 * if it is the next step of the rolling update and comes within `lag_ms` after the previous pod became Ready.
 * Source: pkg/controller/statefulset/stateful_set_control.go processReplica, updateStatefulSet, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isTrue } from "#model/api-server/status-laws.ts"
import { readySince_ms } from "#model/controllers/replica-set/ranking.ts"
import { ordinalOf, revisionOf } from "#model/controllers/stateful-set/view.ts"
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { mayBePredecessorsStatus } from "#properties/controller/reused-names.ts"
import {
  lag_ms, recentStates, recentStatesByName, recentVersions, recentRevisions
} from "#properties/controller/recent.ts"
import { staleSync } from "#properties/controller/staleness.ts"
import { isOrdered, isUp, nameOf, setOf, startOf, type StatefulSet } from "#properties/controllers/stateful-set/pods.ts"
import { committed, type History } from "#properties/history.ts"
import { satisfied, type MonitorResult } from "#properties/property.ts"

const skew_ms = 2_000 // ASSUMED: timestamps are truncated to seconds, and clocks differ by less than another second.

const minReady_s = (history: History, set: StatefulSet, at_ms: number): number =>
  Math.min(...recentVersions(history.now.statefulsets, set, at_ms).map(({ spec }) => spec.minReadySeconds ?? 0))

/** How long the pod has been Ready: by its condition's timestamp or by its commit, whichever is longer. */
const readyFor_ms = ({ epoch_ms, now }: History, pod: Pod, at_ms: number): number => {
  const readyTimestamp_ms = readySince_ms(pod)
  const committed_ms = now.pods.versions(pod.metadata.uid)
    .find(({ object }) => object !== undefined && isUp(object) && readySince_ms(object) === readyTimestamp_ms)?.at_ms
  return at_ms - Math.min(readyTimestamp_ms - epoch_ms, committed_ms ?? Infinity)
}

const mayBeAvailable = (history: History, pod: Pod, seconds: number, at_ms: number): boolean =>
  isUp(pod) && readyFor_ms(history, pod, at_ms) + skew_ms >= 1_000 * seconds

/** Checks that `earlier` was available, given its recent versions, before the controller did `step`. */
const waited = (
  history: History, set: StatefulSet, step: string, earlier: Iterable<Pod | undefined>, at_ms: number
): MonitorResult => {
  const seconds = minReady_s(history, set, at_ms)
  const ready = [...earlier].filter((pod): pod is Pod => pod !== undefined && isUp(pod))
  if (seconds === 0 || ready.length === 0) return undefined
  if (ready.some((pod) => mayBeAvailable(history, pod, seconds, at_ms))) return satisfied
  const ready_s = Math.round(readyFor_ms(history, ready[0]!, at_ms) / 1_000)
  return `StatefulSet ${set.metadata.namespace}/${set.metadata.name} ${step} when ${ready[0]!.metadata.name} had been `
    + `Ready for ${ready_s} s; minReadySeconds is ${seconds}`
}

const createsAfterWait = (history: History, line: Line, pod: Pod, set: StatefulSet): MonitorResult => {
  const ordinal = ordinalOf(pod, set) ?? 0
  const isInOrder = recentVersions(history.now.statefulsets, set, line.at_ms)
    .every((one) => isOrdered(one) && startOf(one) < ordinal)
  return !isInOrder ? undefined : waited(history, set, `created ${pod.metadata.name}`,
    recentStatesByName(history.now.pods, nameOf(set, ordinal - 1), line.at_ms), line.at_ms)
}

/** True if this version replaces both the pod with this ordinal and the one above it, one at a time. */
const rollsThrough = (set: StatefulSet, ordinal: number): boolean => {
  const { rollingUpdate: { maxUnavailable = 1, partition = 0 } = {}, type } = set.spec.updateStrategy ?? {}
  return type !== "OnDelete" && maxUnavailable === 1 && !hasDeletionTimestamp(set)
    && ordinal >= startOf(set) + partition
    && ordinal + 1 < startOf(set) + (set.spec.replicas ?? 1)
}

const deletesAfterWait = (history: History, { at_ms }: Line, pod: Pod, set: StatefulSet): MonitorResult => {
  const { pods } = history.now
  const { updateRevision } = set.status
  const ordinal = ordinalOf(pod, set)
  if (ordinal === undefined || !isUp(pod) || revisionOf(pod) === updateRevision
    || isTrue(pod.status.conditions, "DisruptionTarget")
    || !recentVersions(history.now.statefulsets, set, at_ms).every((one) =>
      rollsThrough(one, ordinal))) return undefined
  const updated = pods.named(nameOf(set, ordinal + 1))
  if (updated === undefined || hasDeletionTimestamp(updated) || revisionOf(updated) !== updateRevision) return undefined
  const result = waited(history, set, `deleted ${pod.metadata.name} for a rolling update`,
    recentStates(pods, updated.metadata.uid, at_ms), at_ms)
  const mayBeAnothers = typeof result === "string" && readyFor_ms(history, updated, at_ms) > lag_ms
  return mayBeAnothers ? { name: "deleted-by-another-client" } : result
}

const countsAfterWait = (history: History, line: Line, set: StatefulSet): MonitorResult => {
  const seconds = minReady_s(history, set, line.at_ms)
  if (seconds === 0 || mayBePredecessorsStatus(history, line)) return undefined
  const { metadata: { name, namespace, uid }, status: { availableReplicas = 0 } } = set
  let most = 0
  for (const revision of recentRevisions(history, "pods", line)) {
    const pods = history.at(revision).pods.by("owner", uid)
    most = Math.max(most, pods.filter((pod) => mayBeAvailable(history, pod, seconds, line.at_ms)).length)
    if (availableReplicas <= most) return satisfied
  }
  return `StatefulSet ${namespace}/${name} reports availableReplicas ${availableReplicas}; only ${most} of its pods `
    + `had been Ready for minReadySeconds (${seconds})`
}

export const respectsMinReady = (history: History) => (line: Line): MonitorResult => {
  const unlessStale = (set: StatefulSet, result: MonitorResult, within_ms?: number): MonitorResult =>
    typeof result === "string" ? staleSync(history, line, set.metadata.uid, within_ms) ?? result : result
  const report = committed(line, "statefulsets")
  if (report?.type === "object.updated") {
    const grew = (report.object.status.availableReplicas ?? 0) > (report.previous.status.availableReplicas ?? 0)
    return grew ? unlessStale(report.object, countsAfterWait(history, line, report.object)) : undefined
  }
  const change = committed(line, "pods")
  const set = change && setOf(history, change.object)
  if (set === undefined) return undefined
  if (change!.type === "object.created") return unlessStale(set, createsAfterWait(history, line, change!.object, set))
  const { statefulsets } = history.now
  if (change?.type !== "object.updated" || !hasDeletionTimestamp(change.object) || hasDeletionTimestamp(change.previous)
    || statefulsets.get(set.metadata.uid) === undefined) return undefined
  // If the rollout began within the recording, its controller has no version of the set from before the recording.
  const beganEarlier = statefulsets.first(set.metadata.uid)?.object?.status.updateRevision === set.status.updateRevision
  return unlessStale(set, deletesAfterWait(history, line, change.previous, set), beganEarlier ? lag_ms : 0)
}
