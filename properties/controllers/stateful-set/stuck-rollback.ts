/**
 * Recognizes kubernetes/kubernetes#67250. An OrderedReady StatefulSet waits for each pod to become Ready before it
 * replaces any, so a pod of a broken template stays after the template is corrected, until a user deletes the pod.
 * Source: pkg/controller/statefulset/stateful_set_control.go processReplica, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import { ordinalOf, revisionOf } from "#model/controllers/stateful-set/view.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive } from "#model/pod/phase.ts"
import { lag_ms } from "#properties/controller/recent.ts"
import { isOrdered, isUp, keepsCurrent, startOf, type StatefulSet } from "#properties/controllers/stateful-set/pods.ts"
import type { History } from "#properties/history.ts"

/**
 * Returns the pod that the StatefulSet waits for, if its revision is one that the rolling update should replace. `pods`
 * are the pods that the StatefulSet controls. A pod that is only slow to start also matches, so ask at quiescence.
 */
export const stuckRollbackPod = (set: StatefulSet, pods: ReadonlyArray<Pod>): Pod | undefined => {
  const { metadata, spec: { replicas = 1, updateStrategy }, status } = set
  if (!isOrdered(set) || updateStrategy?.type === "OnDelete" || hasDeletionTimestamp(set)
    || status.observedGeneration !== metadata.generation) return undefined
  const byOrdinal = new Map(pods.map((pod) => [ordinalOf(pod, set), pod]))
  for (let index = 0; index < replicas; index++) {
    const pod = byOrdinal.get(startOf(set) + index)
    if (pod === undefined || !isActive(pod)) return undefined
    if (isUp(pod)) continue
    const isOutdated = index >= (updateStrategy?.rollingUpdate?.partition ?? 0)
      && revisionOf(pod) !== status.updateRevision
    return isOutdated ? pod : undefined
  }
  return undefined
}

/**
 * The defect's cause: the pod got its revision before the update, or from another owner. False if the controller chose
 * the old revision although the StatefulSet already called for the new one, which another correction would not repair.
 */
export const predatesUpdate = ({ able, now, origins }: History, set: StatefulSet, pod: Pod): boolean => {
  const created = now.pods.first(pod.metadata.uid)!
  if (controllerOf(created.object!)?.uid !== set.metadata.uid) return true
  if (origins.seen_ms(pod.metadata.uid) !== undefined) return true
  const index = ordinalOf(pod, set)! - startOf(set)
  const updated = now.statefulsets.since(set.metadata.uid, (before) =>
    before.status.updateRevision === set.status.updateRevision && !keepsCurrent(before, index))
  if (updated === undefined || created.at_ms <= updated.at_ms + lag_ms || keepsCurrent(set, index)) return true
  // A former leader that was paused, or whose request was delayed, may create the pod late.
  return [...able.outages("controller-manager"), ...able.outages("api-server"), ...able.outages("etcd")]
    .some(({ from_ms, to_ms }) => from_ms <= updated.at_ms + lag_ms && created.at_ms <= to_ms + lag_ms)
}
