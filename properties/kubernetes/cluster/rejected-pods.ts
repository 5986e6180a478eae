/**
 * A kubelet fails a pod that it does not admit, and the pod's controller replaces it. Only a DaemonSet without maxSurge
 * waits for the deletion of the failed pod, which has a back-off.
 * Source: podsShouldBeOnNode in daemon_controller.go; manageReplicas in replica_set.go, v1.36.
 */
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { committed, type History } from "#properties/framework/history.ts"
import type { Request } from "#properties/framework/history/requests.ts"
import {
  about,
  always,
  type Exemption,
  type MonitorResult,
  needing,
  type Property,
  satisfied
} from "#properties/framework/property.ts"

/** By the controller's kind. ASSUMED: more than stale caches explain. */
const rejected_max: ReadonlyMap<string, number> = new Map([
  ["DaemonSet", 5],
  ["ReplicaSet", 20]
])

const isRejected = ({ status }: Pod): boolean =>
  status.phase === "Failed" && status.reason !== undefined && status.containerStatuses === undefined

/** Source: the calls of CreationObserved after an error, in daemon_controller.go and replica_set.go, v1.36. */
const creationUnconfirmed: Exemption = {
  name: "creation-unconfirmed",
  reason: "A controller that gets no definite response to a creation expects no pod, and creates another one."
}

interface Rejection {
  readonly pod: Pod
  /** The rejected pods of its controller on its node. */
  readonly uids: ReadonlySet<string>
  readonly isTooMany: boolean
}

export class RejectedPods {
  /** By controller and node: the uids of the rejected pods that exist. */
  readonly #uids = new Map<string, Set<string>>()

  /** Returns undefined unless the event is the rejection of a workload's pod. */
  onEvent(line: Line): Rejection | undefined {
    const change = committed(line, "pods")
    if (change === undefined || !isRejected(change.object)) return undefined
    const pod = change.object
    const owner = controllerOf(pod)
    if (owner === undefined || !rejected_max.has(owner.kind)) return undefined
    const key = `${owner.uid} ${pod.spec.nodeName}`
    const uids = this.#uids.get(key) ?? new Set()
    if (change.type === "object.deleted" && uids.delete(line.entity) && uids.size === 0) this.#uids.delete(key)
    if (change.type !== "object.updated" || isRejected(change.previous)) return undefined
    this.#uids.set(key, uids.add(line.entity))
    return { pod, uids, isTooMany: uids.size > rejected_max.get(owner.kind)! }
  }
}

const areBounded = (history: History): ((line: Line) => MonitorResult) => {
  const rejected = new RejectedPods()
  const creations = new Map<string, Request | undefined>()
  const isConfirmed = (uid: string): boolean => {
    const creation = creations.get(uid)
    return creation === undefined || creation.response !== undefined
  }
  return (line) => {
    if (line.event.type === "object.created") creations.set(line.entity, history.requests.at(line))
    if (line.event.type === "object.deleted") creations.delete(line.entity)
    const rejection = rejected.onEvent(line)
    if (rejection === undefined) return undefined
    const { isTooMany, pod, uids } = rejection
    if (!isTooMany) return satisfied
    const { kind, name } = controllerOf(pod)!
    if ([...uids].filter(isConfirmed).length <= rejected_max.get(kind)!) return creationUnconfirmed
    return about([pod], `${kind} ${name} has ${uids.size} rejected pods on ${pod.spec.nodeName}`)
  }
}

export const rejectedPodsBounded: Property = needing(
  ["pods", "daemonsets"],
  always(
    "cluster.rejected-pods-bounded",
    "the pods of a ReplicaSet or DaemonSet that a kubelet rejects do not accumulate",
    [112],
    areBounded,
    ["pods.created", "pods.updated", "pods.deleted"]
  )
)
