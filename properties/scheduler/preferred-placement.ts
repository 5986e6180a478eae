/**
 * Scores for a pod's preferences about other pods, and theirs about it: ScheduleAnyway topology spread and preferred
 * inter-pod affinity.
 * Source: plugins/{podtopologyspread,interpodaffinity}/scoring.go, v1.36.
 */
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { type Around, domainOf, termSelects, spreadOf } from "#properties/scheduler/inter-pod-constraints.ts"

const most = 100 // MaxNodeScore

/** The two pods' preferences about each other, as weights by topology key. */
const preferences = (pod: Pod, other: Pod): ReadonlyArray<readonly [key: string, weight: number]> => {
  const between = (by: Pod, of: Pod) => {
    const { podAffinity, podAntiAffinity } = by.spec.affinity ?? {}
    const weightedTerms = [
      ...(podAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [])
        .map(({ podAffinityTerm, weight }) => ({ term: podAffinityTerm, weight })),
      ...(podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [])
        .map(({ podAffinityTerm, weight }) => ({ term: podAffinityTerm, weight: -weight }))
    ]
    return weightedTerms.filter(({ term }) => termSelects(term, by, of))
      .map(({ term, weight }) => [term.topologyKey, weight] as const)
  }
  // A placed pod's required affinity to the pod has weight 1 (hardPodAffinityWeight).
  const required = other.spec.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []
  return [...between(pod, other), ...between(other, pod),
    ...required.filter((term) => termSelects(term, other, pod)).map(({ topologyKey }) => [topologyKey, 1] as const)]
}

/** From 0 for the node with the lowest sum of weights to 100 for the node with the highest. */
export const affinityScores = (pod: Pod, nodes: ReadonlyArray<Node>, { placed }: Around): ReadonlyArray<number> => {
  const weightedTerms = placed.flatMap(({ node, pod: other }) => preferences(pod, other).map(([key, weight]) =>
    ({ key, weight, domain: domainOf(node, key) })))
  const sums = nodes.map((node) => weightedTerms.reduce((sum, { domain, key, weight }) =>
    domain !== undefined && domainOf(node, key) === domain ? sum + weight : sum, 0))
  const [low, high] = [Math.min(...sums), Math.max(...sums)]
  return sums.map((sum) => high === low ? 0 : Math.trunc(most * ((sum - low) / (high - low))))
}

const hostname = "kubernetes.io/hostname"

/** A node that lacks a topology key scores 0. Among the others, emptier domains score higher. */
export const spreadScores = (pod: Pod, nodes: ReadonlyArray<Node>, around: Around): ReadonlyArray<number> => {
  const soft = (pod.spec.topologySpreadConstraints ?? [])
    .filter(({ whenUnsatisfiable }) => whenUnsatisfiable === "ScheduleAnyway")
  if (soft.length === 0) return nodes.map(() => 0)
  const rated = nodes.filter((node) => soft.every(({ topologyKey }) => domainOf(node, topologyKey) !== undefined))
  const all = soft.map((one) => {
    const { maxSkew, topologyKey } = one
    // With the hostname key, a node's own pods count regardless of the node inclusion policies.
    const policies = topologyKey !== hostname ? {}
      : { nodeAffinityPolicy: "Ignore", nodeTaintsPolicy: "Ignore" } as const
    const counts = spreadOf(pod, soft, { ...one, ...policies }, around)
    const size = new Set(rated.map((node) => domainOf(node, topologyKey))).size
    const weight = Math.log((topologyKey === hostname ? rated.length : size) + 2)
    return (node: Node) => (counts.get(domainOf(node, topologyKey)!) ?? 0) * weight + (maxSkew - 1)
  })
  const sums = new Map(rated.map((node) => [node, Math.round(all.reduce((sum, of) => sum + of(node), 0))]))
  const [low, high] = [Math.min(...sums.values()), Math.max(...sums.values())]
  return nodes.map((node) => {
    const sum = sums.get(node)
    return sum === undefined ? 0 : high <= 0 ? most : Math.trunc(most * (high + low - sum) / high)
  })
}
