/**
 * node-lifecycle/zone-evictor: adds a node's first NoExecute taint, rate-limited per zone by the zone's disruption, and
 * stops when all zones are fully disrupted. Spec: model/controllers/node-lifecycle.ts.
 *
 * Kubernetes polls the rate limiter ten times a second; here a timer waits for the next token.
 */
import { Effect } from "effect"
import { type Health, zoneKeyOf } from "#impl/controllers/node-lifecycle/health.ts"
import { reasonOf } from "#impl/client/errors.ts"
import type { NodeWriter } from "#impl/controllers/node-lifecycle/node-writer.ts"
import { evictingKeyOf, evictingTaint } from "#impl/controllers/node-lifecycle/taints.ts"
import type { TraceEvents } from "#impl/controllers/node-lifecycle/trace-events.ts"
import { disruptionOf, rateOf, Zone } from "#impl/controllers/node-lifecycle/zones.ts"
import { limitOf } from "#impl/limits.ts"
import type { Mailbox, Process } from "#impl/ports.ts"
import { nodeEvictionRate_per_s } from "#model/limits/controllers/node-lifecycle.ts"
import type { Node } from "#model/objects/node.ts"

const longestWait_ms = 1000 / nodeEvictionRate_per_s

/** The evictor's callbacks into the controller. */
export interface Host {
  /** Runs the effect as a sync with this key, on the informer caches of that moment. */
  readonly inSync: <A, E>(key: string, effect: Effect.Effect<A, E>) => Effect.Effect<A, E>
  readonly adopt: (health: Health, node: Node) => void
  readonly reconsider: (health: Health) => void
  /** Removes the NoExecute taints of all nodes, and empties the zones' queues. */
  readonly clearAll: () => void
  /** Restarts the grace period of every node. */
  readonly resetGracePeriods: (now_ms: number) => void
}
/** The numbers of ready and not ready nodes of a zone in one monitor pass. */
export interface Count {
  ready: number
  notReady: number
}

export class ZoneEvictor {
  readonly #zones = new Map<string, Zone>()
  readonly #process: Process["Service"]
  readonly #writer: NodeWriter
  readonly #events: TraceEvents
  readonly #host: Host
  /** Zones whose next token is due. */
  readonly #dueZones: Mailbox<Zone>

  constructor(process: Process["Service"], writer: NodeWriter, events: TraceEvents, host: Host) {
    this.#process = process
    this.#writer = writer
    this.#events = events
    this.#host = host
    this.#dueZones = process.mailbox<Zone>()
  }

  zoneOf(health: Health): Zone {
    let zone = this.#zones.get(health.zone)
    if (zone === undefined) {
      this.#zones.set(health.zone, zone = new Zone(health.zone, this.#process.monotonic_ms()))
      this.#events.zone(zone, { type: "zone.seen" }, "initial")
    }
    return zone
  }

  nodeSeen(health: Health): void {
    this.zoneOf(health).nodes += 1
  }

  nodeGone(health: Health): void {
    this.clear(health, "gone")
    this.#leave(this.zoneOf(health))
  }

  /**
   * Moves the node to the zone that its labels name now.
   * Deviates: A relabelled node that waits for its taint leaves its former zone's queue. Kubernetes keeps it in both.
   * (row node-monitor-races)
   */
  followLabels(health: Health): void {
    const name = zoneKeyOf(health.node)
    if (name === health.zone) return
    const former = this.zoneOf(health)
    const wasQueued = former.queue.delete(health)
    this.#leave(former)
    health.zone = name
    this.nodeSeen(health)
    if (!wasQueued) return
    const zone = this.zoneOf(health)
    zone.queue.add(health)
    this.#arm(zone)
  }

