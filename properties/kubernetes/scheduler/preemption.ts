/**
 * Preemption: which victims a scheduler selects, and on which node. Invariant 67.
 *
 * Checked on the snapshot of the cycle that found no node. Source: kubernetes.io/docs/concepts/scheduling-eviction/
 * pod-priority-preemption; plugins/defaultpreemption, framework/preemption/preemption.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"
import type { Cycle } from "#model/scheduler/cycle.ts"
import { priorityOf } from "#model/scheduler/fit.ts"
import { hasInterPodConstraints } from "#model/scheduler/inter-pod-constraints.ts"
import { byImportance, costOf, fitsWithout, isLess, lossAt, violatingPods } from "#model/scheduler/victims.ts"
import { clockSkew } from "#properties/framework/exemptions.ts"
import type { History } from "#properties/framework/history.ts"
import { always } from "#properties/framework/property.ts"
import { attemptAt, Attempts } from "#properties/kubernetes/scheduler/attempts.ts"

type Began = Extract<Line["event"], { readonly type: "preemption.began" }>
const nameOf = ({ metadata }: Pod): string => metadata.name

/** `budgets` is undefined if the scheduler's view of them is unknown. */
const checkVictims = (
  cycle: Cycle, { node, victims, violations }: Began, budgets: ReadonlyArray<PodDisruptionBudget> | undefined
): string | undefined => {
  const { pod, places } = cycle
  const name = nameOf(pod)
  if (cycle.rejected !== undefined) return `${name} has to wait for its claims`
  const place = places.get(node)
  if (place === undefined) return `node ${node} is not in the snapshot`
  const removed = new Set(place.pods.filter(({ metadata }) => victims.includes(metadata.uid)))
  if (removed.size < victims.length) return `only ${removed.size} of the ${victims.length} victims are on ${node}`
  if ([...removed].every(({ metadata }) => metadata.deletionTimestamp !== undefined)) {
    return "all victims are already terminating"
  }
  if (!fitsWithout(cycle, place, removed)) return `${name} would not fit on ${node} without them`
  for (const victim of hasInterPodConstraints(pod) ? [] : removed) {
    const fewer = new Set([...removed].filter((one) => one !== victim))
    if (fitsWithout(cycle, place, fewer)) return `${nameOf(victim)} could stay on ${node} beside ${name}`
  }
  if (budgets === undefined) return undefined
  const lower = place.pods.filter((other) => priorityOf(other) < priorityOf(pod)).toSorted(byImportance)
  const violating = [...violatingPods(lower, budgets)].filter((one) => removed.has(one))
  if (violating.length !== violations) {
    return `it reported ${violations} PodDisruptionBudget violations; expected ${violating.length}`
  }
  const chosen = { victims: [...removed], violations }
  for (const [other, at] of places) {
    const loss = lossAt(cycle, at, budgets)
    if (loss !== undefined && isLess(costOf(loss), costOf(chosen))) {
      return `preempting ${loss.victims.map(nameOf).join(", ")} on ${other} costs less, with ${loss.violations} `
        + `PodDisruptionBudget violations against ${violations}`
    }
  }
  return undefined
}

/** The checks that need no snapshot, since a pod's priority and preemption policy never change. */
const checkPriorityAndPolicy = ({ now }: History, uid: string, { victims }: Began): string | undefined => {
  const pod = now.pods.known(uid)
  if (pod === undefined) return undefined
  if (pod.spec.preemptionPolicy === "Never") return `${nameOf(pod)} has preemptionPolicy Never`
  const urgent = victims.flatMap((one) => now.pods.known(one) ?? []).find((one) => priorityOf(one) >= priorityOf(pod))
  return urgent && `victim ${nameOf(urgent)} has no lower priority than ${nameOf(pod)}`
}

export const victimsAreMinimal = always({
  id: "scheduler.preemption-victims-minimal",
  says: "preemption selects only lower-priority victims, no more than needed, on the node with the least cost",
  trust: { taken: "its snapshot of nodes and pods, which must match the committed state at the revisions that it "
    + "reports; that its PodDisruptionBudget cache is stale, which exempts it from budgets: every informer must "
    + "catch up" },
  invariants: [67], each: "preemption.began", uses: [Attempts],
  needs: ["pods", "nodes", "poddisruptionbudgets", "informers"],
  check: (event, context) => {
    const { actor, entity, history, now } = context
    const wrong = (reason: string): string =>
      `preempted ${event.victims.length} pods on ${event.node} for ${event.pod}: ${reason}`
    const { began, expected, failed, hasPreempted } = attemptAt(context) ?? {}
    if (failed?.event.uid !== entity || hasPreempted) return wrong("the pod's scheduling cycle did not just fail")
    const never = checkPriorityAndPolicy(history, entity, event)
    if (never !== undefined) return wrong(never)
    if (!("pod" in expected!)) return expected
    // Only the comparison of costs is exempt. It uses start times, which come from the clocks of different machines.
    const exemption = !history.faultFree.doClocksAgree ? clockSkew
      : history.informers.isCurrent(actor, "poddisruptionbudgets", began!.seq) ? undefined : { name: "stale-cache" }
    const reason = checkVictims(expected, event, exemption === undefined ? now.poddisruptionbudgets.all() : undefined)
    return reason === undefined ? exemption : wrong(reason)
  }
})
