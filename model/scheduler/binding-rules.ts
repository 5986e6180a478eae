/**
 * The filters that a binding must pass, one condition each. A problem completes "The pod was bound to the node, …".
 * Source: pkg/scheduler/framework/plugins; RunFilterPluginsWithNominatedPods in framework/runtime/framework.go, v1.36.
 */
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { ideal } from "#model/scheduler/cycle.ts"
import {
  add,
  allocatableOf,
  isTolerated,
  lacks,
  priorityOf,
  selectsNode,
  type Sums,
  toleratesCordon
} from "#model/scheduler/fit.ts"
import {
  collide,
  podAffinity,
  podAntiAffinity,
  requiredTerms,
  topologySpread,
  usesHostPorts
} from "#model/scheduler/inter-pod-constraints.ts"
import { spreadSetOf } from "#model/scheduler/preferred-placement.ts"
import { type Binding, hasAntiAffinity, type Requirement, requirement, type View } from "#model/scheduler/view.ts"
import { volumeRules } from "#model/scheduler/volume-rules.ts"

export const hasAffinity = ({ spec }: Pod): boolean => requiredTerms(spec.affinity?.podAffinity).length > 0
export const mustSpread = ({ spec }: Pod): boolean =>
  spec.topologySpreadConstraints?.some(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule") === true

/** It holds for a node that the view lacks, which `nodeExists` reports. */
const filter = (requires: string, problem: (view: View, node: Node) => string | undefined): Requirement<Binding> =>
  requirement(requires, (view, binding) => {
    const node = view.cluster.node(binding.node)
    return node && problem(view, node)
  })

const rejected = (reason: string | undefined): string | undefined => reason && `which kube-scheduler rejects: ${reason}`

const problemOfCapacity = (pod: Pod, node: Node, used: Sums): string | undefined => {
  const requests = requestsOf(pod.spec)
  const allocatable = allocatableOf(node)
  const resource = lacks(requests, used, allocatable)
  if (resource === undefined) return undefined
  const sum = requests[resource]! + (used.get(resource) ?? 0)
  return `which raises its requests to ${sum} ${resource} of ${allocatable[resource] ?? 0} allocatable`
}

const problemOfNominations = ({ cluster, nominatedTo, pod }: View, node: Node): string | undefined => {
  const { name } = node.metadata
  const ahead = nominatedTo(name).filter((other) => priorityOf(other) >= priorityOf(pod))
  if (ahead.length === 0) return undefined
  const used: Sums = new Map(cluster.usedOn(name))
  for (const { spec } of ahead) add(used, requestsOf(spec), 1)
  if (problemOfCapacity(pod, node, used) === undefined && !ahead.some((other) => collide(pod, other))) return undefined
  return `where it leaves no room for the nominated pod ${ahead[0]!.metadata.name}`
}

export const bindingRules = {
  nodeExists: requirement<Binding>("event.node is a node of the cluster", ({ cluster }, { node }) =>
    cluster.node(node) === undefined ? "which does not exist" : undefined
  ),
  respectsCordon: filter("event.node is schedulable, or the pod tolerates that it is not", ({ pod }, { spec }) =>
    spec.unschedulable === true && !toleratesCordon(pod) ? "which is unschedulable" : undefined
  ),
  toleratesTaints: filter("the pod tolerates the NoSchedule and NoExecute taints of event.node", ({ pod }, node) =>
    isTolerated(pod, node) ? undefined : "whose taints it does not tolerate"
  ),
  matchesNodeAffinity: filter("event.node matches the pod's nodeSelector and required node affinity", ({ pod }, node) =>
    selectsNode(pod, node) ? undefined : "which does not match its nodeSelector or node affinity"
  ),
  hasCapacity: filter(
    "the allocatable resources of event.node suffice for the pod and the pods there",
    ({ cluster, pod }, node) => problemOfCapacity(pod, node, cluster.usedOn(node.metadata.name))
  ),
  hasFreePorts: filter("no pod on event.node uses a host port of the pod", ({ cluster, pod }, { metadata }) => {
    const holder = usesHostPorts(pod) ? cluster.podsOn(metadata.name).find((other) => collide(pod, other)) : undefined
    return holder && `where pod ${holder.metadata.name} uses one of its host ports`
  }),
  respectsAntiAffinity: filter(
    "neither the pod's required anti-affinity nor that of another pod excludes a domain of event.node",
    ({ cluster, pod }, node) => {
      const placed = hasAntiAffinity(pod) ? cluster.placed : cluster.avoiding
      return rejected(podAntiAffinity(pod, { nodes: [], placed })(node))
    }
  ),
  respectsAffinity: filter(
    "the domains of event.node have the pods of the pod's required affinity, unless it is their first",
    ({ cluster, pod }, node) =>
      hasAffinity(pod) ? rejected(podAffinity(pod, { nodes: [], placed: cluster.placed })(node)) : undefined
  ),
  respectsSpread: filter(
    "on event.node the pod stays within the maxSkew of its DoNotSchedule constraints",
    ({ cluster, pod }, node) => {
      if (!mustSpread(pod)) return undefined
      return rejected(topologySpread(pod, { nodes: cluster.nodes, placed: cluster.placed })(node))
    }
  ),
  respectsNominations: filter(
    "the pod also fits beside the pods of equal or higher priority that are nominated to event.node",
    problemOfNominations
  ),
  ...volumeRules
}

/** The node that a cycle prefers. It is no write, and only the default profile must choose it this way. */
export interface Preference {
  readonly type: "node.preferred"
  readonly node: string
}

export const preferenceRules = {
  // The default spread constraints can be switched off (defaultingType: List), so a ranking without them counts too.
  hasHighestScore: requirement<Preference>(
    "no feasible node has a higher score than event.node, with or without the default spread constraints",
    ({ cluster, pod }, { node }) => {
      const others = cluster.placed.map((other) => other.pod)
      const problems = [...new Set([spreadSetOf(pod), undefined])].map((spreadSet) => {
        const { scores } = ideal(pod, cluster.nodes, others, spreadSet)
        const chosen = scores.get(node) ?? -Infinity
        const better = [...scores].find(([, score]) => score > chosen)
        return better && `with the score ${chosen}, but ${better[0]} has ${better[1]}`
      })
      return problems.includes(undefined) ? undefined : problems[0]
    }
  )
}
