/** The counts of each zone and the full disruptions, from the committed Nodes (ComputeZoneState, handleDisruption). */
import { readyOf } from "#model/controllers/node-lifecycle/taints.ts"
import type { Line } from "#model/events.ts"
import { unhealthyZoneNodes_min } from "#model/limits/controllers/node-lifecycle.ts"
import { isCounted, labelledZone } from "#properties/kubernetes/controllers/node-lifecycle/committed-nodes.ts"
import { committed } from "#properties/framework/history.ts"
import type { Period } from "#properties/framework/history/periods.ts"

export interface Counts {
  ready: number
  notReady: number
  changed_ms: number
  /** The most Nodes that the zone has had. */
  size_max: number
  /**
   * The fewest that it has had since too few were not ready for a partial disruption. A pass may have seen that size.
   */
  sizeAtDisruption_min: number
}

export class Zones {
  readonly #zones = new Map<string, Counts>()
  /** By uid: how each Node is counted. */
  readonly #nodes = new Map<string, { readonly zone: string; readonly count: "ready" | "notReady" }>()
  /** The last period in which no counted Node was ready, with the revision that began it. */
  disruption: (Period & { readonly revision: number }) | undefined
  /** When the last full disruption ended. Every node's grace period restarts then. */
  recovered_ms = -Infinity
  /** When a Node last joined a zone. */
  joined_ms = -Infinity

  get isDisrupted(): boolean {
    return this.disruption?.to_ms === Infinity
  }

  /** Undefined if the zone has no counted Node. */
  get(name: string): Readonly<Counts> | undefined {
    return this.#zones.get(name)
  }

  /** Returns true if the event changed the counts. Most changes of a Node are heartbeats. */
  onEvent(line: Line): boolean {
    const change = committed(line, "nodes")
    if (change === undefined) return false
    const { object: node, revision, type } = change
    const before = this.#nodes.get(node.metadata.uid)
    const readiness = readyOf(node) === "True" ? "ready" : "notReady"
    const count = type === "object.deleted" || !isCounted(node) ? undefined : readiness
    const zone = labelledZone(node)
    if (count === before?.count && (before === undefined || zone === before.zone)) return false
    if (count === undefined) this.#nodes.delete(node.metadata.uid)
    else {
      this.#nodes.set(node.metadata.uid, { zone, count })
      this.#add(zone, count, 1, line.at_ms)
      if (zone !== before?.zone) this.joined_ms = line.at_ms
    }
    if (before !== undefined) this.#add(before.zone, before.count, -1, line.at_ms)
    const isDisrupted = this.#zones.size > 0 && [...this.#zones.values()].every(({ ready }) => ready === 0)
    if (isDisrupted && !this.isDisrupted) this.disruption = { from_ms: line.at_ms, to_ms: Infinity, revision }
    if (!isDisrupted && this.isDisrupted) this.disruption!.to_ms = this.recovered_ms = line.at_ms
    return true
  }

  #add(name: string, count: "ready" | "notReady", nodes: number, at_ms: number): void {
    const zone = this.#zones.get(name) ?? {
      ready: 0,
      notReady: 0,
      changed_ms: at_ms,
      size_max: 0,
      sizeAtDisruption_min: Infinity
    }
    zone[count] += nodes
    zone.changed_ms = at_ms
    zone.size_max = Math.max(zone.size_max, zone.ready + zone.notReady)
    const mayBeDisrupted = zone.notReady >= unhealthyZoneNodes_min
    zone.sizeAtDisruption_min = mayBeDisrupted
      ? Math.min(zone.sizeAtDisruption_min, zone.ready + zone.notReady)
      : Infinity
    if (zone.ready + zone.notReady === 0) this.#zones.delete(name)
    else this.#zones.set(name, zone)
  }
}
