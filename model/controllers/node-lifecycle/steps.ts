/** The node lifecycle controller and the taint eviction controller in the exhaustive search. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { type Mover, moverOf, type Observed } from "#model/composition/mover.ts"
import { now_ms, patched, type Request, time } from "#model/composition/requests.ts"
import { specification } from "#model/controllers/node-lifecycle/decision.ts"
import * as eviction from "#model/controllers/node-lifecycle/eviction/decision.ts"
import { unknownConditions } from "#model/controllers/node-lifecycle/rules.ts"
import {
  isEvicting,
  isMirroring,
  readyOf,
  requiredEvictingKey,
  requiredKeys
} from "#model/controllers/node-lifecycle/taints.ts"
import type { Settings, View, Write, Zone } from "#model/controllers/node-lifecycle/view.ts"
import { keyOf } from "#model/kinds.ts"
import { epoch_ms, nodeMonitorGracePeriod_ms } from "#model/limits.ts"
import * as limits from "#model/limits/controllers/node-lifecycle.ts"
import type { Node, Taint } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { noExecuteTaints, zoneLabel } from "#model/objects/taints.ts"
import { isReady } from "#model/pod/phase.ts"

const settings: Settings = { ...limits, nodeMonitorGracePeriod_ms }

const zoneOf = (nodes: ReadonlyArray<Node>, node: Node): Zone => {
  const members = nodes.filter(({ metadata }) => metadata.labels?.[zoneLabel] === node.metadata.labels?.[zoneLabel])
  const ready = members.filter((member) => readyOf(member) === "True").length
  const isClusterDisrupted = nodes.every((other) => readyOf(other) !== "True")
  return { ready, notReady: members.length - ready, isClusterDisrupted, since_ms: epoch_ms }
}

/** It also has the pods that podsToMark names. */
type NodeView = View & { readonly readyPods: ReadonlyArray<Pod> }
type NodeWrite = Write & { readonly pod?: Pod }

const viewOf = (objects: Observed, node: Node): NodeView => {
  const isSilent = objects.machines.named(node.metadata.name) !== undefined
  const readyPods = readyOf(node) === "Unknown" ? objects.pods.by("node", node.metadata.name).filter(isReady) : []
  return {
    node,
    stored: node,
    silentSince_ms: isSilent ? epoch_ms : undefined,
    zone: zoneOf(objects.nodes.all(), node),
    isToBeCleared: false,
    podsToMark: readyPods.map(keyOf),
    readyPods,
    settings,
    now_ms
  }
}

/** The taints of each kind are corrected in a write of their own. The order of a Node's taints means nothing. */
function* taintLists(node: Node): Generator<ReadonlyArray<Taint>> {
  const { taints = [] } = node.spec
  const taintOf = (key: string, effect: Taint["effect"]): Taint => ({ key, effect, timeAdded: time })
  const mirroring = requiredKeys(node).map((key) => taintOf(key, "NoSchedule"))
  const evicting = [requiredEvictingKey(node) ?? []].flat().map((key) => taintOf(key, "NoExecute"))
  const others = taints.filter((taint) => !isMirroring(taint) && !isEvicting(taint))
  yield [...others, ...mirroring, ...taints.filter(isEvicting)]
  yield [...others, ...taints.filter(isMirroring), ...evicting]
}

function* candidates({ node, readyPods }: NodeView): Generator<NodeWrite> {
  const conditions = unknownConditions(node, time)
  yield { type: "node.markedUnknown", status: patched(node, { status: { conditions } }).status }
  for (const taints of taintLists(node)) yield { type: "taints.written", taints }
  for (const pod of readyPods) {
    const before = pod.status.conditions!
    const after = before.map((condition) =>
      condition.type === "Ready" ? { ...condition, status: "False" } : condition
    )
    yield { type: "pod.markedNotReady", before, after, pod }
  }
}

const requestOf = ({ node }: View, write: NodeWrite): Request => {
  if (write.type === "pod.markedNotReady") {
    return { verb: "patch", target: write.pod!, parts: { status: { conditions: write.after } } }
  }
  const parts = write.type === "taints.written" ? { spec: { taints: write.taints } } : { status: write.status }
  return { verb: "update", target: node, object: patched(node, parts) }
}

/**
 * Deviates: The node controller of the search reads the stored objects, and does not reset its timers. No verdict rests
 * on this, because the exhaustive search claims only its own scope, and the simulator confirms its counterexamples.
 */
export const nodeLifecycleMover: Mover = moverOf<NodeView, NodeWrite>({
  name: "the node controller",
  of: "nodes",
  specification,
  view: viewOf,
  candidates,
  requests: (view, write) => [requestOf(view, write)]
})

/** True while work on the node is due at once that a replacement of an evicted pod would otherwise outrun. */
const isBusy = (objects: Observed, node: Node): boolean => {
  const { name } = node.metadata
  const isServing = objects.machines.named(name) === undefined
  if (isServing && objects.pods.by("node", name).some(hasDeletionTimestamp)) return true
  const { taints: present = [] } = node.spec
  const isPresent = (taint: Taint): boolean =>
    present.some(({ effect, key }) => effect === taint.effect && key === taint.key)
  return [...taintLists(node)].some((taints) => taints.length !== present.length || !taints.every(isPresent))
}

/**
 * Deviates: The search leaves out the condition DisruptionTarget, which precedes the deletion. No verdict rests on
 * this, because the exhaustive search claims only its own scope, and the simulator confirms its counterexamples.
 * Deviates: A toleration ends only once the Node's taints are up to date, and its kubelet, if it runs, has removed its
 * terminating pods. Otherwise evicted pods could pile up without a bound. No verdict rests on this, because the
 * exhaustive search claims only its own scope, and the simulator confirms its counterexamples.
 */
export const taintEvictionMover: Mover = moverOf<eviction.View, eviction.Write>({
  name: "the taint eviction controller",
  of: "pods",
  specification: eviction.specification,
  view: (objects, pod: Pod) => {
    const node = pod.spec.nodeName === undefined ? undefined : objects.nodes.named(pod.spec.nodeName)
    if (node === undefined || noExecuteTaints(node).length === 0 || isBusy(objects, node)) return undefined
    return { pod, taints: noExecuteTaints(node), isMarked: true, now_ms }
  },
  candidates: () => [{ type: "pod.deleted" }],
  requests: ({ pod }) => [{ verb: "delete", target: pod }]
})
