/**
 * A stable leader soon corrects what it finds wrong when it starts, even while faults continue elsewhere. Stable means
 * that it keeps its Lease, gets responses and keeps its watches. Invariant 72, and the step after 71.
 *
 * liveness.ts requires the same of every leader in the core and healed phases. This file makes a successor finish its
 * predecessor's work during faults, so a miss counts even if the node recovers before they end.
 *
 * A disturbance ends these obligations for that term, and liveness.ts takes over. Only marking a newly observed node as
 * reachable is then not required at all: it is tried once, on the initial list, and its error is dropped
 * (monitorNodeHealth).
 */
import type { Line } from "#model/events.ts"
import { nodeMonitorPeriod_ms } from "#model/limits.ts"
import type { Node } from "#model/objects/node.ts"
import { isReady } from "#model/pod/phase.ts"
import {
  evictingKeys, hasSpokenSince, podReadySince_ms, readyOf, wrongTaints
} from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { isChange } from "#properties/history.ts"
import type { Stored } from "#properties/history/store.ts"
import { always, type Invariants, type Property } from "#properties/property.ts"

/** Allows for the initial lists, two monitor periods, a few requests, and some seconds for a slow network. */
const steady_ms = 2 * nodeMonitorPeriod_ms + 20_000 // ASSUMED
/** Longer than any response takes in a fault-free cluster. */
const slowAnswer_ms = 5_000 // ASSUMED

/** The events of the leader's own process that indicate a disturbance. */
const disturbances = ["elector.renewFailed", "elector.renewed", "request.outcomeUnknown", "request.unreached",
  "request.postponed", "reflector.failed", "reflector.expired", "reflector.watchEnded", "retry.postponed",
  "nodeHealth.writeFailed", "elector.lost", "elector.stopped"]
/** The prefix of the node controller's work queue keys, followed by a node name. */
const queue = "node-lifecycle:"
const anyNode = ""
/** The controller waits for these lists. A server that reads from a dead etcd member responds only once it notices. */
const needed: ReadonlySet<string> = new Set(["nodes", "pods", "leases"])
const processEnds = ["process.crashed", "process.stopped", "process.paused"]

/**
 * Tracks since when an undisturbed controller manager has been the leader. Its caches hold its initial lists and every
 * change since.
 */
class SteadyLeader {
  since_ms: number | undefined
  #leader: string | undefined
  /** By fault: the process whose watches are stalled. For an API server, that affects all its clients. */
  readonly #held = new Map<number, string>()
  readonly #sent_ms = new Map<string, number>()
  /** By in-flight request: the Node that it writes, or `anyNode` for a pod status. */
  readonly #writes = new Map<string, string>()
  /** The same, for rejected requests. */
  readonly #refused = new Set<string>()

  /** True while the leader waits for a response, which its remaining work may follow immediately. */
  get isWaiting(): boolean {
    return this.#sent_ms.size > 0
  }

