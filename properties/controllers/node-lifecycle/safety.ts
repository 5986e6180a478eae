/** Safety: what the node controller must never do. Invariants 71-75, checked on the committed history. */
import { Iterable } from "effect"
import { keyOf } from "#model/kinds.ts"
import { nodeEvictionRate_per_s } from "#model/limits/controllers/node-lifecycle.ts"
import { nodeLeaseRenewInterval_ms, requestTimeout_ms } from "#model/limits.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { noExecuteTaints, toleratedSeconds } from "#model/objects/taints.ts"
import { recentOutage, WriteOrigins } from "#properties/controller/staleness.ts"
import {
  type Episode, episodeOf, evictingKeys, hasDisruptionTarget, heartbeats_ms, isCounted, isTaintedByController,
  labelledZone, readyOf
} from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { disruption } from "#properties/controllers/node-lifecycle/disruption.ts"
import { Disturbance, disturbanceEvents } from "#properties/controllers/node-lifecycle/disturbance.ts"
import { committed } from "#properties/history.ts"
import type { Stored } from "#properties/history/store.ts"
import { always, kept, needing, type Property } from "#properties/property.ts"

/** An abandoned request may still take effect. Allows for its timeout on a slow clock, and some retries. */
const inFlight_ms = 2 * requestTimeout_ms
/** The highest valid clock rate, relative to simulated time. */
const fastestClock = 1.2

/**
 * Exemption: the controller did not observe the heartbeats. The history does not show that, so the check applies only
 * after the control plane has been fault-free for minutes.
 */
const livingNodesAreKept = always("node-lifecycle.renewing-node-not-marked-unknown",
  "a fault-free control plane does not mark a node Unknown while the node sends heartbeats", [71], (history) => {
    const disturbance = new Disturbance()
    return (line) => {
      disturbance.hear(line)
      const change = committed(line, "nodes")
      if (change?.type !== "object.updated") return undefined
      const { object: node, previous, revision } = change
      if (readyOf(previous) === "Unknown" || readyOf(node) !== "Unknown") return undefined
      const { at_ms } = line
      // An in-flight write may still mark a node that has just resumed its heartbeats.
      const [last_ms, before_ms] = heartbeats_ms(history.at(revision - 1), previous)
      const renews = at_ms - last_ms < 2 * nodeLeaseRenewInterval_ms &&
        at_ms - before_ms < 4 * nodeLeaseRenewInterval_ms
      return renews && disturbance.isOver(at_ms)
        ? `${node.metadata.name} became Unknown at ${at_ms} ms, ${at_ms - last_ms} ms after its last heartbeat`
        : undefined
    }
  }, ["nodes.updated", ...disturbanceEvents])

/** A node may have both between the two writes of a swap, which adds one before it removes the other. */
const taintsExclude = always("node-lifecycle.no-execute-taints-exclusive",
  "no single write gives a node both the not-ready and the unreachable NoExecute taint", [72], () =>
    (line) => {
      const change = committed(line, "nodes")
      if (change?.type !== "object.updated" || evictingKeys(change.object).length === 0) return undefined
      if (evictingKeys(change.object).length === 1) return kept
      return evictingKeys(change.previous).length > 0 ? kept
        : `${change.key} got both NoExecute taints in one write at revision ${change.revision}`
    }, ["nodes.updated"])

interface Budget {
  tokens: number
  at_ms: number
}
/**
 * Exemptions: swaps; the full token bucket of a new leader, or of a zone that had no nodes; and in-flight writes that
 * commit together during a control plane fault. The zone chart checks the controller's decisions against the exact
 * bucket.
 */
const firstTaintsAreLimited = always("node-lifecycle.taint-rate-limited",
  "nodes get their first NoExecute taint no faster than their zone's eviction rate", [73], ({ now }) => {
    const disturbance = new Disturbance()
    const zones = new Map<string, Budget>()
    const burst = (at_ms: number): number =>
      1.05 + (disturbance.isOver(at_ms) ? 0 : nodeEvictionRate_per_s * inFlight_ms / 1000)
    return (line) => {
      disturbance.hear(line)
      const { event, at_ms } = line
      if (event.type === "elector.acquired" && line.entity === "kube-controller-manager") {
        for (const budget of zones.values()) budget.tokens = Math.max(budget.tokens, 0) + 1
      }
      const change = committed(line, "nodes")
      if (change === undefined) return undefined
      const node = change.object
      const zone = labelledZone(node)
      if (change.type === "object.deleted" && now.nodes.all().every((one) => labelledZone(one) !== zone)) {
        zones.delete(zone)
      }
      if (change.type !== "object.updated") return undefined
      if (!isTaintedByController(node) || evictingKeys(change.previous).length > 0) return undefined
      // Kubernetes replaces the rate limiter of a zone without counted nodes in every monitor pass.
      if (!now.nodes.all().some((one) => isCounted(one) && labelledZone(one) === zone)) return undefined
      let budget = zones.get(zone)
      if (budget === undefined) zones.set(zone, budget = { tokens: burst(at_ms), at_ms })
      const gained = (at_ms - budget.at_ms) * fastestClock * nodeEvictionRate_per_s / 1000
      budget.tokens = Math.min(Math.max(burst(at_ms), budget.tokens), budget.tokens + gained) - 1
      budget.at_ms = at_ms
      return budget.tokens >= 0 || !disturbance.isOver(at_ms) && budget.tokens > -burst(at_ms) ? undefined
        : `${node.metadata.name} is tainted at ${at_ms} ms; zone ${zone} was ${-budget.tokens} tokens short`
    }
  }, ["nodes.", "elector.acquired", ...disturbanceEvents])

