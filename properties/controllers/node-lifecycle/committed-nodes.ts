/** node-lifecycle/committed-nodes: nodes and their pods as the node controller minds them, from the history. */
import type { Line } from "#model/events.ts"
import type { Node, Taint } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { controllerBurst, controllerRate_per_s } from "#model/limits/client.ts"
import { memoryPressureKey, noExecuteTaints, notReadyKey, unreachableKey, zoneLabel } from "#model/objects/taints.ts"
import { isReady } from "#model/pod/phase.ts"
import { committed } from "#properties/history.ts"
import type { Stored } from "#properties/history/store.ts"

export type Ready = "none" | "True" | "False" | "Unknown"

type Conditioned<C> = { readonly status: { readonly conditions?: ReadonlyArray<C> } }
const conditionOf = <C extends { readonly type: string }>(object: Conditioned<C>, type: string): C | undefined =>
  object.status.conditions?.find((condition) => condition.type === type)
export const readyOf = (node: Node): Ready => (conditionOf(node, "Ready")?.status ?? "none") as Ready
/** Whether other nodes may be ready now than before: most lines about nodes are heartbeats. */
export const changesWhoIsReady = (line: Line): boolean => {
  const change = committed(line, "nodes")
  return change !== undefined
    && (change.type !== "object.updated" || readyOf(change.object) !== readyOf(change.previous))
}
/** How many nodes there are and how many of them are ready, counted as they change. */
export class NodeCount {
  readonly #ready = new Map<string, boolean>()
  ready = 0

