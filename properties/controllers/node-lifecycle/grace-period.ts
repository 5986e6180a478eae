/**
 * Checks to within seconds how long a node may miss heartbeats while the control plane is fault-free.
 *
 * The controller checks each node every 5 s, and dates a new heartbeat from that check. When a node becomes ready after
 * every zone was disrupted, every node's grace period restarts (handleDisruption).
 * Source: monitorNodeHealth, tryUpdateNodeHealth; node_lifecycle_controller.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import { nodeStartupGracePeriod_ms } from "#model/limits/controllers/node-lifecycle.ts"
import type { Node } from "#model/objects/node.ts"
import { millisOf } from "#model/objects/time.ts"
import {
  heartbeats_ms, inZoneSince_ms, queued_ms, readyOf
} from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { Zones } from "#properties/controllers/node-lifecycle/zones.ts"
import { controlPlaneFault } from "#properties/exemptions.ts"
import { committed, type History } from "#properties/history.ts"
import { request_ms } from "#properties/history/bounds.ts"
import { disturbedUntil_ms, lastFault_ms } from "#properties/controllers/node-lifecycle/disturbances.ts"
import type { Stored } from "#properties/history/store.ts"
import { alsoKnownAs, always, satisfied, type Property, type MonitorResult } from "#properties/property.ts"

/** A watch event, a write and its retry. */
export const latency_ms = 3 * request_ms

/** Bounds how long a node has been silent from its controller's point of view. */
class Silence {
  readonly #history: History
  readonly #zones: Zones
  /** The end of the last full disruption, if the controller must have noticed that and restarted the grace periods. */
  #restarted_ms = -Infinity

  constructor(history: History) {
    this.#history = history
    this.#zones = new Zones(history)
  }

