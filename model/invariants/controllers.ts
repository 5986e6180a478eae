/** Invariants 79 to 114: controllers, Services, shared libraries and the whole cluster. Part of model/invariants.ts. */
import { liveness, notPromised, safety } from "#model/invariants/invariant.ts"

const podSafety = "design-proposals-archive storage/pod-safety.md"
const control = "kubernetes pkg/controller/controller_utils.go, v1.36"
const deployment = "kubernetes pkg/controller/deployment, v1.36"
const statefulSet = "kubernetes pkg/controller/statefulset/stateful_set_control.go, v1.36"
const job = "kubernetes pkg/controller/job/job_controller.go, v1.36"
const cronJob = "kubernetes pkg/controller/cronjob/cronjob_controllerv2.go, v1.36"
const collector = "kubernetes pkg/controller/garbagecollector, v1.36"
const slices = "endpointslice reconciler.go, v1.36"
const evictions = "kubernetes pkg/registry/core/pod/storage/eviction.go, v1.36"
const election = "client-go tools/leaderelection/leaderelection.go, v0.37"
const workQueue = "client-go util/workqueue/queue.go, v0.37"

export const workloads = {
  79: liveness("the number of a ReplicaSet's active pods eventually equals spec.replicas",
    "kubernetes pkg/controller/replicaset/replica_set.go, v1.36", "a quota rejects them", "no node can run them"),
  80: safety("a ReplicaSet never gets more pods than it requests from one state of the cache",
    `${control}; ${podSafety}`, "its controller fails over to one with a stale cache",
    "expectations expire after five minutes", "terminating pods do not count, and may still run"),
  81: safety("a pod has at most one controller, and is adopted only by an owner that exists",
    "kubernetes pkg/controller/controller_ref_manager.go, v1.36"),
  82: safety("a rolling update respects maxUnavailable and maxSurge", deployment, "pods fail",
    "terminating pods do not count", "a user scales the Deployment", "pods are adopted"),
  83: safety("a Recreate Deployment scales up its new ReplicaSet only when no old pod runs",
    `${deployment}/recreate.go`, "an old pod was force-deleted"),
  84: safety("an OrderedReady StatefulSet creates pod i only while all pods before it are running, available and not "
    + "terminating", statefulSet, "podManagementPolicy is Parallel", "a user changes pods",
    "the controller's cache is stale"),
  85: safety("a StatefulSet deletes pods from the highest ordinal down, one at a time", statefulSet,
    "podManagementPolicy is Parallel", "maxUnavailable is above 1", "a failed pod is deleted immediately"),
  86: safety("pod i of a StatefulSet always mounts the claims of ordinal i",
    "kubernetes pkg/controller/statefulset/stateful_set_utils.go, v1.36", "a user deletes the claim"),
  87: safety("a DaemonSet has at most one non-terminating pod per node, or two during a surge",
    "kubernetes pkg/controller/daemon/daemon_controller.go, v1.36",
    "two were created concurrently, and the older one is kept"),
  88: safety("a Job counts each pod once, and removes the pod's finalizer only after recording the pod",
    `${job} trackJobStatusAndRemoveFinalizers`, "a user removed the finalizer"),
  89: safety("a Job's succeeded and failed counts never decrease, and completed indexes stay completed", job,
    "the completions of an Indexed Job are lowered"),
  90: safety("a Job is Complete or Failed only when none of its pods is active, is never both, and stays so", job),
  91: notPromised("a Job's program runs exactly once", "kubernetes.io docs, Jobs"),
  92: safety("a CronJob creates one Job for each scheduled time", cronJob,
    "a user deletes the Job before its deadline"),
  93: safety("a CronJob that forbids concurrency starts no Job while one of its Jobs is active", cronJob,
    "its cache is stale")
} as const

export const collected = {
  94: safety("an object is garbage-collected only when each of its owners is absent or waiting for its dependents",
    collector, "an owner whose kind cannot be resolved keeps it indefinitely"),
  95: safety("an owner in foreground deletion is removed after all its blocking dependents", collector,
    "a user removed its finalizer", "the references form a cycle"),
  96: safety("orphaned dependents are kept, and lose their owner reference before the owner is removed", collector),
  97: liveness("a terminating namespace is removed once all its content is removed",
    "kubernetes pkg/controller/namespace/deletion, v1.36", "finalizers are stuck", "an aggregated API is down",
    "a kubelet is partitioned")
} as const

export const services = {
  98: safety("an endpoint is ready only while its pod is Ready and not terminating, as its controller observes it",
    "endpointslice utils.go, v1.36", "the Service publishes not-ready addresses", "the controller's cache is stale",
    "its node is partitioned"),
  99: safety("at quiescence an address is in at most one EndpointSlice of its Service", slices,
    "it is moving between slices"),
  100: safety("an EndpointSlice holds no more than the maximum number of endpoints", slices),
  101: liveness("every kube-proxy eventually has the union of all EndpointSlices", "kubernetes pkg/proxy, v1.36"),
  102: safety("no two Services share a cluster IP or a node port", "kubernetes pkg/registry/core/service, v1.36",
    "the allocators' repair loop has not run yet"),
  103: safety("an API eviction never leaves fewer healthy pods than the PodDisruptionBudget's status requires",
    evictions, "the disruption is not an API eviction: deletion, preemption, node failure, taints, kubelet eviction",
    "the pod is pending or not ready"),
  104: safety("no two evictions consume the same allowed disruption of a PodDisruptionBudget",
    `${evictions} checkAndDecrement`, "a disruption that is unused for two minutes is returned")
} as const

export const shared = {
  105: safety("two clients act as leader at once only because of clock skew or a pause", election,
    "their clock rates differ by more than leaseDuration / renewDeadline", "one is paused after checking its lease",
    "writes of the old leader are still in flight, since nothing fences them"),
  106: safety("a Lease changes holder only by compare-and-swap, after it was released or no change was observed for "
    + "its duration", `${election} tryAcquireOrRenew`, "a user wrote it"),
  107: liveness("after a key was last added to a work queue, it is processed once more from the start", workQueue,
    "the process ends, and its successor adds the keys that it lists"),
  108: safety("no two workers of a queue process the same key at once", workQueue,
    "they belong to different processes"),
  109: safety("an informer delivers each object's states in order, and eventually reflects the committed state",
    "client-go tools/cache/reflector.go, v0.37", "intermediate states are skipped",
    "an object that was deleted and recreated appears as updated"),
  110: safety("a controller's actions depend on the current state, not on the number or granularity of its "
    + "notifications", "kubernetes.io docs, Controllers"),
  111: safety("only users, kubelets and the pod garbage collector delete pods with grace period 0", podSafety)
} as const

export const whole = {
  112: liveness("without user operations and faults the store becomes quiescent, except for Leases, Events and "
    + "bookmarks", "derived from level-triggered control", "statuses that are written periodically",
    "backoffs that are still running"),
  113: safety("a machine without power runs nothing, and keeps only its disk",
    "the simulator's own: the chart hardware.machine"),
  114: liveness("requests are answered, and pods start, within the scalability SLOs",
    "kubernetes/community sig-scalability/slos", "the cluster exceeds the scalability thresholds")
} as const
