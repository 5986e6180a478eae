/**
 * A stable leader soon corrects what it finds wrong when it starts, even while faults continue elsewhere. Stable means
 * that it keeps its Lease, gets responses and keeps its watches. Invariant 72, and the step after 71.
 *
 * These properties make a successor finish its predecessor's work during faults, so a miss counts even if the node
 * recovers before they end. After a disturbance in the leader's term, liveness.ts takes over. Only marking a newly
 * observed node as reachable is then not required at all: monitorNodeHealth tries it once and drops the error.
 */
import type { Line } from "#model/events.ts"
import { nodeMonitorPeriod_ms } from "#model/limits.ts"
import type { Node } from "#model/objects/node.ts"
import {
  evictingKeys, readyOf, unmarkedPods, checkTaints
} from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { type History, isChange } from "#properties/history.ts"
import { request_ms, sync_ms } from "#properties/history/bounds.ts"
import type { Leader } from "#properties/history/processes.ts"
import type { Stored } from "#properties/history/store.ts"
import { about, always, type Invariants, type Property } from "#properties/property.ts"

/** The initial lists, two monitor passes and a sync. */
const corrected_ms = sync_ms + 2 * nodeMonitorPeriod_ms + sync_ms
/** A slower response or initial list is a disturbance. */
const slowResponse_ms = 5 * request_ms
const disturbances = ["elector.renewFailed", "elector.renewed", "request.outcomeUnknown", "request.unreached",
  "request.postponed", "retry.postponed", "nodeHealth.writeFailed"]
const disturbedLeader = { name: "leader-disturbed" }
/** The prefix of the node controller's work queue keys, followed by a node name. */
const queue = "node-lifecycle:"
const anyNode = ""

/** The requests of one leader's term. */
class Term {
  readonly leader: Leader
  hasFailed = false
  checked_ms: number
  /** By request in flight: when it was sent, and the Node that it writes, or `anyNode` for a pod status. */
  readonly inFlight = new Map<string, { readonly sent_ms: number; readonly node: string | undefined }>()
  readonly #rejected = new Set<string | undefined>()

  constructor(leader: Leader) {
    this.leader = leader
    this.checked_ms = leader.since_ms
  }

  onEvent({ at_ms, entity, event }: Line): void {
    if (event.type === "request.sent") {
      const isPodStatus = event.resource === "pods" && event.subresource === "status"
      this.inFlight.set(entity,
        { sent_ms: at_ms, node: event.resource === "nodes" ? event.key : isPodStatus ? anyNode : undefined })
    } else if (event.type === "request.answered") {
      const { node, sent_ms = at_ms } = this.inFlight.get(entity) ?? {}
      this.inFlight.delete(entity)
      if (event.code >= 400) this.#rejected.add(node)
      this.hasFailed ||= at_ms - sent_ms > slowResponse_ms
    } else if (disturbances.includes(event.type)) {
      // The retries of other controllers do not delay this one.
      if (event.type === "retry.postponed" && !entity.startsWith(queue)) return
      // A failure that the controller reports for a node counts only if its client saw a rejection.
      const node = event.type === "nodeHealth.writeFailed" ? entity
        : event.type === "retry.postponed" ? entity.slice(queue.length) : undefined
      this.hasFailed ||= node === undefined || this.#rejected.has(node) || this.#rejected.has(anyNode)
    }
  }
}

const wasInterrupted = ({ at_ms, informers, processes }: History, { actor, since_ms }: Leader): boolean =>
  processes.pausedUntil_ms(actor, at_ms) >= since_ms
  || ["nodes", "pods", "leases"].some((resource) => informers.outages(actor, resource).some(({ from_ms, to_ms }) =>
    Math.min(to_ms, at_ms) - from_ms > slowResponse_ms))

/** `wrong` describes what is wrong with a Node that has not changed during the term, or returns undefined. */
const underStableLeader = (
  id: string, says: string, invariants: Invariants, wrong: (node: Node, store: Stored) => string | undefined
): Property => always(id, says, invariants, (history) => {
  let term: Term | undefined
  return (line) => {
    const { actor, at_ms, event } = line
    const leader = history.processes.leaderOf("kube-controller-manager")
    if (leader === undefined) return undefined
    if (term?.leader !== leader) term = new Term(leader)
    if (actor === leader.actor) term.onEvent(line)
    // The remaining work may follow a response immediately.
    if (at_ms - term.checked_ms <= corrected_ms || (term.inFlight.size > 0 && !term.hasFailed)) return undefined
    const isFirst = term.checked_ms === leader.since_ms
    const isDisturbed = term.hasFailed || wasInterrupted(history, leader)
    term.checked_ms = isDisturbed ? Infinity : at_ms
    // Check the state before this event, which may be the correction.
    const store = isChange(event) ? history.at(event.revision - 1) : history.now
    const found = store.nodes.all().filter(({ metadata }) =>
      store.nodes.since(metadata.uid, () => false)!.at_ms < leader.since_ms)
    if (isDisturbed) return isFirst && found.length > 0 ? disturbedLeader : undefined
    for (const node of found) {
      const what = wrong(node, store)
      if (what === undefined) continue
      return about([node],
        `Node ${node.metadata.name} ${what}, although ${leader.actor} has led stably since ${leader.since_ms} ms`)
    }
    return isFirst ? found.length : undefined
  }
}, ["object.", "elector.acquired", "request.sent", "request.answered", ...disturbances], {
  renewals: "ticks",
  trust: { taken: "that it failed on a node, which ends the check for its term: a write of that Node or of a pod "
    + "status must have been rejected" }
})

export const stableLeader: ReadonlyArray<Property> = [
  underStableLeader("node-lifecycle.stable-leader-marks-pods-not-ready",
    "a stable leader marks the pods of an Unknown node not ready soon after it finds them", [], (node, store) =>
      unmarkedPods(store, node).map(({ metadata }) => `is Unknown, but its pod ${metadata.name} is still ready`)[0]),
  underStableLeader("node-lifecycle.stable-leader-syncs-taints",
    "a stable leader makes a node's taints match its conditions soon after it finds the node", [72], (node) =>
      readyOf(node) === "none" ? undefined : checkTaints(node)),
  // markNodeAsReachable runs for each newly observed node, which must then wait for a token again.
  underStableLeader("node-lifecycle.stable-leader-clears-taints",
    "a stable leader soon removes the NoExecute taints that a previous leader left on a node", [], (node) =>
      evictingKeys(node).length === 0 ? undefined
        : `still has the previous leader's taints ${evictingKeys(node).join(", ")}`)
]
