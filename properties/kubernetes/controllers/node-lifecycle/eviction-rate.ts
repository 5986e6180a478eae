/**
 * Nodes get their first NoExecute taint no faster than their zone's rate (invariant 73). This is checked on the
 * committed Nodes, across leaders.
 */
import { evictingKeys } from "#model/controllers/node-lifecycle/taints.ts"
import type { Line } from "#model/events.ts"
import { nodeEvictionRate_per_s } from "#model/limits/controllers/node-lifecycle.ts"
import { fastestClock } from "#model/limits/hardware.ts"
import type { Node } from "#model/objects/node.ts"
import { writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import {
  inFlight_ms, isCounted, isTaintedByController, labelledZone
} from "#properties/kubernetes/controllers/node-lifecycle/committed-nodes.ts"
import { Zones } from "#properties/kubernetes/controllers/node-lifecycle/zones.ts"
import { committed, type History } from "#properties/framework/history.ts"
import {
  always, needing, satisfied, type Property, type MonitorResult, sometimes
} from "#properties/framework/property.ts"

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
const writeInFlight = { name: "write-in-flight", aliasOf: "late-request", atMost_ms: inFlight_ms,
  reason: "A request that the controller sent with an earlier token can commit late, together with a later one." }

/** True once the leader has known of a full disruption for so long that no earlier write is in flight. */
const sustainsDisruption = ({ informers, processes }: History) => {
  const zones = new Zones()
  return (line: Line): boolean => {
    zones.onEvent(line)
    const leader = zones.isDisrupted ? processes.leaderOf("kube-controller-manager") : undefined
    const report = leader && informers.observed(leader.actor, "nodes", zones.disruption!.revision)
    return report !== undefined && line.at_ms - Math.max(report.at_ms, leader!.since_ms) >= inFlight_ms
  }
}

export const evictionRate: ReadonlyArray<Property> = [
  needing(["nodes", "processes", writersAndFaults], always("node-lifecycle.taint-rate-limited",
    "nodes get their first NoExecute taint no faster than their zone's eviction rate", [73], isRateLimited,
    ["nodes.", "elector.acquired", "process.started", "fault.injected"])),
  sometimes("node-lifecycle.full-disruption-sustained",
    "the node controller observes for two minutes that every zone is fully disrupted",
    sustainsDisruption, ["nodes.", "reflector.reported"])
]
