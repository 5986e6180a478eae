/**
 * What a cycle that finds no feasible node may write. A problem follows the name of the pod that was written.
 *
 * One deletion shows only one victim, and no order of pods with equal priority is promised. So these conditions are
 * what follows for a single victim from the selection in victims.ts, whichever way it breaks ties.
 * Source: SelectVictimsOnNode in plugins/defaultpreemption, pickOneNodeForPreemption in framework/preemption, v1.36.
 */
import { preemptionCandidates_min } from "#model/limits/scheduler.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { Feasibility } from "#model/scheduler/feasibility.ts"
import { nodeOf, priorityOf } from "#model/scheduler/fit.ts"
import { covers, violatingPods } from "#model/scheduler/victims.ts"
import { type Deletion, requirement, type StatusWrite, type View } from "#model/scheduler/view.ts"

const hasLowerPriority =
  (than: Pod) =>
  (pod: Pod): boolean =>
    priorityOf(pod) < priorityOf(than)

export const mayPreempt = (pod: Pod, victim: Pod): boolean =>
  priorityOf(pod) > priorityOf(victim) && pod.spec.preemptionPolicy !== "Never"

export const statusRules = {
  fitsNowhere: requirement<StatusWrite>("if event.isUnschedulable, every node fails a filter", (view, write) => {
    const node = write.isUnschedulable ? new Feasibility(view).feasibleNode : undefined
    return node && `was reported as Unschedulable, but it fits on ${node.metadata.name}`
  }),
  // A pod that waits for its volumes is nominated to the node on which it was placed.
  nominatesFeasibleNode: requirement<StatusWrite>(
    "the pod fits on event.nominatedNode, or will once the pods of lower priority have left",
    (view, { nominatedNode }) => {
      if (nominatedNode === undefined) return undefined
      const node = view.cluster.node(nominatedNode)
      const feasibility = new Feasibility(view)
      if (node && (feasibility.mayFit(node, hasLowerPriority(view.pod)) || feasibility.mayFit(node))) return undefined
      return `was nominated to ${nominatedNode}, where it does not fit even without the pods of lower priority`
    }
  )
}

/** True if a PodDisruptionBudget covers the pod in some state. */
const isProtected = ({ budgets }: View, pod: Pod): boolean =>
  budgets().some((states) => states.some((budget) => budget !== undefined && covers(budget, pod)))

/** True if deleting the victim violates a PodDisruptionBudget in every state. */
const violatesBudget = ({ budgets }: View, { victimVersions }: Deletion): boolean =>
  budgets().some((states) =>
    states.every((budget) => budget && victimVersions.every((victim) => violatingPods([victim], [budget]).size > 0))
  )

/** The scheduler removes all pods of lower priority, and puts back as many as fit, the most important first. */
const problemOfNeed = (view: View, deletion: Deletion): string | undefined => {
  const { cluster, pod: preemptor } = view
  const { earlierVictims, victim } = deletion
  const { name } = preemptor.metadata
  const feasibility = new Feasibility(view)
  const { feasibleNode } = feasibility
  if (feasibleNode !== undefined) return `but ${name} fits on ${feasibleNode.metadata.name} without preemption`
  // A victim that is not bound yet was placed on a node that no request shows.
  if (nodeOf(victim) === "") return undefined
  const node = cluster.node(nodeOf(victim))
  if (node === undefined || !feasibility.mayFit(node, hasLowerPriority(preemptor))) {
    return `but ${name} would not fit on ${nodeOf(victim)} even without the pods of lower priority`
  }
  const isBelow = hasLowerPriority(violatesBudget(view, deletion) ? preemptor : victim)
  const leaves = (pod: Pod): boolean =>
    pod.metadata.uid !== victim.metadata.uid &&
    ((isBelow(pod) && !isProtected(view, pod)) || earlierVictims.has(pod.metadata.uid))
  return feasibility.mayReject(node, leaves)
    ? undefined
    : `but ${name} fits beside it once less important pods have left`
}

/** Fewer violated budgets come first, and then a lower priority of the most important victim. */
const problemOfCost = (view: View, deletion: Deletion): string | undefined => {
  const { cluster, pod: preemptor } = view
  const { victim } = deletion
  // In a large cluster the scheduler compares only some nodes.
  if (cluster.nodes.length >= preemptionCandidates_min || nodeOf(victim) === "") return undefined
  const feasibility = new Feasibility(view)
  const isViolation = violatesBudget(view, deletion)
  const isCheaper = (node: Node): boolean =>
    node.metadata.name !== nodeOf(victim) &&
    !cluster.podsOn(node.metadata.name).some((pod) => hasLowerPriority(preemptor)(pod) && isProtected(view, pod)) &&
    !feasibility.mayReject(node, hasLowerPriority(preemptor)) &&
    (isViolation || !feasibility.mayReject(node, hasLowerPriority(victim)))
  const cheaper = cluster.nodes.find(isCheaper)?.metadata.name
  if (cheaper === undefined) return undefined
  const gain = isViolation ? "violates no PodDisruptionBudget" : "needs only victims of lower priority"
  return `but preemption for ${preemptor.metadata.name} on ${cheaper} ${gain}`
}

/** These problems complete "The victim was deleted by the scheduler, …". */
export const deletionRules = {
  mayPreempt: requirement<Deletion>(
    "the pod has a higher priority than event.victim, and its preemptionPolicy is not Never",
    ({ pod }, { victim }) => (mayPreempt(pod, victim) ? undefined : `but ${pod.metadata.name} may not preempt it`)
  ),
  isNeeded: requirement<Deletion>(
    `the pod needs the place of event.victim:
      - The pod fits on no node.
      - It would fit on the victim's node without the pods of lower priority.
      - It would not fit beside the victim, even without event.earlierVictims and the pods of lower priority than the
        victim that no PodDisruptionBudget covers. If the deletion violates a budget, take the pods of lower priority
        than the pod instead`,
    problemOfNeed
  ),
  isCheapest: requirement<Deletion>(
    "no other node needs only victims of lower priority, or spares a PodDisruptionBudget that event.victim violates",
    problemOfCost
  ),
  isMarked: requirement<Deletion>("event.wasMarked is true", (_, { wasMarked }) =>
    wasMarked ? undefined : "without a DisruptionTarget condition of the reason PreemptionByScheduler"
  )
}
