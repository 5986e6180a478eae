/**
 * Checks to within seconds how long a node may miss heartbeats while the control plane is fault-free.
 *
 * The controller checks each node every 5 s, and dates a new heartbeat from that check. When a node becomes ready after
 * every zone was disrupted, every node's grace period restarts (handleDisruption).
 * Source: monitorNodeHealth, tryUpdateNodeHealth; node_lifecycle_controller.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import { lateHeartbeat_ms, nodeStartupGracePeriod_ms } from "#model/limits/controllers/node-lifecycle.ts"
import type { Node } from "#model/objects/node.ts"
import {
  changesWhoIsReady, heartbeats_ms, NodeCount, queued_ms, readyOf
} from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { Disturbance, disturbanceEvents } from "#properties/controllers/node-lifecycle/disturbance.ts"
import { committed, type History } from "#properties/history.ts"
import type { Holder } from "#properties/history/holders.ts"
import type { Stored } from "#properties/history/store.ts"
import { always, kept, type Property, type Said } from "#properties/property.ts"
import { millisOf } from "#model/objects/time.ts"

/** Allows for watch latency, a sync and its requests in a fault-free cluster. */
const asked_ms = 3_000 // ASSUMED

/** Bounds how long a node has been silent from its controller's point of view, where that can be determined. */
class Silence {
  readonly #history: History
  readonly #disturbance = new Disturbance()
  readonly #count = new NodeCount()
  /** Since when no node is ready. The next two fields: when that last ended, and when the controller surely noticed. */
  #lostAt_ms: number | undefined
  #foundAt_ms = -Infinity
  #noticedAt_ms = -Infinity

  constructor(history: History) {
    this.#history = history
  }

  hear(line: Line): void {
    this.#disturbance.hear(line)
    if (!changesWhoIsReady(line)) return
    const { at_ms } = line
    const { nodes } = this.#history.now
    this.#count.hear(line)
    const isLost = this.#count.ready === 0
    if (isLost && this.#count.all > 0) {
      if (this.#lostAt_ms === undefined && !this.#wasLookedAt(at_ms)) this.#noticedAt_ms = -Infinity
      this.#lostAt_ms ??= at_ms
    } else if (this.#lostAt_ms !== undefined) {
      this.#foundAt_ms = at_ms
      // A newly added zone was never disrupted, and in that case no grace period restarts.
      const before_ms = at_ms - 2 * this.#period_ms - asked_ms
      const wasNoticed = Math.max(this.#lostAt_ms, this.#leader(at_ms)?.since_ms ?? Infinity) < before_ms
        && nodes.all().every(({ metadata }) => nodes.first(metadata.uid)!.at_ms < before_ms)
      if (wasNoticed && !isLost) this.#noticedAt_ms = at_ms
      this.#lostAt_ms = undefined
    }
  }
  /** True if the controller has checked the nodes since one became ready again. */
  #wasLookedAt(at_ms: number): boolean {
    return at_ms - this.#noticedAt_ms > this.#period_ms + asked_ms
  }
  get #period_ms(): number {
    return this.#history.limits.nodeMonitorPeriod_ms
  }
  #leader(at_ms: number): Holder | undefined {
    return this.#history.holders.of("kube-controller-manager", at_ms)
  }

  /** The shortest and longest time that the controller can have waited; undefined if that is unknown. */
  of(node: Node, store: Stored, at_ms: number): { readonly least_ms: number; readonly most_ms: number } | undefined {
    const leader = this.#leader(at_ms)
    if (leader === undefined || !this.#disturbance.isOver(at_ms)) return undefined
    const [last_ms, before_ms] = heartbeats_ms(store, node)
    const waits_ms = queued_ms(store)
    // The controller may not have observed a very recent heartbeat.
    const heard_ms = at_ms - last_ms < asked_ms + waits_ms ? before_ms : last_ms
    const most_ms = at_ms - Math.max(heard_ms, this.#wasLookedAt(at_ms) ? this.#noticedAt_ms : -Infinity)
    const since_ms = Math.max(last_ms, leader.since_ms, this.#foundAt_ms)
    return { most_ms, least_ms: at_ms - since_ms - this.#period_ms - waits_ms }
  }
}

/** The age of a Node that never posted a status, by the timestamps that the controller compared; else 0. */
const ageWhenMarked_ms = (before: Node, { metadata, status }: Node): number => {
  const marked = status.conditions?.find(({ type }) => type === "Ready")?.lastTransitionTime
  return readyOf(before) !== "none" || typeof marked !== "string" ? 0
    : millisOf(marked) - millisOf(metadata.creationTimestamp)
}

const hears = ["nodes.", ...disturbanceEvents]

const isGivenUpInTime = (history: History): (line: Line) => Said => {
  const silence = new Silence(history)
  const { nodeMonitorGracePeriod_ms, nodeMonitorPeriod_ms } = history.limits
  return (line) => {
    const { at_ms } = line
    const change = committed(line, "nodes")
    const isUnknown = change?.type === "object.updated" && readyOf(change.object) === "Unknown"
      && readyOf(change.previous) !== "Unknown"
    const waited = isUnknown ? silence.of(change.previous, history.at(change.revision - 1), at_ms) : undefined
    silence.hear(line)
    if (!isUnknown || waited === undefined) return undefined
    const { name } = change.object.metadata
    const grace_ms = readyOf(change.previous) === "none" ? nodeStartupGracePeriod_ms : nodeMonitorGracePeriod_ms
    if (Math.max(waited.most_ms, ageWhenMarked_ms(change.previous, change.object)) < grace_ms) {
      return `${name} was marked Unknown too early at ${at_ms} ms: after ${waited.most_ms} ms, not ${grace_ms} ms`
    }
    return waited.least_ms <= grace_ms + nodeMonitorPeriod_ms + asked_ms ? kept
      : `${name} was marked Unknown too late at ${at_ms} ms: after ${waited.least_ms} ms, not ${grace_ms} ms`
  }
}

const isLateWhenSilent = (history: History): (line: Line) => Said => {
  const silence = new Silence(history)
  return (line) => {
    silence.hear(line)
    const { actor, at_ms, entity, event } = line
    if (event.type !== "nodeHealth.late" && event.type !== "nodeHealth.fresh") return undefined
    const node = history.now.nodes.named(entity)
    const waited = node === undefined ? undefined : silence.of(node, history.now, at_ms)
    if (waited === undefined) return undefined
    // The Node's age depends on the offset between two wall clocks.
    if (event.type === "nodeHealth.late" && readyOf(node!) === "none") return undefined
    const isRight = event.type === "nodeHealth.fresh" ? waited.least_ms <= asked_ms
      : waited.most_ms >= Math.max(lateHeartbeat_ms, event.silent_ms ?? 0)
    return isRight ? kept : `${actor} reported ${event.type} for ${entity}, silent for ${waited.most_ms} ms at most`
  }
}

export const patience: ReadonlyArray<Property> = [
  always("node-lifecycle.grace-period-respected",
    "a fault-free node controller marks a silent node Unknown after the grace period, neither earlier nor much later",
    [71], isGivenUpInTime, hears),
  always("node-lifecycle.late-heartbeat-reported",
    "a fault-free node controller reports a late heartbeat exactly when the node has been silent long enough", [],
    isLateWhenSilent, [...hears, "nodeHealth.late", "nodeHealth.fresh"])
]
