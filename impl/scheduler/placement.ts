/**
 * Finds a node for one pod in a snapshot, or the reasons why none fits. Pure except for the random tie-break.
 * Source: pkg/scheduler/schedule_one.go findNodesThatPassFilters, numFeasibleNodesToFind, selectHost;
 * framework/runtime/framework.go RunFilterPluginsWithNominatedPods, v1.36.
 */
import type { Filter, Plugin, Refusal, Snapshot } from "#impl/scheduler/framework.ts"
import { addPod, copyOf, type NodeInfo, type PodInfo } from "#impl/scheduler/node-info.ts"
import * as limits from "#model/limits/scheduler.ts"

/** Returns the pods that are nominated for a node. */
export type Nominated = (node: string) => ReadonlyArray<PodInfo>

export interface Refused extends Refusal {
  readonly by: Plugin
}

export interface Placed {
  readonly node: string
  readonly feasible: number
  readonly evaluated: number
}
export interface Unplaced {
  readonly node: undefined
  readonly nodes: number
  /** The plugins that rejected a node, in execution order. */
  readonly refusedBy: ReadonlyArray<Plugin>
  readonly refusals: ReadonlyMap<NodeInfo, Refused>
  /** The reason why a PreFilter rejected the pod, in which case no node was evaluated. */
  readonly rejected?: string
}
export type Placement = Placed | Unplaced

/** The number of feasible nodes after which the search stops. In a small cluster, all nodes are evaluated. */
export const enough = (nodes: number): number => {
  const percent = Math.max(limits.feasibleNodesPercent_min,
    limits.feasibleNodesPercent_base - Math.floor(nodes / limits.nodesPerPercent))
  return Math.max(limits.feasibleNodes_min, Math.floor(nodes * percent / 100))
}

/** The plugins' node filters for one pod. */
export class PodFilters {
  readonly pod: PodInfo
  /** Set if a PreFilter rejected the pod. The remaining plugins are not run then. */
  readonly rejected: Refused | undefined
  readonly #snapshot: Snapshot
  readonly #nominated: Nominated
  readonly #plugins: Array<Plugin> = []
  readonly #filters: Array<Filter> = []
  #dependsOnOtherNodes = false

  constructor(plugins: ReadonlyArray<Plugin>, pod: PodInfo, snapshot: Snapshot, nominated: Nominated) {
    this.pod = pod
    this.#snapshot = snapshot
    this.#nominated = nominated
    for (const plugin of plugins) {
      const why = plugin.rejects?.(pod, snapshot)
      if (why === undefined) continue
      this.rejected = { ...why, by: plugin }
      return
    }
    for (const plugin of plugins) {
      // A plugin that skips the pod now may apply once nominated pods are added.
      // Deviates: A filter plugin that skipped a pod is run again when nominated pods are added to the node. Kubernetes
      // 1.36 keeps skipping it (`SkipFilterPlugins`), so replacements of the victims can repeatedly get in ahead of a
      // preemptor with anti-affinity.
      const filter = plugin.filter?.(pod, snapshot) ?? (plugin.dependsOnOtherNodes === true ? acceptAll : undefined)
      if (filter === undefined) continue
      this.#plugins.push(plugin)
      this.#filters.push(filter)
      if (plugin.dependsOnOtherNodes === true) this.#dependsOnOtherNodes = true
    }
  }

  /**
   * Runs the filters on a node. If pods of equal or higher priority are nominated for it, the node must pass both with
   * and without them: they may be scheduled elsewhere, so they cannot satisfy an affinity term.
   */
  refusing(node: NodeInfo): Refused | undefined {
    const nominated = this.#nominated(node.name)
    if (nominated.length === 0) return this.#first(this.#filters, node)
    const competing = nominated.filter(({ priority, uid }) => priority >= this.pod.priority && uid !== this.pod.uid)
    if (competing.length > 0) {
      const then = copyOf(node)
      for (const pod of competing) addPod(then, pod)
      const refused = this.#first(this.#filtersWith(node, then), then)
      if (refused !== undefined) return refused
    }
    return this.#first(this.#filters, node)
  }

