/**
 * The scheduler's cache: nodes with incremental totals, and the pods that count on them. Spec: model/scheduler.ts,
 * charts cachePod and cacheNode.
 *
 * Deviates: a Node update that changes only the timeAdded of a taint requeues no pod. Kubernetes compares whole taints
 * (extractNodeTaintsChange). (row scheduler-wake-ups)
 */
import type { NamespaceLabels } from "#impl/controller/namespace-labels.ts"
import {
  addPod, emptyNodeInfo, type NodeInfo, type PodInfo, readNode, removePod, sameRecord
} from "#impl/scheduler/node-info.ts"
import type { Volumes } from "#impl/scheduler/volumes.ts"
import type { ClusterEvent, Snapshot } from "#impl/scheduler/framework.ts"
import type { StateOf } from "#impl/journal.ts"
import type { EventOf } from "#model/events.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node, Taint } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { charts } from "#model/scheduler.ts"

type PodState = StateOf<typeof charts["scheduler.cachePod"]>
type NodeState = StateOf<typeof charts["scheduler.cacheNode"]>

export interface CachedPod {
  readonly info: PodInfo
  readonly node: string
  readonly state: Extract<PodState, "assumed" | "added">
}

export interface CacheParts {
  /** Subtracts a pod's requests from its node's totals. */
  readonly uncount: (node: NodeInfo, pod: PodInfo) => void
  /** The cache key of a pod. By default the UID, since a re-created pod has the same name. */
  readonly identityOf: (pod: Pod) => string
  /** Makes a new or re-created node a candidate for scheduling. */
  readonly enlist: (nodes: Array<NodeInfo>, node: NodeInfo) => void
}

export const defaultCacheParts: CacheParts = {
  uncount: removePod, identityOf: ({ metadata }) => metadata.uid, enlist: (nodes, node) => nodes.push(node)
}

export interface CacheJournal {
  readonly pod: (uid: string, event: EventOf<"schedulerCache">, state: PodState) => void
  readonly node: (name: string, event: EventOf<"schedulerNode">, state: NodeState) => void
}

const taintText = (taint: Taint): string => `${taint.key}=${taint.value ?? ""}:${taint.effect}`
export const sameTaints = (a: Node, b: Node): boolean => {
  const left = a.spec.taints ?? []
  const right = b.spec.taints ?? []
  return left === right ||
    left.length === right.length && left.every((taint, index) => taintText(taint) === taintText(right[index]!))
}
export class SchedulerCache implements Snapshot {
  /** The existing nodes in the order in which they were added, which is the order in which a cycle evaluates them. */
  readonly nodes: Array<NodeInfo> = []
  volumes?: Volumes
  namespaces?: NamespaceLabels
  spreadsByDefault = false
  readonly nodesWithImage = new Map<string, number>()
  readonly #parts: CacheParts
  readonly #write: CacheJournal
  readonly #byName = new Map<string, NodeInfo>()
  readonly #pods = new Map<string, CachedPod>()

  constructor(parts: CacheParts, write: CacheJournal) {
    this.#parts = parts
    this.#write = write
  }

  pod(pod: Pod): CachedPod | undefined {
    return this.#pods.get(this.#parts.identityOf(pod))
  }

  assume(info: PodInfo, node: string): void {
    this.#count(info, node, "assumed")
    this.#write.pod(info.uid, { type: "schedulerCache.assumed", node, requests: info.requests }, "assumed")
  }

  /** Undoes `assume` after a failed binding. False if the pod is not assumed: it was confirmed or removed first. */
  forget(pod: Pod): boolean {
    const cached = this.pod(pod)
    if (cached?.state !== "assumed") return false
    this.#uncount(cached)
    this.#write.pod(cached.info.uid, { type: "schedulerCache.forgotten", node: cached.node }, "initial")
    return true
  }

