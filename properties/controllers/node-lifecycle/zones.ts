/** Computes from committed nodes how fast each zone's nodes may be tainted. */
import { unhealthyZoneNodes_min } from "#model/limits/controllers/node-lifecycle.ts"
import type { Line } from "#model/events.ts"
import { isCounted, readyOf, zoneOf } from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { committed, type History } from "#properties/history.ts"
import type { Stored } from "#properties/history/store.ts"

/** Tracks whether, and since when, each zone taints its nodes. None does if no zone has a ready node. */
export class Zones {
  readonly #limits: History["limits"]
  readonly #since_ms = new Map<string, number>()
  readonly #perNode_ms = new Map<string, number>()
  /** When a node last became ready after none was. Every node's grace period restarts then. */
  foundAgain_ms = -Infinity
  #areLost = false
  readonly #counted = new Map<string, { readonly at_ms: number; readonly ready: number; readonly notReady: number }>()
  /** The counts of each non-empty zone. `#nodes` has each node's contribution. */
  readonly #counts = new Map<string, { ready: number; notReady: number }>()
  readonly #nodes = new Map<string, { readonly zone: string; readonly isReady: boolean }>()

  constructor(limits: History["limits"]) {
    this.#limits = limits
  }

  #add(uid: string, zone: string, isReady: boolean, sign: 1 | -1): void {
    const count = this.#counts.get(zone) ?? { ready: 0, notReady: 0 }
    count[isReady ? "ready" : "notReady"] += sign
    if (count.ready + count.notReady === 0) this.#counts.delete(zone)
    else this.#counts.set(zone, count)
    if (sign === 1) this.#nodes.set(uid, { zone, isReady })
    else this.#nodes.delete(uid)
  }

  /** Call for each event for which `changesWhoIsReady` is true. */
  hear(line: Line, now: Stored): void {
    const change = committed(line, "nodes")!
    const { uid } = change.object.metadata
    const before = this.#nodes.get(uid)
    if (before !== undefined) this.#add(uid, before.zone, before.isReady, -1)
    if (change.type !== "object.deleted" && isCounted(change.object)) {
      this.#add(uid, zoneOf(now, change.object), readyOf(change.object) === "True", 1)
    }
    this.#judge(line.at_ms)
  }

  #judge(at_ms: number): void {
    const { largeClusterThreshold, nodeEvictionRate_per_s, secondaryNodeEvictionRate_per_s, unhealthyZoneThreshold } =
      this.#limits
    const areAllFull = [...this.#counts.values()].every(({ ready }) => ready === 0)
    if (this.#areLost && !areAllFull) this.foundAgain_ms = at_ms
    this.#areLost = areAllFull
    for (const zone of this.#since_ms.keys()) if (!this.#counts.has(zone)) this.#since_ms.delete(zone)
    for (const [zone, { ready, notReady }] of this.#counts) {
      const nodes = ready + notReady
      const counted = this.#counted.get(zone)
      if (counted?.ready !== ready || counted.notReady !== notReady) this.#counted.set(zone, { at_ms, ready, notReady })
      const isPartial = ready > 0 && notReady >= unhealthyZoneNodes_min && notReady / nodes >= unhealthyZoneThreshold
      const rate = !isPartial ? nodeEvictionRate_per_s
        : nodes > largeClusterThreshold ? secondaryNodeEvictionRate_per_s : 0
      if (areAllFull || rate === 0) this.#since_ms.delete(zone)
      else if (!this.#since_ms.has(zone)) this.#since_ms.set(zone, at_ms)
      if (rate > 0) this.#perNode_ms.set(zone, (notReady + 1) * 1000 / rate)
    }
  }

  /** Returns undefined if the zone does not taint nodes now. */
  since_ms(zone: string): number | undefined {
    return this.#since_ms.get(zone)
  }

  /** Since when the zone's counts of ready and unready nodes have been unchanged. */
  countedSince_ms(zone: string): number {
    return this.#counted.get(zone)?.at_ms ?? Infinity
  }

  /** The longest that a node waits for its token if the counts do not change. */
  wait_ms(zone: string): number {
    return this.#perNode_ms.get(zone) ?? 0
  }
}
