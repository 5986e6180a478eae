/**
 * The requests of the pods that a search lacks change the scheduler's scores. The search does not know where those pods
 * are, so it lets any node have the load of all that may run there.
 */
import { type Mover, moverOf, type Steps } from "#model/composition/mover.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { placedRequestsOf } from "#model/objects/requests.ts"
import { ideal } from "#model/scheduler/cycle.ts"
import { allocatableOf } from "#model/scheduler/fit.ts"
import { spreadSetOf } from "#model/scheduler/preferred-placement.ts"
import type { View, Write } from "#model/scheduler/view.ts"
import { sumOf } from "#harness/counts.ts"
import { canDisplace, mostOn } from "#harness/model-check/workloads/competition.ts"
import type { Group } from "#harness/model-check/workloads/groups.ts"

/** The mean of the percentages of the node's CPU and memory that the pod requests. */
const loadOf = ({ spec }: Pod, node: Node): number => {
  const shareOf = (resource: "cpu" | "memory"): number =>
    placedRequestsOf(spec)[resource] / (allocatableOf(node)[resource] || Infinity)
  return 50 * (shareOf("cpu") + shareOf("memory"))
}

/**
 * The points by which other pods can change a node's score. NodeResourcesFit loses their load. BalancedAllocation
 * scores what the new pod changes, so that pod's load bounds it too. A DaemonSet that is on every node favours none.
 */
export const scoreMarginOf = ({ setting }: Group): number => {
  if (canDisplace(setting)) return Infinity
  const { nodes, others, own } = setting
  const uneven = others.filter(({ count, workload }) => workload?.kind !== "DaemonSet" || count < nodes.length)
  const margins = nodes.map((node) => {
    const load = sumOf(uneven, (tenant) => mostOn(node, tenant, setting) * loadOf(tenant.sample, node))
    const ofNewPod = Math.max(...own.map(({ sample }) => loadOf(sample, node)))
    return load + Math.min(ofNewPod, load)
  })
  return Math.ceil(Math.max(0, ...margins))
}

const bindingsWithin = (margin: number, { cluster, pod }: View): ReadonlyArray<Write> => {
  const placed = cluster.placed.map((other) => other.pod)
  const { scores } = ideal(pod, cluster.nodes, placed, spreadSetOf(pod))
  const least = Math.max(...scores.values()) - margin
  return [...scores].filter(([, score]) => score >= least).map(([node]) => ({ type: "pod.bound", node }))
}

/** Their scheduler takes any node whose score is within the margin of the highest. */
export const withScoreMargin = (movers: ReadonlyArray<Mover>, margin: number): ReadonlyArray<Mover> =>
  movers.map((mover) => {
    if (mover.process !== "scheduler") return mover
    const steps = mover as Mover & Steps<View, Write>
    return moverOf<View, Write>({ ...steps, candidates: (view) => bindingsWithin(margin, view), choices: () => [] })
  })