  hear({ actor, at_ms, entity, event }: Line): void {
    switch (event.type) {
      case "elector.acquired":
        if (entity === "kube-controller-manager") this.#leads(actor, at_ms)
        return
      case "process.crashed":
      case "process.stopped":
      case "process.paused":
        if (event.process === this.#leader) this.since_ms = undefined
        return
      case "fault.injected":
        if (event.fault.type !== "watch.hold") return
        this.#held.set(event.fault.id, event.fault.process)
        if (this.#isBehind()) this.since_ms = undefined
        return
      case "fault.ended":
        this.#held.delete(event.fault.id)
        return
      default:
        if (actor !== this.#leader) return
        this.#noteRefusal(entity, event)
        if (!this.#isUnfounded(event.type, entity)) this.#does(event.type, entity, at_ms)
    }
  }

  #leads(actor: string, at_ms: number): void {
    this.#leader = actor
    this.since_ms = this.#isBehind() ? undefined : at_ms
    this.#sent_ms.clear()
    this.#writes.clear()
    this.#refused.clear()
  }

  #noteRefusal(request: string, event: Line["event"]): void {
    if (event.type === "request.sent") {
      if (event.resource === "nodes") this.#writes.set(request, event.key)
      else if (event.resource === "pods" && event.subresource === "status") this.#writes.set(request, anyNode)
    } else if (event.type === "request.answered") {
      const node = this.#writes.get(request)
      if (this.#writes.delete(request) && event.code >= 400) this.#refused.add(node!)
    }
  }
  /** True if the controller reports a failure for a node although its client saw no rejection. */
  #isUnfounded(type: string, entity: string): boolean {
    const node = type === "nodeHealth.writeFailed" ? entity
      : type === "retry.postponed" && entity.startsWith(queue) ? entity.slice(queue.length) : undefined
    return node !== undefined && !this.#refused.has(node) && !this.#refused.has(anyNode)
  }

  #isBehind(): boolean {
    return [...this.#held.values()].some((process) => process === this.#leader || process.startsWith("api-server/"))
  }

  #does(type: string, entity: string, at_ms: number): void {
    const isAsked = type === "request.sent" || (type === "reflector.listStarted" && needed.has(entity))
    if (isAsked) this.#sent_ms.set(entity, at_ms)
    else if (type === "request.answered" || type === "reflector.listed") {
      const sent_ms = this.#sent_ms.get(entity)
      this.#sent_ms.delete(entity)
      if (sent_ms !== undefined && at_ms - sent_ms > slowAnswer_ms) this.since_ms = undefined
    } else if (disturbances.includes(type)) this.since_ms = undefined
  }
}

/** Describes what is wrong with a node that has not changed since `since_ms`, or returns undefined. */
type Wrong = (node: Node, since_ms: number, store: Stored) => string | undefined

const underSteadyLeader = (
  id: string, says: string, invariants: Invariants, wrong: Wrong
): Property => always(id, says, invariants, (history) => {
  const leader = new SteadyLeader()
  let asked_ms = -Infinity
  return (line) => {
    const { at_ms, event } = line
    leader.hear(line)
    let what: string | undefined
    const since_ms = leader.since_ms
    // Check the state before this event, which may be the correction.
    if (since_ms !== undefined && !leader.isWaiting && at_ms - Math.max(since_ms, asked_ms) > steady_ms) {
      asked_ms = at_ms
      const store = isChange(event) ? history.at(event.revision - 1) : history.now
      for (const node of store.nodes.all()) {
        const changed = store.nodes.since(node.metadata.uid, () => false)
        if (changed === undefined || changed.at_ms >= since_ms) continue
        what ??= wrong(node, since_ms, store)
      }
    }
    return what === undefined ? undefined : `${what}, and its controller has led undisturbed since ${since_ms!} ms`
  }
}, ["object.", "elector.", ...processEnds, "fault.injected", "fault.ended", "request.sent", "request.answered",
  "reflector.listStarted", "reflector.listed", ...disturbances])

const podsOfUnknownNodes = underSteadyLeader(
  "node-lifecycle.stable-leader-marks-pods-not-ready",
  "a stable leader marks the pods of an Unknown node not ready soon after it finds them",
  [], (node, since_ms, store) => {
    if (readyOf(node) !== "Unknown") return undefined
    const { name } = node.metadata
    for (const pod of store.pods.by("node", name)) {
      if (isReady(pod) && podReadySince_ms(store, pod) < since_ms && !hasSpokenSince(store, node, pod)) {
        return `${pod.metadata.name} on ${name}, which is Unknown, is ready`
      }
    }
    return undefined
  })

const taintsMirrorConditions = underSteadyLeader(
  "node-lifecycle.stable-leader-syncs-taints",
  "a stable leader makes a node's taints match its conditions soon after it finds the node", [72], (node) => {
    const wrong = readyOf(node) === "none" ? undefined : wrongTaints(node)
    return wrong === undefined ? undefined : `${node.metadata.name} ${wrong}`
  })

/** markNodeAsReachable runs for each newly observed node, which must then wait for a token again. */
const strangersAreReachable = underSteadyLeader(
  "node-lifecycle.stable-leader-clears-taints",
  "a stable leader soon removes the NoExecute taints that a previous leader left on a node", [], (node) =>
    evictingKeys(node).length === 0 ? undefined
      : `${node.metadata.name} still has the previous leader's taints: ${evictingKeys(node).join(", ")}`)

export const steady: ReadonlyArray<Property> = [podsOfUnknownNodes, taintsMirrorConditions, strangersAreReachable]
