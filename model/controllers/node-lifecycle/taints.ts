/**
 * The taints that the node lifecycle controller derives from a Node's conditions.
 * Source: nodeConditionToTaintKeyStatusMap, doNoScheduleTaintingPass; node_lifecycle_controller.go, v1.36.
 */
import type { Node, Taint } from "#model/objects/node.ts"
import { memoryPressureKey, notReadyKey, unreachableKey } from "#model/objects/taints.ts"

export type Ready = "none" | "True" | "False" | "Unknown"

export const readyOf = ({ status }: Node): Ready =>
  (status.conditions?.find(({ type }) => type === "Ready")?.status ?? "none") as Ready

/** By the type and the status of a condition. */
const conditionTaints: Readonly<Record<string, string>> = {
  "Ready False": notReadyKey,
  "Ready Unknown": unreachableKey,
  "MemoryPressure True": memoryPressureKey,
  "DiskPressure True": "node.kubernetes.io/disk-pressure",
  "PIDPressure True": "node.kubernetes.io/pid-pressure",
  "NetworkUnavailable True": "node.kubernetes.io/network-unavailable"
}
const unschedulableKey = "node.kubernetes.io/unschedulable"
const mirroredKeys: ReadonlySet<string> = new Set([...Object.values(conditionTaints), unschedulableKey])

/** The keys of the NoSchedule taints that the Node's conditions and spec.unschedulable require, sorted. */
export const requiredKeys = ({ spec, status }: Node): ReadonlyArray<string> => {
  const keys = (status.conditions ?? []).flatMap(({ status: is, type }) => conditionTaints[`${type} ${is}`] ?? [])
  return (spec.unschedulable === true ? [...keys, unschedulableKey] : keys).toSorted()
}

/** The key of the NoExecute taint that the Node's Ready condition requires, if any. */
export const requiredEvictingKey = (node: Node): string | undefined => conditionTaints[`Ready ${readyOf(node)}`]

export const isMirroring = ({ effect, key }: Taint): boolean => effect === "NoSchedule" && mirroredKeys.has(key)

export const isEvicting = ({ effect, key }: Taint): boolean =>
  effect === "NoExecute" && (key === notReadyKey || key === unreachableKey)

export const evictingKeys = ({ spec }: Node): ReadonlyArray<string> =>
  (spec.taints ?? []).filter(isEvicting).map(({ key }) => key)

export const taintTerms = {
  "mirroring taint": `A taint with the effect NoSchedule whose key is "node.kubernetes.io/" followed by one of the names
    under "required key".`,
  "required key": `"node.kubernetes.io/" followed by not-ready if node has Ready=False, unreachable if Ready=Unknown,
    memory-pressure if MemoryPressure=True, disk-pressure if DiskPressure=True, pid-pressure if PIDPressure=True,
    network-unavailable if NetworkUnavailable=True, and unschedulable if spec.unschedulable is true.`,
  "evicting taint": `A taint with the effect NoExecute and the key node.kubernetes.io/not-ready or
    node.kubernetes.io/unreachable. It matches node if its key is a required key.`
}
