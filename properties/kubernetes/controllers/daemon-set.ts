/** Properties of the DaemonSet controller. Its rules are in model/controllers/daemon-set/. */
import { targetOf } from "#model/controllers/daemon-set/view.ts"
import { writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { expectationsLowered } from "#properties/kubernetes/controller/expectations-lowered.ts"
import { historyLimited, revisionMatchesTemplate } from "#properties/kubernetes/controller/revisions.ts"
import { backOffRespected } from "#properties/kubernetes/controllers/daemon-set/back-off.ts"
import { daemonSetController } from "#properties/kubernetes/controllers/daemon-set/component.ts"
import { setOf } from "#properties/kubernetes/controllers/daemon-set/pods.ts"
import { type Property, sharing, sometimes } from "#properties/framework/property.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"

export const properties: ReadonlyArray<Property> = sharing({ releasedBy: ["daemonsets/status"] }, [
  allowed(daemonSetController, {
    id: "daemon-set.new-pod-for-eligible-node",
    aliases: ["daemon-set.no-duplicate-pod-created", "daemon-set.pod-has-owner-and-node"],
    says: "a DaemonSet creates a pod of its template only for an eligible node that lacks one, or within maxSurge",
    invariants: [81, 87],
    conditions: { "pod.created": "all" }
  }),
  allowed(daemonSetController, {
    id: "daemon-set.availability-kept",
    aliases: ["daemon-set.max-unavailable-respected"],
    says: "a DaemonSet deletes a pod only if it is misplaced, finished, a duplicate, superseded, or due for its update",
    invariants: [87],
    needs: [writersAndFaults],
    conditions: { "pod.deleted": "all" }
  }),
  allowed(daemonSetController, {
    id: "daemon-set.status-matches-recent-state",
    aliases: ["daemon-set.observed-generation-monotonic"],
    says: "a DaemonSet's status counts the pods and nodes in its controller's view",
    conditions: { "status.written": "all" }
  }),
  backOffRespected,
  settled(daemonSetController, {
    id: "daemon-set.converges",
    aliases: ["daemon-set.rollout-finishes", "daemon-set.unready-old-pod-replaced"],
    says: "at quiescence a DaemonSet's status is correct, and the rules allow no further creation or deletion"
  }),
  prompt(daemonSetController, {
    id: "daemon-set.generation-observed",
    says: "a DaemonSet's observedGeneration reaches its generation within seconds",
    work: { generation: "status.written" }
  }),
  prompt(daemonSetController, {
    id: "daemon-set.pods-managed-promptly",
    aliases: ["daemon-set.duplicate-pod-deleted"],
    says: "a DaemonSet creates or deletes a pod within seconds of when the rules allow that",
    invariants: [87],
    work: { creation: "pod.created", deletion: "pod.deleted" }
  }),
  prompt(daemonSetController, {
    id: "daemon-set.failed-pod-deleted",
    says: "a DaemonSet's failed pod is deleted after its back-off",
    work: { failure: "pod.deleted" }
  }),
  prompt(daemonSetController, {
    id: "daemon-set.status-updated-promptly",
    says: "a DaemonSet's status follows its pods and the nodes within seconds",
    work: { status: "status.written", availability: "status.written" }
  }),
  historyLimited("daemon-set", "daemonsets"),
  revisionMatchesTemplate("daemon-set", "daemonsets"),
  expectationsLowered({
    component: "daemon-set",
    name: "a DaemonSet",
    of: "daemonsets",
    owns: "pods",
    queue: "daemonset"
  })
])

export const situations: ReadonlyArray<Property> = [
  sometimes({
    id: "daemon-set.pod-created-for-new-node",
    says: "a DaemonSet creates a pod for a new node",
    each: "pods.created",
    while: (pod, { history, now: { daemonsets, nodes } }) => {
      const set = setOf(history, pod)
      const node = set && nodes.named(targetOf(pod) ?? "")
      return (
        node !== undefined && nodes.first(node.metadata.uid)!.revision > daemonsets.first(set!.metadata.uid)!.revision
      )
    }
  }),
  sometimes({
    id: "daemon-set.rolled-out",
    says: "a DaemonSet's updatedNumberScheduled decreases",
    each: "daemonsets.updated",
    while: ({ status }, { previous }) =>
      (status.updatedNumberScheduled ?? 0) < (previous.status.updatedNumberScheduled ?? 0)
  })
]