  /** Returns the same filters for a snapshot in which `now` replaces `node`. */
  where(node: NodeInfo, now: NodeInfo): PodFilters {
    const demands = new PodFilters([], this.pod, this.#with(node, now), this.#nominated)
    demands.#plugins.push(...this.#plugins)
    demands.#filters.push(...this.#filtersWith(node, now))
    demands.#dependsOnOtherNodes = this.#dependsOnOtherNodes
    return demands
  }

  #first(filters: ReadonlyArray<Filter>, node: NodeInfo): Refused | undefined {
    for (let i = 0; i < filters.length; i++) {
      const refusal = filters[i]!(node)
      if (refusal !== undefined) return { ...refusal, by: this.#plugins[i]! }
    }
    return undefined
  }

  #with(node: NodeInfo, now: NodeInfo): Snapshot {
    if (!this.#dependsOnOtherNodes) return this.#snapshot
    return { ...this.#snapshot, nodes: this.#snapshot.nodes.map((one) => one === node ? now : one) }
  }
  #filtersWith(node: NodeInfo, now: NodeInfo): ReadonlyArray<Filter> {
    if (!this.#dependsOnOtherNodes) return this.#filters
    const snapshot = this.#with(node, now)
    return this.#plugins.map((plugin, i) => plugin.dependsOnOtherNodes !== true ? this.#filters[i]!
      : plugin.filter!(this.pod, snapshot) ?? acceptAll)
  }
}
const acceptAll: Filter = () => undefined

export class Placer {
  readonly #plugins: ReadonlyArray<Plugin>
  readonly #best: (pod: PodInfo, nodes: ReadonlyArray<NodeInfo>, snapshot: Snapshot) => ReadonlyArray<NodeInfo>
  readonly #tieBreak: (pod: PodInfo, nodes: ReadonlyArray<NodeInfo>) => NodeInfo
  /** The index at which the next search starts, so that all nodes are evaluated in turn. */
  #start = 0

  constructor(
    plugins: ReadonlyArray<Plugin>,
    best: (pod: PodInfo, nodes: ReadonlyArray<NodeInfo>, snapshot: Snapshot) => ReadonlyArray<NodeInfo>,
    tieBreak: (pod: PodInfo, nodes: ReadonlyArray<NodeInfo>) => NodeInfo
  ) {
    this.#plugins = plugins
    this.#best = best
    this.#tieBreak = tieBreak
  }

  place(demands: PodFilters, snapshot: Snapshot): Placement {
    const { pod, rejected } = demands
    const { nodes } = snapshot
    // Without any nodes, no plugin is reported as the cause (ErrNoNodesAvailable).
    if (rejected !== undefined && nodes.length > 0) {
      return { node: undefined, nodes: nodes.length, refusedBy: [rejected.by], rejected: rejected.reasons.join(),
        refusals: new Map(nodes.map((node) => [node, rejected])) }
    }
    // Try the nominated node first: preemption freed capacity there, and the pod likely fits nowhere else.
    const kept = pod.pod.status.nominatedNodeName
    const node = kept === undefined ? undefined : nodes.find(({ name }) => name === kept)
    if (node !== undefined && demands.refusing(node) === undefined) {
      return { node: node.name, feasible: 1, evaluated: 1 }
    }
    const count = nodes.length
    const wanted = enough(count)
    const feasible: Array<NodeInfo> = []
    const refusals = new Map<NodeInfo, Refused>()
    let evaluated = 0
    while (evaluated < count && feasible.length < wanted) {
      const node = nodes[(this.#start + evaluated) % count]!
      evaluated++
      const refused = demands.refusing(node)
      if (refused === undefined) feasible.push(node)
      else refusals.set(node, refused)
    }
    this.#start = count === 0 ? 0 : (this.#start + evaluated) % count
    if (feasible.length > 0) {
      const best = this.#best(pod, feasible, snapshot)
      const node = best.length === 1 ? best[0]! : this.#tieBreak(pod, best)
      return { node: node.name, feasible: feasible.length, evaluated }
    }
    const refusing = new Set([...refusals.values()].map(({ by }) => by))
    const refusedBy = this.#plugins.filter((plugin) => refusing.has(plugin))
    return { node: undefined, nodes: count, refusedBy, refusals }
  }
}
