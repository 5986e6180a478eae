/**
 * Which pods a scheduler may delete, as its deletions show. Invariant 67. No request names the preemptor, so it is any
 * waiting pod that explains the deletion. Ties between pods of equal priority may be broken either way.
 * Source: SelectVictimsOnNode in plugins/defaultpreemption, pickOneNodeForPreemption in framework/preemption, v1.36.
 */
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { preemptionCandidates_min } from "#model/limits/scheduler.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { nodeOf, priorityOf } from "#model/scheduler/fit.ts"
import { covers, violatingPods } from "#model/scheduler/victims.ts"
import { committed, type History, isChange } from "#properties/history.ts"
import { always, type Exemption, type Property } from "#properties/property.ts"
import { namespaceSelector } from "#properties/scheduler/outside/affinity.ts"
import { clusterChanges, ClusterView } from "#properties/scheduler/outside/cluster-view.ts"
import { Constraints } from "#properties/scheduler/outside/constraints.ts"
import { type Decision, hadNamesake, recreatedPod } from "#properties/scheduler/outside/decisions.ts"
import { decisionRule, type Hindsight, type Judgement, waitingPods } from "#properties/scheduler/outside/hindsight.ts"
import { dependsOnNamespaces, unconfirmedFor } from "#properties/scheduler/outside/unschedulable.ts"

/** Returns undefined unless the current event is a scheduler's deletion of a pod that was not terminating. */
const deletionAt = (history: History, line: Line): Decision | undefined => {
  const change = committed(line, "pods")
  if (change === undefined) return undefined
  if (change.type !== "object.deleted" && change.object.metadata.deletionTimestamp === undefined) return undefined
  const pod = history.now.pods.before(line)?.object
  if (pod === undefined || pod.metadata.deletionTimestamp !== undefined) return undefined
  if (!history.views.isBy(line, "scheduler")) return undefined
  return { line, pod, views: history.views.of(line, { subresource: "" }) }
}

/** One deletion, with what is the same for every preemptor and view. */
class Deletion {
  readonly victim: Pod
  readonly preemptors: ReadonlyArray<Pod>
  /** True if deleting the victim violates a PodDisruptionBudget in every view. */
  readonly isViolation: boolean
  readonly #history: History
  readonly #decision: Decision
  readonly #hindsight: Hindsight | undefined
  readonly #budgets: Parameters<typeof violatingPods>[1]

  constructor(history: History, decision: Decision, hindsight: Hindsight | undefined) {
    const { line, pod: victim, views } = decision
    this.#history = history
    this.#decision = decision
    this.#hindsight = hindsight
    this.victim = victim
    this.preemptors = waitingPods(history, decision).filter(
      (pod) => priorityOf(pod) > priorityOf(victim) && pod.spec.preemptionPolicy !== "Never"
    )
    const budgets = history.at(isChange(line.event) ? line.event.revision : 0).poddisruptionbudgets.all()
    const changed = views
      .uncertain("poddisruptionbudgets")
      .flatMap(({ object, previous }) => [object, previous ?? object])
    this.#budgets = [...budgets, ...changed]
    const versions = views.versions("pods", keyOf(victim)).filter((version) => version !== undefined)
    this.isViolation = budgets.some((budget) =>
      views
        .versions("poddisruptionbudgets", keyOf(budget))
        .every((state) => state && versions.every((version) => violatingPods([version], [state]).size > 0))
    )
  }

  /** True if a PodDisruptionBudget covers the pod in some view. */
  isProtected(pod: Pod): boolean {
    return this.#budgets.some((budget) => covers(budget, pod))
  }

