/**
 * Preemption: which victims a scheduler selects, and on which node. Invariant 67.
 *
 * Checked on the snapshot of the cycle that found no node. Source: kubernetes.io/docs/concepts/scheduling-eviction/
 * pod-priority-preemption; plugins/defaultpreemption, framework/preemption/preemption.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { millisOf } from "#model/objects/time.ts"
import { covers } from "#properties/controllers/disruption/disrupted-pods.ts"
import { clockSkew } from "#properties/exemptions.ts"
import type { History } from "#properties/history.ts"
import { always } from "#properties/property.ts"
import { attemptAt, Attempts } from "#properties/scheduler/attempts.ts"
import { type Cycle, filtersFor } from "#properties/scheduler/expected-cycle.ts"
import { hasInterPodConstraints } from "#properties/scheduler/inter-pod-constraints.ts"
import { add, priorityOf, type Sums } from "#properties/scheduler/fit.ts"
import { isUnresolvable, type Rejection } from "#properties/scheduler/plugins.ts"
import type { Place } from "#properties/scheduler/snapshot.ts"

/** Why the node would still reject the pod if those pods were removed. */
export const rejectionWithout = (
  { around, coming, pod }: Cycle, place: Place, removed: ReadonlySet<Pod>
): Rejection | undefined => {
  const used: Sums = new Map(place.used)
  for (const { spec } of removed) add(used, requestsOf(spec), -1)
  const staying = { ...around, placed: around.placed.filter((other) => !removed.has(other.pod)) }
  return filtersFor(pod, around.placed.length === 0 ? around : staying, coming)(place.known, used)
}
const fitsWithout = (cycle: Cycle, place: Place, removed: ReadonlySet<Pod>): boolean =>
  rejectionWithout(cycle, place, removed) === undefined

const startOf = ({ status }: Pod): number => status.startTime === undefined ? Infinity : millisOf(status.startTime)
const byImportance = (a: Pod, b: Pod): number => priorityOf(b) - priorityOf(a) ||
  (startOf(a) === startOf(b) ? 0 : startOf(a) - startOf(b))

/** Preemption ignores a PodDisruptionBudget with an empty selector. */
const hasNoTerms = ({ spec: { selector } }: PodDisruptionBudget): boolean =>
  Object.values(selector ?? {}).every((terms) => Object.keys(terms).length === 0)
/** The pods whose eviction would violate a PodDisruptionBudget. Each pod, most important first, uses up its budgets. */
export const violatingPods = (
  pods: ReadonlyArray<Pod>, budgets: ReadonlyArray<PodDisruptionBudget>
): ReadonlySet<Pod> => {
  const disruptionsRemaining = new Map(budgets.map((budget) => [budget, budget.status.disruptionsAllowed]))
  const violating = new Set<Pod>()
  // filterPodsWithPDBViolation skips pods without labels.
  for (const pod of pods.filter(({ metadata }) => Object.keys(metadata.labels ?? {}).length > 0)) {
    for (const budget of budgets) {
      const isOut = ownValue(budget.status.disruptedPods, pod.metadata.name) !== undefined
      if (isOut || !covers(budget, pod) || hasNoTerms(budget)) continue
      disruptionsRemaining.set(budget, disruptionsRemaining.get(budget)! - 1)
      if (disruptionsRemaining.get(budget)! < 0) violating.add(pod)
    }
  }
  return violating
}

interface Loss {
  readonly victims: ReadonlyArray<Pod>
  /** How many victims violate a PodDisruptionBudget. */
  readonly violations: number
}
/** The fewest and least important victims on that node. Undefined if preemption does not help there. */
const lossAt = (cycle: Cycle, place: Place, budgets: ReadonlyArray<PodDisruptionBudget>): Loss | undefined => {
  const lower = place.pods.filter((other) => priorityOf(other) < priorityOf(cycle.pod)).toSorted(byImportance)
  const removed = new Set(lower)
  if (lower.length === 0 || !fitsWithout(cycle, place, removed)) return undefined
  const violating = violatingPods(lower, budgets)
  for (const one of [...violating, ...lower.filter((other) => !violating.has(other))]) {
    removed.delete(one)
    if (!fitsWithout(cycle, place, removed)) removed.add(one)
  }
  const victims = lower.filter((one) => removed.has(one))
  return { victims, violations: victims.filter((one) => violating.has(one)).length }
}

/**
 * The cost of preempting the victims, in order: budget violations, highest priority, sum of priorities, number of
 * victims, and how long the most important ones have run. Lower is better.
 */
const costOf = ({ victims, violations }: Loss): ReadonlyArray<number> => {
  const highest = Math.max(...victims.map(priorityOf))
  return [violations, highest, victims.reduce((sum, one) => sum + priorityOf(one) + 2 ** 31, 0), victims.length,
    -Math.min(...victims.filter((one) => priorityOf(one) === highest).map(startOf))]
}
const isLess = (a: ReadonlyArray<number>, b: ReadonlyArray<number>): boolean => {
  const place = a.findIndex((value, i) => value !== b[i])
  return place >= 0 && a[place]! < b[place]!
}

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

const isPreempted = ({ metadata, status }: Pod): boolean => metadata.deletionTimestamp !== undefined &&
  status.conditions?.some(({ reason, type }) =>
    type === "DisruptionTarget" && reason === "PreemptionByScheduler") === true
/** True if a preempted lower-priority pod is terminating on the pod's nominated node, and the node can still fit it. */
export const awaitsVictims = (cycle: Cycle): boolean => {
  const { places, pod } = cycle
  const place = places.get(pod.status.nominatedNodeName ?? "")
  return place !== undefined && !isUnresolvable(rejectionWithout(cycle, place, new Set())!, pod, place.known)
    && place.pods.some((other) => priorityOf(other) < priorityOf(pod) && isPreempted(other))
}
