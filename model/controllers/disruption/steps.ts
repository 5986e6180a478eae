/**
 * The disruption controller, and the evictions of a drain, in the exhaustive search.
 * Source: registry/core/pod/storage/eviction.go Create, checkAndDecrement; kubectl pkg/drain/filters.go, v1.36.
 * Deviates: The controller reads the stored objects, and an eviction charges the budget and deletes the pod in one
 * step. So disruptedPods stays empty. No verdict rests on this, because the exhaustive search claims only its own
 * scope, and the simulator confirms its counterexamples.
 */
import { type Mover, moverOf, type Observed } from "#model/composition/mover.ts"
import { now_ms, patched, type Request } from "#model/composition/requests.ts"
import { controllerOf } from "#model/controller.ts"
import { countsOf, needsScale, specification, type View, type Write } from "#model/controllers/disruption/decision.ts"
import { podsOf, scaleIn } from "#model/controllers/disruption/view.ts"
import {
  covers,
  type PodDisruptionBudget as Budget,
  withDisruptionAllowed
} from "#model/objects/pod-disruption-budget.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isReady } from "#model/pod/phase.ts"

const withCounts = (budget: Budget, counts: object): Budget =>
  patched(budget, { status: withDisruptionAllowed({ ...budget.status, ...counts }, now_ms) })

export const disruptionMover: Mover = moverOf<View, Write>({
  name: "the disruption controller",
  of: "poddisruptionbudgets",
  specification,
  view: (objects, budget: Budget) => {
    const pods = podsOf(objects, budget)
    return { budget, pods, scale: needsScale(budget) ? scaleIn(objects, pods) : 0, hasFailedRequest: false, now_ms }
  },
  candidates: (view) => [
    { type: "status.written", before: view.budget, after: withCounts(view.budget, countsOf(view)) }
  ],
  requests: (_, { after, before }) => [{ verb: "update", target: before, object: after }]
})

/** What the API server does for an eviction. It does nothing if it refuses. */
export const evictionOf = (objects: Observed, pod: Pod): ReadonlyArray<Request> => {
  const deletion = { verb: "delete", target: pod } as const
  const [budget, second] = objects.poddisruptionbudgets.all().filter((other) => covers(other, pod.metadata))
  if (budget === undefined || pod.status.phase === "Pending") return [deletion]
  if (second !== undefined) return []
  const { currentHealthy, desiredHealthy, disruptionsAllowed, observedGeneration = 0 } = budget.status
  const isMet = desiredHealthy > 0 && currentHealthy >= desiredHealthy
  if (!isReady(pod) && (isMet || budget.spec.unhealthyPodEvictionPolicy === "AlwaysAllow")) return [deletion]
  if (observedGeneration < budget.metadata.generation || disruptionsAllowed === 0) return []
  const charged = withCounts(budget, { disruptionsAllowed: disruptionsAllowed - 1 })
  return [{ verb: "update", target: budget, object: charged }, deletion]
}

/** True for a pod that a drain of its node must remove. */
export const isDrained = (objects: Observed, pod: Pod): boolean =>
  objects.nodes.named(pod.spec.nodeName ?? "")?.spec.unschedulable === true && controllerOf(pod)?.kind !== "DaemonSet"

/** `kubectl drain` evicts the pods of each cordoned node, and repeats a refused eviction. */
export const drainMover: Mover = {
  name: "the drain",
  of: "pods",
  syncs: (objects, pod: Pod) => {
    const requests = isActive(pod) && isDrained(objects, pod) ? evictionOf(objects, pod) : []
    return requests.length === 0 ? [] : [{ requests }]
  }
}