  get all(): number {
    return this.#ready.size
  }
  /** Of each line that changes who is ready. */
  hear(line: Line): void {
    const { object, type } = committed(line, "nodes")!
    const { uid } = object.metadata
    if (this.#ready.get(uid) === true) this.ready -= 1
    this.#ready.delete(uid)
    if (type === "object.deleted") return
    const isReady = readyOf(object) === "True"
    this.#ready.set(uid, isReady)
    if (isReady) this.ready += 1
  }
}
/** As it was made. */
export const zoneOf = ({ nodes }: Stored, { metadata: { uid } }: Node): string =>
  nodes.first(uid)?.object?.metadata.labels?.[zoneLabel] ?? ""
export const hasDisruptionTarget = (pod: Pod): boolean => {
  const condition = conditionOf(pod, "DisruptionTarget")
  return condition?.status === "True" && condition.reason === "DeletionByTaintManager"
}
export const evictingKeys = (node: Node): ReadonlyArray<string> =>
  noExecuteTaints(node).map(({ key }) => key).filter((key) => key === notReadyKey || key === unreachableKey)

/** By condition and status: the NoSchedule taint that it brings (nodeConditionToTaintKeyStatusMap). */
const asked: Readonly<Record<string, string>> = {
  "Ready False": notReadyKey, "Ready Unknown": unreachableKey,
  "MemoryPressure True": memoryPressureKey, "DiskPressure True": "node.kubernetes.io/disk-pressure",
  "PIDPressure True": "node.kubernetes.io/pid-pressure",
  "NetworkUnavailable True": "node.kubernetes.io/network-unavailable"
}
const unschedulableKey = "node.kubernetes.io/unschedulable"
const mirrored: ReadonlySet<string> = new Set([...Object.values(asked), unschedulableKey])
/** What a node's conditions ask for, and that it is closed. */
export const askedKeys = ({ spec, status }: Node): ReadonlyArray<string> => [
  ...(status.conditions ?? []).flatMap((one) => asked[`${one.type} ${one.status}`] ?? []),
  ...spec.unschedulable === true ? [unschedulableKey] : []
].toSorted()
/** Since when that has been so. Before its kubelet posts a status nobody minds its taints. */
export const askedSince_ms = ({ nodes }: Stored, { metadata }: Node): number => nodes.since(metadata.uid, (a, b) =>
  askedKeys(a).join() === askedKeys(b).join() && (readyOf(a) === "none") === (readyOf(b) === "none"))?.at_ms ?? Infinity
/** NoSchedule taints that nobody but the node controller adds to a node that is there. */
export const mirroringTaints = ({ spec }: Node): ReadonlyArray<Taint> =>
  (spec.taints ?? []).filter(({ effect, key }) => effect === "NoSchedule" && mirrored.has(key))
/** What is wrong with them; undefined: they say what the conditions say. */
export const wrongTaints = (node: Node): string | undefined => {
  const wanted = askedKeys(node).join(", ")
  const present = mirroringTaints(node).map(({ key }) => key).toSorted().join(", ")
  return wanted === present ? undefined : `has the taints [${present}] and should have [${wanted}]`
}

/** Users' taints carry no time: neither kubectl nor the API server stamps them. */
export const isTaintedByController = (node: Node): boolean => noExecuteTaints(node).some(({ key, timeAdded }) =>
  timeAdded !== undefined && (key === notReadyKey || key === unreachableKey))

/** When Ready became what it is. */
export const readySince_ms = ({ nodes }: Stored, { metadata }: Node): number =>
  nodes.since(metadata.uid, (a, b) => readyOf(a) === readyOf(b))?.at_ms ?? -Infinity
export const podReadySince_ms = ({ pods }: Stored, { metadata }: Pod): number =>
  pods.since(metadata.uid, (a, b) => isReady(a) === isReady(b))?.at_ms ?? -Infinity
/**
 * The pod became ready, or not, after its node turned Unknown: its kubelet lives, and has yet to see that of its node.
 * The controller marks a node's pods once, as it turns (nodelifecycle/node_lifecycle_controller.go monitorNodeHealth).
 */
export const hasSpokenSince = (store: Stored, node: Node, pod: Pod): boolean =>
  podReadySince_ms(store, pod) > readySince_ms(store, node)
export const boundSince_ms = ({ pods }: Stored, { metadata }: Pod): number =>
  pods.since(metadata.uid, (a, b) => a.spec.nodeName === b.spec.nodeName)?.at_ms ?? -Infinity

const beatOf = (node: Node): string | undefined => conditionOf(node, "Ready")?.lastHeartbeatTime ?? undefined

/** When much is to be done at once: two writes for each node and three for each pod wait for their client's turn. */
export const queued_ms = ({ nodes, pods }: Stored): number =>
  Math.max(0, 2 * nodes.all().length + 3 * pods.all().length - controllerBurst) * 1000 / controllerRate_per_s

/** When the status or the lease of the node's kubelet last changed, and the time before that. */
export const heartbeats_ms = (
  { leases, nodes }: Stored, { metadata: { name, uid } }: Node
): readonly [last_ms: number, before_ms: number] => {
  const versions = nodes.versions(uid)
  const seen_ms = versions[0]?.at_ms ?? -Infinity
  const seen = versions[0]?.seq ?? -Infinity
  const beats: Array<number> = []
  for (let i = versions.length - 1; i > 0 && beats.length < 2; i--) {
    const [now, before] = [versions[i]!.object, versions[i - 1]!.object]
    // Nobody but the controller says Unknown, and that is no sign of life.
    const isOfKubelet = now !== undefined && readyOf(now) !== "Unknown"
    if (isOfKubelet && before !== undefined && beatOf(now) !== beatOf(before)) beats.push(versions[i]!.at_ms)
  }
  // Also others write a Lease, when its Node goes: only a renewal is a sign of life.
  let newer: { readonly at_ms: number; readonly renewed: string | null | undefined } | undefined
  let leased = 0
  for (const { at_ms, object, seq } of leases.history(`kube-node-lease/${name}`)) {
    const renewed = object?.spec.renewTime
    if (newer !== undefined && newer.renewed !== renewed && ++leased > 0) beats.push(newer.at_ms)
    newer = undefined
    if (seq < seen || leased === 2) break
    if (object !== undefined) newer = { at_ms, renewed }
  }
  if (newer !== undefined) beats.push(newer.at_ms)
  const [last = seen_ms, before = beats.length === 1 ? seen_ms : -Infinity] = beats.sort((a, b) => b - a)
  return [last, before]
}

export interface Episode {
  /** The NoExecute taints that it has had since it was last without; none: it is without. */
  readonly taints: ReadonlyArray<Taint>
  readonly taintedSince_ms: number
  readonly untaintedSince_ms: number
}
const isSame = (a: Taint, b: Taint): boolean => a.key === b.key && a.value === b.value

export const episodeOf = ({ nodes }: Stored, { metadata: { uid } }: Node): Episode => {
  const versions = nodes.versions(uid)
  const first_ms = versions[0]?.at_ms ?? -Infinity
  const taints: Array<Taint> = []
  let taintedSince_ms = first_ms
  let untaintedSince_ms = first_ms
  for (const { at_ms, object } of versions) {
    const now = object === undefined ? [] : noExecuteTaints(object)
    if (now.length === 0) {
      if (taints.length > 0) untaintedSince_ms = at_ms
      taints.length = 0
    } else if (taints.length === 0) taintedSince_ms = at_ms
    for (const taint of now) if (!taints.some((other) => isSame(other, taint))) taints.push(taint)
  }
  return { taints, taintedSince_ms, untaintedSince_ms }
}
