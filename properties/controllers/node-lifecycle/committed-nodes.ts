/** Queries on the history about the aspects of nodes and their pods that the node controller acts on. */
import type { Node, Taint } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { controllerBurst, controllerRate_per_s } from "#model/limits/client.ts"
import {
  memoryPressureKey, noExecuteTaints, notReadyKey, toleratedSeconds, toleratesTaint, unreachableKey
} from "#model/objects/taints.ts"
import { isReady } from "#model/pod/phase.ts"
import type { Stored } from "#properties/history/store.ts"
import { excludeDisruptionLabel } from "#model/limits/controllers/node-lifecycle.ts"
import { requestTimeout_ms } from "#model/limits.ts"

export type Ready = "none" | "True" | "False" | "Unknown"

type Conditioned<C> = { readonly status: { readonly conditions?: ReadonlyArray<C> } }
const conditionOf = <C extends { readonly type: string }>(object: Conditioned<C>, type: string): C | undefined =>
  object.status.conditions?.find((condition) => condition.type === type)
export const readyOf = (node: Node): Ready => (conditionOf(node, "Ready")?.status ?? "none") as Ready
/** Whether the node counts for its zone's disruption (isNodeExcludedFromDisruptionChecks). */
export const isCounted = ({ metadata }: Node): boolean => metadata.labels?.[excludeDisruptionLabel] === undefined
/** The zone's name in the controller's events: "region/zone", or the zone alone if there is no region (GetZoneKey). */
export const labelledZone = ({ metadata: { labels } }: Node): string => {
  const zone = labels?.["failure-domain.beta.kubernetes.io/zone"] ?? labels?.["topology.kubernetes.io/zone"] ?? ""
  const region = labels?.["failure-domain.beta.kubernetes.io/region"] ?? labels?.["topology.kubernetes.io/region"] ?? ""
  return region === "" ? zone : `${region}/${zone}`
}
/** When the Node was created in its zone, or moved to it. */
export const inZoneSince_ms = ({ nodes }: Stored, { metadata }: Node): number =>
  nodes.since(metadata.uid, (a, b) => labelledZone(a) === labelledZone(b))?.at_ms ?? -Infinity
export const hasDisruptionTarget = (pod: Pod): boolean => {
  const condition = conditionOf(pod, "DisruptionTarget")
  return condition?.status === "True" && condition.reason === "DeletionByTaintManager"
}
export const evictingKeys = (node: Node): ReadonlyArray<string> =>
  noExecuteTaints(node).map(({ key }) => key).filter((key) => key === notReadyKey || key === unreachableKey)

/** The NoSchedule taint for each condition and status (nodeConditionToTaintKeyStatusMap). */
const conditionTaints: Readonly<Record<string, string>> = {
  "Ready False": notReadyKey, "Ready Unknown": unreachableKey,
  "MemoryPressure True": memoryPressureKey, "DiskPressure True": "node.kubernetes.io/disk-pressure",
  "PIDPressure True": "node.kubernetes.io/pid-pressure",
  "NetworkUnavailable True": "node.kubernetes.io/network-unavailable"
}
const unschedulableKey = "node.kubernetes.io/unschedulable"
const mirrored: ReadonlySet<string> = new Set([...Object.values(conditionTaints), unschedulableKey])
/** The taint keys that the node's conditions and spec.unschedulable require. */
export const requiredKeys = ({ spec, status }: Node): ReadonlyArray<string> => [
  ...(status.conditions ?? []).flatMap((one) => conditionTaints[`${one.type} ${one.status}`] ?? []),
  ...spec.unschedulable === true ? [unschedulableKey] : []
].toSorted()
/** Since when those keys have been required. Taints are not managed before the kubelet's first status. */
export const requiredSince_ms = ({ nodes }: Stored, { metadata }: Node): number => nodes.since(metadata.uid, (a, b) =>
  requiredKeys(a).join() === requiredKeys(b).join() && (readyOf(a) === "none") === (readyOf(b) === "none"))!.at_ms
/** The NoSchedule taints that only the node controller adds to an existing node. */
export const mirroringTaints = ({ spec }: Node): ReadonlyArray<Taint> =>
  (spec.taints ?? []).filter(({ effect, key }) => effect === "NoSchedule" && mirrored.has(key))
/** Describes how those taints differ from the node's conditions, or returns undefined. */
export const checkTaints = (node: Node): string | undefined => {
  const desired = requiredKeys(node).join(", ")
  const present = mirroringTaints(node).map(({ key }) => key).toSorted().join(", ")
  return desired === present ? undefined : `has the taints [${present}] and should have [${desired}]`
}

