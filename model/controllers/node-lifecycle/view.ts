/** What the node lifecycle controller decides on for one Node, and what it writes. */
import { nodeStartupGracePeriod_ms, unhealthyZoneNodes_min } from "#model/limits/controllers/node-lifecycle.ts"
import { readyOf } from "#model/controllers/node-lifecycle/taints.ts"
import type { Node, Taint } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"

export interface Zone {
  readonly ready: number
  readonly notReady: number
  readonly isClusterDisrupted: boolean
  readonly since_ms: number
  readonly sizeAtDisruption?: number
}

export interface Settings {
  readonly nodeMonitorGracePeriod_ms: number
  readonly nodeEvictionRate_per_s: number
  readonly secondaryNodeEvictionRate_per_s: number
  readonly largeClusterThreshold: number
  readonly unhealthyZoneThreshold: number
}

export interface View {
  readonly node: Node
  readonly stored: Node
  readonly silentSince_ms?: number | undefined
  readonly zone?: Zone | undefined
  readonly isToBeCleared: boolean
  readonly podsToMark: ReadonlyArray<string>
  readonly settings: Settings
  readonly now_ms: number
}

export interface UnknownMarking {
  readonly type: "node.markedUnknown"
  readonly status: Node["status"]
}
export interface TaintsWrite {
  readonly type: "taints.written"
  readonly taints: ReadonlyArray<Taint>
}
export interface PodMarking {
  readonly type: "pod.markedNotReady"
  readonly before: NonNullable<Pod["status"]["conditions"]>
  readonly after: NonNullable<Pod["status"]["conditions"]>
}
export type Write = UnknownMarking | TaintsWrite | PodMarking

export const gracePeriod_ms = ({ node, settings }: View): number =>
  readyOf(node) === "none" ? nodeStartupGracePeriod_ms : settings.nodeMonitorGracePeriod_ms

/**
 * The rate is set only when the zone changes its state, so a zone that has grown since then keeps its rate.
 */
export const rate_per_s = ({ settings, zone }: View): number => {
  if (zone === undefined) return settings.nodeEvictionRate_per_s
  if (zone.isClusterDisrupted) return 0
  const size = zone.ready + zone.notReady
  const isPartlyDisrupted =
    zone.ready > 0 && zone.notReady >= unhealthyZoneNodes_min && zone.notReady / size >= settings.unhealthyZoneThreshold
  if (!isPartlyDisrupted) return settings.nodeEvictionRate_per_s
  const sizeThen = zone.sizeAtDisruption ?? size
  return sizeThen > settings.largeClusterThreshold ? settings.secondaryNodeEvictionRate_per_s : 0
}
