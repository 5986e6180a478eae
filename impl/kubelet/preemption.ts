/**
 * Chooses the pods that the kubelet preempts to admit a critical pod. Pure.
 * Source: pkg/kubelet/preemption/preemption.go getPodsToPreempt, v1.36.
 */
import type { Pod } from "#model/objects/pod.ts"
import { isCritical } from "#model/objects/pod/static.ts"
import { type Amounts, requestsOf } from "#model/objects/requests.ts"

/** A static pod may have no priority, and is then not compared. */
const outranks = ({ spec: { priority } }: Pod, { spec: other }: Pod): boolean =>
  priority !== undefined && other.priority !== undefined && priority > other.priority
/** Whether the critical `preemptor` may preempt `other`. */
const isPreemptable = (preemptor: Pod, other: Pod): boolean =>
  !isCritical(other) || outranks(preemptor, other)

/** The amounts that are still missing once the given pods are gone. */
const missingAfter = (missing: Amounts, gone: ReadonlyArray<Pod>): Amounts => {
  const remaining: Record<string, number> = {}
  for (const resource in missing) {
    const amount = gone.reduce((sum, { spec }) => sum - (requestsOf(spec)[resource] ?? 0), missing[resource]!)
    if (amount > 0) remaining[resource] = amount
  }
  return remaining
}
const isEnough = (missing: Amounts): boolean => Object.keys(missing).length === 0

/** The squared fractions that would still be missing without this pod, summed over the resources. */
const distance = (missing: Amounts, { spec }: Pod): number => {
  const requests = requestsOf(spec)
  return Object.entries(missing).reduce((sum, [resource, amount]) =>
    sum + (Math.max(0, amount - (requests[resource] ?? 0)) / amount) ** 2, 0)
}
const isSmaller = (one: Pod, other: Pod): boolean => {
  const [a, b] = [requestsOf(one.spec), requestsOf(other.spec)]
  const resource = ["memory", "cpu"].find((name) => a[name] !== b[name])
  return resource === undefined || a[resource]! < b[resource]!
}

/** Greedily picks a small set of pods that together free the missing amounts. */
const pickByDistance = (pods: ReadonlyArray<Pod>, missing: Amounts): ReadonlyArray<Pod> => {
  if (isEnough(missing)) return []
  const best = pods.reduce((chosen, pod) => {
    const difference = distance(missing, pod) - distance(missing, chosen)
    return difference < 0 || (difference === 0 && isSmaller(pod, chosen)) ? pod : chosen
  })
  return [best, ...pickByDistance(pods.filter((pod) => pod !== best), missingAfter(missing, [best]))]
}

/** The amounts that would still be missing if every pod were preempted that may be. */
export const unreclaimable = (preemptor: Pod, pods: ReadonlyArray<Pod>, missing: Amounts): Amounts =>
  missingAfter(missing, pods.filter((pod) => isPreemptable(preemptor, pod)))

/** Prefers BestEffort, then Burstable, then Guaranteed victims. Undefined if preemption cannot free enough. */
export const victimsFor = (
  preemptor: Pod, pods: ReadonlyArray<Pod>, missing: Amounts
): ReadonlyArray<Pod> | undefined => {
  const others = pods.filter((pod) => isPreemptable(preemptor, pod))
  if (!isEnough(missingAfter(missing, others))) return undefined
  const ofClass = (qosClass: string): ReadonlyArray<Pod> => others.filter(({ status }) => status.qosClass === qosClass)
  const [bestEffort, burstable, guaranteed] = [ofClass("BestEffort"), ofClass("Burstable"), ofClass("Guaranteed")]
  const guaranteedVictims = pickByDistance(guaranteed, missingAfter(missing, [...bestEffort, ...burstable]))
  const burstableVictims = pickByDistance(burstable, missingAfter(missing, [...bestEffort, ...guaranteedVictims]))
  return [...pickByDistance(bestEffort, missingAfter(missing, [...burstableVictims, ...guaranteedVictims])),
    ...burstableVictims, ...guaranteedVictims]
}
