/** Timers and bounds of the DaemonSet controller. */
export const workers = 2 // --concurrent-daemonset-syncs; pkg/controller/daemon/config/v1alpha1, v1.36
export const burstReplicas_max = 250 // BurstReplicas; pkg/controller/daemon/daemon_controller.go, v1.36
export const failedPodBackoff_ms = 1_000 // cmd/kube-controller-manager/app/apps.go, v1.36
export const failedPodBackoff_max_ms = 900_000 // same
