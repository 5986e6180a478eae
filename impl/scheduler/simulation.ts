/**
 * scheduler/simulation: predicts scheduling decisions for the autoscaler. It runs only the filters: there is no
 * preemption, and the first feasible node wins.
 * Source: cluster-autoscaler simulator/clustersnapshot, which runs the scheduler's own framework.
 */
import { type Snapshot, snapshotOf } from "#impl/scheduler/framework.ts"
import { addPod, type NodeInfo, podInfo, removePod } from "#impl/scheduler/node-info.ts"
import { PodFilters } from "#impl/scheduler/placement.ts"
import { defaultPlugins } from "#impl/scheduler/plugins.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"

export class Simulation {
  #nodes: ReadonlyArray<NodeInfo>
  readonly #namespaces: Snapshot["namespaces"]

  constructor(nodes: ReadonlyArray<Node>, pods: ReadonlyArray<Pod>, namespaces?: Snapshot["namespaces"]) {
    this.#namespaces = namespaces
    this.#nodes = snapshotOf(nodes, pods).nodes
  }

  add(node: Node): void {
    this.#nodes = [...this.#nodes, ...snapshotOf([node], []).nodes]
  }
  /** Removes the node and its pods. */
  remove(name: string): void {
    this.#nodes = this.#nodes.filter((node) => node.name !== name)
  }

  /** Adds the pod to the first feasible node and returns that node's name. Undefined if no node fits. */
  place(pod: Pod): string | undefined {
    const info = podInfo(pod)
    for (const node of this.#nodes) if (node.pods.has(info.uid)) removePod(node, node.pods.get(info.uid)!)
    const snapshot = { nodes: this.#nodes, namespaces: this.#namespaces }
    const podFilters = new PodFilters(defaultPlugins, info, snapshot, () => [])
    const found = this.#nodes.find((node) => podFilters.runFilters(node) === undefined)
    if (found !== undefined) addPod(found, info)
    return found?.name
  }
}
