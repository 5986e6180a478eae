/**
 * The score of a feasible node, by Kubernetes' formulas: LeastAllocated and BalancedAllocation over CPU and memory,
 * each with weight 1, plus the scores for taints, node affinity, images, topology spread and inter-pod affinity.
 * Source: plugins/noderesources/{least_allocated,balanced_allocation}.go, plugins/{tainttoleration,nodeaffinity},
 * v1.36.
 */
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { type Amounts, requestsOf, type Scored, scoredRequestsOf } from "#model/objects/requests.ts"
import { toleratesTaint } from "#model/objects/taints.ts"
import { type Around, noNeighbours } from "#properties/scheduler/inter-pod-constraints.ts"
import { preferenceFor } from "#properties/scheduler/fit.ts"
import { imageScores } from "#properties/scheduler/images.ts"
import { affinityScores, spreadScores } from "#properties/scheduler/preferred-placement.ts"

const most = 100 // MaxNodeScore
const weights = { taints: 3, labels: 2, spread: 2, affinity: 2 } // default_plugins.go

/** A feasible node as the cycle saw it. */
export interface Candidate {
  readonly name: string
  readonly node: Node
  readonly allocatable: Amounts
  /** The node's actual requests, and the requests as the scoring counts them. */
  readonly used: Scored
  readonly scored: Scored
}

/** (capacity - requested) * 100 / capacity, then the mean of the resources: in integers, twice rounded down. */
const least = (pod: Scored, { allocatable, scored }: Candidate): number => {
  const shares = (["cpu", "memory"] as const).flatMap((resource) => {
    const capacity = allocatable[resource] ?? 0
    const requested = scored[resource] + pod[resource]
    return capacity === 0 ? [] : requested > capacity ? 0 : Math.floor((capacity - requested) * most / capacity)
  })
  return shares.length === 0 ? 0 : Math.floor(shares.reduce((sum, share) => sum + share) / shares.length)
}

/**
 * The pod's effect on the balance, which is (1 - standard deviation of the shares) * 100: from 50 if it unbalances the
 * node to 100 if it balances it. Uses actual requests; 0 for a pod without requests.
 */
const balanced = (requests: Amounts, { allocatable, used }: Candidate): number => {
  if (requests["cpu"] === 0 && requests["memory"] === 0) return 0
  const hasBoth = (allocatable["cpu"] ?? 0) > 0 && (allocatable["memory"] ?? 0) > 0
  const balanceOf = (cpu: number, memory: number): number => {
    const [a, b] = [Math.min(1, cpu / allocatable["cpu"]!), Math.min(1, memory / allocatable["memory"]!)]
    return Math.floor((1 - (hasBoth ? Math.abs((a - b) / 2) : 0)) * most)
  }
  const before = balanceOf(used.cpu, used.memory)
  const after = balanceOf(used.cpu + requests["cpu"]!, used.memory + requests["memory"]!)
  return most / 2 + Math.floor((most / 2 + after - before) / 2)
}

/** The number of PreferNoSchedule taints that the pod does not tolerate. */
const unwanted = ({ spec }: Pod, { node }: Candidate): number =>
  (node.spec.taints ?? []).filter((taint) => taint.effect === "PreferNoSchedule" &&
    !(spec.tolerations ?? []).some((toleration) => toleratesTaint(toleration, taint))).length

/**
 * Scores by node name. The node with the most untolerated taints gets 0 of 100 for them, a node with none 100.
 * `withImages` are all nodes with their images, or empty if images do not matter.
 */
export const scoresOf = (
  pod: Pod, candidates: ReadonlyArray<Candidate>, around: Around, withImages: ReadonlyArray<Node>
): ReadonlyMap<string, number> => {
  const requests = requestsOf(pod.spec)
  const scored = scoredRequestsOf(pod.spec)
  const nodes = candidates.map(({ node }) => node)
  const worst = Math.max(0, ...candidates.map((one) => unwanted(pod, one)))
  const tolerated = (one: Candidate) => worst === 0 ? most : most - Math.floor(unwanted(pod, one) * most / worst)
  const likes = nodes.map((node) => preferenceFor(pod, node))
  const highest = Math.max(...likes)
  const liked = likes.map((sum) => highest === 0 ? 0 : Math.floor(most * sum / highest))
  const byName = new Map(withImages.map((node) => [node.metadata.name, node]))
  const near = withImages.length === 0 ? [] : imageScores(pod, nodes.map((node) =>
    byName.get(node.metadata.name) ?? node), withImages)
  const spread = around === noNeighbours ? [] : spreadScores(pod, nodes, around)
  const affinity = around === noNeighbours ? [] : affinityScores(pod, nodes, around)
  return new Map(candidates.map((one, i) => [one.name,
    least(scored, one) + balanced(requests, one) + weights.taints * tolerated(one) + weights.labels * liked[i]! +
    (near[i] ?? 0) + weights.spread * (spread[i] ?? 0) + weights.affinity * (affinity[i] ?? 0)]))
}
