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
import { preferenceFor } from "#model/scheduler/fit.ts"
import { imageScores } from "#model/scheduler/images.ts"
import { type Around, noNeighbours } from "#model/scheduler/inter-pod-constraints.ts"
import { affinityScores, spreadScores } from "#model/scheduler/preferred-placement.ts"

const most = 100 // MaxNodeScore
/** The score plugins' weights in default_plugins.go. */
export const weights = {
  TaintToleration: 3, NodeAffinity: 2, NodeResourcesFit: 1, PodTopologySpread: 2, InterPodAffinity: 2,
  NodeResourcesBalancedAllocation: 1, ImageLocality: 1
} as const
export type ScorePlugin = keyof typeof weights
const scorePlugins = Object.keys(weights) as ReadonlyArray<ScorePlugin>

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
 * Each plugin's scores from 0 to 100, in the order of `candidates`; empty if the plugin has nothing to score. The node
 * with the most untolerated taints gets 0 for them, a node with none 100. `withImages` are all nodes with their images,
 * or empty if images do not matter.
 */
export const pluginScores = (
  pod: Pod, candidates: ReadonlyArray<Candidate>, around: Around, withImages: ReadonlyArray<Node>
): Readonly<Record<ScorePlugin, ReadonlyArray<number>>> => {
  const requests = requestsOf(pod.spec)
  const scored = scoredRequestsOf(pod.spec)
  const nodes = candidates.map(({ node }) => node)
  const worst = Math.max(0, ...candidates.map((one) => unwanted(pod, one)))
  const likes = nodes.map((node) => preferenceFor(pod, node))
  const highest = Math.max(...likes)
  const byName = new Map(withImages.map((node) => [node.metadata.name, node]))
  return {
    NodeResourcesFit: candidates.map((one) => least(scored, one)),
    NodeResourcesBalancedAllocation: candidates.map((one) => balanced(requests, one)),
    TaintToleration: candidates.map((one) => worst === 0 ? most : most - Math.floor(unwanted(pod, one) * most / worst)),
    NodeAffinity: likes.map((sum) => highest === 0 ? 0 : Math.floor(most * sum / highest)),
    ImageLocality: withImages.length === 0 ? []
      : imageScores(pod, nodes.map((node) => byName.get(node.metadata.name) ?? node), withImages),
    PodTopologySpread: around === noNeighbours ? [] : spreadScores(pod, nodes, around),
    InterPodAffinity: around === noNeighbours ? [] : affinityScores(pod, nodes, around)
  }
}

/** The weighted sums of `pluginScores`, by node name. */
export const scoresOf = (
  pod: Pod, candidates: ReadonlyArray<Candidate>, around: Around, withImages: ReadonlyArray<Node>
): ReadonlyMap<string, number> => {
  const scores = pluginScores(pod, candidates, around, withImages)
  return new Map(candidates.map(({ name }, i) =>
    [name, scorePlugins.reduce((sum, plugin) => sum + weights[plugin] * (scores[plugin][i] ?? 0), 0)]))
}
