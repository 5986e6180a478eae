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
import { deletionRules, mayPreempt, statusRules } from "#model/scheduler/failure-rules.ts"
import { Feasibility } from "#model/scheduler/feasibility.ts"
import { nodeOf } from "#model/scheduler/fit.ts"
import { isGated, isWaiting, type View, type Write } from "#model/scheduler/view.ts"
import { terms } from "#model/scheduler/words.ts"
import type { Specification } from "#model/specification.ts"

/** By the type of a write. */
export const rules = { "pod.bound": bindingRules, "status.written": statusRules, "victim.deleted": deletionRules }

const fitsSomewhere = (view: View): boolean => new Feasibility(view).feasibleNode !== undefined

const fitsAfterPreemption = (view: View): boolean =>
  view.cluster.nodes.some((node) => !new Feasibility(view).mayReject(node, (other) => mayPreempt(view.pod, other)))

const chart = decisionChart<View, Preference | Write>({
  view: {
    pod: "The pod of the cycle.",
    cluster: `The cached nodes and pods. A pod whose binding the cache lacks has the chosen node as its spec.nodeName.
      If a pod has a namespaceSelector, namespaces gives the labels of each namespace.`,
    unconfirmed: `Empty for a scheduler. Plimsoll lists here the pods that a scheduler may or may not have placed or
      nominated already.`,
    nominatedTo: "For each node, the pods that are nominated to it.",
    storage: `The claims, volumes, StorageClasses, CSINodes and VolumeAttachments that the cycle has read, and the
      storage capacity of each class that has one.`,
    devices: `The ResourceClaims, DeviceClasses and ResourceSlices, for a pod with resourceClaims. If absent, such a pod
      may fail a filter on any node.`,
    budgets: "The PodDisruptionBudgets.",
    lowestPriority: "Absent for a scheduler. Plimsoll notes here the lowest priority that any pod has had.",
    changedNodes: "Absent for a scheduler. Plimsoll notes here the only nodes on which the pod may newly fit."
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
    binding: `The pod is waiting, has no PVCs, and fits on a node. It must also fit if the scheduler holds a place for
      each other unbound pod that has PVCs or may have preempted. Each of its ResourceClaims must be allocated on that
      node, or must have no other consumer and a possible allocation there, by the rule allocatesDevices.`
  },
  terms,
  states: {
    scheduling: {
      when: {
        requires: "the pod is waiting",
        holds: ({ pod }) => isWaiting(pod)
      },
      description: "The cycle binds the pod to a feasible node. If there is none, it reports that, and may preempt.",
      allows: {
        "node.preferred": { prefersBestNode: preferenceRules },
        "pod.bound": { passesFilters: bindingRules },
        "status.written": { reportsTruly: statusRules },
        "victim.deleted": { preemptsCheaply: deletionRules }
      },
      phases: {
        binding: {
          when: { requires: "the pod fits on a node", holds: fitsSomewhere },
          description: "The cycle chooses a feasible node, counts the pod there, and creates the Binding.",
          next: { "skipping.bound": "the Binding succeeds" }
        },
        preempting: {
          when: {
            requires: "the pod would fit on a node without the pods that it may preempt",
            holds: fitsAfterPreemption
          },
          description: "The cycle reports the pod as Unschedulable. It may delete victims, and nominate their node.",
          next: { "scheduling.binding": "the victims are gone" }
        },
        unschedulable: {
          description: "The cycle reports the pod as Unschedulable. The pod waits for a change of the cluster.",
          next: { "scheduling.binding": "a node or a pod changes" }
        }
      }
    },
    skipping: {
      description: "The pod does not wait for this scheduler. The cycle writes nothing.",
      phases: {
        bound: {
          when: { requires: "the pod has a spec.nodeName", holds: ({ pod }) => nodeOf(pod) !== "" },
          description: "The pod counts on its node until it has finished."
        },
        gated: {
          when: { requires: "the pod has scheduling gates", holds: ({ pod }) => isGated(pod) },
          description: "The scheduler sends no request about the pod.",
          next: { scheduling: "the last gate is removed" }
        },
        ignored: { description: "The pod names another scheduler, is terminating, or has finished." }
      }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
