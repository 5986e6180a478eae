/** The trust assumptions for the Node controllers, the cloud controller manager, kube-proxy and the node network. */
import type { Words } from "#properties/trust-assumptions/entries.ts"

export const words: Words = {
  taken: {
    // node-lifecycle
    "node-lifecycle.stable-leader-marks-pods-not-ready":
      "that it failed on a node, which ends the check for its term: a write of that Node or of a pod status must "
      + "have been rejected",
    "node-lifecycle.stable-leader-syncs-taints":
      "that it failed on a node, which ends the check for its term: a write of that Node or of a pod status must "
      + "have been rejected",
    "node-lifecycle.stable-leader-clears-taints":
      "that it failed on a node, which ends the check for its term: a write of that Node or of a pod status must "
      + "have been rejected",
    "node-lifecycle.first-taint-needs-token":
      "its tokens: another property checks the rate of committed first taints",
    "node-lifecycle.token-taken-for-queued-node":
      "that the node is queued: its chart requires it to be reported as not ready; another property checks the "
      + "taint rate",
    "node-lifecycle.late-heartbeat-reported":
      "that it reports late heartbeats: its chart requires that before Unknown, and a silent node must be marked "
      + "Unknown",

    // node-ipam
    "node-ipam.pod-cidrs-disjoint":
      "that the leader changed: it may report that only in the instant in which its elector acquires the committed "
      + "Lease",

    // cloud-controller-manager
    "node-group.no-duplicate-scale-up":
      "that it requests machines, and how many: a group gets only a reported size, which in an unchanged cloud must "
      + "be its current size plus that number",
    "node-group.unneeded-node-justified":
      "that it considers the Node unneeded: it drains no other Node and, before any fault, removes no other machine",
    "node-group.no-pending-work":
      "that a group failed, or that it is draining a Node: both end in bounded time, and a pod that fits a new "
      + "machine must be bound",
    "node-group.only-taint-changed":
      "that the drain has ended, after which it may remove the taint: its reason for keeping a Node is compared "
      + "with its client's events and the committed pods",
    "node-group.drain-tainted-and-paced":
      "when the drain began: it evicts no pod before reporting that, and the committed Node must have the taint",
    "node-group.unregistered-machine-timeout":
      "that it is draining that machine's Node: the Node must be unneeded according to its informer caches",
    "service.load-balancers-converge":
      "that the leader changed: the new leader must have been committed as the Lease's holder"
  },

  witnessed: {
    "kube-proxy.rules-converge": { trusts:
      "what the kernel accepted: the kernel emits no event for that, so only rules that traffic uses are tested",
      by: ["node-network.verdicts-follow-slices", "node-network.rule-kept"] },
    "kube-proxy.no-rules-before-services-synced": { trusts:
      "that it began writing rules: the kernel emits no event for a write, so an unreported one is invisible",
      by: ["node-network.rule-kept"] },
    "kube-proxy.no-rules-before-slices-synced": { trusts:
      "that it began writing rules: the kernel emits no event for a write, so an unreported one is invisible",
      by: ["node-network.verdicts-follow-slices"] },
    "kube-proxy.rules-match-cache": { trusts:
      "which table it wrote: the kernel emits no event for that, so unused rules may differ from its report",
      by: ["node-network.verdicts-follow-slices", "node-network.rule-kept"] },
    "node-network.request-reaches-recent-endpoint": { trusts:
      "that a rule write failed: the kernel emits no event for that; the rules must still converge to the slices",
      by: ["node-network.verdicts-follow-slices"] },
    "node-network.local-traffic-policy-respected": { trusts:
      "for a Service that once had another policy, that a rule write failed: the kernel emits no event for that",
      by: ["node-network.verdicts-follow-slices"] }
  },
  unchecked: {
    // node-lifecycle
    "node-lifecycle.writes-only-for-taken-key":
      "that it marked pods: its client's event does not show which controller of the process wrote a pod's status",

    // cloud-controller-manager
    "node-group.reported-size-matches-cloud":
      "after a fault, that the cloud was unreachable or did not respond: cloud calls emit no events",
    "node-group.scale-up-size-correct":
      "its request, and that another group failed, which the cloud's events must confirm; after a fault, that the "
      + "cloud did not respond: cloud calls emit no events",
    "node-group.decisions-justified":
      "after a fault, any reason for keeping a machine except a conflict: reads and cloud calls emit no events",
    "cloud-node.queries-only-uninitialized-nodes":
      "that it works on the Node: a write must be planned and reported, but a cloud query emits no event",
    "service.no-sync-of-finalized-service":
      "that it works on the Service: a successful write must be reported, but a cloud call that changes nothing "
      + "emits no event",
    "cloud-node.conflict-retries-bounded":
      "its attempts: an unreported rejected write is not counted, because its client's event does not name the sync",

    // kube-proxy
    "kube-proxy.min-sync-period-respected":
      "that it wrote rules: the kernel emits no event for a write, so an unreported one is invisible",

    // node-network, of kube-proxy
    "node-network.graceful-deletion-loses-no-request":
      "that a rule write failed: the kernel emits no event for that; the rules must still converge to the slices",
    "node-network.session-affinity-respected":
      "that a table lacked the pod, which its informer caches must justify; for a Service that once had no "
      + "affinity, that a rule write failed: the kernel emits no event for that"
  }
}
