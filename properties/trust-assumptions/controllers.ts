/** The trust assumptions of the properties of controllers, the controller manager and the whole cluster. */
import { controllers } from "#properties/controllers.ts"
import type { Words } from "#properties/trust-assumptions/entries.ts"

const each = <T>(ids: ReadonlyArray<string>, word: T): Readonly<Record<string, T>> =>
  Object.fromEntries(ids.map((id) => [id, word]))

const syncFailed =
  "that a sync failed, which allows a backoff: a read or a stale cache may be the cause, and no event shows it"
const syncIsOld = "that its sync is over 10 s old, which ends the check: a fault of the control plane, its client's "
  + "requests or another client's must explain the delay"

export const words: Words = {
  taken: {
    ...each(Object.keys(controllers).map((controller) => `controller-manager.starts-${controller}`),
      "that it leads and started the controller: its elector confirms the first; undone work reveals the second"),
    // controller
    "controller.writes-only-for-taken-key":
      "that it wrote: it must report every response, except for Nodes, pod status, and marked or finished pods",
    "controller.adoption-targets-observed-object":
      "that it made the patch: its client must have received that response, and every response must be reported",
    // replicaset-controller
    "replica-set.desired-count-reached":
      "that it awaits its writes, had a stale cache or got a conflict: compared with its informers and its client",
    "replica-set.no-excess-creations":
      "an unknown outcome, an adoption, a batch in flight, expired expectations: compared with its client and its "
      + "charts",
    "replica-set.writes-match-cache":
      "its writes, and that its expectations ended: compared with its client; its chart checks the timeout, or the "
      + "ReplicaSet must be deleted",
    "replica-set.no-spurious-sync":
      "that it set expectations, or failed: both are compared with the informers and its chart",
    "replica-set.ownership-changed-by-controller":
      "that it made the patch: its client must have received a response with that uid and revision",
    "replica-set.orphan-adopted":
      "that it had a stale cache or got a conflict, which allows a backoff: compared with its informers and its "
      + "client",
    "replica-set.expectations-kept-until-deletion":
      "which ReplicaSet it was syncing when it set expectations: that must be the one in its informer cache",
    ...each(["replica-set.expectations-lowered-correctly", "daemon-set.expectations-lowered-correctly"],
      "its expectations, writes and failures: it must set expectations before it writes, and its client reports the "
      + "rest"),
    // statefulset-controller
    "stateful-set.ordered-deletion":
      "that it deleted the pod: its client must have received that response, and every response must be reported",
    // cronjob-controller
    "cron-job.existing-job-recorded":
      "that a name was taken, and that it wrote the status: its client must have received those responses",
    // horizontal-pod-autoscaler-controller
    "horizontal-pod-autoscaler.follows-metrics":
      "its wall clock and which versions it read, whose contents come from the store; and that it wrote the scale: "
      + "its client must have received that response",
    // serviceaccount-controller
    "service-account.desired-count-reached":
      "that it had a stale cache, which allows a backoff: compared with its informers; it may not report "
      + "expectations",
    "service-account.no-excess-creations":
      "an unknown outcome, or a batch in flight: its client must report the first, and its chart bounds the second",
    "service-account.writes-match-cache":
      "its writes: its client must have received those responses, and every response must be reported",
    "service-account.no-spurious-sync":
      "that it set expectations: only the ReplicaSet and Job controllers may report that",
    // job-controller
    "job.expectations-lowered-correctly":
      "its expectations, writes and failures: it must set expectations before it writes, and its client reports the "
      + "rest",
    "job.outcome-written-with-counts":
      "that it awaits its own writes: only after a plan, until its informer observes them, and for at most five "
      + "minutes",
    "job.outcome-reported":
      "that it awaits its writes, had a stale cache or got a conflict: compared with its informers and its client",
    "job.missing-pods-created":
      "that it awaits its writes, had a stale cache or got a conflict: compared with its informers and its client",
    "job.sync-matches-cache":
      "that it waits, wrote, or failed to write: its informer ends the wait, and its client reports the rest",
    "job.no-redundant-status-write":
      "that it wrote or was rejected: its client must have received that response, and every response must be "
      + "reported",
    "job.managed-by-respected":
      "that it syncs: its chart allows no write outside a sync, and every response must be reported",
    "job.scale-down-order":
      "which pods it plans to delete: their number must match its caches, and it may report no other deletion",
    "job.deleted-pod-not-counted-failed":
      "that it deleted, failed to, or still waited: its client reports the first two, and its informer ends the "
      + "wait",
    "job.no-excess-active-pods": `an unknown outcome, which its client must confirm; ${syncIsOld}`,
    "job.one-pod-per-index": `a failed creation, which its client must confirm; ${syncIsOld}`,
    ...each(["job.finalizer-removed-after-recording", "job.status-matches-recent-pods"],
      `its planned deletions, whose number must match its caches; ${syncIsOld}`),
    "job.backoff-respected": `its status write, which its client must confirm; ${syncIsOld}`,
    // These subscribe to no event of their controller, but get the time of its last sync from the history.
    ...each([
      "replica-set.pod-matches-template",
      "deployment.replica-set-has-owner",
      "deployment.max-surge-respected",
      "deployment.max-unavailable-respected",
      "deployment.recreate-waits-for-old-pods",
      "deployment.status-matches-recent-replica-sets",
      "deployment.proportional-scaling",
      "disruption.status-matches-recent-pods",
      "disruption.disrupted-pod-entry-kept",
      "job.pod-has-owner-and-finalizer",
      "job.finished-only-without-pods",
      "job.index-outcome-matches-pods",
      "endpoint-slice.endpoint-matches-recent-pod"
    ], syncIsOld),
    // the other controllers
    "resource-quota.status-matches-cache":
      "that it synced and wrote: its chart requires the sync, and every response must be reported",
    "namespace.content-deleted-in-order":
      "that it synced and wrote: its chart requires the sync; verb, resource and subresource must match its "
      + "client's",
    "ttl-after-finished.no-early-deletion":
      "that it deleted: it must report every Job deletion for which its client receives a response",
    "garbage-collector.foreground-waits-for-dependents":
      "that it synced and patched: its chart requires the sync, and every response must be reported, except for "
      + "Nodes",
    "garbage-collector.orphans-before-finalizing":
      "that it synced and patched: its chart requires the sync, and every response must be reported, except for "
      + "Nodes",
    // controller-manager
    "controller-manager.leader-elected":
      "that it runs and leads: it must report the first at its start, and the second only if its elector has the "
      + "Lease",
    // cluster
    "cluster.reported-outcome-matches-response":
      "that a kubelet has removed a static pod: at quiescence every manifest must be running and have its mirror "
      + "pod",
    "cluster.writes-use-observed-version":
      "that a scheduler chose the pod as a victim, which exempts only that pod: another property checks the choice",
    "cluster.replicas-survive-machine-loss":
      "that the controller awaits its writes or had a stale cache: compared with its informers and its client",
    "cluster.no-hot-loop":
      "that a preemption failed, which allows one more write: one of its own requests must have failed"
  },
  witnessed: {
    ...each(["deployment.generation-observed", "disruption.generation-observed",
      "resource-quota.hard-limits-published"], { trusts: syncFailed, by: ["cluster.spec-observed-promptly"] }),
    "daemon-set.max-unavailable-respected": { trusts:
      "which pods it plans to delete: its plans report custom actions, so its chart allows other deletions too",
      by: ["daemon-set.availability-kept"] },
    "deployment.writes-match-cache": { trusts:
      "that the sync failed, which ends the check: a read may have failed, and reads emit no events; the state must "
      + "be correct at quiescence",
      by: ["deployment.rollout-advances", "cluster.deletion-justified"] },
    "endpoint-slice.slices-match-cache": { trusts:
      "that the sync failed: it reports no cause, which may be a stale cache or an unknown node; the slices must be "
      + "correct at quiescence",
      by: ["endpoint-slice.endpoint-matches-recent-pod"] },
    "garbage-collector.live-owner-respected": { trusts:
      "that it wrote: no request names its controller, so a Node patch or the deletion of a finished pod may be "
      + "another controller's",
      by: ["cluster.deletion-justified"] },
    "cluster.requests-match-plan": { trusts:
      "that a controller has custom actions, or a kubelet works on a pod: either allows any number of requests; "
      + "only hot loops are bounded",
      by: ["cluster.deletion-justified", "cluster.user-fields-preserved"] }
  },
  unchecked: {
    // stateful-set
    "stateful-set.scaled-down-claim-deleted":
      "when its sync began, which selects the cached StatefulSet that is held to have wanted the scale-down",
    "stateful-set.no-creation-while-terminating":
      "when its sync began, which selects the cached StatefulSet that must not be terminating",
    "stateful-set.current-pod-not-deleted":
      "which StatefulSet a sync was for: a request does not name the object that it serves",
    // controller
    "controller.failed-sync-retried":
      "a sync's outcome: its chart compares that with the failed writes, but a read may fail too, and reads emit no "
      + "events",
    "controller.sync-failure-justified":
      "that its plan has custom actions, whose reads may fail: clients emit events for failed writes but not for "
      + "reads",
    "controller.batch-sent-concurrently":
      "that its plan has custom actions, which exempts its deletions: no other event shows that; creations always "
      + "need a batch",
    "controller.expectations-set-before-write":
      "that its expectations are unsatisfied: its informer ends that unless it missed a creation, and no event "
      + "shows its memory",
    // replicaset-controller
    "replica-set.expectations-deleted":
      "that it deleted its expectations: no other event shows its memory; it must report setting them before it "
      + "writes",
    "replica-set.scale-down-prefers-crowded-nodes":
      "which pods it plans to delete: its chart allows no other deletion unless it reports custom actions, which no "
      + "other event shows",
    // the other controllers
    "garbage-collector.finalizer-removal-retried":
      "that a finalizer removal began, or that a read failed between attempts: reads emit no events; the owner must "
      + "eventually be finalized",
    "garbage-collector.finalizer-removal-reported":
      "that it began: its chart allows no end without a start, but no other event shows an unreported removal",
    // These subscribe to no event of their controller, but rely on its reports through the history or its queue.
    ...each([
      "deployment.progress-reported",
      "disruption.disrupted-pod-entry-removed",
      "endpoint-slice.converges-promptly"
    ], syncFailed)
  }
}
