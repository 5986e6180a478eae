/** Limits of the EndpointSlice mirroring controller. */
export const workers = 5 // --mirroring-concurrent-service-endpoint-syncs; kube-controller-manager, v1.36
export const endpointsPerSubset_max = 1_000 // --mirroring-max-endpoints-per-subset; kube-controller-manager, v1.36
