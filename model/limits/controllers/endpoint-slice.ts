/** Timers and bounds of the EndpointSlice controller. */
export const workers = 5 // --concurrent-service-endpoint-syncs; pkg/controller/endpointslice/config, v1.36
export const endpoints_max = 100 // --max-endpoints-per-slice; same
export const retry_ms = 1_000 // defaultSyncBackOff; pkg/controller/endpointslice/endpointslice_controller.go, v1.36
export const retry_max_ms = 1_000_000 // maxSyncBackOff; same
export const sliceChange_ms = 1_000 // endpointSliceChangeMinSyncDelay: delay of a sync after a slice changes; same