  /** Records that the informer has observed the pod bound to `node`. */
  confirm(info: PodInfo, node: string): void {
    const cached = this.pod(info.pod)
    if (cached === undefined) {
      this.#count(info, node, "added")
      this.#write.pod(info.uid, { type: "schedulerCache.confirmed", node, requests: info.requests }, "added")
      return
    }
    if (cached.node === node) {
      cached.info.pod = info.pod
      this.#pods.set(this.#parts.identityOf(info.pod), { ...cached, state: "added" })
      this.#write.pod(info.uid, { type: "schedulerCache.confirmed", node, requests: cached.info.requests }, "added")
      return
    }
    this.#uncount(cached)
    this.#count(info, node, "added")
    this.#write.pod(info.uid, { type: "schedulerCache.corrected", from: cached.node, node, requests: info.requests },
      "added")
  }

  /** Counts a bound pod with its new requests. */
  resize(cached: CachedPod, info: PodInfo): void {
    const { node } = cached
    this.#uncount(cached)
    this.#count(info, node, "added")
    this.#write.pod(info.uid, { type: "schedulerCache.resized", node, requests: info.requests }, "added")
  }

  /** Removes a pod that was deleted or reached a terminal phase. */
  remove(pod: Pod): CachedPod | undefined {
    const cached = this.pod(pod)
    if (cached?.state !== "added") return undefined
    this.#uncount(cached)
    this.#write.pod(cached.info.uid, { type: "schedulerCache.removed", node: cached.node }, "deleted")
    return cached
  }

  /**
   * Adds or updates a node. Returns an event if a field that filters read has changed. The event has a copy of the
   * node, because it is replayed later for pods in flight.
   */
  setNode(node: Node): ClusterEvent | undefined {
    const name = node.metadata.name
    const info = this.#infoOf(name)
    const before = info.node
    readNode(info, node)
    if (before === undefined || !equal(before.status.images, node.status.images)) this.nodesWithImage.clear()
    if (before === undefined) {
      this.#parts.enlist(this.nodes, info)
      this.#writeNode(info, node)
      return { kind: "nodeAdded", node: { ...info } }
    }
    const isSame = !before.spec.unschedulable === !node.spec.unschedulable && sameTaints(before, node) &&
      sameRecord(before.status.allocatable, node.status.allocatable) &&
      sameRecord(before.metadata.labels, node.metadata.labels)
    if (isSame) return undefined
    this.#writeNode(info, node)
    return { kind: "nodeUpdated", node: { ...info }, before }
  }

  /** The node's pods still count until they are removed, in case the node is re-created under the same name. */
  removeNode(name: string): ClusterEvent | undefined {
    const info = this.#byName.get(name)
    const before = info?.node
    if (info === undefined || before === undefined) return undefined
    readNode(info, undefined)
    this.nodesWithImage.clear()
    const index = this.nodes.indexOf(info)
    if (index >= 0) this.nodes.splice(index, 1)
    if (info.pods.size === 0) this.#byName.delete(name)
    this.#write.node(name, { type: "schedulerNode.removed" }, "absent")
    return { kind: "nodeDeleted", before }
  }

  #writeNode({ allocatable, labels, name, unschedulable }: NodeInfo, { metadata, spec }: Node): void {
    this.#write.node(name, { type: "schedulerNode.changed", revision: Number(metadata.resourceVersion), allocatable,
      unschedulable, taints: (spec.taints ?? []).map(taintText), labels }, "present")
  }

  #infoOf(name: string): NodeInfo {
    let info = this.#byName.get(name)
    if (info === undefined) {
      info = emptyNodeInfo(name)
      this.#byName.set(name, info)
    }
    return info
  }

  #count(info: PodInfo, name: string, state: CachedPod["state"]): void {
    const node = this.#infoOf(name)
    addPod(node, info)
    this.#pods.set(this.#parts.identityOf(info.pod), { info, node: name, state })
  }

  #uncount({ info, node: name }: CachedPod): void {
    const node = this.#infoOf(name)
    this.#parts.uncount(node, info)
    this.#pods.delete(this.#parts.identityOf(info.pod))
    if (node.pods.size === 0 && node.node === undefined) this.#byName.delete(name)
  }
}
