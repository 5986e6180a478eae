/** The trust assumptions of the properties of the scheduler and of storage. */
import type { Words } from "#properties/trust-assumptions/entries.ts"

const picture = "its snapshot of nodes and pods, which must match the committed state at the revisions that it "
  + "reports"
const revision = "the revision of its pod cache: the pods that it counts must agree with its informer's events"
const fits = "a pod that fits must be bound, whatever the scheduler reports"
const starts = "that it started, leads, or assumed a pod with claims: its machine and the Lease confirm the first "
  + "two, and each assumption must end"

export const words: Words = {
  taken: {
    "scheduler.no-overcommit":
      "that it became leader, got no response, or had not observed a change: leading needs the Lease, its client "
      + "must confirm the missing response, and its snapshot must match the committed state at the reported revisions",
    "scheduler.chosen-node-feasible": picture,
    "scheduler.filter-results-correct": picture,
    "scheduler.highest-score-chosen": picture,
    "scheduler.unschedulable-message-correct":
      `${picture}; that there was an attempt which cannot be checked: each exempts one message`,
    "scheduler.preemption-victims-minimal":
      `${picture}; that its PodDisruptionBudget cache is stale, which exempts it from budgets: every informer must `
      + "catch up",
    "scheduler.nomination-needs-victims":
      `${picture}; that it deleted victims: another property checks which pods it may preempt`,
    "scheduler.deletes-only-victims":
      "its victims: a cycle of a higher-priority pod must just have failed, and another property checks which pods "
      + "it may preempt",
    "scheduler.victim-marked-once": revision,
    "scheduler.terminating-pod-skipped": revision,
    "scheduler.preemption-complete":
      "that it failed: its client must report a failed request meanwhile",
    "scheduler.stale-nomination-cleared":
      "its nominations: an unreported one shows when a feasible node is passed over",
    "scheduler.cache-fresh": starts,
    "scheduler.cache-converges": starts,
    "scheduler.condition-matches-cycle":
      "a cycle's result: compared with its snapshot, and the snapshot with the committed nodes and pods",
    "scheduler.unschedulable-pod-reported":
      "that a cycle failed: no pod is requeued otherwise; that its cache was stale, which restarts the deadline: "
      + "the pods that it counts must agree with its informer's events",
    "scheduler.no-lost-wake-up":
      `${picture}; which pods are unschedulable, and that it preempts: unschedulable pods are flushed, and ${fits}`,
    "scheduler.wakes-when-claims-available":
      `${picture}; that it preempts, or that a binding failed: a pod whose claims no other pod needs must run`,
    "scheduler.delayed-binding-follows-pod":
      "the node that it binds to: its cycle must have chosen that node, and the pod is bound to no other",
    "scheduler.volume-topology-respected":
      "the node that it binds to, and what it had observed: the pod is bound to no other node, and the nodes, "
      + "claims and volumes that it reports must have been committed at the reported revisions",
    "scheduler.wake-up-justified":
      `${picture}; the rejecting plugins, and that a preemption failed: its cycle's result and its client must `
      + "confirm them",
    "scheduler.dequeue-reason-correct":
      "that the pod is already in its cache: only an assumed pod or one committed as bound may be",
    "scheduler.requeued-with-rejecting-plugins":
      "a cycle's result: compared with its snapshot, and the snapshot with the committed nodes and pods",
    "scheduler.forgets-only-after-binding":
      "that the binding failed: a later success response must be reported, and its chart then rejects that",
    "scheduler.no-idling":
      `that it leads, that it is in a cycle, and which pods are queued: ${fits}`,
    "scheduler.active-pod-popped":
      `that it leads, which pods are active, and which had an error: ${fits}`,
    "scheduler.backoff-ends-on-time":
      `which pods are in backoff, checked only when its queue emits an event: ${fits}`,
    "scheduler.unschedulable-pod-flushed":
      `which pods are unschedulable, checked only when its queue emits an event: ${fits}`,
    "scheduler.queue-priority-order":
      "which sub-queue each pod is in: every committed pending pod must be queued, and its chart defines the moves",
    "scheduler.assumption-resolved":
      "that it assumed, confirmed or forgot a pod: a placed pod is assumed at once, and its snapshot must be true",
    "scheduler.failed-binding-requeued":
      "that the binding failed: without that report the assumption stays open and the pod unbound",
    "scheduler.unschedulable-pod-requeued":
      "that the pod has left the queue meanwhile: its reason must be true of the committed pod",
    "scheduler.binding-targets-same-pod":
      "that it started, and began that binding: its machine confirms the first, and the second must follow from a "
      + "cycle"
  },
  unchecked: {
    "scheduler.enough-nodes-evaluated":
      "how many nodes it evaluated and found feasible: below a hundred nodes that follows from its snapshot; above "
      + "that, no event shows where its search began",
    "scheduler.waits-for-volume-binding":
      "why it abandoned a binding: only NotBound is checked; other reasons are not compared with its client's "
      + "events, which do not show for which pod a claim or volume was written"
  }
}
