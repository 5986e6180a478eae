/**
 * A binding respects inter-pod affinity, anti-affinity and topology spread in some view. Invariant 66.
 * Source: plugins/{interpodaffinity,podtopologyspread}/filtering.go, v1.36.
 */
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { nodeOf } from "#model/scheduler/fit.ts"
import {
  type Around,
  countsFor,
  type Demand,
  isAvoidedBy,
  podAffinity,
  podAntiAffinity,
  requiredTerms,
  termSelects,
  topologySpread
} from "#model/scheduler/inter-pod-constraints.ts"
import type { History } from "#properties/history.ts"
import type { Stored } from "#properties/history/store.ts"
import type { Checked, Exemption, Property } from "#properties/property.ts"
import { bindingRule } from "#properties/scheduler/outside/binding-rule.ts"
import { Constraints } from "#properties/scheduler/outside/constraints.ts"
import {
  bindingAt,
  countedBindings,
  type Decision,
  inSomeVersion,
  isPlaced,
  nodeChanges,
  podChanges
} from "#properties/scheduler/outside/decisions.ts"
import { decisionRule, type Hindsight, type Judgement } from "#properties/scheduler/outside/hindsight.ts"
import { type Placement, someOrderAllows } from "#properties/scheduler/outside/placement-order.ts"

/** Deviates: The scheduler's properties do not evaluate a namespaceSelector that has requirements. */
export const namespaceSelector: Exemption = { name: "namespace-selector" }
export const selectsNamespaces = ({ spec: { affinity } }: Pod): boolean =>
  [...requiredTerms(affinity?.podAffinity), ...requiredTerms(affinity?.podAntiAffinity)].some(
    (term) => Object.keys(term.namespaceSelector ?? {}).length > 0
  )

type NodeView = Stored["nodes"]
const placedOn = (nodes: NodeView, pods: ReadonlyArray<Pod>): Around["placed"] =>
  pods.flatMap((pod) => {
    const node = nodes.named(nodeOf(pod))
    return node === undefined ? [] : [{ pod, node }]
  })

/** A node that is missing from every view passes. scheduler.bound-node-exists reports it. */
const hasNode = ({ pod, views }: Decision): boolean => views.versions("nodes", nodeOf(pod)).some(Boolean)
const checkOn = (node: Node | undefined, demand: Demand): true | string =>
  node === undefined ? "which was deleted" : (demand(node) ?? true)

const hasAntiAffinity = ({ spec }: Pod): boolean => requiredTerms(spec.affinity?.podAntiAffinity).length > 0
const conflict = (pod: Pod, other: Pod): boolean => isAvoidedBy(pod, other) || isAvoidedBy(other, pod)

const antiAffinePods = (history: History, pods: Stored["pods"]): ReadonlyArray<Pod> =>
  [...history.part(Constraints).antiAffine].flatMap((uid) => pods.get(uid) ?? [])

const checkAntiAffinity = (binding: Decision, history: History): Checked => {
  const knows = countedBindings(history, binding)
  if (!hasNode(binding)) return true
  return inSomeVersion(binding, (pod) => {
    const only = (other: Pod): boolean => isPlaced(other) && conflict(pod, other)
    return binding.views.allow(
      { nodes: nodeChanges, pods: { ...podChanges(history, binding, pod), only, knows } },
      ({ nodes, pods }) => {
        const others = hasAntiAffinity(pod) ? pods.all() : antiAffinePods(history, pods)
        const demand = podAntiAffinity(pod, { nodes: [], placed: placedOn(nodes, others.filter(only)) })
        const result = checkOn(nodes.named(nodeOf(binding.pod)), demand)
        return result === true || `which kube-scheduler rejects: ${result}`
      }
    )
  })
}

const antiAffinityIsRespected = bindingRule({
  id: "scheduler.pod-anti-affinity-respected",
  says: "the scheduler binds no pod to a domain that its required anti-affinity, or that of a pod there, excludes",
  invariants: [66],
  appliesTo: (pod, history) =>
    hasAntiAffinity(pod) ||
    antiAffinePods(history, history.now.pods).some((other) => isPlaced(other) && isAvoidedBy(pod, other)),
  check: checkAntiAffinity
})

