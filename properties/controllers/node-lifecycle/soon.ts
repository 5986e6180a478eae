/**
 * What the controller must do within seconds while the control plane is fault-free, whatever happens to the nodes.
 * liveness.ts requires the same after faults have ended.
 * Source: doNoScheduleTaintingPass, doNoExecuteTaintingPass, monitorNodeHealth; node_lifecycle_controller.go, v1.36.
 */
import { nodeStartupGracePeriod_ms } from "#model/limits/controllers/node-lifecycle.ts"
import { nodeMonitorGracePeriod_ms, nodeMonitorPeriod_ms } from "#model/limits.ts"
import type { Node } from "#model/objects/node.ts"
import { noExecuteTaints, toleratedSeconds } from "#model/objects/taints.ts"
import { isOver, isReady } from "#model/pod/phase.ts"
import {
  askedKeys, askedSince_ms, boundSince_ms, changesWhoIsReady, evictingKeys, hasSpokenSince, heartbeats_ms, queued_ms,
  readyOf, readySince_ms, runningTimer_ms, wrongTaints, zoneOf
} from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { Disturbance, disturbanceEvents } from "#properties/controllers/node-lifecycle/disturbance.ts"
import { Zones } from "#properties/controllers/node-lifecycle/zones.ts"
import type { Stored } from "#properties/history/store.ts"
import { always, type Invariants, type Property } from "#properties/property.ts"

/** Allows for one or two monitor periods and some sequential requests. */
const soon_ms = 2 * nodeMonitorPeriod_ms + 10_000 // ASSUMED

/** An action that is still due for a node, since when, and how long it may take. */
interface Owed {
  readonly what: string
  readonly since_ms: number
  readonly within_ms?: number
}
type Owes = (node: Node, now: Stored, zones: Zones) => Owed | undefined

const underCalm = (id: string, says: string, invariants: Invariants, owes: Owes): Property =>
  always(id, says, invariants, ({ holders, limits, now }) => {
    const disturbance = new Disturbance()
    const zones = new Zones(limits)
    let asked_ms = 0
    return (line) => {
      const { at_ms } = line
      disturbance.hear(line)
      if (changesWhoIsReady(line)) zones.hear(line, now)
      if (at_ms - asked_ms < nodeMonitorPeriod_ms || !disturbance.isOver(at_ms)) return undefined
      const leader = holders.of("kube-controller-manager", at_ms)
      if (leader === undefined) return undefined
      asked_ms = at_ms
      for (const node of now.nodes.all()) {
        const owed = owes(node, now, zones)
        if (owed === undefined) continue
        const since_ms = Math.max(owed.since_ms, leader.since_ms)
        const late_ms = at_ms - since_ms - (owed.within_ms ?? 0) - soon_ms
        if (late_ms > 0 && late_ms > queued_ms(now)) {
          return `${node.metadata.name} ${owed.what} at ${at_ms} ms, since ${since_ms} ms`
        }
      }
      return undefined
    }
  }, ["nodes.", "leases.updated", ...disturbanceEvents])

const silentNodesAreGivenUp = underCalm("node-lifecycle.silent-node-marked-promptly",
  "while no fault is active, a node without heartbeats is marked Unknown soon after the grace period", [71],
  (node, now, { foundAgain_ms }) => {
    const ready = readyOf(node)
    if (ready === "Unknown") return undefined
    const [heard_ms] = heartbeats_ms(now, node)
    return { what: `is ${ready} without heartbeats`, since_ms: Math.max(heard_ms, foundAgain_ms),
      within_ms: ready === "none" ? nodeStartupGracePeriod_ms : nodeMonitorGracePeriod_ms }
  })

const taintsMirrorConditions = underCalm("node-lifecycle.taints-synced-promptly",
  "while no fault is active, a node's taints soon match its conditions", [72], (node, now) => {
    const what = readyOf(node) === "none" ? undefined : wrongTaints(node)
    return what === undefined ? undefined : { what, since_ms: askedSince_ms(now, node) }
  })

/** Regardless of which client added the taint: markNodeAsReachable, SwapNodeControllerTaint. */
const wrongTaintsGo = underCalm("node-lifecycle.stale-taint-removed-promptly",
  "while no fault is active, a NoExecute taint that does not match the node's Ready condition is soon removed", [72],
  (node, { nodes }) => {
    const isWrong = (one: Node): boolean => evictingKeys(one).some((key) => !askedKeys(one).includes(key))
    return !isWrong(node) ? undefined
      : { what: `is ${readyOf(node)} and has ${evictingKeys(node).join(", ")}`,
        since_ms: nodes.since(node.metadata.uid, isWrong)?.at_ms ?? Infinity }
  })

const untoleratingPodsLeave = underCalm(
  "node-lifecycle.untolerated-taint-evicts-promptly",
  "while no fault is active, a pod that does not tolerate a NoExecute taint of its node is soon evicted", [76],
  (node, now) => {
    if (noExecuteTaints(node).length === 0) return undefined
    for (const pod of now.pods.by("node", node.metadata.name)) {
      const mustGo = (one: Node): boolean => toleratedSeconds(noExecuteTaints(one), pod.spec.tolerations) === 0
      if (pod.metadata.deletionTimestamp !== undefined || isOver(pod) || !mustGo(node)) continue
      const tainted_ms = now.nodes.since(node.metadata.uid, mustGo)?.at_ms ?? Infinity
      return { what: `has not evicted ${pod.metadata.name}`, within_ms: runningTimer_ms(now, node, pod),
        since_ms: Math.max(tainted_ms, boundSince_ms(now, pod)) }
    }
    return undefined
  })

const podsLoseReady = underCalm("node-lifecycle.pods-marked-not-ready-promptly",
  "while no fault is active, the pods of an Unknown node are soon marked not ready", [], (node, now) => {
    if (readyOf(node) !== "Unknown") return undefined
    const ready = now.pods.by("node", node.metadata.name).find((pod) => isReady(pod) && !hasSpokenSince(now, node, pod))
    return ready === undefined ? undefined
      : { what: `is Unknown, and its pod ${ready.metadata.name} is ready`, since_ms: readySince_ms(now, node) }
  })

/** The node waits for a rate limiter token. Exemptions: its zone's rate is 0, or no node in any zone is ready. */
const lostNodesAreTainted = underCalm("node-lifecycle.unready-node-tainted-promptly",
  "while no fault is active, a node that is not ready gets a NoExecute taint as soon as the rate limit allows",
  [73], (node, now, zones) => {
    const isLost = readyOf(node) === "False" || readyOf(node) === "Unknown"
    const zone = zoneOf(now, node)
    const evicting_ms = zones.since_ms(zone)
    if (!isLost || evicting_ms === undefined || evictingKeys(node).length > 0) return undefined
    const lacks_ms = now.nodes.since(node.metadata.uid, (a) => evictingKeys(a).length === 0)?.at_ms ?? Infinity
    return { what: "has no NoExecute taint", within_ms: zones.wait_ms(zone),
      since_ms: Math.max(readySince_ms(now, node), lacks_ms, evicting_ms, zones.countedSince_ms(zone)) }
  })

export const soon: ReadonlyArray<Property> = [
  silentNodesAreGivenUp, taintsMirrorConditions, wrongTaintsGo, podsLoseReady, lostNodesAreTainted,
  untoleratingPodsLeave
]
