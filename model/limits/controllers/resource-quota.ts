/** Bounds of the resource-quota controller. Source: pkg/controller/resourcequota/config/v1alpha1/defaults.go, v1.36. */
export const workers = 5 // --concurrent-resource-quota-syncs
export const syncPeriod_ms = 300_000 // --resource-quota-sync-period: the time between periodic recounts
