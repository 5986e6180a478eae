/**
 * The interface of scheduler plugins: pure functions of a pod and a snapshot of the nodes. Each plugin can be used on
 * its own.
 * Source: staging/src/k8s.io/kube-scheduler/framework/interface.go, v1.36.
 *
 * So plugins can also replay a real scheduler's decisions. They keep no state, which makes preemption with affinity
 * slow in large clusters.
 */
import type { DeviceEvent } from "#impl/scheduler/devices.ts"
import type { DeviceAttempt } from "#impl/scheduler/devices/attempt.ts"
import { emptyNodeInfo, addPod, type Labels, type NodeInfo, podInfo, type PodInfo, readNode } from
  "#impl/scheduler/node-info.ts"
import type { Volumes } from "#impl/scheduler/volumes.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"

export interface Snapshot {
  /** The nodes, in the order in which they were added. */
  readonly nodes: ReadonlyArray<NodeInfo>
  /** Labels by the name of the namespace, for terms that select namespaces. */
  readonly namespaces?: Pick<ReadonlyMap<string, Labels>, "get"> | undefined
  /** Claims and volumes. If absent, the volume plugins do nothing. */
  readonly volumes?: Volumes
  /** Present in the cycle of a pod with ResourceClaims. */
  readonly deviceAttempt?: DeviceAttempt
  /** Whether pods without topology spread constraints get the default ones. */
  readonly spreadsByDefault?: boolean
  /** A memo of how many nodes have each image. Its owner clears it when the nodes or their images change. */
  readonly nodesWithImage?: Map<string, number>
}

/** Why a filter rejected a node, with Kubernetes' messages. */
export interface Rejection {
  readonly reasons: ReadonlyArray<string>
  /** UnschedulableAndUnresolvable: removing pods from the node would not help. */
  readonly isUnresolvable: boolean
}
export const rejection = (reason: string, isUnresolvable: boolean): Rejection => ({ reasons: [reason], isUnresolvable })

export type Filter = (node: NodeInfo) => Rejection | undefined

/** An event that may requeue an unschedulable pod. For an update, `before` is the previous version. */
export type ClusterEvent =
  | { readonly kind: "nodeAdded"; readonly node: NodeInfo }
  | { readonly kind: "nodeUpdated"; readonly node: NodeInfo; readonly before: Node }
  | { readonly kind: "nodeDeleted"; readonly before: Node }
  /** A pod was bound to a node. */
  | { readonly kind: "assignedPodAdded"; readonly pod: PodInfo }
  | { readonly kind: "assignedPodUpdated"; readonly pod: PodInfo; readonly before: Pod }
  /**
   * Capacity was freed: a pod was deleted or a binding failed. `wasOnlyNominated` means that the pod was never on the
   * node and its nomination ended; a nomination does not block pods of higher priority. `hasNewNomination` means that
   * the pod is now nominated for another node.
   */
  | { readonly kind: "assignedPodDeleted"; readonly pod: PodInfo; readonly wasOnlyNominated?: boolean
      readonly hasNewNomination?: boolean }
  /** The requests of a bound or a pending pod changed. */
  | { readonly kind: "podResized"; readonly pod: PodInfo; readonly before: PodInfo }
  /** A pending pod's labels changed, or it gained tolerations. */
  | { readonly kind: "podUpdated"; readonly pod: PodInfo; readonly before: Pod; readonly hasLabelChange: boolean
      readonly hasNewTolerations: boolean }
  /** A PersistentVolumeClaim, or a volume or class that concerns it, changed. `claim` is "<namespace>/<name>". */
  | { readonly kind: "claimChanged"; readonly claim: string }
  | DeviceEvent

export interface Plugin {
  readonly name: string
  /** PreFilter: rejects the pod before any node is evaluated. Such a rejection never leads to preemption. */
  readonly preFilter?: (pod: PodInfo, snapshot: Snapshot) => Rejection | undefined
  /**
   * Called once per cycle; returns the node filter for this pod. Undefined if every node passes, regardless of the pods
   * on it.
   */
  readonly filter?: (pod: PodInfo, snapshot: Snapshot) => Filter | undefined
  /** Whether the filter's result for a node depends on the pods on other nodes. */
  readonly dependsOnOtherNodes?: boolean
  /** Returns integers from 0 to 100 in the order of `feasible`, or undefined if all nodes score the same. */
  readonly score?: (pod: PodInfo, feasible: ReadonlyArray<NodeInfo>, snapshot: Snapshot) =>
    ReadonlyArray<number> | undefined
  readonly weight?: number
  /** The queueing hint: whether to retry a pod that this plugin rejected. If absent, every event requeues the pod. */
  readonly queueingHint?: (event: ClusterEvent, pod: PodInfo) => boolean
  /** Without this, each change of a node's taints requeues the pod (buildQueueingHintMap, kubernetes#109437). */
  readonly hintsAtTaints?: true
}

/** Builds a snapshot directly from objects, without a scheduler cache. */
export const snapshotOf = (nodes: ReadonlyArray<Node>, pods: ReadonlyArray<Pod>): Snapshot => {
  const byName = new Map(nodes.map((node) => {
    const info = emptyNodeInfo(node.metadata.name)
    readNode(info, node)
    return [info.name, info]
  }))
  for (const pod of pods) {
    const node = byName.get(pod.spec.nodeName ?? "")
    if (node !== undefined) addPod(node, podInfo(pod))
  }
  return { nodes: [...byName.values()] }
}

/** Scales arbitrary counts to scores from 0 to 100. Source: plugins/helper/normalize_score.go, v1.36. */
export const normalizeScores = (counts: ReadonlyArray<number>, isReversed: boolean): ReadonlyArray<number> => {
  let highest = 0
  for (const count of counts) if (count > highest) highest = count
  return counts.map((count) => {
    const score = highest === 0 ? 0 : Math.floor(100 * count / highest)
    return isReversed ? 100 - score : score
  })
}