  /** The uids of the pods that the same process has just deleted, if that can only have been for the same preemptor. */
  get earlierVictims(): ReadonlySet<string> {
    const { views } = this.#decision
    const [preemptor, ...others] = this.preemptors
    if (others.length > 0 || this.#hindsight?.isIncomplete === true) return new Set()
    if (preemptor !== undefined && this.#hindsight?.hasLostStatus(preemptor) === true) return new Set()
    // A preemptor that has been deleted or bound since then is still among `preemptors`.
    const deletions = views
      .uncertain("pods")
      .filter((commit) => views.ownRequests(commit).some(({ event }) => event.verb === "delete"))
    return new Set(deletions.map(({ uid }) => uid).filter((uid) => uid !== this.victim.metadata.uid))
  }

  /** Returns true if `check` does for some preemptor in some view. Otherwise its result for the first and newest. */
  allow(check: (preemptor: Pod, cluster: ClusterView) => true | string): true | string | Exemption {
    const history = this.#history
    const { views } = this.#decision
    let result: string | Exemption | undefined
    for (const pod of this.preemptors) {
      const unconfirmed = [...unconfirmedFor(pod, this.#hindsight), ...(this.#hindsight?.assumedSubject ?? [])]
      const attempt = { history, views, pod, unconfirmed }
      const reads = clusterChanges(history, this.#decision, pod)
      const own = views.allow(reads, (view) => check(pod, new ClusterView(attempt, view)))
      if (own === true) return true
      if (typeof own === "object" || result === undefined) result = own
      if (dependsOnNamespaces(history, pod)) result = namespaceSelector
    }
    return result ?? "but no waiting pod of higher priority may preempt"
  }
}

const hasLowerPriority =
  (than: Pod) =>
  (pod: Pod): boolean =>
    priorityOf(pod) < priorityOf(than)

/** The scheduler removes all pods of lower priority, and puts back as many as fit, the most important first. */
const checkNeed = (deletion: Deletion, preemptor: Pod, cluster: ClusterView): true | string => {
  const { earlierVictims, isViolation, victim } = deletion
  const { name } = preemptor.metadata
  const feasible = cluster.nodes.find((other) => !cluster.mayReject(other))
  if (feasible !== undefined) return `but ${name} fits on ${feasible.metadata.name} without preemption`
  // A victim that is not bound yet was placed on a node that no request shows.
  if (nodeOf(victim) === "") return true
  const node = cluster.node(nodeOf(victim))
  if (node === undefined || !cluster.mayFit(node, hasLowerPriority(preemptor))) {
    return `but ${name} would not fit on ${nodeOf(victim)} even without the pods of lower priority`
  }
  const isLessImportant = (pod: Pod): boolean =>
    hasLowerPriority(isViolation ? preemptor : victim)(pod) && !deletion.isProtected(pod)
  const leaves = (pod: Pod): boolean =>
    pod.metadata.uid !== victim.metadata.uid && (isLessImportant(pod) || earlierVictims.has(pod.metadata.uid))
  return cluster.mayReject(node, leaves) || `but ${name} fits beside it once less important pods have left`
}

/** Fewer violated budgets come first, and then a lower priority of the most important victim. */
const checkCost = (deletion: Deletion, preemptor: Pod, cluster: ClusterView): true | string => {
  const { isViolation, victim } = deletion
  // In a large cluster the scheduler compares only some nodes.
  if (cluster.nodes.length >= preemptionCandidates_min || nodeOf(victim) === "") return true
  const isCheaper = (node: Node): boolean =>
    node.metadata.name !== nodeOf(victim) &&
    !cluster.podsOn(node).some((pod) => hasLowerPriority(preemptor)(pod) && deletion.isProtected(pod)) &&
    !cluster.mayReject(node, hasLowerPriority(preemptor)) &&
    (isViolation || !cluster.mayReject(node, hasLowerPriority(victim)))
  const cheaper = cluster.nodes.find(isCheaper)?.metadata.name
  if (cheaper === undefined) return true
  const gain = isViolation ? "violates no PodDisruptionBudget" : "needs only victims of lower priority"
  return `but preemption for ${preemptor.metadata.name} on ${cheaper} ${gain}`
}

const victimRule = (id: string, says: string, check: (deletion: Deletion) => Judgement): Property =>
  decisionRule({
    id,
    says,
    invariants: [67],
    needs: ["faults", "poddisruptionbudgets"],
    make: (history) => {
      history.part(Constraints)
      return {
        decisionAt: (line) => deletionAt(history, line),
        judge: (decision, hindsight) => {
          const deletion = new Deletion(history, decision, hindsight)
          const result = check(deletion)
          if (typeof result !== "string") return result
          return hadNamesake(decision) ? recreatedPod : `was deleted by the scheduler, ${result}`
        }
      }
    }
  })

const isMarked = (pod: Pod | undefined): boolean =>
  pod?.status.conditions?.some(
    ({ reason, type }) => type === "DisruptionTarget" && reason === "PreemptionByScheduler"
  ) === true

export const victims: ReadonlyArray<Property> = [
  victimRule(
    "scheduler.victim-needed",
    "the scheduler deletes a pod only for one of higher priority that fits nowhere, and that needs this pod's place",
    (deletion) => deletion.allow((preemptor, cluster) => checkNeed(deletion, preemptor, cluster))
  ),
  victimRule(
    "scheduler.cheapest-victims-chosen",
    "the scheduler preempts on a node where it violates no PodDisruptionBudget if it can, and the lowest priorities",
    (deletion) => {
      if (deletion.preemptors.length === 0) return undefined
      return deletion.allow((preemptor, cluster) => checkCost(deletion, preemptor, cluster))
    }
  ),
  always({
    id: "scheduler.victim-marked-first",
    says: "the scheduler deletes a pod only after setting its DisruptionTarget condition",
    invariants: [67],
    each: ["pods.updated", "pods.deleted"],
    needs: ["faults"],
    while: (_, { history, line }) => deletionAt(history, line) !== undefined,
    check: (_, { entity, history, line, now }) => {
      if (now.pods.versions(entity).some(({ object }) => isMarked(object))) return true
      return hadNamesake(deletionAt(history, line)!)
        ? recreatedPod
        : "was deleted by the scheduler without a DisruptionTarget condition of the reason PreemptionByScheduler"
    }
  })
]
