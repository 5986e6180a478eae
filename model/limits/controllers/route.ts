/** Timers and names of the route controller. */
export const period_ms = 10_000 // RouteReconciliationPeriod; cloud-provider/config/v1alpha1/defaults.go, v0.36
export const condition = "NetworkUnavailable" // NodeNetworkUnavailable; core/v1 types.go
