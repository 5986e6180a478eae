/**
 * For a change of a pod, Kubernetes syncs only one of the budgets that cover the pod's new state, and for a change of a
 * scale none.
 */
import { hasFailed, needsScale } from "#model/controllers/disruption/decision.ts"
import { covers, type PodDisruptionBudget as Budget } from "#model/objects/pod-disruption-budget.ts"
import type { Pod } from "#model/objects/pod.ts"
import { podsOf, scalable, scaleIn } from "#model/controllers/disruption/view.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

interface Change {
  readonly revision: number
  readonly at_ms: number
  /** The last state, if the change is a deletion. */
  readonly pod: Pod
}

const lastChangeOfPods = ({ now }: History, budget: Budget): Change | undefined => {
  let last: Change | undefined
  for (const uid of now.pods.changedBy("namespace", budget.metadata.namespace, 0)) {
    const versions = now.pods.versions(uid)
    const index = versions.findLastIndex(({ object }) => object !== undefined && covers(budget, object.metadata))
    const covered = versions[index]
    if (covered === undefined) continue
    const { at_ms, object, revision } = versions[index + 1] ?? covered
    if (revision > (last?.revision ?? 0)) last = { revision, at_ms, pod: object ?? covered.object! }
  }
  return last
}

/** True if the status has a scale that the budget's pods had in the sync for that change, and no longer have. */
const wasScaledSince = (history: History, budget: Budget, change: Change): boolean => {
  const { now, views } = history
  const pods = podsOf(now, budget)
  const reported = hasFailed(budget) ? null : budget.status.expectedPods
  if (!needsScale(budget) || scaleIn(now, pods) === reported) return false
  const isExternal = views.isExternal("disruption-controller")
  const unobserved = scalable.flatMap((resource) => {
    const observed_ms = isExternal ? views.externallyObservedUntil_ms(resource, change.at_ms) : change.at_ms
    return [...now[resource].changedBy("namespace", budget.metadata.namespace, 0)]
      .flatMap((uid) => now[resource].versions(uid).map(({ at_ms, revision }) => ({ at_ms, revision })))
      .filter(({ at_ms, revision }) => revision > change.revision || at_ms > observed_ms)
  })
  return unobserved.some(({ revision }) => {
    const stale = history.at(revision - 1)
    if (scaleIn(stale, pods) === reported) return true
    // The controller reads the scale of a workload that its cache lacks from the API server.
    return isExternal && scaleIn(stale, pods, (resource, key) => now[resource].named(key)) === reported
  })
}

/** Each version of a budget that the controller's cache may have had when it handled the pod's event. */
const budgetsAt = ({ able, now, views }: History, { at_ms, pod }: Change): ReadonlyArray<Budget> => {
  const client = views.clientOf("disruption-controller")
  const from_ms = able.observedUntil_ms(client, "poddisruptionbudgets", at_ms)
  const to_ms = able.actedBy_ms(client, at_ms, "pods")
  return [...now.poddisruptionbudgets.changedBy("namespace", pod.metadata.namespace, 0)].flatMap((uid) =>
    now.poddisruptionbudgets
      .versions(uid)
      .filter((version, index, all) => version.at_ms <= to_ms && (all[index + 1]?.at_ms ?? Infinity) >= from_ms)
      .flatMap(({ object }) => object ?? [])
  )
}

const mayHaveMissedChange = (history: History, budget: Budget): boolean => {
  const change = lastChangeOfPods(history, budget)
  if (change === undefined) return false
  if (wasScaledSince(history, budget, change)) return true
  const budgets = budgetsAt(history, change)
  const others = budgets.filter(({ metadata }) => metadata.uid !== budget.metadata.uid)
  if (others.length === budgets.length) return false
  return !covers(budget, change.pod.metadata) || others.some((other) => covers(other, change.pod.metadata))
}

const cause = (finding: Finding, history: History): boolean => {
  const budget = objectOf(finding, history, "poddisruptionbudgets")
  if (budget === undefined || (budget.status.observedGeneration !== budget.metadata.generation && !hasFailed(budget)))
    return false
  return mayHaveMissedChange(history, budget)
}

export const budgetNotSynced: KnownDefect = {
  name: "budget-not-synced",
  says: "a PodDisruptionBudget's status misses a new scale, a pod that leaves it, or one that has two budgets",
  requires: "The last change scaled a controller, took a pod out of the budget, or was to a pod with two budgets",
  source: "pkg/controller/disruption/disruption.go getPdbForPod",
  scenario: "examples/known-defects/budget-not-synced.scenario.yaml",
  isSimulated: true,
  breaks: ["disruption.status-converges", "disruption.generation-observed"],
  cause
}
