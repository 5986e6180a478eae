/** Timers and bounds of client, informer, work-queue and leader-election. */

export const clientRetries_max = 10 // of requests answered with Retry-After; client-go rest/request.go, v0.37
export const controllerRate_per_s = 20 // --kube-api-qps of each controller's client; controller-manager options, v1.36
export const controllerBurst = 30 // --kube-api-burst, same
export const redialBackoff_ms = 100 // ASSUMED: client-go leaves pacing to its callers; this keeps one from spinning
export const redialBackoff_max_ms = 1_000 // ASSUMED: same

export const reflectorBackoff_ms = 800 // client-go tools/cache/reflector.go NewReflectorWithOptions, v0.37
export const reflectorBackoff_max_ms = 30_000 // same; jitter 1.0 may double it
export const reflectorBackoffReset_ms = 120_000 // same
export const watchTimeout_min_s = 300 // minWatchTimeout; the request has × U(1, 2); reflector.go, v0.37
export const shortWatch_ms = 1_000 // a shorter watch without events counts as failed; reflector.go, v0.37
export const digestDelay_ms = 5_000 // ASSUMED: Plimsoll's own: a reflector reports its digest this long after a change

export const queueBackoff_ms = 5 // DefaultTypedControllerRateLimiter; client-go util/workqueue, v0.37
export const queueBackoff_max_ms = 1_000_000 // same
/** For queues with their own rate limiter, by name: the maximum delay, and below the first delay. */
export const slowestRetry_ms: Readonly<Record<string, number>> = {
  namespace: 60_000, // nsControllerRateLimiter; pkg/controller/namespace/namespace_controller.go, v1.36
  horizontalpodautoscaler: 15_000, // its sync period; pkg/controller/podautoscaler/rate_limiters.go, v1.36
  job: 60_000, job_orphan_pod: 60_000, // MaxJobApiBackOff; pkg/controller/job/job_controller.go, v1.36
  service_lb: 300_000, // maxRetryDelay; cloud-provider controllers/service/controller.go, v0.36
  "csi-provisioner": 300_000, "csi-deleter": 300_000, "csi-attacher": 300_000,
  "csi-resizer": 300_000 // --retry-interval-max
}
export const firstRetry_ms: Readonly<Record<string, number>> = {
  job: 1_000, job_orphan_pod: 1_000, // DefaultJobApiBackOff; pkg/controller/job/job_controller.go, v1.36
  endpoint_slice: 1_000, // defaultSyncBackOff; pkg/controller/endpointslice/endpointslice_controller.go, v1.36
  horizontalpodautoscaler: 15_000, // as its slowest retry
  service_lb: 5_000, // minRetryDelay; cloud-provider controllers/service/controller.go, v0.36
  "csi-provisioner": 1_000, "csi-deleter": 1_000, "csi-attacher": 1_000, "csi-resizer": 1_000 // --retry-interval-start
}
export const queueRate_per_s = 10 // DefaultTypedControllerRateLimiter; client-go util/workqueue, v0.37
export const queueBurst = 100 // same

/** A standby instance waits longer than retryPeriod_ms by a random fraction of it, up to this factor. */
export const electionJitter = 1.2 // JitterFactor; client-go tools/leaderelection/leaderelection.go, v0.37
/** The timeout of each request for the Lease. */
export const electionRequestTimeout_ms = 5_000 // renewDeadline / 2; kube-scheduler app/options, v1.36
export const slowRenewal_ms = 500 // ASSUMED: Plimsoll's own: a slower renewal is recorded as an event
/** The leaseDurationSeconds of a released Lease. */
export const releasedLeaseDuration_s = 1 // release(); leaderelection.go, v0.37

/** The tolerance of guards that compare two readings of a clock: an event may come this much before its time. */
export const clockGrain_ms = 1 // ASSUMED: events have whole milliseconds, and timers may fire within one
