/**
 * The requests of the pods that a search lacks change the scheduler's scores. The search does not know where those pods
 * are, so it lets any node have the load of the busiest one in the installation.
 */
import { type Mover, moverOf, type Steps } from "#model/composition/mover.ts"
import { controllerOf } from "#model/controller.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { placedRequestsOf } from "#model/objects/requests.ts"
import { ideal } from "#model/scheduler/cycle.ts"
import { allocatableOf } from "#model/scheduler/fit.ts"
import { spreadSetOf } from "#model/scheduler/preferred-placement.ts"
import type { View, Write } from "#model/scheduler/view.ts"
import { sumOf } from "#properties/harness/engine/counts.ts"
import { type Group, otherPods } from "#properties/harness/manifests/search/groups.ts"
import type { Installation } from "#properties/harness/manifests/search/installation.ts"

/** The mean of the percentages of the node's CPU and memory that the pods request. */
const loadOf = (pods: ReadonlyArray<Pod>, node: Node): number => {
  const shareOf = (resource: "cpu" | "memory"): number =>
    sumOf(pods, ({ spec }) => placedRequestsOf(spec)[resource]) / (allocatableOf(node)[resource] || Infinity)
  return 50 * (shareOf("cpu") + shareOf("memory"))
}

/**
 * The points by which other pods can change a node's score. NodeResourcesFit loses their load. BalancedAllocation
 * scores what the new pod changes, so that pod's load bounds it too. A DaemonSet that is on every node favours none.
 */
export const scoreMarginOf = (installation: Installation, { nodes, pods }: Group): number => {
  const all = otherPods(installation, pods)
  const isEverywhere = (pod: Pod): boolean => {
    const owner = controllerOf(pod)
    return (
      owner?.kind === "DaemonSet" && all.filter((one) => controllerOf(one)?.uid === owner.uid).length >= nodes.length
    )
  }
  const others = all.filter((pod) => !isEverywhere(pod))
  const margins = nodes.map((node) => {
    const there = others.filter(({ spec }) => spec.nodeName === undefined || spec.nodeName === node.metadata.name)
    const own = Math.max(0, ...pods.map((pod) => loadOf([pod], node)))
    return loadOf(there, node) + Math.min(own, loadOf(there, node))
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
