/** Timers and bounds of the cloud. Those marked ASSUMED are orders of magnitude. */

/** From the request until the machine is powered on. */
export const provision_ms_min = 10_000 // ASSUMED: large providers take 10–60 s until an instance is "running"
export const provision_ms_max = 60_000 // ASSUMED
/** Until the provider reports a lack of capacity. */
export const refusal_ms_max = 30_000 // ASSUMED
/** From the loss of a machine until the provider detects it. */
export const loss_ms_min = 5_000 // ASSUMED: status checks run each minute
export const loss_ms_max = 60_000 // ASSUMED
/** How long a failed instance stays listed before its group retries. */
export const failedKept_ms = 60_000 // ASSUMED
/** A deleted instance is powered off if it has not shut down by then. */
export const stop_ms_max = 90_000 // ASSUMED: 60–180 s after the ACPI signal
/** The latency of the cloud's API. */
export const answer_ms_min = 20 // ASSUMED
export const answer_ms_max = 300 // ASSUMED
/** How long a client waits for a response. */
export const callTimeout_ms = 10_000 // ASSUMED: SDKs have 5–60 s
export const staleness_ms_max = 3_000 // ASSUMED: "describe" lags "run" by seconds

/** Health checks of a load balancer's machines. */
export const checkInterval_ms = 10_000 // kubernetes.io, "Service: other ELB annotations" (defaults)
export const checkTimeout_ms = 5_000 // same
/** The consecutive checks after which a machine becomes healthy or unhealthy. */
export const healthyThreshold = 2 // same
export const unhealthyThreshold = 6 // same