/**
 * True if a not-ready or unreachable NoExecute taint has timeAdded. A user's has none: neither kubectl nor the API
 * server sets it.
 */
export const isTaintedByController = (node: Node): boolean => noExecuteTaints(node).some(({ key, timeAdded }) =>
  timeAdded !== undefined && (key === notReadyKey || key === unreachableKey))

/** An abandoned request may still take effect. Allows for its timeout on a slow clock, and for a retry. */
export const inFlight_ms = 2 * requestTimeout_ms

/** When the Ready condition took its current status. */
export const readySince_ms = ({ nodes }: Stored, { metadata }: Node): number =>
  nodes.since(metadata.uid, (a, b) => readyOf(a) === readyOf(b))?.at_ms ?? -Infinity
export const podReadySince_ms = ({ pods }: Stored, { metadata }: Pod): number =>
  pods.since(metadata.uid, (a, b) => isReady(a) === isReady(b))?.at_ms ?? -Infinity
/**
 * The ready pods of an Unknown node that the controller must mark not ready. It does so only when it changes Ready from
 * True to Unknown (monitorNodeHealth), so a pod that a live kubelet reports ready afterwards is not among them.
 */
export const unmarkedPods = (store: Stored, node: Node): ReadonlyArray<Pod> => {
  if (readyOf(node) !== "Unknown") return []
  const { name, uid } = node.metadata
  const { at_ms, seq } = store.nodes.since(uid, (a, b) => readyOf(a) === readyOf(b))!
  const before = store.nodes.before({ entity: uid, seq })?.object
  return before !== undefined && readyOf(before) !== "True" ? []
    : store.pods.by("node", name).filter((pod) => isReady(pod) && podReadySince_ms(store, pod) <= at_ms)
}
export const boundSince_ms = ({ pods }: Stored, { metadata }: Pod): number =>
  pods.since(metadata.uid, (a, b) => a.spec.nodeName === b.spec.nodeName)?.at_ms ?? -Infinity

const beatOf = (node: Node): string | undefined => conditionOf(node, "Ready")?.lastHeartbeatTime ?? undefined

/** The client-side rate limiting delay in the worst case: two writes per node and three per pod. */
export const queued_ms = ({ nodes, pods }: Stored): number =>
  Math.max(0, 2 * nodes.all().length + 3 * pods.all().length - controllerBurst) * 1000 / controllerRate_per_s

/** The times of the kubelet's last two heartbeats, by Node status or by Lease. */
export const heartbeats_ms = (
  { leases, nodes }: Stored, { metadata: { name, uid } }: Node
): readonly [last_ms: number, before_ms: number] => {
  const versions = nodes.versions(uid)
  const seen_ms = versions[0]?.at_ms ?? -Infinity
  const seen = versions[0]?.seq ?? -Infinity
  const beats: Array<number> = []
  for (let i = versions.length - 1; i > 0 && beats.length < 2; i--) {
    const [current, before] = [versions[i]!.object, versions[i - 1]!.object]
    // Only the controller writes Unknown, and that is not a heartbeat.
    const isOfKubelet = current !== undefined && readyOf(current) !== "Unknown"
    if (isOfKubelet && before !== undefined && beatOf(current) !== beatOf(before)) beats.push(versions[i]!.at_ms)
  }
  // Other clients write the Lease when its Node is deleted. Only a renewal is a heartbeat.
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
  /** The NoExecute taints that the node has had since it last had none. Empty if it has none now. */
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
    const current = object === undefined ? [] : noExecuteTaints(object)
    if (current.length === 0) {
      if (taints.length > 0) untaintedSince_ms = at_ms
      taints.length = 0
    } else if (taints.length === 0) taintedSince_ms = at_ms
    for (const taint of current) if (!taints.some((other) => isSame(other, taint))) taints.push(taint)
  }
  return { taints, taintedSince_ms, untaintedSince_ms }
}

/**
 * The longest eviction timer that may be running for the pod. The controller keeps a timer when the taints or the
 * tolerationSeconds change, as long as the pod tolerates every taint (processPodOnNode).
 */
export const runningTimer_ms = (store: Stored, node: Node, pod: Pod): number => {
  const { metadata: { uid }, spec: { tolerations = [] } } = pod
  if (!noExecuteTaints(node).every((taint) => tolerations.some((one) => toleratesTaint(one, taint)))) return 0
  const { taints } = episodeOf(store, node)
  return 1_000 * Math.max(0, ...store.pods.versions(uid).flatMap(({ object }) =>
    taints.map((taint) => toleratedSeconds([taint], object?.spec.tolerations) ?? 0)))
}