/** The shortest toleration of the pod for any taint of the episode; undefined means forever. */
const granted_s = ({ taints }: Episode, { spec }: Pod): number | undefined => {
  let shortest: number | undefined
  for (const taint of taints) {
    const seconds = toleratedSeconds([taint], spec.tolerations)
    if (seconds !== undefined) shortest = Math.min(shortest ?? seconds, seconds)
  }
  return shortest
}

const isSuccessor = ({ pods }: Stored, { metadata }: Pod): boolean => {
  for (const { object } of pods.history(keyOf({ metadata }))) {
    if (object !== undefined && object.metadata.uid !== metadata.uid) return true
  }
  return false
}

/** Since when the node has had no taint that limits the pod's stay; undefined if it has one. */
const mayStaySince_ms = ({ nodes }: Stored, node: Node, { spec }: Pod): number | undefined => {
  const mayStay = (one: Node): boolean => toleratedSeconds(noExecuteTaints(one), spec.tolerations) === undefined
  return mayStay(node) ? nodes.since(node.metadata.uid, (a, b) => mayStay(a) === mayStay(b))?.at_ms : undefined
}

/**
 * Exemptions: an untolerated taint evicts at once; the eviction was in flight when the taint was removed, or the
 * controller had not observed the removal; the pod was created under the name of one that was being evicted (Kubernetes
 * deletes by name).
 */
const longest_s = 3_000 // ASSUMED: the history retains one hour.
const tolerationsAreKept = needing(["pods", "nodes", "leases", "times"], always(
  "node-lifecycle.no-eviction-before-toleration-expires",
  "no pod is evicted for a taint before its tolerationSeconds have passed", [75], (history) => {
    const { now } = history
    history.part(WriteOrigins)
    return (line) => {
      const { at_ms } = line
      const change = committed(line, "pods")
      if (change?.type !== "object.updated") return undefined
      const { key, object: pod, previous } = change
      if (!hasDisruptionTarget(pod) || hasDisruptionTarget(previous)) return undefined
      const made_ms = now.pods.first(pod.metadata.uid)?.at_ms
      const node = now.nodes.named(pod.spec.nodeName ?? "")
      if (made_ms === undefined || node === undefined) return undefined
      if (at_ms - made_ms < inFlight_ms && isSuccessor(now, pod)) return undefined
      const episode = episodeOf(now, node)
      const { taintedSince_ms, untaintedSince_ms } = episode
      const stays_ms = episode.taints.length === 0 ? untaintedSince_ms : mayStaySince_ms(now, node, pod)
      if (stays_ms !== undefined && at_ms - stays_ms >= inFlight_ms) {
        return recentOutage(history, at_ms) !== undefined ? undefined
          : `${key} is evicted at ${at_ms} ms, but has tolerated ${node.metadata.name} since ${stays_ms} ms`
      }
      if (episode.taints.length === 0) return kept
      const seconds = granted_s(episode, pod)
      // A check that runs for days does not retain that much history.
      if (seconds !== undefined && seconds > longest_s) return undefined
      if (seconds === undefined) {
        // The pod may recently have been subject to eviction, from this Node or an earlier one with its name.
        const { name, uid } = node.metadata
        const isNews = stays_ms !== now.nodes.first(uid)?.at_ms
          || Iterable.some(now.nodes.history(name), ({ object }) =>
            object !== undefined && object.metadata.uid !== uid)
        return isNews ? kept : `${key} is evicted at ${at_ms} ms and tolerates its node's taints for ever`
      }
      const isOver = (at_ms - taintedSince_ms) * fastestClock >= seconds * 1000
      if (isOver || at_ms - untaintedSince_ms < inFlight_ms) return kept
      // A paused API server may have delayed a write that was meant for an earlier taint.
      return recentOutage(history, at_ms) !== undefined ? undefined
        : `${key} tolerates ${seconds} s and is evicted at ${at_ms} ms from a node tainted since ${taintedSince_ms} ms`
    }
  }, ["pods.updated"]))

export const safety: ReadonlyArray<Property> = [
  livingNodesAreKept, taintsExclude, firstTaintsAreLimited, tolerationsAreKept, ...disruption
]
