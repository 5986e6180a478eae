/**
 * The properties of the replaceable components that are internal: they describe how Plimsoll's own component
 * works, and read its journal. Every other property of those components applies to an external process too.
 */
import { internalToKubelet } from "#properties/kubernetes/kubelet/external.ts"

/** By what the properties describe. */
const byMechanism: Readonly<Record<string, ReadonlyArray<string>>> = {
  "the scheduler's cache": [
    "scheduler.cache-fresh",
    "scheduler.cache-converges",
    "scheduler.snapshot-node-committed",
    "scheduler.snapshot-pods-committed",
    "scheduler.forgets-only-after-binding",
    "scheduler.assumption-resolved"
  ],
  "the scheduler's queue": [
    "scheduler.no-lost-wake-up",
    "scheduler.wakes-when-claims-available",
    "scheduler.wake-up-justified",
    "scheduler.dequeue-reason-correct",
    "scheduler.requeued-with-rejecting-plugins",
    "scheduler.failed-binding-requeued",
    "scheduler.queue-priority-order",
    "scheduler.backoff-ends-on-time",
    "scheduler.unschedulable-pod-flushed",
    "scheduler.no-idling",
    "scheduler.requeue-needs-failure"
  ],
  "the steps of a scheduling cycle": [
    "scheduler.filter-results-correct",
    "scheduler.enough-nodes-evaluated",
    "scheduler.highest-score-chosen",
    "scheduler.condition-matches-cycle",
    "scheduler.unschedulable-message-correct",
    "scheduler.no-redundant-status-write",
    "scheduler.unschedulable-pod-reported",
    "scheduler.terminating-pod-skipped",
    "scheduler.popped-pod-scheduled-next",
    "scheduler.placed-pod-assumed",
    "scheduler.assumed-before-binding",
    "scheduler.binding-targets-same-pod",
    "scheduler.delayed-binding-follows-pod",
    "scheduler.waits-for-volume-binding",
    "scheduler.volume-topology-respected",
    "persistent-volume.delayed-binding-waits-for-pod"
  ],
  "the steps of a preemption": [
    "scheduler.preemption-victims-minimal",
    "scheduler.nomination-needs-victims",
    "scheduler.deletes-only-victims",
    "scheduler.victim-marked-once",
    "scheduler.preemption-complete",
    "scheduler.reported-failure-matches-request",
    "scheduler.nomination-update-justified",
    "scheduler.observed-nomination-adopted"
  ],
  "the scheduler's process": [
    "scheduler.starts-as-standby",
    "scheduler.leads-after-lease-acquired",
    "scheduler.pops-only-while-leading"
  ],
  "the cloud controller manager's process": [
    "cloud-controller-manager.leader-holds-lease",
    "cloud-controller-manager.leads-on-lease-acquired"
  ],
  "a controller's work queue and expectations": [
    "replica-set.no-spurious-sync",
    "replica-set.expectations-kept-until-deletion",
    "replica-set.expectations-deleted",
    "replica-set.expectations-lowered-correctly",
    "replication-controller.no-spurious-sync",
    "replication-controller.expectations-kept-until-deletion",
    "replication-controller.expectations-deleted",
    "replication-controller.expectations-lowered-correctly",
    "service-account.no-spurious-sync",
    "job.expectations-lowered-correctly",
    "daemon-set.expectations-lowered-correctly"
  ],
  "the node lifecycle controller's state": ["node-lifecycle.first-taint-needs-token"],
  "a controller's syncs and its cache": [
    "replica-set.writes-match-cache",
    "replica-set.no-redundant-status-write",
    "replication-controller.writes-match-cache",
    "replication-controller.no-redundant-status-write",
    "service-account.writes-match-cache",
    "garbage-collector.live-owner-respected",
    "job.sync-matches-cache",
    "job.no-redundant-status-write",
    "cron-job.existing-job-recorded",
    "horizontal-pod-autoscaler.follows-metrics"
  ],
  "the timing and naming of the simulated controllers": [
    "job.finite-job-finishes",
    "resource-quota.admission-charges-quota",
    "node-ipam.pod-cidr-assigned",
    "node-ipam.converges",
    "node-ipam.pod-cidrs-disjoint",
    "node-ipam.pod-cidr-in-cluster-cidr"
  ],
  "an etcd member's terms and votes": [
    "etcd.one-leader-per-term",
    "etcd.one-vote-per-term",
    "etcd.leader-has-majority",
    "etcd.healthy-leader-stable",
    "etcd.vote-was-requested",
    "etcd.leader-lease-blocks-votes",
    "etcd.term-begun-by-candidate",
    "etcd.leaderless-watch-cancelled"
  ],
  "an etcd member's log and snapshots": [
    "etcd.state-machine-safety",
    "etcd.leader-completeness",
    "etcd.applied-entry-on-majority",
    "etcd.committed-entry-stays-on-majority",
    "etcd.applied-entry-matches-wal",
    "etcd.commit-needs-current-term",
    "etcd.data-loss-needs-fault",
    "etcd.leader-commits-own-term",
    "etcd.members-caught-up",
    "etcd.wal-recovered-at-start",
    "etcd.reported-revision-applied",
    "etcd.snapshot-matches-committed-state",
    "etcd.compaction-covered-by-snapshot",
    "etcd.snapshot-survives-restart",
    "etcd.applied-index-monotonic",
    "etcd.lagging-member-caught-up"
  ],
  "the timing and notifications of the simulated etcd": [
    "etcd.healthy-response-prompt",
    "etcd.consistent-read-prompt",
    "etcd.apply-prompt",
    "etcd.watch-no-duplicates"
  ],
  ...internalToKubelet
}

/** By the id of each internal property: the mechanism that it describes. */
export const internalProperties: ReadonlyMap<string, string> = new Map(
  Object.entries(byMechanism).flatMap(([mechanism, ids]) => ids.map((id) => [id, mechanism] as const))
)
