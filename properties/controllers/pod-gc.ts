/** Properties of the pod garbage collector. Which pods it may collect is derived from committed pods and nodes. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { podGcPeriod_ms, quarantine_ms } from "#model/limits/controllers/pod-gc.ts"
import { isOver } from "#model/pod/phase.ts"
import { becomesMarked, Collectable, MissingNodes } from "#properties/controllers/pod-gc/collectable.ts"
import { retried_ms, slow } from "#properties/history/bounds.ts"
import { always, leadsTo, type Property, sometimes } from "#properties/property.ts"

export const properties: ReadonlyArray<Property> = [
  leadsTo({
    id: "pod-gc.orphaned-pod-removed", says: "a pod without finalizers whose Node was deleted is eventually removed",
    each: "pods",
    while: ({ metadata: { finalizers = [] }, spec: { nodeName = "" } }, { now }) =>
      nodeName !== "" && finalizers.length === 0 && now.nodes.named(nodeName) === undefined,
    related: { nodes: ({ metadata }, { now, previous }) => previous ? [] : now.pods.by("node", metadata.name) },
    // The quarantine begins in one pass and ends in another, and starts again after a failure.
    by: "controller-manager", reads: ["pods", "nodes"],
    within_ms: 2 * slow(quarantine_ms + 2 * podGcPeriod_ms) + retried_ms,
    detail: ({ spec }) => `it still exists, although its Node ${spec.nodeName} does not`
  }),
  // The exception in invariant 40 covers pods whose Node has been absent for the whole quarantine.
  always({
    id: "pod-gc.marks-only-orphaned-pods",
    says: "the pod garbage collector marks only pods that are unscheduled or whose Node was deleted",
    invariants: [40], each: "pods.updated", needs: ["nodes", "times"], uses: [MissingNodes],
    while: (_, { line }) => becomesMarked(line) !== undefined,
    check: (pod, { at_ms, history }) => {
      const violation = new Collectable(history).checkCollectable(pod, at_ms)
      return violation && `was collected: ${violation}`
    }
  }),
  // Requesters are identified by user agent. In the controller manager only the pod garbage collector may force-delete.
  always({
    id: "pod-gc.force-deletion-authorized",
    says: "only kubelets, users and the pod garbage collector force-delete a pod",
    invariants: [111], each: "write.requested", needs: ["pods", "nodes", "times"], uses: [MissingNodes],
    while: ({ grace, resource, verb }) => verb === "delete" && resource === "pods" && grace === 0,
    check: ({ agent, key }, { at_ms, history }) => {
      // Kubelets, including stand-ins, and users (kubectl) have other user agents.
      if (!agent.startsWith("kube-")) return true
      const violation = agent !== "kube-controller-manager" ? "that component may never force-delete"
        : new Collectable(history).checkCollectableByName(key.slice("/registry/pods/".length), at_ms)
      return violation && `received a request in which ${agent} force deleted ${key}: ${violation}`
    }
  }),
  // The collector marks such a pod Failed even if it has a finalizer, so that nothing waits for it.
  leadsTo({
    id: "pod-gc.unscheduled-terminating-pod-failed",
    says: "a terminating pod that was never bound eventually reaches a terminal phase", each: "pods",
    while: (pod) => hasDeletionTimestamp(pod) && (pod.spec.nodeName ?? "") === "" && !isOver(pod),
    // A second pass follows a conflict.
    by: "controller-manager", reads: ["pods", "nodes"], within_ms: 2 * slow(podGcPeriod_ms) + retried_ms,
    detail: ({ status }) => `its phase is ${status.phase}, expected Failed`
  }),
  sometimes({
    id: "pod-gc.unscheduled-pod-collected", says: "the pod garbage collector collects an unscheduled terminating pod",
    each: "podGc.chosen", while: ({ reason }) => reason === "unscheduledTerminating"
  })
]
