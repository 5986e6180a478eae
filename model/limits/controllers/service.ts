/** Timers and bounds of the Service controller, which manages load balancers. Source: cloud-provider, v0.36. */
export const cleanupFinalizer = "service.kubernetes.io/load-balancer-cleanup" // service/helpers/helper.go
export const excludeLabel = "node.kubernetes.io/exclude-from-external-load-balancers" // core/v1 well_known_labels.go
export const workers = 1 // --concurrent-service-syncs; controllers/service/config/v1alpha1/defaults.go
export const retry_ms = 5_000 // minRetryDelay; controllers/service/controller.go
export const retry_ms_max = 300_000 // maxRetryDelay; same
export const name_max = 32 // DefaultLoadBalancerName; cloud.go
