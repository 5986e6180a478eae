/**
 * Scores for a pod's preferences about other pods, and theirs about it: ScheduleAnyway topology spread and preferred
 * inter-pod affinity.
 * Source: plugins/{podtopologyspread,interpodaffinity}/scoring.go, v1.36.
 */
import { controllerOf } from "#model/controller.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { selectsNode } from "#model/scheduler/fit.ts"
import { type Around, domainOf, spreadOf, termSelects } from "#model/scheduler/inter-pod-constraints.ts"

const most = 100 // MaxNodeScore

/** The two pods' preferences about each other, as weights by topology key. */
const preferences = (
  pod: Pod, other: Pod, { namespaces }: Around
): ReadonlyArray<readonly [key: string, weight: number]> => {
  const between = (by: Pod, of: Pod) => {
    const { podAffinity, podAntiAffinity } = by.spec.affinity ?? {}
    const weightedTerms = [
      ...(podAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [])
        .map(({ podAffinityTerm, weight }) => ({ term: podAffinityTerm, weight })),
      ...(podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [])
        .map(({ podAffinityTerm, weight }) => ({ term: podAffinityTerm, weight: -weight }))
    ]
    return weightedTerms.filter(({ term }) => termSelects(term, by, of, namespaces))
      .map(({ term, weight }) => [term.topologyKey, weight] as const)
  }
  // A placed pod's required affinity to the pod has weight 1 (hardPodAffinityWeight).
  const required = other.spec.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []
  return [...between(pod, other), ...between(other, pod),
    ...required.filter((term) => termSelects(term, other, pod, namespaces))
      .map(({ topologyKey }) => [topologyKey, 1] as const)]
}

/** From 0 for the node with the lowest sum of weights to 100 for the node with the highest. */
export const affinityScores = (pod: Pod, nodes: ReadonlyArray<Node>, around: Around): ReadonlyArray<number> => {
  const { placed } = around
  const weightedTerms = placed.flatMap(({ node, pod: other }) => preferences(pod, other, around).map(([key, weight]) =>
    ({ key, weight, domain: domainOf(node, key) })))
  const sums = nodes.map((node) => weightedTerms.reduce((sum, { domain, key, weight }) =>
    domain !== undefined && domainOf(node, key) === domain ? sum + weight : sum, 0))
  const [low, high] = [Math.min(...sums), Math.max(...sums)]
  return sums.map((sum) => high === low ? 0 : Math.trunc(most * ((sum - low) / (high - low))))
}

const hostname = "kubernetes.io/hostname"

/** The controller whose pods the default constraints would spread, if the pod has no constraints of its own. */
export const spreadSetOf = (pod: Pod): string | undefined => {
  const { kind = "", uid } = controllerOf(pod) ?? {}
  const { topologySpreadConstraints = [] } = pod.spec
  const isSpread = ["ReplicaSet", "ReplicationController", "StatefulSet"].includes(kind)
  return isSpread && topologySpreadConstraints.length === 0 ? uid : undefined
}
const defaultSkews = [[hostname, 3], ["topology.kubernetes.io/zone", 5]] as const

/** The set's pods in each domain. Zones count only the nodes that the pod selects. */
const setCounts = (pod: Pod, key: string, { placed, spreadSet }: Around): ReadonlyMap<string | undefined, number> => {
  const members = placed.filter(({ node, pod: other }) => controllerOf(other)?.uid === spreadSet
    && other.metadata.deletionTimestamp === undefined && (key === hostname || selectsNode(pod, node)))
  const counts = new Map<string | undefined, number>()
  for (const { node } of members) counts.set(domainOf(node, key), (counts.get(domainOf(node, key)) ?? 0) + 1)
  return counts
}

/**
 * Emptier domains score higher. A node that lacks a key of the pod's own constraints scores 0. A default constraint
 * adds nothing for a node without its key, which favours that node.
 */
export const spreadScores = (pod: Pod, nodes: ReadonlyArray<Node>, around: Around): ReadonlyArray<number> => {
  const soft = around.spreadSet === undefined
    ? (pod.spec.topologySpreadConstraints ?? []).filter((one) => one.whenUnsatisfiable === "ScheduleAnyway")
    : defaultSkews
      .map(([topologyKey, maxSkew]) => ({ topologyKey, maxSkew, whenUnsatisfiable: "ScheduleAnyway" as const }))
  if (soft.length === 0) return nodes.map(() => 0)
  const rated = around.spreadSet !== undefined ? nodes
    : nodes.filter((node) => soft.every(({ topologyKey }) => domainOf(node, topologyKey) !== undefined))
  const all = soft.map((one) => {
    const { maxSkew, topologyKey } = one
    // With the hostname key, a node's own pods count regardless of the node inclusion policies.
    const policies = topologyKey !== hostname ? {}
      : { nodeAffinityPolicy: "Ignore", nodeTaintsPolicy: "Ignore" } as const
    const counts = around.spreadSet === undefined ? spreadOf(pod, soft, { ...one, ...policies }, around)
      : setCounts(pod, topologyKey, around)
    const size = new Set(rated.map((node) => domainOf(node, topologyKey))).size
    const weight = Math.log((topologyKey === hostname ? rated.length : size) + 2)
    return (node: Node) => domainOf(node, topologyKey) === undefined ? 0
      : (counts.get(domainOf(node, topologyKey)!) ?? 0) * weight + (maxSkew - 1)
  })
  const sums = new Map(rated.map((node) => [node, Math.round(all.reduce((sum, of) => sum + of(node), 0))]))
  const [low, high] = [Math.min(...sums.values()), Math.max(...sums.values())]
  return nodes.map((node) => {
    const sum = sums.get(node)
    return sum === undefined ? 0 : high <= 0 ? most : Math.trunc(most * (high + low - sum) / high)
  })
}
