/**
 * Properties of kube-scheduler. Decisions are compared with the scheduler's own snapshot, and results with the
 * committed objects. properties/pod.ts checks that a terminating or gated pod is never bound (invariant 37).
 */
import { saysSomethingNew } from "#properties/cluster/idle-writes.ts"
import { always, eventually, leadsTo, needing, sometimes, type Property } from "#properties/property.ts"
import { cacheEvents, cacheIsFresh, cacheConverges } from "#properties/scheduler/cache-freshness.ts"
import { chosenNodePasses, constraintsHold, noLostWakeUp } from "#properties/scheduler/decisions.ts"
import { boundPodRuns, fittingPodIsBound } from "#properties/scheduler/eventually-runs.ts"
import { failuresMatchRequests } from "#properties/scheduler/failures.ts"
import { assignsUsableVolumes, waitsForVolumes } from "#properties/scheduler/delayed-binding.ts"
import { cachedNodeWasCommitted } from "#properties/scheduler/nodes.ts"
import { order } from "#properties/scheduler/order.ts"
import {
  activePodIsPopped, assumedOnce, assumptionEnds, backoffEnds, failedBindingIsQueued, popsByPriority,
  unschedulableIsFlushed
} from "#properties/scheduler/queue.ts"
import {
  forgottenAfterItsBinding, gatedIsNotTried, terminatingIsSkipped, dequeuesWithReason, neverIdle, returnsWithItsPlugins
} from "#properties/scheduler/reasons.ts"
import { wakeUpIsJustified } from "#properties/scheduler/hints.ts"
import { nominatesWithVictims, nominationsEnd, preemptsMinimally } from "#properties/scheduler/preemption.ts"
import { boundPodsFit } from "#properties/scheduler/overcommit.ts"
import { countsAsOfItsRevision } from "#properties/scheduler/observed-revision.ts"
import { conditionIsTrue, reasonIsReported } from "#properties/scheduler/scheduled-condition.ts"
import { choosesHighestScore, evaluatesEnough, filterResultsAreCorrect } from "#properties/scheduler/cycle-results.ts"
import { preemptionIsComplete, deletesOnlyVictims, marksVictimsOnce } from "#properties/scheduler/victims.ts"
import { podsWithClaimsAreRequeued } from "#properties/scheduler/waiting-claims.ts"
import { messageIsCorrect } from "#properties/scheduler/unschedulable-message.ts"

const ends = ["process.crashed", "process.stopped"]
/** The events from which a decision and its snapshot are rebuilt. */
const decided = ["schedulerNode.", "schedulerCache.", "podNomination.", "scheduling.", ...ends]

