/** Each zone's disruption and eviction rate, computed from the committed Nodes (ComputeZoneState, handleDisruption). */
import type { Line } from "#model/events.ts"
import { unhealthyZoneNodes_min } from "#model/limits/controllers/node-lifecycle.ts"
import { isCounted, labelledZone, readyOf } from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { committed, type History } from "#properties/history.ts"

export interface Zone {
  ready: number
  notReady: number
  state: "normal" | "partial" | "full" | "stopped"
  /** Since when the zone has been tainting its nodes; undefined while its rate is 0. */
  evictingSince_ms: number | undefined
  /** When the counts last changed. */
  countedAt_ms: number
  /** The longest that a node waits for its token if the counts do not change. */
  wait_ms: number
}

export class Zones {
  readonly #history: History
  readonly #zones = new Map<string, Zone>()
  /** By uid: how each Node is counted. */
  readonly #nodes = new Map<string, { readonly zone: string; readonly count: "ready" | "notReady" }>()
  /** The change after which no counted Node was ready, while that lasts. */
  disrupted: { readonly at_ms: number; readonly revision: number } | undefined
  /** When the last full disruption ended. Every node's grace period restarts then. */
  recovered_ms = -Infinity

  constructor(history: History) {
    this.#history = history
  }

  /** Undefined if the zone has no counted Node. */
  get(name: string): Readonly<Zone> | undefined {
    return this.#zones.get(name)
  }

  /** Returns true if the event changed the counts. Most changes of a Node are heartbeats. */
  onEvent(line: Line): boolean {
    const change = committed(line, "nodes")
    if (change === undefined) return false
    const { object: node, revision, type } = change
    const before = this.#nodes.get(node.metadata.uid)
    const count = type === "object.deleted" || !isCounted(node) ? undefined
      : readyOf(node) === "True" ? "ready" : "notReady"
    const zone = labelledZone(node)
    if (count === before?.count && (before === undefined || zone === before.zone)) return false
    if (count === undefined) this.#nodes.delete(node.metadata.uid)
    else {
      this.#nodes.set(node.metadata.uid, { zone, count })
      this.#add(zone, count, 1)
    }
    if (before !== undefined) this.#add(before.zone, before.count, -1)
    this.#update(line.at_ms, revision)
    return true
  }

  #add(name: string, count: "ready" | "notReady", nodes: number): void {
    const zone = this.#zones.get(name)
      ?? { ready: 0, notReady: 0, state: "normal", evictingSince_ms: undefined, countedAt_ms: 0, wait_ms: 0 }
    zone.countedAt_ms = this.#history.at_ms
    zone[count] += nodes
    if (zone.ready + zone.notReady === 0) this.#zones.delete(name)
    else this.#zones.set(name, zone)
  }

  #update(at_ms: number, revision: number): void {
    const { limits } = this.#history
    const zones = [...this.#zones.values()]
    const areAllFull = zones.length > 0 && zones.every(({ ready }) => ready === 0)
    if (this.disrupted !== undefined && !areAllFull) this.recovered_ms = at_ms
    this.disrupted = areAllFull ? this.disrupted ?? { at_ms, revision } : undefined
    for (const zone of zones) {
      const { notReady, ready } = zone
      const nodes = ready + notReady
      const isPartial = notReady >= unhealthyZoneNodes_min && notReady / nodes >= limits.unhealthyZoneThreshold
      zone.state = areAllFull ? "stopped" : ready === 0 ? "full" : isPartial ? "partial" : "normal"
      const rate_per_s = areAllFull ? 0 : zone.state !== "partial" ? limits.nodeEvictionRate_per_s
        : nodes > limits.largeClusterThreshold ? limits.secondaryNodeEvictionRate_per_s : 0
      zone.evictingSince_ms = rate_per_s === 0 ? undefined : zone.evictingSince_ms ?? at_ms
      zone.wait_ms = (notReady + 1) * 1000 / rate_per_s
    }
  }
}
