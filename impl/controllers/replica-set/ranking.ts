/**
 * Ranks the pods of a ReplicaSet for deletion on scale-down.
 * Source: pkg/controller/controller_utils.go ActivePodsWithRanks, and replicaset/replica_set.go getPodsToDelete, v1.36.
 */
import { byRestarts, phaseRank, readySince } from "#impl/controller/pod-progress.ts"
import type { Pod } from "#model/objects/pod.ts"
import { millisOf } from "#model/objects/time.ts"

const deletionCost = "controller.kubernetes.io/pod-deletion-cost"

const costOf = (pod: Pod): number => {
  const cost = Number(pod.metadata.annotations?.[deletionCost])
  return Number.isInteger(cost) ? cost : 0
}
/** Ages are compared on a log2 scale, so pods of similar age are ordered pseudo-randomly, by UID. */
const ageRank = (since_ms: number, now_ms: number): number =>
  since_ms === Infinity ? -2 : now_ms > since_ms ? Math.floor(Math.log2((now_ms - since_ms) * 1e6)) : -1

interface Ranked {
  readonly pod: Pod
  /** Compared in order; the pod with the lower value is deleted first. */
  readonly ranks: ReadonlyArray<number>
  readonly ready_ms: number
  /** The lower one is deleted first where Kubernetes decides by the random UID, or not at all. */
  readonly turn: number
}

const compareAges = (a: Ranked, b: Ranked, a_ms: number, b_ms: number, now_ms: number): number =>
  ageRank(a_ms, now_ms) - ageRank(b_ms, now_ms) || a.turn - b.turn
  || (a.pod.metadata.uid < b.pod.metadata.uid ? -1 : 1)

/**
 * Deviates: Pods that tie on every scale-down criterion stay in the informer's order; Go's sort leaves their order
 * unspecified. (row scale-down-ties)
 */
const compare = (a: Ranked, b: Ranked, now_ms: number): number => {
  const i = a.ranks.findIndex((rank, index) => rank !== b.ranks[index])
  if (i >= 0) return a.ranks[i]! - b.ranks[i]!
  if (a.ready_ms !== b.ready_ms) return compareAges(a, b, a.ready_ms, b.ready_ms, now_ms)
  const restarts = byRestarts(a.pod, b.pod)
  if (restarts !== 0) return restarts
  const [aCreated_ms, bCreated_ms] = [a.pod, b.pod].map(({ metadata }) => millisOf(metadata.creationTimestamp))
  return aCreated_ms === bCreated_ms ? a.turn - b.turn : compareAges(a, b, aCreated_ms!, bCreated_ms!, now_ms)
}

/**
 * Picks `count` of a ReplicaSet's active pods to delete. `related`: the pods that count for co-location on a node.
 * `preferred`: the uids that win ties, in order.
 */
export const victims = (
  pods: ReadonlyArray<Pod>, related: ReadonlyArray<Pod>, count: number, now_ms: number,
  preferred: ReadonlyArray<string> = []
): ReadonlyArray<Pod> => {
  const nodeOf = ({ spec }: Pod): string => spec.nodeName ?? ""
  const onNode = new Map<string, number>()
  for (const pod of related) onNode.set(nodeOf(pod), (onNode.get(nodeOf(pod)) ?? 0) + 1)
  return pods
    .map((pod): Ranked => {
      const ready_ms = readySince(pod)
      const ranks = [nodeOf(pod) === "" ? 0 : 1, phaseRank(pod), ready_ms === undefined ? 0 : 1,
        costOf(pod), -(onNode.get(nodeOf(pod)) ?? 0)]
      const turn = preferred.includes(pod.metadata.uid) ? preferred.indexOf(pod.metadata.uid) : preferred.length
      return { pod, ranks, ready_ms: ready_ms ?? 0, turn }
    })
    .sort((a, b) => compare(a, b, now_ms))
    .slice(0, count)
    .map(({ pod }) => pod)
}
