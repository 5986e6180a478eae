/**
 * scheduler: what one scheduling cycle of a pod may write.
 *
 * States: idle, scheduling, skipping (initial: idle).
 * Time:   none.
 * Errors: a write that fails is no event of this chart. After a failed binding the pod is retried with a back-off.
 * Source: pkg/scheduler/schedule_one.go, framework/plugins and framework/preemption, v1.36.
 */
import { decisionChart } from "#model/decision-chart.ts"
import { bindingRules, type Preference, preferenceRules } from "#model/scheduler/binding-rules.ts"
import { due } from "#model/scheduler/due.ts"
import { deletionRules, statusRules } from "#model/scheduler/failure-rules.ts"
import { isWaiting, type View, type Write } from "#model/scheduler/view.ts"
import type { Specification } from "#model/specification.ts"

/** By the type of a write. */
export const rules = { "pod.bound": bindingRules, "status.written": statusRules, "victim.deleted": deletionRules }

const chart = decisionChart<View, Preference | Write>({
  view: {
    pod: "The pod of the cycle.",
    cluster: `The cached nodes, and the pods that count on them: those that are bound and have not finished, and those
      that the scheduler has placed and whose bindings its cache lacks.`,
    unconfirmed: `For an observer: the pods that the scheduler may or may not count on a node, because it may have
      placed or nominated them. It is empty for the scheduler itself.`,
    nominatedTo: "For each node, the pods that are nominated to it.",
    storage: "The claims, volumes, StorageClasses, CSINodes and VolumeAttachments that the cycle has read.",
    budgets: "The PodDisruptionBudgets.",
    lowestPriority: "For an observer: no pod has ever had a lower priority.",
    changedNodes: "For an observer: the only nodes that have changed in the pod's favour since it last did not fit."
  },
  writes: {
    "node.preferred": "Chooses event.node among the feasible nodes. Only the profile scores requires this rule.",
    "pod.bound": "Creates the Binding of the pod to event.node.",
    "status.written": `Patches the pod's status. event.isUnschedulable is true if that sets PodScheduled with the reason
      Unschedulable, and event.nominatedNode is the new nominatedNodeName.`,
    "victim.deleted": `Deletes event.victim. event.wasMarked is true if it had the condition DisruptionTarget with the
      reason PreemptionByScheduler, and event.earlierVictims has the uids that the same preemption has deleted.`
  },
  work: {
    binding: `The state is scheduling, the pod has no claims, and it fits a node even if the scheduler holds a place for
      each other unbound pod that has claims or may have preempted.`
  },
  states: {
    scheduling: {
      when: {
        requires: "the pod is pending, is not terminating, has no gates, and names the default scheduler",
        holds: ({ pod }) => isWaiting(pod)
      },
      description: "The cycle binds the pod to a feasible node. If there is none, it reports that, and may preempt.",
      allows: {
        "node.preferred": { prefersBestNode: preferenceRules },
        "pod.bound": { passesFilters: bindingRules },
        "status.written": { reportsTruly: statusRules },
        "victim.deleted": { preemptsCheaply: deletionRules }
      }
    },
    skipping: { description: "The pod does not wait for this scheduler. The cycle writes nothing." }
  }
})

export const specification: Specification<View, Write> = { chart, due }
