/**
 * Finds a node for one pod in a snapshot, or the reasons why none fits. Pure except for the random tie-break.
 * Source: pkg/scheduler/schedule_one.go findNodesThatPassFilters, numFeasibleNodesToFind, selectHost;
 * framework/runtime/framework.go RunFilterPluginsWithNominatedPods, v1.36.
 */
import type { Filter, Plugin, Rejection, Snapshot } from "#impl/scheduler/framework.ts"
import { addPod, copyOf, type NodeInfo, type PodInfo } from "#impl/scheduler/node-info.ts"
import * as limits from "#model/limits/scheduler.ts"

/** Returns the pods that are nominated for a node. */
export type Nominated = (node: string) => ReadonlyArray<PodInfo>

export interface PluginRejection extends Rejection {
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
  readonly rejectedBy: ReadonlyArray<Plugin>
  readonly rejections: ReadonlyMap<NodeInfo, PluginRejection>
  /** The reason why a PreFilter rejected the pod, in which case no node was evaluated. */
  readonly preFilterRejection?: string
}
export type Placement = Placed | Unplaced

/** The number of feasible nodes after which the search stops. In a small cluster, all nodes are evaluated. */
export const feasibleNodesToFind = (nodes: number): number => {
  const percent = Math.max(limits.feasibleNodesPercent_min,
    limits.feasibleNodesPercent_base - Math.floor(nodes / limits.nodesPerPercent))
  return Math.max(limits.feasibleNodes_min, Math.floor(nodes * percent / 100))
}

/** The plugins' node filters for one pod. */
export class PodFilters {
  readonly pod: PodInfo
  /** Set if a PreFilter rejected the pod. The remaining plugins are not run then. */
  readonly preFilterRejection: PluginRejection | undefined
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
      const result = plugin.preFilter?.(pod, snapshot)
      if (result === undefined) continue
      this.preFilterRejection = { ...result, by: plugin }
      return
    }
    for (const plugin of plugins) {
      // A plugin that skips the pod now may apply once nominated pods are added.
      // Deviates: A filter plugin that skipped a pod is run again when nominated pods are added to the node. Kubernetes
      // 1.36 keeps skipping it (`SkipFilterPlugins`), so replacements of the victims can repeatedly get in ahead of a
      // preemptor with anti-affinity. (row choice-of-victims)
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
  runFilters(node: NodeInfo): PluginRejection | undefined {
    const nominated = this.#nominated(node.name)
    if (nominated.length === 0) return this.#firstRejection(this.#filters, node)
    const competing = nominated.filter(({ priority, uid }) => priority >= this.pod.priority && uid !== this.pod.uid)
    if (competing.length > 0) {
      const withNominated = copyOf(node)
      for (const pod of competing) addPod(withNominated, pod)
      const rejection = this.#firstRejection(this.#filtersWith(node, withNominated), withNominated)
      if (rejection !== undefined) return rejection
    }
    return this.#firstRejection(this.#filters, node)
  }

  /** Returns the same filters for a snapshot in which `replacement` replaces `node`. */
  withNode(node: NodeInfo, replacement: NodeInfo): PodFilters {
    const podFilters = new PodFilters([], this.pod, this.#snapshotWith(node, replacement), this.#nominated)
    podFilters.#plugins.push(...this.#plugins)
    podFilters.#filters.push(...this.#filtersWith(node, replacement))
    podFilters.#dependsOnOtherNodes = this.#dependsOnOtherNodes
    return podFilters
  }

  #firstRejection(filters: ReadonlyArray<Filter>, node: NodeInfo): PluginRejection | undefined {
    for (let i = 0; i < filters.length; i++) {
      const rejection = filters[i]!(node)
      if (rejection !== undefined) return { ...rejection, by: this.#plugins[i]! }
    }
    return undefined
  }

  #snapshotWith(node: NodeInfo, replacement: NodeInfo): Snapshot {
    if (!this.#dependsOnOtherNodes) return this.#snapshot
    return { ...this.#snapshot, nodes: this.#snapshot.nodes.map((one) => one === node ? replacement : one) }
  }
  #filtersWith(node: NodeInfo, replacement: NodeInfo): ReadonlyArray<Filter> {
    if (!this.#dependsOnOtherNodes) return this.#filters
    const snapshot = this.#snapshotWith(node, replacement)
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

  place(podFilters: PodFilters, snapshot: Snapshot): Placement {
    const { pod, preFilterRejection } = podFilters
    const { nodes } = snapshot
    // Without any nodes, no plugin is reported as the cause (ErrNoNodesAvailable).
    if (preFilterRejection !== undefined && nodes.length > 0) {
      return { node: undefined, nodes: nodes.length, rejectedBy: [preFilterRejection.by],
        preFilterRejection: preFilterRejection.reasons.join(),
        rejections: new Map(nodes.map((node) => [node, preFilterRejection])) }
    }
    // Try the nominated node first: preemption freed capacity there, and the pod likely fits nowhere else.
    const nominatedName = pod.pod.status.nominatedNodeName
    const node = nominatedName === undefined ? undefined : nodes.find(({ name }) => name === nominatedName)
    if (node !== undefined && podFilters.runFilters(node) === undefined) {
      return { node: node.name, feasible: 1, evaluated: 1 }
    }
    const count = nodes.length
    const feasible_max = feasibleNodesToFind(count)
    const feasible: Array<NodeInfo> = []
    const rejections = new Map<NodeInfo, PluginRejection>()
    let evaluated = 0
    while (evaluated < count && feasible.length < feasible_max) {
      const node = nodes[(this.#start + evaluated) % count]!
      evaluated++
      const rejection = podFilters.runFilters(node)
      if (rejection === undefined) feasible.push(node)
      else rejections.set(node, rejection)
    }
    this.#start = count === 0 ? 0 : (this.#start + evaluated) % count
    if (feasible.length > 0) {
      const best = this.#best(pod, feasible, snapshot)
      const node = best.length === 1 ? best[0]! : this.#tieBreak(pod, best)
      return { node: node.name, feasible: feasible.length, evaluated }
    }
    const rejecting = new Set([...rejections.values()].map(({ by }) => by))
    const rejectedBy = this.#plugins.filter((plugin) => rejecting.has(plugin))
    return { node: undefined, nodes: count, rejectedBy, rejections }
  }
}
