/**
 * How fast nodes get their first NoExecute taint: at their zone's rate (invariant 73), and not at all if every zone is
 * fully disrupted, since the control plane is then the likelier cause (74). Both are checked on the committed Nodes,
 * and do not rely on what the controller reports.
 */
import type { Line } from "#model/events.ts"
import { nodeEvictionRate_per_s } from "#model/limits/controllers/node-lifecycle.ts"
import { fastestClock } from "#model/limits/hardware.ts"
import type { Node } from "#model/objects/node.ts"
import { writersAndFaults } from "#properties/controller/decisions.ts"
import {
  evictingKeys, inFlight_ms, isCounted, isTaintedByController, labelledZone
} from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { Zones } from "#properties/controllers/node-lifecycle/zones.ts"
import { committed, type History } from "#properties/history.ts"
import { always, needing, satisfied, type Property, type MonitorResult, sometimes } from "#properties/property.ts"

/** The Node that gets its first NoExecute taint from the controller in this event, if any. */
const taintedBy = (line: Line): Node | undefined => {
  const change = committed(line, "nodes")
  return change?.type === "object.updated" && isTaintedByController(change.object)
    && evictingKeys(change.previous).length === 0 ? change.object : undefined
}

/**
 * A new leader, and a zone that had no nodes, start with a full bucket. During a control plane fault, writes in flight
 * may commit together. The zone chart checks the controller's decisions against the exact bucket.
 */
const isRateLimited = (history: History) => {
  const { now } = history
  const buckets = new Map<string, { tokens: number; at_ms: number }>()
  /** By uid: when the Node last changed its zone. */
  const moved_ms = new Map<string, number>()
  const hasCountedNode = (zone: string): boolean =>
    now.nodes.all().some((node) => isCounted(node) && labelledZone(node) === zone)
  return (line: Line): MonitorResult => {
    const { at_ms, entity, event } = line
    const isNewLeader = event.type === "elector.acquired" ? entity === "kube-controller-manager"
      : event.type === "process.started" && event.process.startsWith("controller-manager/")
        && history.processes.isUnelected(event.process)
    if (isNewLeader) {
      for (const bucket of buckets.values()) bucket.tokens = Math.max(bucket.tokens, 0) + 1
    }
    const change = committed(line, "nodes")
    if (change?.type === "object.updated" && labelledZone(change.previous) !== labelledZone(change.object)) {
      const former = labelledZone(change.previous)
      if (!hasCountedNode(former)) buckets.delete(former)
      moved_ms.set(entity, at_ms)
    }
    const node = change?.type === "object.deleted" ? change.object : taintedBy(line)
    if (node === undefined) return undefined
    const zone = labelledZone(node)
    // Kubernetes replaces the rate limiter of a zone without counted nodes in every monitor pass.
    if (!hasCountedNode(zone)) return void buckets.delete(zone)
    if (change?.type === "object.deleted") return undefined
    // The token may be one of the Node's former zone.
    if (at_ms - (moved_ms.get(entity) ?? -Infinity) < inFlight_ms) return writeInFlight
    const isFaultFree = history.able.hasRecovered("controller-manager")
    const burst = 1.05 + (isFaultFree ? 0 : nodeEvictionRate_per_s * inFlight_ms / 1000)
    const before = buckets.get(zone) ?? { tokens: burst, at_ms }
    const gained = (at_ms - before.at_ms) * fastestClock * nodeEvictionRate_per_s / 1000
    const tokens = Math.min(Math.max(burst, before.tokens), before.tokens + gained) - 1
    buckets.set(zone, { tokens, at_ms })
    return tokens >= 0 ? satisfied : !isFaultFree && tokens > -burst ? writeInFlight
      : `Node ${node.metadata.name} was tainted at ${at_ms} ms, when zone ${zone} was ${-tokens} tokens short`
  }
}
const writeInFlight = { name: "write-in-flight", atMost_ms: inFlight_ms }

/** Since when the leader has known of the full disruption, if that is so long that no earlier write is in flight. */
const knownSince_ms = (history: History, { disrupted }: Zones): number | undefined => {
  const { at_ms, informers, processes } = history
  const leader = processes.leaderOf("kube-controller-manager")
  const report = leader && disrupted && informers.observed(leader.actor, "nodes", disrupted.revision)
  if (report === undefined) return undefined
  const pauses = history.able.controlPlanePauses.filter(({ from_ms }) => from_ms <= at_ms)
  const since_ms = Math.max(report.at_ms, leader!.since_ms, ...pauses.map(({ to_ms }) => to_ms))
  return at_ms - since_ms >= inFlight_ms ? since_ms : undefined
}

/** A new leader may taint a node in its first pass, before it has computed the states of the zones. */
const spareDisruptedZones = (line: Line, history: History, { disrupted }: Zones): MonitorResult => {
  const leader = history.processes.leaderOf("kube-controller-manager")
  if (disrupted === undefined || leader === undefined) return undefined
  const since_ms = Math.max(disrupted.at_ms, leader.since_ms)
  const node = taintedBy(line)
  if (node === undefined || !isCounted(node)) return line.at_ms - since_ms < inFlight_ms ? undefined : satisfied
  const views = history.views.of(line, { decidedSince_ms: line.at_ms - inFlight_ms })
  return views.observedUntil_ms("nodes") < since_ms ? writeInFlight
    : `Node ${node.metadata.name} was tainted at ${line.at_ms} ms, `
      + `although no node has been ready since ${disrupted.at_ms} ms`
}

/** Calls `check` for each event with the zones before it, so that a node that becomes ready is still covered. */
const withZones = <T>(check: (line: Line, history: History, zones: Zones) => T) => (history: History) => {
  const zones = new Zones(history)
  return (line: Line): T => {
    const result = check(line, history, zones)
    zones.onEvent(line)
    return result
  }
}

export const evictionRate: ReadonlyArray<Property> = [
  needing(["nodes", "processes", writersAndFaults], always("node-lifecycle.taint-rate-limited",
    "nodes get their first NoExecute taint no faster than their zone's eviction rate", [73], isRateLimited,
    ["nodes.", "elector.acquired", "process.started", "fault.injected"])),
  needing(["nodes", "processes", writersAndFaults], always("node-lifecycle.no-taints-in-full-disruption",
    "the node controller taints no node once it has observed that every zone is fully disrupted", [74],
    withZones(spareDisruptedZones), ["nodes."])),
  sometimes("node-lifecycle.full-disruption-sustained",
    "the node controller observes for two minutes that every zone is fully disrupted",
    withZones((_, history, zones) => knownSince_ms(history, zones) !== undefined), ["nodes.", "reflector.reported"])
]