/** A filter that another pod can make pass as well as fail, so that the order of the scheduler's decisions matters. */
interface OrderedFilter {
  readonly appliesTo: (pod: Pod) => boolean
  /** True if `other` can change the result for the pod. */
  readonly counts: (pod: Pod, other: Pod) => boolean
  readonly demand: (pod: Pod, around: Around) => Demand
}

/** Checks a binding in the views of its scheduler, with exactly the `counted` ones of the `placements` on nodes. */
const checkAmong = (
  { filter, history }: { readonly filter: OrderedFilter; readonly history: History },
  binding: Decision,
  placements: ReadonlyArray<Placement>,
  counted: ReadonlyArray<Placement>
): true | string | Exemption => {
  if (!filter.appliesTo(binding.pod) || !hasNode(binding)) return true
  const uids = new Set(placements.map(({ pod }) => pod.metadata.uid))
  return inSomeVersion(binding, (pod) => {
    const only = (other: Pod): boolean => isPlaced(other) && filter.counts(pod, other)
    return binding.views.allow(
      { nodes: nodeChanges, pods: { ...podChanges(history, binding, pod), only } },
      ({ nodes, pods }) => {
        // A view that shows the pod on its node, or shows that it is gone, is newer than the placement.
        const assumed = counted.flatMap(({ pod: other }) => {
          const known = pods.known(other.metadata.uid)
          return known === undefined || nodeOf(known) === "" ? other : (pods.get(other.metadata.uid) ?? [])
        })
        const others = [...pods.all().filter(({ metadata }) => !uids.has(metadata.uid)), ...assumed].filter(only)
        const demand = filter.demand(pod, { nodes: nodes.all(), placed: placedOn(nodes, others) })
        return checkOn(nodes.named(nodeOf(binding.pod)), demand)
      }
    )
  })
}

const orderedRule = (id: string, says: string, filter: OrderedFilter): Property =>
  decisionRule({
    id,
    says,
    invariants: [66],
    needs: [],
    make: (history) => {
      /** By uid: the bindings of the pods that have the constraint. */
      const bindings = new Map<string, Decision>()
      const judge = (binding: Decision, hindsight: Hindsight | undefined): Judgement => {
        if (selectsNamespaces(binding.pod)) return namespaceSelector
        const isCounted = countedBindings(history, binding)
        const earlier = binding.views
          .uncertain("pods")
          .filter((commit) => isCounted(commit) && filter.counts(binding.pod, commit.object))
          .map(({ object, uid }): Placement => ({ pod: object, binding: bindings.get(uid) }))
        const result = checkAmong({ filter, history }, binding, earlier, earlier)
        if (typeof result !== "string") return result
        const found = `was bound to ${nodeOf(binding.pod)}, which kube-scheduler rejects: ${result}`
        if (hindsight === undefined) return found
        const unconfirmed = hindsight.assumed.filter(({ pod }) => filter.counts(binding.pod, pod))
        return (
          someOrderAllows(binding, earlier, unconfirmed, (...among) => checkAmong({ filter, history }, ...among)) ||
          found
        )
      }
      return {
        judge,
        decisionAt: (line) => {
          if (line.event.type === "object.deleted") bindings.delete(line.entity)
          const pod = history.now.pods.get(line.entity)
          const binding = pod && filter.appliesTo(pod) ? bindingAt(history, line) : undefined
          if (binding !== undefined) bindings.set(line.entity, binding)
          return binding
        }
      }
    }
  })

export const affinityFilters: ReadonlyArray<Property> = [
  antiAffinityIsRespected,
  orderedRule(
    "scheduler.pod-affinity-respected",
    "the scheduler binds a pod only to a domain that has the pods of its required affinity, unless it is their first",
    {
      appliesTo: ({ spec }) => requiredTerms(spec.affinity?.podAffinity).length > 0,
      counts: (pod, other) =>
        requiredTerms(pod.spec.affinity?.podAffinity).every((term) => termSelects(term, pod, other)),
      demand: podAffinity
    }
  ),
  orderedRule(
    "scheduler.topology-spread-respected",
    "the scheduler binds a pod only to a domain in which it stays within the maxSkew of its DoNotSchedule constraints",
    {
      appliesTo: ({ spec }) =>
        spec.topologySpreadConstraints?.some(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule") === true,
      counts: countsFor,
      demand: topologySpread
    }
  )
]
