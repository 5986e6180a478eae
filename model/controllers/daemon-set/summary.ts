/**
 * Groups a DaemonSet's pods by node, and computes how far its rolling update may go.
 * Source: pkg/controller/daemon/update.go rollingUpdate, findUpdatedPodsOnNode, updatedDesiredNodeCounts;
 * daemon_controller.go getNodesToDaemonPods, podByCreationTimestampAndPhase, v1.36.
 */
import type { DaemonSetView } from "#model/events/controllers/daemon-set.ts"
import { scaled } from "#model/objects/int-or-string.ts"
import { isTerminal } from "#model/pod/phase.ts"

export type DaemonPod = DaemonSetView["pods"][number]

/** A node with its pods. Each list is in the order in which the controller prefers to keep them. */
export interface Placement {
  readonly fit: DaemonSetView["nodes"][number]["fit"] | "deleted"
  readonly pods: ReadonlyArray<DaemonPod>
  /** The pods that are not terminating. */
  readonly live: ReadonlyArray<DaemonPod>
  /** The live pods that have not finished. */
  readonly active: ReadonlyArray<DaemonPod>
}

export interface Summary {
  readonly nodes: ReadonlyMap<string, Placement>
  readonly pods: ReadonlyMap<string, DaemonPod>
  /** True if a node may have an outdated and an updated pod at once. */
  readonly allowsSurge: boolean
  /** True if the rolling update creates a pod before it deletes the outdated one. */
  readonly isSurging: boolean
  /** How many nodes with an available outdated pod may get a second pod. */
  readonly surgeBudget: number
  /** How many available outdated pods without a successor may be deleted. */
  readonly deletionBudget: number
}

const byPreference = (a: DaemonPod, b: DaemonPod): number =>
  Number(b.isBound) - Number(a.isBound) || a.created_ms - b.created_ms || (a.name < b.name ? -1 : 1)

const placementOf = (fit: Placement["fit"], unsorted: ReadonlyArray<DaemonPod>): Placement => {
  const pods = unsorted.toSorted(byPreference)
  const live = pods.filter((pod) => !pod.isTerminating)
  return { fit, pods, live, active: live.filter((pod) => !isTerminal(pod.phase)) }
}

const hasDuplicate = ({ live }: Placement): boolean =>
  live.length > 2 || (live.length === 2 && live[0]!.isUpdated === live[1]!.isUpdated)
const isUnavailable = ({ live }: Placement): boolean => live.length !== 1 || !live[0]!.isAvailable
const isSurged = (node: Placement): boolean =>
  hasDuplicate(node) || (node.live.length === 2 && node.live.some((pod) => pod.isUpdated && !pod.isAvailable))
/** During a surge the outdated pod stands for its node. */
const isServed = (node: Placement): boolean =>
  !hasDuplicate(node) && (node.live.find((pod) => !pod.isUpdated) ?? node.live[0])?.isAvailable === true

const summarize = (view: DaemonSetView): Summary => {
  const counted = view.pods.filter((pod) => !(pod.isTerminating && isTerminal(pod.phase)))
  const podsByNode = new Map<string, Array<DaemonPod>>()
  for (const pod of counted) podsByNode.set(pod.node, [...(podsByNode.get(pod.node) ?? []), pod])
  const nodes = new Map(view.nodes.map(({ fit, name }) => [name, placementOf(fit, podsByNode.get(name) ?? [])]))
  for (const [name, pods] of podsByNode) if (!nodes.has(name)) nodes.set(name, placementOf("deleted", pods))

  const concerned = [...nodes.values()].filter(({ fit, pods }) => fit === "eligible" || pods.length > 0)
  const count = (is: (node: Placement) => boolean): number => concerned.filter(is).length
  const desired = count(({ fit }) => fit === "eligible")
  const isRolling = view.updateStrategy === "RollingUpdate"
  const maxSurge = isRolling ? scaled(view.maxSurge, desired, "up") : 0
  const maxUnavailable = Math.max(scaled(view.maxUnavailable, desired, "up"), Math.min(desired, 1))
  return {
    nodes,
    pods: new Map(counted.map((pod) => [pod.name, pod])),
    allowsSurge: isRolling && scaled(view.maxSurge, 1, "up") > 0,
    isSurging: maxSurge > 0,
    surgeBudget: maxSurge - count(isSurged),
    deletionBudget: maxSurge > 0 ? count(isServed) - desired : maxUnavailable - count(isUnavailable)
  }
}

const summaries = new WeakMap<DaemonSetView, Summary>()
export const summaryOf = (view: DaemonSetView): Summary => {
  if (!summaries.has(view)) summaries.set(view, summarize(view))
  return summaries.get(view)!
}
