/**
 * node-lifecycle/taints: pure functions that map node conditions to taints. Spec: model/controllers/node-lifecycle.ts.
 */
import type { Node, NodeCondition, Taint } from "#model/objects/node.ts"
import { notReadyKey, unreachableKey } from "#model/objects/taints.ts"
import { timeOf } from "#model/objects/time.ts"

export type Ready = "none" | "True" | "False" | "Unknown"
export type EvictingKey = typeof notReadyKey | typeof unreachableKey

export const conditionOf = (node: Node, type: string): NodeCondition | undefined =>
  node.status.conditions?.find((condition) => condition.type === type)
export const readyOf = (node: Node): Ready => (conditionOf(node, "Ready")?.status ?? "none") as Ready

/** nodeConditionToTaintKeyStatusMap: condition → status → key of a NoSchedule taint. */
const conditionTaints: ReadonlyArray<readonly [type: string, status: string, key: string]> = [
  ["Ready", "False", notReadyKey],
  ["Ready", "Unknown", unreachableKey],
  ["MemoryPressure", "True", "node.kubernetes.io/memory-pressure"],
  ["DiskPressure", "True", "node.kubernetes.io/disk-pressure"],
  ["PIDPressure", "True", "node.kubernetes.io/pid-pressure"],
  ["NetworkUnavailable", "True", "node.kubernetes.io/network-unavailable"]
]
const unschedulableKey = "node.kubernetes.io/unschedulable"
const managedKeys = new Set([...conditionTaints.map(([, , key]) => key), unschedulableKey])

export interface TaintChange {
  readonly add: ReadonlyArray<Taint>
  readonly remove: ReadonlyArray<Taint>
}

const hasTaint = (node: Node, key: string, effect: Taint["effect"]): boolean =>
  node.spec.taints?.some((taint) => taint.key === key && taint.effect === effect) ?? false

/** The change that makes the NoSchedule taints match the conditions; undefined if they already do. */
export const noScheduleChange = (node: Node): TaintChange | undefined => {
  const desiredKeys = new Set<string>()
  for (const [type, status, key] of conditionTaints) {
    if (conditionOf(node, type)?.status === status) desiredKeys.add(key)
  }
  if (node.spec.unschedulable === true) desiredKeys.add(unschedulableKey)
  const add = [...desiredKeys].filter((key) => !hasTaint(node, key, "NoSchedule"))
    .map((key): Taint => ({ key, effect: "NoSchedule" }))
  // Deviates: A Node that has never posted a status keeps the taint that admission added until its kubelet reports;
  // Kubernetes removes it. No verdict rests on this, because every property is checked on the real run
  // new-node-untainted.
  const remove = readyOf(node) === "none" ? [] : (node.spec.taints ?? []).filter((taint) =>
    taint.effect === "NoSchedule" && managedKeys.has(taint.key) && !desiredKeys.has(taint.key))
  return add.length === 0 && remove.length === 0 ? undefined : { add, remove }
}

export const evictingTaint = (key: EvictingKey): Taint => ({ key, effect: "NoExecute" })
export const evictingKeys = (node: Node): ReadonlyArray<EvictingKey> =>
  ([notReadyKey, unreachableKey] as const).filter((key) => hasTaint(node, key, "NoExecute"))

/** The key of the NoExecute taint that the Ready condition requires, if any. */
export const evictingKeyOf = (ready: Ready): EvictingKey | undefined =>
  ready === "False" ? notReadyKey : ready === "Unknown" ? unreachableKey : undefined

/** Applies the change and sets timeAdded on new taints (SwapNodeControllerTaint). Undefined if nothing changes. */
export const withTaints = (node: Node, change: TaintChange, now_ms: number): ReadonlyArray<Taint> | undefined => {
  const taints = node.spec.taints ?? []
  const kept = taints.filter((taint) =>
    !change.remove.some((removed) => removed.key === taint.key && removed.effect === taint.effect))
  const added = change.add.filter((taint) => !hasTaint(node, taint.key, taint.effect))
  if (kept.length === taints.length && added.length === 0) return undefined
  return [...kept, ...added.map((taint) => ({ ...taint, timeAdded: timeOf(now_ms) }))]
}