  onEvent(line: Line): void {
    const before = this.#zones.disrupted
    if (!this.#zones.onEvent(line) || this.#zones.disrupted === before) return
    const { at_ms, limits, now } = this.#history
    if (before === undefined) {
      if (!this.#hasRestarted) this.#restarted_ms = -Infinity
      return
    }
    // A newly added zone was never disrupted, and in that case no grace period restarts.
    const noticed_ms = at_ms - 2 * limits.nodeMonitorPeriod_ms - latency_ms
    const disturbed_ms = disturbedUntil_ms(this.#history)
    const wasNoticed = Math.max(before.at_ms, this.#leadsSince_ms ?? Infinity, disturbed_ms) < noticed_ms
      && now.nodes.all().every((node) => inZoneSince_ms(now, node) < noticed_ms)
    if (wasNoticed && now.nodes.all().some((node) => readyOf(node) === "True")) this.#restarted_ms = at_ms
  }

  /** True if a monitor pass has run since the full disruption ended. */
  get #hasRestarted(): boolean {
    return this.#history.at_ms - this.#restarted_ms > this.#history.limits.nodeMonitorPeriod_ms + latency_ms
  }
  get #leadsSince_ms(): number | undefined {
    return this.#history.holders.of("kube-controller-manager", this.#history.at_ms)?.since_ms
  }

  /** The shortest and longest time that the controller can have waited; undefined if a fault may have delayed it. */
  of(node: Node, store: Stored): { readonly least_ms: number; readonly most_ms: number } | undefined {
    const { at_ms, limits } = this.#history
    const leadsSince_ms = this.#leadsSince_ms
    const ended_ms = disturbedUntil_ms(this.#history)
    if (leadsSince_ms === undefined || at_ms - ended_ms < limits.nodeMonitorPeriod_ms + latency_ms) return undefined
    // A fast clock may have shortened the part of the silence that fell into the disturbance.
    if (ended_ms > -Infinity && !this.#history.faultFree.doClocksAgree) return undefined
    const [last_ms, before_ms] = heartbeats_ms(store, node)
    const throttled_ms = queued_ms(store)
    // The controller may not have observed a very recent heartbeat.
    const observed_ms = at_ms - last_ms < latency_ms + throttled_ms ? before_ms : last_ms
    const since_ms = Math.max(last_ms, leadsSince_ms, ended_ms, lastFault_ms(this.#history), this.#zones.recovered_ms)
    const hasRestarted = this.#hasRestarted && this.#restarted_ms > ended_ms
    return { most_ms: at_ms - Math.max(observed_ms, hasRestarted ? this.#restarted_ms : -Infinity),
      least_ms: at_ms - since_ms - limits.nodeMonitorPeriod_ms - throttled_ms }
  }
}

/** The age of a Node that never posted a status, by the timestamps that the controller compared; else 0. */
const ageWhenMarked_ms = (before: Node, { metadata, status }: Node): number => {
  const marked = status.conditions?.find(({ type }) => type === "Ready")?.lastTransitionTime
  return readyOf(before) !== "none" || typeof marked !== "string" ? 0
    : millisOf(marked) - millisOf(metadata.creationTimestamp)
}

const isMarkedOnTime = (history: History) => {
  const silence = new Silence(history)
  const check = (previous: Node, node: Node, revision: number): MonitorResult => {
    const { nodeMonitorGracePeriod_ms, nodeMonitorPeriod_ms } = history.limits
    const waited = silence.of(previous, history.at(revision - 1))
    if (waited === undefined) return controlPlaneFault
    const grace_ms = readyOf(previous) === "none" ? nodeStartupGracePeriod_ms : nodeMonitorGracePeriod_ms
    const isEarly = Math.max(waited.most_ms, ageWhenMarked_ms(previous, node)) < grace_ms
    const found = isEarly ? `at most ${waited.most_ms}`
      : waited.least_ms > grace_ms + nodeMonitorPeriod_ms + latency_ms ? `at least ${waited.least_ms}` : undefined
    return found === undefined ? satisfied
      : `Node ${node.metadata.name} was marked Unknown after ${found} ms without a heartbeat, expected ${grace_ms} ms`
  }
  return (line: Line): MonitorResult => {
    const change = committed(line, "nodes")
    const isMarked = change?.type === "object.updated" && readyOf(change.object) === "Unknown"
      && readyOf(change.previous) !== "Unknown"
    const result = isMarked ? check(change.previous, change.object, change.revision) : undefined
    silence.onEvent(line)
    return result
  }
}

const isLateWhenSilent = (history: History) => {
  const silence = new Silence(history)
  return (line: Line): MonitorResult => {
    silence.onEvent(line)
    const { actor, entity, event } = line
    if (event.type !== "nodeHealth.late" && event.type !== "nodeHealth.fresh") return undefined
    const node = history.now.nodes.named(entity)
    // The age of a Node that never posted a status depends on the offset between two wall clocks.
    if (node === undefined || (event.type === "nodeHealth.late" && readyOf(node) === "none")) return undefined
    const waited = silence.of(node, history.now)
    if (waited === undefined) return controlPlaneFault
    const isRight = event.type === "nodeHealth.fresh" ? waited.least_ms <= latency_ms
      : waited.most_ms >= Math.max(history.heartbeats.lateHeartbeat_ms, event.silent_ms ?? 0)
    return isRight ? satisfied
      : `${actor} reported ${event.type} for ${entity}, which was silent for ${waited.least_ms} to ${waited.most_ms} ms`
  }
}

export const gracePeriod: ReadonlyArray<Property> = [
  alsoKnownAs(["node-lifecycle.renewing-node-not-marked-unknown"], always("node-lifecycle.grace-period-respected",
    "a fault-free node controller marks a silent node Unknown after the grace period, neither earlier nor much later",
    [71], isMarkedOnTime, ["nodes.", "fault.injected"])),
  always("node-lifecycle.late-heartbeat-reported",
    "a fault-free node controller reports a late heartbeat exactly when the node has been silent long enough", [],
    isLateWhenSilent, ["nodes.", "fault.injected", "nodeHealth.late", "nodeHealth.fresh"], {
      trust: { taken: "that it reports late heartbeats: its chart requires that before Unknown, and a silent node "
        + "must be marked Unknown" }
    })
]
