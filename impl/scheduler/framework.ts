/**
 * The interface of scheduler plugins: pure functions of a pod and a snapshot of the nodes. Each plugin can be used on
 * its own.
 * Source: staging/src/k8s.io/kube-scheduler/framework/interface.go, v1.36.
 */
import { emptyNodeInfo, addPod, type Labels, type NodeInfo, podInfo, type PodInfo, readNode } from
  "#impl/scheduler/node-info.ts"
import type { Volumes } from "#impl/scheduler/volumes.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"

export interface Snapshot {
  /** In the order in which they were added. */
  readonly nodes: ReadonlyArray<NodeInfo>
  /** Labels by the name of the namespace, for terms that select namespaces. */
  readonly namespaces?: ReadonlyMap<string, Labels>
  /** Claims and volumes. If absent, the volume plugins do nothing. */
  readonly volumes?: Volumes
}

/** Why a filter rejected a node, with Kubernetes' messages. */
export interface Refusal {
  readonly reasons: ReadonlyArray<string>
  /** UnschedulableAndUnresolvable: removing pods from the node would not help. */
  readonly isFinal: boolean
}
export const refusal = (reason: string, isFinal: boolean): Refusal => ({ reasons: [reason], isFinal })

export type Filter = (node: NodeInfo) => Refusal | undefined

/** An event that may requeue an unschedulable pod. For an update, `before` is the previous version. */
export type ClusterEvent =
  | { readonly kind: "nodeAdded"; readonly node: NodeInfo }
  | { readonly kind: "nodeUpdated"; readonly node: NodeInfo; readonly before: Node }
  | { readonly kind: "nodeDeleted"; readonly before: Node }
  /** A pod was bound to a node. */
  | { readonly kind: "assignedPodAdded"; readonly pod: PodInfo }
  | { readonly kind: "assignedPodUpdated"; readonly pod: PodInfo; readonly before: Pod }
  /**
   * Capacity was freed: a pod was deleted or a binding failed. `isNominee`: only a nomination ended, which had not
   * blocked pods of higher priority. `hasNewNomination`: the pod is now nominated for another node.
   */
  | { readonly kind: "assignedPodDeleted"; readonly pod: PodInfo; readonly isNominee?: boolean
      readonly hasNewNomination?: boolean }
  /** A pending pod's labels changed, or it gained tolerations. */
  | { readonly kind: "podUpdated"; readonly pod: PodInfo; readonly before: Pod; readonly labels: boolean
      readonly tolerations: boolean }
  /** "<namespace>/<name>" */
  | { readonly kind: "claimChanged"; readonly claim: string }

export interface Plugin {
  readonly name: string
  /** PreFilter: rejects the pod before any node is evaluated. Such a rejection never leads to preemption. */
  readonly rejects?: (pod: PodInfo, snapshot: Snapshot) => Refusal | undefined
  /**
   * Called once per cycle; returns the node filter for this pod. Undefined if every node passes, regardless of the pods
   * on it. `dependsOnOtherNodes`: the result for a node depends on pods on other nodes.
   */
  readonly filter?: (pod: PodInfo, snapshot: Snapshot) => Filter | undefined
  readonly dependsOnOtherNodes?: boolean
  /** Returns integers from 0 to 100 in the order of `feasible`, or undefined if all nodes score the same. */
  readonly score?: (pod: PodInfo, feasible: ReadonlyArray<NodeInfo>, snapshot: Snapshot) =>
    ReadonlyArray<number> | undefined
  readonly weight?: number
  /** The queueing hint: whether to retry a pod that this plugin rejected. If absent, every event requeues the pod. */
  readonly helps?: (event: ClusterEvent, pod: PodInfo) => boolean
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
export const normalized = (counts: ReadonlyArray<number>, isReversed: boolean): ReadonlyArray<number> => {
  let most = 0
  for (const count of counts) if (count > most) most = count
  return counts.map((count) => {
    const score = most === 0 ? 0 : Math.floor(100 * count / most)
    return isReversed ? 100 - score : score
  })
}
