/**
 * Ranks pods for node-pressure eviction. Pure.
 * Source: pkg/kubelet/eviction/helpers.go rankMemoryPressure, rankPIDPressure, rankDiskPressureFunc, v1.36.
 * Deviates: Eviction ranks a pod's disk usage by its volume directories alone, without container layers and logs.
 * (row measured-usage)
 */
import type { Pod } from "#model/objects/pod.ts"
import { isCritical } from "#model/objects/pod/static.ts"
import { requestsOf } from "#model/objects/requests.ts"

/** Resource names as in a pod's requests. Process IDs cannot be requested. */
export type Scarce = "memory" | "ephemeral-storage" | "pids"
export interface Candidate {
  readonly pod: Pod
  readonly used: number
}

/** Sort key, lowest first: usage above the request, then priority, then the size of the excess. */
const rankOf = (resource: Scarce, { pod: { spec }, used }: Candidate): ReadonlyArray<number> => {
  const excess = used - (requestsOf(spec)[resource] ?? 0)
  return [resource === "pids" || excess > 0 ? 0 : 1, spec.priority ?? 0, -excess]
}

/** Returns at most one pod, never a critical one. Ties go to the earliest candidate. */
export const firstToEvict = (resource: Scarce, candidates: ReadonlyArray<Candidate>): ReadonlyArray<Pod> =>
  candidates.filter(({ pod }) => !isCritical(pod))
    .map(({ pod, used }) => ({ pod, rank: rankOf(resource, { pod, used }) }))
    .toSorted((a, b) => a.rank.map((value, i) => value - b.rank[i]!).find((difference) => difference !== 0) ?? 0)
    .slice(0, 1).map(({ pod }) => pod)
