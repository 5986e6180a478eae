/** Exemptions for a controller's write that may be based on state older than `lag_ms` (recent.ts). */
import { Iterable } from "effect"
import type { Line } from "#model/events.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { lag_ms } from "#properties/framework/specification/recent.ts"
import type { History } from "#properties/framework/history.ts"
import type { Exemption } from "#properties/framework/property.ts"

/** The recording does not show the object's recent past. */
const recordingBegan: Exemption = { name: "recording-began" }
/** A paused former leader may keep writing before it notices that it lost the Lease. */
export const leaderChange: Exemption = { name: "leader-change", aliasOf: "deposed-leader" }
/** etcd took longer than the allowed lag to commit the write. */
const slowCommit: Exemption = { name: "slow-commit" }
/** A controller manager was paused, or its informers had no watch or a stale cache. */
const informerOutage: Exemption = { name: "informer-outage" }

/** On resuming, such a process handles its pending requests, even if their sender or owner is gone. */
export const longestPause_ms = ({ able }: History, from_ms: number, to_ms: number): number =>
  able.longestPause_ms(["api-server", "controller-manager"], from_ms, to_ms)

/** For a controller that acts on timers. `reads` defaults to all informers. */
export const recentOutage = (
  { able, holders, at_ms: now_ms }: History, at_ms: number, reads?: ReadonlyArray<string>
): Exemption | undefined => {
  const holder = holders.of("kube-controller-manager", now_ms)
  if (holder?.isSuccessor === true && at_ms - holder.since_ms < requestTimeout_ms) return leaderChange
  return Iterable.some(able.outages("controller-manager", reads), ({ from_ms, to_ms }) =>
    Math.min(at_ms, to_ms) - from_ms > lag_ms && at_ms < to_ms + lag_ms) ? informerOutage : undefined
}

/** For a write that concerns the object with the uid `owner`, and that depends on no controller's cache. */
export const delayedWrite = (
  { origins }: History, line: Line, owner: string, within_ms = lag_ms
): Exemption | undefined => {
  if (line.at_ms - (origins.seen_ms(owner) ?? -Infinity) < within_ms) return recordingBegan
  return line.at_ms - origins.requestedAt_ms(line) > lag_ms ? slowCommit : undefined
}
