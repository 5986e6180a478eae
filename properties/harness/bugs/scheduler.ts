/** Planted bugs of the scheduler. */
import { defaultParts } from "#impl/scheduler.ts"
import type { Plugin } from "#impl/scheduler/framework.ts"
import { keyOf } from "#model/kinds.ts"
import { millisOf } from "#model/objects/time.ts"
import type { Bug } from "#harness/bugs/bug.ts"

const { cache } = defaultParts
const byName = { ...cache, identityOf: keyOf }

/** The plugin's hint does not read the affinity of a deleted pod. */
const withoutDeletedTerms = (plugin: Plugin): Plugin => ({
  ...plugin,
  queueingHint: (event, pod) => {
    if (event.kind !== "assignedPodDeleted") return plugin.queueingHint!(event, pod)
    const { affinity: _, ...spec } = event.pod.pod.spec
    return plugin.queueingHint!({ ...event, pod: { ...event.pod, pod: { ...event.pod.pod, spec } } }, pod)
  }
})

export const bugs: ReadonlyArray<Bug> = [{
  id: "SCH-01",
  source: "kubernetes/kubernetes#72122",
  mechanism: "an event between a pod's scheduling attempt and its return to the queue does not requeue the pod",
  violates: ["L-SCHED"],
  names: [68, 70, "scheduler.feasible-pod-scheduled"],
  parts: { scheduler: { queue: { ...defaultParts.queue, replayInFlight: () => false } } }
}, {
  id: "SCH-03",
  source: "kubernetes/kubernetes#49314",
  mechanism: "a binding fails, forgetting the assumed pod fails too, and the pod is never requeued",
  simplified: "every failed binding loses its pod",
  violates: ["L-SCHED"],
  names: [64, 68, 69, 70, "scheduler.feasible-pod-scheduled"],
  charts: ["scheduler."],
  parts: { scheduler: { bindingFailed: () => {} } }
}, {
  id: "SCH-04",
  source: "kubernetes/kubernetes#56682",
  mechanism: "the scheduler's cache keys pods by name, so a pod that is recreated while its predecessor is assumed is "
    + "not queued",
  violates: ["L-SCHED"],
  names: [64, 68, "scheduler.feasible-pod-scheduled", "scheduler.cache-fresh",
    "scheduler.cache-converges"],
  about: "volumes",
  parts: { scheduler: { cache: byName } }
}, {
  id: "SCH-06",
  source: "kubernetes/kubernetes#93505",
  mechanism: "capacity freed by preemption is not reserved, so the victims' replacements take it before the preemptor",
  violates: ["L-SCHED", "L-NOLOOP"],
  names: [65, 67, 68],
  about: "preemption",
  parts: { scheduler: { nominated: () => () => [] } }
}, {
  id: "SCH-08",
  source: "kubernetes/kubernetes#106780",
  mechanism: "a pod stays nominated to a node on which preemption can no longer help it",
  violates: ["L-SCHED", "S-CAP"],
  names: [67, 68],
  about: "preemption",
  parts: { scheduler: { nominate: (state, pod, preemption) => {
    if (preemption?.kind === "chosen") defaultParts.nominate(state, pod, preemption)
  } } }
}, {
  id: "SCH-09",
  source: "kubernetes/kubernetes#102339",
  mechanism: "a pod that was deleted during preemption stays nominated to a node",
  violates: ["L-SCHED", "L-LEAK"],
  names: [67, 68],
  about: "preemption",
  parts: { scheduler: { nominate: (state, pod, preemption) => {
    if (preemption?.kind === "chosen") state.nominator.nominate(pod, preemption.candidate.node.name)
    else defaultParts.nominate(state, pod, preemption)
  } } }
}, {
  id: "SCH-11",
  source: "kubernetes/kubernetes#63262",
  mechanism: "a node that is recreated while its pods are still cached is missing from the scheduler's snapshot",
  violates: ["L-SCHED", "S-BIND1"],
  names: [65, 68, 109],
  parts: { scheduler: { cache: { ...cache, enlist: (nodes, node) => {
    if (node.pods.size === 0) nodes.push(node)
  } } } }
}, {
  id: "SCH-13",
  source: "kubernetes/kubernetes#42063, #106102",
  mechanism: "the scheduler misses a pod's deletion, mistakes its replacement on another node for it, and exits",
  violates: ["S-CRASHFREE", "L-SCHED"],
  names: [64, "cluster.no-panic"],
  parts: { scheduler: { cache: byName, isSamePod: () => true } }
}, {
  id: "SCH-14",
  source: "kubernetes/kubernetes#31977, #124109",
  mechanism: "deleted pods still count on their nodes, so empty nodes have insufficient resources",
  simplified: "every deleted pod still counts, so no event has to be lost",
  violates: ["L-SCHED"],
  names: [65, 68, "scheduler.highest-score-chosen"],
  parts: { scheduler: { cache: { ...cache, uncount: () => {} } } }
}, {
  id: "SCH-16",
  about: "leader-election",
  source: "kubernetes/kubernetes#125761",
  mechanism: "Lease expiry is judged by its timestamps, so a standby whose clock jumps forward takes over and two "
    + "schedulers lead",
  violates: ["S-FENCE", "S-CAP"],
  names: [105, 106],
  charts: ["leader-election."],
  parts: { scheduler: { hasLeaseLeft: ({ leaseDurationSeconds = 0, renewTime }, _since_ms, process) =>
    renewTime !== undefined && process.wall_ms() < millisOf(renewTime) + leaseDurationSeconds * 1_000 } }
}, {
  id: "SCH-FREED",
  source: "kubernetes/kubernetes#135325",
  mechanism: "a pod is not requeued when the pod whose anti-affinity kept it out is deleted, and waits for the flush",
  violates: ["L-SCHED"],
  names: [68, 70],
  about: "scheduler",
  parts: { scheduler: { plugins: defaultParts.plugins.map((plugin) =>
    plugin.name === "InterPodAffinity" ? withoutDeletedTerms(plugin) : plugin) } }
}]
