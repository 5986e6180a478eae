/**
 * node-group/scale-up: pure functions that choose which group to scale up for unschedulable pods, and by how much.
 * Source: cluster-autoscaler core/scaleup/orchestrator, estimator/binpacking_estimator.go, expander/waste.
 */
import type { NamespaceLabels } from "#impl/controller/namespace-labels.ts"
import type { InstanceGroup } from "#impl/ports/cloud.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { platformLabels } from "#model/limits/kubelet.ts"

/** Predicts the scheduler's decisions. */
export interface Simulation {
  readonly place: (pod: Pod) => string | undefined
  readonly add: (node: Node) => void
  readonly remove: (name: string) => void
}
export type Simulate =
  (nodes: ReadonlyArray<Node>, pods: ReadonlyArray<Pod>, namespaces?: NamespaceLabels) => Simulation

/** The Node that a new machine of the group will have once it is ready. `suffix` makes its name unique. */
export const templateOf = ({ capacity, labels, name: group, taints, zone }: InstanceGroup, suffix: string): Node => {
  const name = `${group}-${suffix}`
  return {
    metadata: { name,
      labels: { ...platformLabels, ...labels, "kubernetes.io/hostname": name, "topology.kubernetes.io/zone": zone } },
    spec: { ...taints && { taints } }, status: { allocatable: { pods: "110", ...capacity } }
  } as unknown as Node
}

export interface ScaleUp {
  readonly group: InstanceGroup
  /** The number of machines to add. */
  readonly by: number
  /** The number of pods that become schedulable. */
  readonly pods: number
}

/** First-fit bin packing: adds template nodes one at a time, and keeps each only if a pod fits on it. */
const binPack = (group: InstanceGroup, unschedulablePods: ReadonlyArray<Pod>, simulation: Simulation): ScaleUp => {
  const headroom = group.size_max - group.size
  const addedNodes = new Set<string | undefined>()
  let pods = 0
  for (const pod of unschedulablePods) {
    let node = simulation.place(pod)
    if (node === undefined && addedNodes.size < headroom) {
      const newNode = templateOf(group, `new-${addedNodes.size}`)
      simulation.add(newNode)
      node = simulation.place(pod)
      if (node === undefined) simulation.remove(newNode.metadata.name)
      else addedNodes.add(node)
    }
    if (addedNodes.has(node)) pods++
  }
  return { group, by: addedNodes.size, pods }
}

/**
 * Picks the group that fits the most pods, then the one that needs the fewest machines. `unschedulablePods`: the pods
 * that fit on no existing or upcoming node.
 */
export const scaleUpFor = (
  groups: ReadonlyArray<InstanceGroup>, unschedulablePods: ReadonlyArray<Pod>, newSimulation: () => Simulation
): ScaleUp | undefined =>
  groups.map((group) => binPack(group, unschedulablePods, newSimulation())).filter(({ by }) => by > 0)
    .toSorted((a, b) => b.pods - a.pods || a.by - b.by)[0]