  #leave(zone: Zone): void {
    zone.nodes -= 1
    if (zone.nodes > 0) return
    this.#zones.delete(zone.name)
    this.#events.zoneGone(zone)
  }

  /** Queues a node that lacks its NoExecute taint, which another client may have removed (markNodeForTainting). */
  enqueue(health: Health): void {
    if (health.taint === "queued") return
    const zone = this.zoneOf(health)
    zone.queue.add(health)
    this.#events.cleared(health, "removed")
    this.#events.queued(health)
    this.#arm(zone)
  }

  /** Dequeues the node and records that it has no NoExecute taint. */
  clear(health: Health, reason: "ready" | "seen" | "gone" | "disruption" | "removed"): void {
    this.#zones.get(health.zone)?.queue.delete(health)
    this.#events.cleared(health, reason)
  }

  /** handleDisruption. If all zones are fully disrupted, the fault is more likely in the control plane. */
  handleDisruption(counts: ReadonlyMap<Zone, Count>, now_ms: number): void {
    const next = [...counts].map(([zone, { ready, notReady }]) =>
      ({ zone, ready, notReady, disruption: disruptionOf(ready, notReady, limitOf(this.#process)) }))
    // A zone whose nodes are all excluded does not count for the full disruption, and always taints at the normal rate.
    const counted = next.filter(({ ready, notReady }) => ready + notReady > 0)
    const allAreFull = counted.every(({ disruption }) => disruption === "full")
    const wereStopped = counted.every(({ zone }) => zone.state === "stopped")
    if (allAreFull && !wereStopped) this.#stop(counted, now_ms)
    if (wereStopped && !allAreFull) this.#host.resetGracePeriods(now_ms)
    for (const { zone, ready, notReady, disruption } of next) {
      if (zone.state === disruption || (allAreFull && disruption === "full")) continue
      zone.bucket.swap(rateOf(disruption, ready + notReady, limitOf(this.#process)), now_ms)
      this.#events.zone(zone, { type: "zone.changed", to: disruption, ready, notReady }, disruption)
      this.#arm(zone)
    }
  }

  #stop(zones: ReadonlyArray<{ readonly zone: Zone; readonly notReady: number }>, now_ms: number): void {
    for (const { zone, notReady } of zones) {
      // A new zone that is also fully disrupted triggers the stop again.
      if (zone.state === "stopped") continue
      zone.bucket.swap(0, now_ms)
      this.#events.zone(zone, { type: "zone.evictionsStopped", notReady }, "stopped")
    }
    this.#host.clearAll()
  }

  #arm(zone: Zone): void {
    if (zone.isArmed || zone.head === undefined) return
    const wait_ms = zone.bucket.wait_ms(this.#process.monotonic_ms())
    if (wait_ms === undefined) return
    zone.isArmed = true
    // Cap the wait, since the zone's rate may change in the meantime.
    this.#process.after(Math.min(wait_ms, longestWait_ms), () => this.#dueZones.send(zone))
  }

  /** Taints one node at a time across all zones, as in Kubernetes. */
  readonly run: Effect.Effect<never> = Effect.gen({ self: this }, function*() {
    for (;;) {
      const zone = yield* this.#dueZones.take
      const health = zone.head
      if (health !== undefined && zone.bucket.tryTake(this.#process.monotonic_ms())) {
        this.#events.zone(zone, { type: "zone.tokenTaken", node: health.name }, zone.state)
        yield* this.#host.inSync(`zone-tainter:${health.name}`, this.#addTaint(zone, health))
      }
      zone.isArmed = false
      this.#arm(zone)
    }
  })

  #addTaint(zone: Zone, health: Health) {
    const added = Effect.gen({ self: this }, function*() {
      const key = evictingKeyOf(health.ready)
      if (key === undefined) return this.clear(health, "ready")
      const node = yield* this.#writer.changeTaints(health.node, { add: [evictingTaint(key)], remove: [] })
      this.#zones.get(health.zone)?.queue.delete(health)
      this.#host.adopt(health, node)
      this.#events.tainted(health, "nodeTaint.added", key)
      this.#host.reconsider(health)
    })
    return Effect.catch(added, (error) => Effect.sync(() => {
      zone.requeue(health)
      this.#events.health(health, { type: "nodeHealth.writeFailed", reason: reasonOf(error) })
    }))
  }
}
