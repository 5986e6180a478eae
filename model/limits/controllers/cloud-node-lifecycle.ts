/** Timers of the cloud node lifecycle controller, which deletes Nodes whose instance is gone. */
export const shutdownTaint = "node.cloudprovider.kubernetes.io/shutdown" // TaintNodeShutdown; cloud-provider/api, v0.36
export const period_ms = 5_000 // NodeMonitorPeriod; cloud-provider/config/v1alpha1/defaults.go, v0.36
