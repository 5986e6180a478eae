/** Liveness: what eventually happens to a dead node and its pods, and to a live one. Invariants 71, 72, 76. */
import type { Line } from "#model/events.ts"
import { nodeLeaseRenewInterval_ms } from "#model/limits.ts"
import { slowestClock } from "#model/limits/hardware.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { noExecuteTaints, notReadyKey, toleratedSeconds, unreachableKey } from "#model/objects/taints.ts"
import { isOver, isReady } from "#model/pod/phase.ts"
import {
  askedKeys, askedSince_ms, boundSince_ms, changesWhoIsReady, evictingKeys, hasSpokenSince, heartbeats_ms, readyOf,
  readySince_ms, runningTimer_ms, wrongTaints, zoneOf
} from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { Zones } from "#properties/controllers/node-lifecycle/zones.ts"
import { committed, type History } from "#properties/history.ts"
import { expiredRelist_ms } from "#properties/history/bounds.ts"
import type { Holder } from "#properties/history/holders.ts"
import { onceShown } from "#properties/history/informed.ts"
import type { Stored } from "#properties/history/store.ts"
import { processOf } from "#properties/leader-election/clocks.ts"
import {
  leadsTo, type LeadsTo, needing, type Invariants, type Obligation, type Property
} from "#properties/property.ts"

/** Allows for requests, conflicts and a reconnect, in addition to the periods. ASSUMED. */
const slack_ms = 60_000

/** The history, and the current leader. A new leader restarts its timers. */
class View {
  readonly now: Stored
  readonly zones: Zones
  readonly limits: History["limits"]
  readonly #holders: History["holders"]
  now_ms = 0

  constructor({ holders, limits, now }: History) {
    this.now = now
    this.limits = limits
    this.zones = new Zones(limits)
    this.#holders = holders
  }

  hear(line: Line): void {
    this.now_ms = line.at_ms
    if (changesWhoIsReady(line)) this.zones.hear(line, this.now)
  }
  get leader(): Holder | undefined {
    return this.#holders.of("kube-controller-manager", this.now_ms)
  }
}
/** Unrelated events still advance the clock. */
const hears = ["object.", "phase.began"]
const ofNodes = ["nodes", "leases", "times"] as const

/** Set `inCore` if part of the cluster suffices for the property, and its bound is shorter than the core phase. */
const holds = (
  id: string, says: string, invariants: Invariants,
  concerns: (line: Line) => boolean, open: (view: View, leads_ms: number) => Iterable<Obligation>, inCore?: true
): LeadsTo =>
  needing([...ofNodes, "pods"], leadsTo(id, says, invariants, (history) => {
    const view = new View(history)
    return {
      line: (line) => {
        view.hear(line)
        return concerns(line) ? 1 : 0
      },
      open: function*() {
        const { leader } = view
        if (leader === undefined) return
        for (const owed of open(view, leader.since_ms)) yield { ...owed, by: processOf(leader.identity) }
      }
    }
  }, hears, inCore))

/** Matches a change of a node's Ready condition to one of these statuses. */
const becomes = (...to: ReadonlyArray<string>) => (line: Line): boolean => {
  const change = committed(line, "nodes")
  return change?.type === "object.updated" && to.includes(readyOf(change.object))
    && readyOf(change.previous) !== readyOf(change.object)
}

const silentNodes = holds("node-lifecycle.silent-node-marked-unknown",
  "a node without heartbeats is eventually marked Unknown", [71], becomes("Unknown"), function*(view, leads_ms) {
    const { nodeMonitorGracePeriod_ms, nodeMonitorPeriod_ms } = view.limits
    const within_ms = (nodeMonitorGracePeriod_ms + 2 * nodeMonitorPeriod_ms) / slowestClock + slack_ms
    for (const node of view.now.nodes.all()) {
      const ready = readyOf(node)
      if (ready === "Unknown" || ready === "none") continue
      const [heartbeatAt_ms] = heartbeats_ms(view.now, node)
      if (view.now_ms - heartbeatAt_ms < 3 * nodeLeaseRenewInterval_ms) continue
      // When a full disruption of every zone ends, every node's grace period restarts.
      const since_ms = Math.max(heartbeatAt_ms, leads_ms, view.zones.since_ms(zoneOf(view.now, node)) ?? 0)
      yield { entity: node.metadata.name, since_ms, within_ms }
    }
  }, true)
/** The grace period starts when the controller observes the node's last heartbeat. */
const silentNodesAreGivenUp = { ...silentNodes, make: onceShown(["nodes", "leases"], silentNodes.make) }