export const properties: ReadonlyArray<Property> = [
  leadsTo("scheduler.feasible-pod-scheduled", "every pod that fits on a node is eventually scheduled",
    [68], fittingPodIsBound, ["pods.", "nodes."], true),
  needing(["pods", "nodes"], leadsTo("scheduler.scheduled-pod-runs",
    "every pod that is bound to a ready node eventually leaves the Pending phase", [], boundPodRuns,
    ["phase.began", "pods.", "nodes."], true)),
  always("scheduler.no-overcommit",
    "the pods bound to a node fit its allocatable resources, unless the scheduler's cache was legitimately stale",
    [53], boundPodsFit,
    ["pods.", "nodes.", "request.sent", "schedulerProcess.led", "schedulerNode.changed", "scheduling.began",
      "podBinding.began", "podBinding.failed"]),
  always("scheduler.chosen-node-feasible", "the chosen node passes every filter on the scheduler's snapshot",
    [65], chosenNodePasses, ["schedulerNode.", "schedulerCache.", "scheduling.", ...ends]),
  always("scheduler.inter-pod-constraints-respected",
    "a placement respects host ports, topology spread constraints and inter-pod affinity", [66], constraintsHold,
    ["schedulerNode.", "schedulerCache.", "scheduling.", ...ends]),
  always("scheduler.preemption-victims-minimal",
    "preemption selects only lower-priority victims, no more than needed, on the node with the least cost", [67],
    preemptsMinimally, [...decided, "preemption.", "poddisruptionbudgets.", "reflector.watchEnded", "reflector.failed",
      "reflector.watched", "reflector.listed"]),
  always("scheduler.nomination-needs-victims",
    "a pod is nominated to a node only while a lower-priority pod is due to leave that node", [67],
    nominatesWithVictims, [...decided, "preemption.", "phase.began"]),
  always("scheduler.deletes-only-victims",
    "the scheduler deletes only the victims that it selected, after setting their DisruptionTarget condition",
    [67], deletesOnlyVictims, ["preemption.began", "request.answered", "write.requested"]),
  always("scheduler.victim-marked-once",
    "the scheduler does not set a DisruptionTarget condition again once it has observed it", [], marksVictimsOnce,
    ["scheduling.began", "preemption.began", "pods.updated"]),
  always("scheduler.preemption-complete",
    "a successful preemption has deleted every victim and cleared lower-priority nominations to the node", [67],
    preemptionIsComplete, ["scheduling.began", "schedulingQueue.popped", "podNomination.", "preemption.", ...ends]),
  always("scheduler.reported-failure-matches-request",
    "the scheduler reports a failed preemption or an unknown binding outcome only if a request ended that way", [67],
    failuresMatchRequests, ["preemption.", "podBinding.", "request.", ...ends]),
  leadsTo("scheduler.stale-nomination-cleared",
    "the nomination of a pod that is deleted or bound is eventually cleared", [67], nominationsEnd,
    ["podNomination.", "pods.", ...ends]),
  always("scheduler.cache-fresh",
    "while no fault is active, the scheduler's cache reflects changes to nodes and pods within 10 s", [],
    cacheIsFresh, cacheEvents),
  eventually("scheduler.cache-converges", "at quiescence the scheduler's cache matches the committed nodes and pods",
    [109], cacheConverges, cacheEvents),
  always("scheduler.snapshot-node-committed",
    "a node in the scheduler's cache matches the committed Node at the revision that the scheduler reports",
    [109], cachedNodeWasCommitted, ["schedulerNode.", ...ends]),
  always("scheduler.snapshot-pods-committed",
    "the bound pods in the scheduler's snapshot match the committed pods at the cycle's revision", [64, 109],
    countsAsOfItsRevision,
    ["pods.", "schedulerCache.", "scheduling.began", "reflector.listed", "reflector.reported", ...ends]),
  always("scheduler.filter-results-correct",
    "the scheduler filters out no feasible node, and reports the plugins that rejected the others", [65],
    filterResultsAreCorrect, decided),
  always("scheduler.enough-nodes-evaluated",
    "the scheduler evaluates nodes until it has found enough feasible ones or has evaluated all", [65], evaluatesEnough,
    ["schedulerNode.", "scheduling.", ...ends]),
  always("scheduler.highest-score-chosen", "the scheduler chooses a feasible node with the highest score",
    [], choosesHighestScore, [...decided, "nodes."]),
  always("scheduler.condition-matches-cycle",
    "the scheduler writes a PodScheduled condition that a cycle produced, and changes no other condition",
    [], conditionIsTrue, ["pods.", "scheduling.failed", "podBinding.failed"]),
  always("scheduler.unschedulable-message-correct",
    "an unschedulable pod's message describes one of its scheduling attempts, in Kubernetes' wording", [],
    messageIsCorrect, [...decided, "pods.updated", "pods.deleted"]),
  always("scheduler.no-redundant-status-write", "the scheduler writes a pod's status only to change it", [],
    saysSomethingNew("kube-scheduler", "pods"), ["write.", "request.", "process."]),
  leadsTo("scheduler.unschedulable-pod-reported",
    "an unschedulable pod eventually has a PodScheduled condition that gives the reason", [], reasonIsReported,
    ["pods.", "scheduling.began", "scheduling.failed"]),
  always("scheduler.no-lost-wake-up", "an unschedulable pod is requeued when a node becomes feasible for it",
    [70], noLostWakeUp,
    ["schedulerNode.", "schedulerCache.", "schedulingQueue.", "scheduling.began", "scheduling.placed", "podNomination.",
      "preemption.", "pods.updated", ...ends]),
  always("scheduler.wakes-when-claims-available",
    "an unschedulable pod is requeued when its claims can be satisfied on a feasible node", [70],
    podsWithClaimsAreRequeued, [...decided, "preemption.", "schedulingQueue.", "podBinding.failed",
      "persistentvolumeclaims.", "persistentvolumes.", "storageclasses.", "csinodes.", "phase.began"]),
  always("scheduler.delayed-binding-follows-pod",
    "a WaitForFirstConsumer claim is assigned to its pod's node, or to a volume that is usable there", [61],
    assignsUsableVolumes, ["podBinding.began", "persistentvolumeclaims.updated", "persistentvolumes.updated"]),
  always("scheduler.waits-for-volume-binding",
    "the scheduler waits for a pod's volumes until they are bound, cannot be bound, or time out", [61], waitsForVolumes,
    ["podBinding.began", "podBinding.failed", "persistentvolumes.updated"]),
  always("scheduler.wake-up-justified",
    "an unschedulable pod is requeued only by an event that may make it schedulable", [70], wakeUpIsJustified,
    ["schedulerNode.", "schedulerCache.", "schedulingQueue.", "podBinding.failed", "pods.updated",
      "podNomination.", "preemption.", "scheduling.began", ...ends]),
  always("scheduler.dequeue-reason-correct",
    "the scheduler removes a pod from its queue, or skips it, only for a reason that is true", [69], dequeuesWithReason,
    ["schedulerCache.", "schedulingQueue.removed", "scheduling.skipped", ...ends]),
  always("scheduler.terminating-pod-skipped", "the scheduler skips a pod that it has observed to be terminating",
    [37], terminatingIsSkipped, ["scheduling."]),
  always("scheduler.gated-pod-not-attempted",
    "the scheduler does not attempt a pod that has scheduling gates or names another scheduler",
    [37, 68], gatedIsNotTried, ["schedulingQueue.popped"]),
  always("scheduler.requeued-with-rejecting-plugins",
    "a pod returns to the scheduling queue with the plugins that rejected it", [69], returnsWithItsPlugins,
    ["scheduling.began", "scheduling.failed", "schedulingQueue.returned"]),
  always("scheduler.forgets-only-after-binding",
    "the scheduler forgets an assumed pod only after its binding has ended or it is deleted", [64],
    forgottenAfterItsBinding, ["podBinding.", "schedulerCache.forgotten", ...ends]),
  always("scheduler.no-idling", "an idle leading scheduler pops any pod that is eligible",
    [68], neverIdle,
    ["schedulingQueue.", "scheduling.", "schedulerProcess.led", "elector.stopped", "elector.lost", "process.paused",
      "process.resumed", ...ends]),
  always("scheduler.assumed-once", "a pod is assumed at most once at a time and is counted on one node only",
    [64], assumedOnce, ["schedulerCache.", ...ends]),
  leadsTo("scheduler.assumption-resolved", "every assumed pod is eventually confirmed or forgotten",
    [64], assumptionEnds, ["schedulerCache.", ...ends]),
  leadsTo("scheduler.failed-binding-requeued", "a pod whose binding failed is eventually requeued",
    [68], failedBindingIsQueued, ["podBinding.failed", "schedulingQueue.", ...ends]),
  always("scheduler.queue-priority-order",
    "a pod is in one scheduling sub-queue at a time, and the active pod with the highest priority is popped first",
    [69], popsByPriority, ["schedulingQueue.", ...ends]),
  always("scheduler.backoff-ends-on-time", "a pod leaves the backoff queue at most 1 s after its backoff ends",
    [68], backoffEnds, ["schedulingQueue.", "process.paused", ...ends]),
  always("scheduler.unschedulable-pod-flushed", "an unschedulable pod is retried within 5 min 30 s",
    [68], unschedulableIsFlushed, ["schedulingQueue.", "process.paused", ...ends]),
  leadsTo("scheduler.active-pod-popped", "a leading scheduler eventually pops every pod in its active queue",
    [68], activePodIsPopped, ["schedulingQueue.", "schedulerProcess.led", ...ends]),
  ...order,

  sometimes("scheduler.pod-preempted", "a pod preempts other pods",
    () => ({ event }) => event.type === "preemption.began", ["preemption.began"]),
  sometimes("scheduler.bound-to-nominated-node", "a pod is bound to its nominated node", () => {
    const kept = new Map<string, string>()
    return ({ entity, event }) => {
      if (event.type === "podNomination.began") kept.set(entity, event.node)
      return event.type === "scheduling.placed" && kept.get(event.uid) === event.node
    }
  }, ["podNomination.began", "scheduling.placed"]),
  ...([
    ["scheduler.rejected-by-node-ports", "NodePorts"],
    ["scheduler.rejected-by-topology-spread", "PodTopologySpread"],
    ["scheduler.rejected-by-inter-pod-affinity", "InterPodAffinity"]
  ] as const).map(([id, plugin]) =>
    sometimes(id, `a pod is unschedulable and the ${plugin} plugin rejected a node`, () => ({ event }) =>
      event.type === "scheduling.failed" && (event.refused[plugin] ?? 0) > 0, ["scheduling.failed"])),
  sometimes("scheduler.woken-by-event", "an event requeues an unschedulable pod",
    () => ({ event }) => event.type === "schedulingQueue.woken",
    ["schedulingQueue.woken"]),
  sometimes("scheduler.event-during-attempt",
    "an event that may help a pod occurs during that pod's scheduling attempt", () => ({ event }) =>
      event.type === "schedulingQueue.returned" && event.reason === "unschedulable" && event.woken,
      ["schedulingQueue.returned"]),
  sometimes("scheduler.binding-failed", "a binding fails",
    () => ({ event }) => event.type === "podBinding.failed", ["podBinding.failed"]),
  sometimes("scheduler.binding-outcome-unknown", "the outcome of a binding is unknown", () => ({ event }) =>
    event.type === "podBinding.failed" && event.reason === "unknown", ["podBinding.failed"]),
  sometimes("scheduler.leader-changed", "a second scheduler becomes leader", () => {
    const leaders = new Set<string>()
    return ({ actor }) => leaders.add(actor).size > 1
  }, ["schedulerProcess.led"])
]
