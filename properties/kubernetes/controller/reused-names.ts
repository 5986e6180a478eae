/**
 * The ReplicaSet, StatefulSet and DaemonSet controllers retry a rejected status write on whichever object has the name
 * by then. The status of a deleted object can therefore be written to a new one with the same name. A name is synced by
 * one worker at a time, so this can only be the new object's first status.
 * Source: pkg/controller/replicaset/replica_set_utils.go updateReplicaSetStatus,
 * statefulset/stateful_set_status_updater.go, daemon/daemon_controller.go storeDaemonSetStatus, v1.36.
 */
import type { Line } from "#model/events.ts"
import type { History } from "#properties/framework/history.ts"

export const retriedByName = ["replicasets", "replicationcontrollers", "statefulsets", "daemonsets"] as const

export interface Reported {
  readonly metadata: {
    readonly name: string; readonly namespace: string; readonly uid: string; readonly generation: number
  }
  readonly status: { readonly observedGeneration?: number }
}

/** True if the event is an object's first status write, and the status may have been computed for a predecessor. */
export const mayBePredecessorsStatus = ({ now }: History, { event }: Line): boolean => {
  if (event.type !== "object.updated") return false
  const resource = retriedByName.find((one) => one === event.resource)
  const { metadata: { name, namespace, uid }, status } = event.object as unknown as Reported
  if (resource === undefined || ((event.previous as unknown as Reported).status.observedGeneration ?? 0) > 0) {
    return false
  }
  for (const { object } of now[resource].history(`${namespace}/${name}`)) {
    if (object === undefined || object.metadata.uid === uid) continue
    if (object.metadata.generation >= (status.observedGeneration ?? 0)) return true
  }
  return false
}
