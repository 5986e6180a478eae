/**
 * The properties that subscribe to the component under test only to check its events: against the committed objects,
 * the simulator, or its earlier events. None of its own events gives it an exemption in these.
 */
import { resources } from "#model/kinds.ts"

export const stated: ReadonlyArray<string> = [
  // etcd
  "etcd.one-leader-per-term",
  "etcd.one-vote-per-term",
  "etcd.state-machine-safety",
  "etcd.leader-completeness",
  "etcd.watch-ordered",
  "etcd.vote-was-requested",
  "etcd.data-loss-needs-fault",
  "etcd.watch-no-duplicates",
  "etcd.wal-recovered-at-start",
  "etcd.reported-revision-applied",
  "etcd.snapshot-matches-committed-state",
  "etcd.compaction-covered-by-snapshot",
  "etcd.snapshot-survives-restart",
  "etcd.applied-index-monotonic",
  // api-server
  "api-server.starts-with-process",
  "api-server.write-handled-on-arrival",
  "api-server.watch-cache-filled-after-start",
  ...resources.map((resource) => `api-server.ready-after-${resource}-cache`),
  "api-server.no-serving-before-ready",
  "api-server.write-served-once",
  "api-server.etcd-requests-sequential",
  "api-server.no-requests-after-shutdown",
  // client
  "client.acknowledged-write-committed",
  "client.no-events-after-request-end",
  "client.response-matches-server",
  // informer
  "informer.cache-matches-revision",
  // work-queue
  "work-queue.retry-recorded-by-worker",
  // leader-election
  "leader-election.holder-matches-lease",
  "leader-election.standby-competes",
  // scheduler
  "scheduler.reported-failure-matches-request",
  "scheduler.snapshot-node-committed",
  "scheduler.snapshot-pods-committed",
  "scheduler.gated-pod-not-attempted",
  "scheduler.assumed-once",
  "scheduler.starts-as-standby",
  "scheduler.leads-after-lease-acquired",
  "scheduler.pops-only-while-leading",
  "scheduler.popped-pod-scheduled-next",
  "scheduler.placed-pod-assumed",
  "scheduler.assumed-before-binding",
  "scheduler.bound-pod-dequeued",
  "scheduler.requeue-needs-failure",
  "scheduler.queued-pod-exists",
  "scheduler.cached-pod-bound",
  "scheduler.cached-pod-removal-justified",
  "scheduler.cached-node-exists",
  // node-lifecycle
  "node-lifecycle.observed-node-exists",
  "node-lifecycle.zone-added-with-first-node",
  "node-lifecycle.reported-taint-committed",
  "node-lifecycle.zone-state-converges",
  "node-lifecycle.node-view-converges",
  "node-lifecycle.eviction-end-justified",
  "node-lifecycle.taint-removal-reported",
  // node-ipam-controller
  // controller-manager
  "controller-manager.leader-holds-lease",
  "controller-manager.starts-as-standby",
  "controller-manager.leads-on-lease-acquired",
  // kubelet
  "kubelet.works-only-on-bound-pods",
  "kubelet.posted-status-committed",
  "kubelet.container-start-reported-once",
  "kubelet.container-exit-reported-once",
  "kubelet.storage-eviction-justified",
  "kubelet.container-restart-policy-used",
  "kubelet.node-affinity-rechecked",
  "kubelet.probe-failure-matches-program",
  // cloud-controller-manager
  "cloud-controller-manager.leader-holds-lease",
  "cloud-controller-manager.leads-on-lease-acquired",
  // cluster
  "cluster.cited-revision-committed"
]