const podsOfUnknownNodes = holds("node-lifecycle.unknown-node-pods-not-ready",
  "the pods of an Unknown node are eventually marked not ready", [], becomes("Unknown"), function*({ now }, leads_ms) {
    for (const node of now.nodes.all()) {
      if (readyOf(node) !== "Unknown") continue
      const { name } = node.metadata
      for (const pod of now.pods.by("node", name)) {
        if (!isReady(pod) || hasSpokenSince(now, node, pod)) continue
        const since_ms = Math.max(readySince_ms(now, node), leads_ms)
        yield { entity: `${pod.metadata.name} on ${name}`, since_ms, within_ms: slack_ms + expiredRelist_ms }
      }
    }
  }, true)

const taintsMirrorConditions = holds("node-lifecycle.taints-match-conditions",
  "a node's taints eventually match its conditions", [72],
  becomes("True", "False", "Unknown"), function*({ now }, leads_ms) {
    for (const node of now.nodes.all()) {
      const ready = readyOf(node)
      if (ready === "none") continue
      const asked = askedKeys(node)
      if (wrongTaints(node) === undefined && evictingKeys(node).every((key) => asked.includes(key))) continue
      const since_ms = Math.max(askedSince_ms(now, node), leads_ms)
      yield { entity: `${node.metadata.name}, which is ${ready}`, since_ms, within_ms: slack_ms + expiredRelist_ms }
    }
  }, true)

/** The seconds that the pod tolerates a not-ready or unreachable node, whichever is longer; undefined means forever. */
const grantedOnDeadNode_s = ({ spec }: Pod): number | undefined => {
  const granted = [notReadyKey, unreachableKey].map((key) =>
    toleratedSeconds([{ key, effect: "NoExecute" }], spec.tolerations))
  return granted.includes(undefined) ? undefined : Math.max(...granted as Array<number>)
}

/** Exemptions: the zone's eviction rate is 0, every zone is disrupted, or the pod tolerates the taint forever. */
const podsOfDeadNodesLeave = holds(
  "node-lifecycle.expired-toleration-evicts",
  "a pod on a node that stays not ready is eventually evicted after its tolerations expire", [76],
  becomes("False", "Unknown"), function*({ limits: { nodeMonitorPeriod_ms }, now, zones }, leads_ms) {
    for (const node of now.nodes.all()) {
      const ready = readyOf(node)
      if (ready !== "False" && ready !== "Unknown") continue
      const { name } = node.metadata
      const zone = zoneOf(now, node)
      const evicting_ms = zones.since_ms(zone)
      if (evicting_ms === undefined) continue
      for (const pod of now.pods.by("node", name)) {
        const seconds = grantedOnDeadNode_s(pod)
        if (seconds === undefined || pod.metadata.deletionTimestamp !== undefined || isOver(pod)) continue
        yield {
          entity: `${pod.metadata.name} on ${name}`,
          since_ms: Math.max(readySince_ms(now, node), boundSince_ms(now, pod), evicting_ms, leads_ms),
          within_ms: (nodeMonitorPeriod_ms + zones.wait_ms(zone) + seconds * 1000) / slowestClock + slack_ms
            + expiredRelist_ms
        }
      }
    }
  })

/** Applies to a taint from any client, even on a healthy node. */
const untoleratingPodsLeave = holds(
  "node-lifecycle.untolerated-taint-evicts",
  "a pod that does not tolerate a NoExecute taint of its node is eventually evicted", [76], (line) => {
    const change = committed(line, "nodes")
    return change?.type === "object.updated" && noExecuteTaints(change.object).length > 0
      && noExecuteTaints(change.previous).length === 0
  }, function*({ now }, leads_ms) {
    for (const node of now.nodes.all()) {
      if (noExecuteTaints(node).length === 0) continue
      const { name, uid } = node.metadata
      for (const pod of now.pods.by("node", name)) {
        const mustGo = (one: Node): boolean => toleratedSeconds(noExecuteTaints(one), pod.spec.tolerations) === 0
        if (pod.metadata.deletionTimestamp !== undefined || isOver(pod) || !mustGo(node)) continue
        const tainted_ms = now.nodes.since(uid, (a, b) => mustGo(a) === mustGo(b))?.at_ms ?? -Infinity
        yield {
          entity: `${pod.metadata.name} on ${name}`, since_ms: Math.max(tainted_ms, boundSince_ms(now, pod), leads_ms),
          within_ms: runningTimer_ms(now, node, pod) / slowestClock + slack_ms + expiredRelist_ms
        }
      }
    }
  })

export const liveness: ReadonlyArray<Property> = [
  needing(ofNodes, silentNodesAreGivenUp), podsOfUnknownNodes, needing(ofNodes, taintsMirrorConditions),
  podsOfDeadNodesLeave, untoleratingPodsLeave
]
