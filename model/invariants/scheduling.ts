/** Invariants 64 to 78: the scheduler and the node lifecycle. Part of model/invariants.ts. */
import { liveness, safety } from "#model/invariants/invariant.ts"

const queue = "kubernetes pkg/scheduler/backend/queue, v1.36"
const lifecycle = "kubernetes pkg/controller/nodelifecycle/node_lifecycle_controller.go, v1.36"
const eviction = "kubernetes pkg/controller/tainteviction/taint_eviction.go, v1.36"

export const feasiblePodIsRetried = 68

export const scheduler = {
  64: safety("a pod is assumed at most once at a time, and every assumed pod is confirmed or forgotten",
    "kubernetes pkg/scheduler/backend/cache/interface.go, v1.36", "the process ends and loses its cache"),
  65: safety("the chosen node passes every filter on the scheduler's snapshot, counting nominated pods of higher "
    + "priority", "kubernetes pkg/scheduler/schedule_one.go, v1.36", "the cluster has changed since the snapshot"),
  66: safety("required affinity, anti-affinity and topology spread constraints hold when a pod is placed",
    "kubernetes pkg/scheduler/framework/plugins, v1.36", "pods or labels change afterwards",
    "several schedulers place pods concurrently"),
  67: safety("only lower-priority pods are preempted, and only where that frees enough capacity for the preemptor",
    "kubernetes pkg/scheduler/framework/preemption, v1.36", "PodDisruptionBudgets are respected only where possible",
    "the preemptor is scheduled elsewhere"),
  [feasiblePodIsRetried]: liveness("a pending pod that becomes feasible is retried after its backoff, at the latest "
    + "when unschedulable pods are flushed",
    `${queue}/scheduling_queue.go`, "it is gated", "higher-priority pods keep arriving"),
  69: safety("a pod is in one sub-queue at a time, or in flight", `${queue}/scheduling_queue.go`),
  70: safety("events that occur while a pod is in flight are recorded for it", `${queue}/active_queue.go`)
} as const

export const nodes = {
  71: safety("a node is marked Unknown only after no heartbeat for the grace period, by the controller's clock",
    `${lifecycle} tryUpdateNodeHealth`, "a restarted controller restarts the grace period, so it marks the node later"),
  72: safety("a node has the not-ready or the unreachable NoExecute taint, never both",
    `${lifecycle} processTaintBaseEviction`, "between the two writes of a swap", "a user added one"),
  73: safety("the nodes of a zone get their first NoExecute taint no faster than the zone's eviction rate",
    "kubernetes pkg/controller/nodelifecycle/scheduler/rate_limited_queue.go, v1.36", "the taints are swapped",
    "the cloud controller deletes the node"),
  74: safety("while all zones are fully disrupted, the node controller evicts no pod", `${lifecycle} handleDisruption`,
    "a user added the taint", "the pod's toleration had already expired"),
  75: safety("a pod is evicted for a taint no earlier than its tolerationSeconds after the taint was observed",
    eviction, "another client deletes it", "the node has another taint that the pod does not tolerate"),
  76: liveness("a pod on a dead node is eventually deleted, after the grace period, the zone's rate limit and its "
    + "tolerations", `${lifecycle}; tainteviction`, "its zone's rate is 0", "it tolerates the taint indefinitely"),
  77: safety("no ordinary pod is bound to a node that the cloud controller has not initialized",
    "cloud-provider controllers/node, v1.36", "it tolerates the taint"),
  78: safety("the cloud controller deletes a node only while it is not ready and its machine does not exist",
    "cloud-provider controllers/nodelifecycle, v1.36", "the cloud API is wrong or stale")
} as const
