/**
 * The filters that a binding must pass, one condition each. A problem completes "The pod was bound to the node, …".
 * Source: pkg/scheduler/framework/plugins; RunFilterPluginsWithNominatedPods in framework/runtime/framework.go, v1.36.
 */
import { objectText } from "#model/difference.ts"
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
import {
  avoidedPod,
  missingNeighbour,
  spreadCounts,
  unmatchedLabels,
  untoleratedTaint
} from "#model/scheduler/rejections.ts"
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

const rejected = (reason: string | undefined, values: () => string): string | undefined =>
  reason && `which kube-scheduler rejects: ${reason}; ${values()}`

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
  respectsCordon: filter(
    `spec.unschedulable of event.node is not true, or the pod tolerates the taint node.kubernetes.io/unschedulable with
      the effect NoSchedule. No filter reads a node's conditions`,
    ({ pod }, { spec }) => (spec.unschedulable === true && !toleratesCordon(pod) ? "which is unschedulable" : undefined)
  ),
  toleratesTaints: filter("the pod tolerates each NoSchedule and NoExecute taint of event.node", ({ pod }, node) =>
    isTolerated(pod, node) ? undefined : untoleratedTaint(pod, node)
  ),
  matchesNodeAffinity: filter(
    `event.node has each label of the pod's nodeSelector. If the pod has a required node affinity, the node also matches
      at least one node selector term of it`,
    ({ pod }, node) => (selectsNode(pod, node) ? undefined : unmatchedLabels(pod, node))
  ),
  hasCapacity: filter(
    `event.node has enough of each resource of which the pod requests more than 0. The requests of the pod and of the
      pods that count on the node add up to at most status.allocatable. A resource that is absent there is 0`,
    ({ cluster, pod }, node) => problemOfCapacity(pod, node, cluster.usedOn(node.metadata.name))
  ),
  hasFreePorts: filter(
    "no host port of the pod collides with one of a pod that counts on event.node",
    ({ cluster, pod }, { metadata }) => {
      const holder = usesHostPorts(pod) ? cluster.podsOn(metadata.name).find((other) => collide(pod, other)) : undefined
      return holder && `where ${objectText(holder)} uses one of its host ports`
    }
  ),
  respectsAntiAffinity: filter(
    `no required anti-affinity excludes event.node, in either direction:
      - No term of the pod selects a pod that counts in the node's domain for that term.
      - No pod that counts on a node has a term that selects the pod, if both nodes are in one domain for that term`,
    ({ cluster, pod }, node) => {
      const placed = hasAntiAffinity(pod) ? cluster.placed : cluster.avoiding
      const { namespaces } = cluster
      const reason = podAntiAffinity(pod, { namespaces, nodes: [], placed })(node)
      return rejected(reason, () => avoidedPod(pod, node, placed, namespaces))
    }
  ),
  respectsAffinity: filter(
    `event.node meets the pod's required pod affinity. Call a pod a match if every one of these terms selects it.
      - The node has the topologyKey of each term.
      - For each term, a match counts in the node's domain.
      - The first pod of a group needs no match. That is a pod that is a match itself, while no match counts on a node
        that has one of the topologyKeys`,
    ({ cluster, pod }, node) => {
      if (!hasAffinity(pod)) return undefined
      return rejected(podAffinity(pod, cluster)(node), () => missingNeighbour(pod, node))
    }
  ),
  respectsSpread: filter(
    `event.node meets each topology spread constraint of the pod that has DoNotSchedule:
      - The node has the topologyKey.
      - The count of its domain, plus 1 if the constraint's selector matches the pod itself, exceeds the minimum count
        by at most maxSkew`,
    ({ cluster, pod }, node) => {
      if (!mustSpread(pod)) return undefined
      const around = { nodes: cluster.nodes, placed: cluster.placed }
      return rejected(topologySpread(pod, around)(node), () => spreadCounts(pod, node, around))
    }
  ),
  respectsNominations: filter(
    `hasCapacity and hasFreePorts also hold if the other pods that are nominated to event.node count on it. Only those
      whose priority is at least the pod's matter`,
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
        const { scores } = ideal(pod, cluster.nodes, others, spreadSet, cluster.namespaces)
        const chosen = scores.get(node) ?? -Infinity
        const better = [...scores].find(([, score]) => score > chosen)
        return better && `with the score ${chosen}, but ${better[0]} has ${better[1]}`
      })
      return problems.includes(undefined) ? undefined : problems[0]
    }
  )
}
