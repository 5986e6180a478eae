/** Whether a pod fits a node in one view, whichever of its unconfirmed pods the scheduler counted. */
import { hasClaims } from "#model/controllers/volume-protection.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { add, allocatableOf, isAllowedOn, nodeOf, type Sums } from "#model/scheduler/fit.ts"
import {
  domainOf,
  hasInterPodConstraints,
  keysOf,
  type Placed,
  requiredTerms
} from "#model/scheduler/inter-pod-constraints.ts"
import { rejectionByPlugins } from "#model/scheduler/plugins.ts"
import { groupBy } from "#properties/group-by.ts"
import type { History } from "#properties/history.ts"
import type { PossibleViews, Reads } from "#properties/history/possible-views.ts"
import type { Stored } from "#properties/history/store.ts"
import { volumesMayReject } from "#properties/scheduler/outside/claim-views.ts"
import { type Decision, isPlaced, nodeChanges, podChanges } from "#properties/scheduler/outside/decisions.ts"
import type { Unconfirmed } from "#properties/scheduler/outside/hindsight.ts"
import { onNode } from "#properties/scheduler/outside/placement-order.ts"

/** What a `ClusterView` reads. */
export const clusterChanges = (history: History, decision: Decision, subject: Pod): Reads<"nodes" | "pods"> => ({
  nodes: nodeChanges,
  pods: podChanges(history, decision, subject)
})

export interface Attempt {
  readonly history: History
  readonly views: PossibleViews
  readonly pod: Pod
  readonly unconfirmed: ReadonlyArray<Unconfirmed>
}

/** True for the pods that are taken off the node. */
type Removes = (pod: Pod) => boolean
const removesNone: Removes = () => false

export class ClusterView {
  readonly nodes: ReadonlyArray<Node>
  readonly #attempt: Attempt
  readonly #byName: ReadonlyMap<string, Node>
  readonly #byNode: ReadonlyMap<string, ReadonlyArray<Pod>>
  readonly #pods: ReadonlyArray<Pod>
  /** The placed pods that can matter to the pod from another node. */
  readonly #influential: ReadonlyArray<Placed>
  /** The filters for the view as it is, which every node shares. */
  #filter: ReturnType<typeof rejectionByPlugins> | undefined

  /** `ignores` is true for the bound pods that the scheduler must not have counted. */
  constructor(attempt: Attempt, { nodes, pods }: Pick<Stored, "nodes" | "pods">, ignores: Removes = removesNone) {
    const { uid } = attempt.pod.metadata
    this.#attempt = attempt
    this.nodes = nodes.all()
    this.#byName = new Map(this.nodes.map((node) => [node.metadata.name, node]))
    this.#pods = pods.all().filter((pod) => isPlaced(pod) && pod.metadata.uid !== uid && !ignores(pod))
    this.#byNode = groupBy(this.#pods, nodeOf)
    const matters = hasInterPodConstraints(attempt.pod) ? () => true : ({ spec }: Pod) => spec.affinity !== undefined
    this.#influential = this.#pods.filter(matters).flatMap((pod) => this.#placed(pod, nodeOf(pod)))
  }

  node(name: string): Node | undefined {
    return this.#byName.get(name)
  }

  podsOn({ metadata }: Node): ReadonlyArray<Pod> {
    return this.#byNode.get(metadata.name) ?? []
  }

  /** True if the node may be feasible. It assumes that the pod's volumes allow the node. */
  mayFit(node: Node, removes: Removes = removesNone): boolean {
    return this.#mayResultIn(true, node, removes)
  }

  mayReject(node: Node, removes: Removes = removesNone): boolean {
    if (this.#mayResultIn(false, node, removes)) return true
    const { history, pod, unconfirmed, views } = this.#attempt
    if (!hasClaims(pod)) return false
    const staying = this.#pods.filter((other) => nodeOf(other) !== node.metadata.name || !removes(other))
    const assumed = unconfirmed.map((other) => onNode(other.pod, other.node ?? ""))
    return volumesMayReject(history, views, pod, node, [...staying, ...assumed])
  }

  #placed(pod: Pod, name: string): ReadonlyArray<Placed> {
    const node = this.#byName.get(name)
    return node === undefined ? [] : [{ pod, node }]
  }

  #mayResultIn(fits: boolean, node: Node, removes: Removes): boolean {
    const { pod, unconfirmed } = this.#attempt
    if (!isAllowedOn(pod, node)) return !fits
    if (this.#fitsBeside(node, removes, []) === fits) return true
    if (unconfirmed.length === 0) return false
    const dependsOnOtherNodes =
      pod.spec.topologySpreadConstraints !== undefined || requiredTerms(pod.spec.affinity?.podAffinity).length > 0
    if (dependsOnOtherNodes && unconfirmed.some((other) => other.node === undefined)) return true
    return this.#extremes(node).some((added) => this.#fitsBeside(node, removes, added) === fits)
  }

  /** The subsets of the unconfirmed pods that are best or worst for the node, for each filter. */
  #extremes(node: Node): ReadonlyArray<ReadonlyArray<Placed>> {
    const { pod, unconfirmed } = this.#attempt
    const all = unconfirmed
      .flatMap((other) => this.#placed(other.pod, other.node ?? node.metadata.name))
      .filter((other) => this.podsOn(other.node).every(({ metadata }) => metadata.uid !== other.pod.metadata.uid))
    const byDomain = [...keysOf(pod)].flatMap((key) => {
      const isInDomain = (other: Placed): boolean => domainOf(other.node, key) === domainOf(node, key)
      return [all.filter(isInDomain), all.filter((other) => !isInDomain(other))]
    })
    return [all, all.filter((other) => other.node !== node), ...byDomain]
  }

  #fitsBeside(node: Node, removes: Removes, added: ReadonlyArray<Placed>): boolean {
    const used: Sums = new Map()
    for (const other of this.podsOn(node)) if (!removes(other)) add(used, requestsOf(other.spec), 1)
    for (const other of added) if (other.node === node) add(used, requestsOf(other.pod.spec), 1)
    return this.#filterFor(node, removes, added)({ node, allocatable: allocatableOf(node) }, used) === undefined
  }

  #filterFor(node: Node, removes: Removes, added: ReadonlyArray<Placed>): ReturnType<typeof rejectionByPlugins> {
    const { nodes } = this
    const { pod } = this.#attempt
    if (removes === removesNone && added.length === 0) {
      return (this.#filter ??= rejectionByPlugins(pod, { nodes, placed: this.#influential }))
    }
    const staying = this.#influential.filter((other) => other.node !== node || !removes(other.pod))
    return rejectionByPlugins(pod, { nodes, placed: [...staying, ...added] })
  }
}
