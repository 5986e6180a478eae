/**
 * Timers and bounds of the cluster autoscaler. Sources: kubernetes/autoscaler, cluster-autoscaler FAQ.md and main.go,
 * 2026-08. Some flags are set below their defaults, because runs last only minutes.
 */
export const scanInterval_ms = 10_000 // --scan-interval
export const newPodAge_ms = 2_000 // unschedulablePodTimeBuffer; core/static_autoscaler.go
export const priority_min = -10 // --expendable-pods-priority-cutoff
export const utilization_max = 0.5 // --scale-down-utilization-threshold
export const unneeded_ms = 60_000 // --scale-down-unneeded-time, default 10 min
export const delayAfterAdd_ms = 60_000 // --scale-down-delay-after-add, default 10 min
export const provision_ms_max = 420_000 // --max-node-provision-time, default 15 min
export const backoff_ms = 30_000 // --initial-node-group-backoff-duration, default 5 min
export const backoff_ms_max = 120_000 // --max-node-group-backoff-duration, default 30 min
export const taintSettles_ms = 5_000 // --node-delete-delay-after-taint
export const eviction_ms_max = 120_000 // --max-pod-eviction-time
export const evictionRetry_ms = 10_000 // EvictionRetryTime; core/scaledown/actuation/drain.go
export const grace_ms_max = 600_000 // --max-graceful-termination-sec
export const toBeDeletedTaint = "ToBeDeletedByClusterAutoscaler" // utils/taints/taints.go
