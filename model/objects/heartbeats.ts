/** The settings that an operator changes together to make the nodes' heartbeats rarer. */
import { nodeLeaseDuration_s, nodeLeaseRenewInterval_ms, nodeMonitorGracePeriod_ms } from "#model/limits.ts"
import { lateHeartbeat_ms } from "#model/limits/controllers/node-lifecycle.ts"

export interface Heartbeats {
  readonly nodeLeaseRenewInterval_ms: number
  /** The kubelets' nodeLeaseDurationSeconds, of which the interval is a fixed fraction. */
  readonly nodeLeaseDuration_s: number
  /** The controller managers' --node-monitor-grace-period. */
  readonly nodeMonitorGracePeriod_ms: number
  readonly lateHeartbeat_ms: number
}

/** The settings for this time between two renewals of a node's Lease. They keep the proportions of the defaults. */
export const heartbeatsEvery = (interval_s: number = nodeLeaseRenewInterval_ms / 1000): Heartbeats => {
  const scaled = (limit: number): number => limit * interval_s * 1000 / nodeLeaseRenewInterval_ms
  return { nodeLeaseRenewInterval_ms: interval_s * 1000, nodeLeaseDuration_s: scaled(nodeLeaseDuration_s),
    nodeMonitorGracePeriod_ms: scaled(nodeMonitorGracePeriod_ms), lateHeartbeat_ms: scaled(lateHeartbeat_ms) }
}
