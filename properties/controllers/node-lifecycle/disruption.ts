/**
 * Invariant 74: if every zone is fully disrupted, the control plane itself is the likelier cause, so no node is
 * tainted. The check derives the disruption from committed nodes, and the controller's knowledge of it from its
 * informer's revision; it does not rely on the controller reporting that it stopped. Another property (75) checks that
 * no pod is evicted from an untainted node.
 */
import type { Line } from "#model/events.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import {
  changesWhoIsReady, evictingKeys, isCounted, isTaintedByController, NodeCount
} from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { committed, type History } from "#properties/history.ts"
import { always, type Property, sometimes } from "#properties/property.ts"

/** Allows for the 5 s monitor period, an abandoned request that is still in flight, and some retries. */
const inFlight_ms = 2 * requestTimeout_ms
const election = "kube-controller-manager"

/** Tracks since when no node has been ready, and when each process observed that. */
class Disruption {
  readonly #history: History
  readonly #count = new NodeCount()
  #lostAt: number | undefined
  readonly #known_ms = new Map<string, number>()
  /** A paused process may resume a request that it began earlier. */
  #resumed_ms = -Infinity

  constructor(history: History) {
    this.#history = history
  }

  hear(line: Line): void {
    const { actor, at_ms, event } = line
    if (changesWhoIsReady(line)) {
      this.#count.hear(line)
      const isLost = this.#count.all > 0 && this.#count.ready === 0
      if (!isLost) this.#lostAt = undefined
      if (!isLost) this.#known_ms.clear()
      else this.#lostAt ??= committed(line, "nodes")!.revision
    } else if (event.type === "process.crashed" || event.type === "process.stopped") {
      this.#known_ms.delete(event.process)
    } else if (event.type === "process.resumed") this.#resumed_ms = at_ms
    else if ((event.type === "reflector.listed" || event.type === "reflector.reported") && event.resource === "nodes") {
      const isShown = this.#lostAt !== undefined && event.resourceVersion >= this.#lostAt
      if (isShown && !this.#known_ms.has(actor)) this.#known_ms.set(actor, at_ms)
    }
  }

  /** Since when the leader has known, if that is long enough that no earlier write can be in flight. */
  knownSince_ms(at_ms: number): number | undefined {
    const leader = this.#history.processes.leaderOf(election)
    const known_ms = leader === undefined ? undefined : this.#known_ms.get(leader.actor)
    if (known_ms === undefined) return undefined
    const since_ms = Math.max(known_ms, leader!.since_ms, this.#resumed_ms)
    return at_ms - since_ms >= inFlight_ms ? since_ms : undefined
  }
}
const heard = ["nodes.", "reflector.listed", "reflector.reported", "process.crashed", "process.stopped",
  "process.resumed"]

const taintsNoNode = (history: History): (line: Line) => string | undefined => {
  const disruption = new Disruption(history)
  return (line) => {
    // Use the state before this event: a node that becomes ready must not be tainted either.
    const since_ms = disruption.knownSince_ms(line.at_ms)
    disruption.hear(line)
    const change = committed(line, "nodes")
    if (since_ms === undefined || change?.type !== "object.updated" || !isCounted(change.object)) return undefined
    return !isTaintedByController(change.object) || evictingKeys(change.previous).length > 0 ? undefined
      : `${change.object.metadata.name} is tainted at ${line.at_ms} ms; its controller knew since ${since_ms} ms ` +
        "that no node is ready"
  }
}

export const disruption: ReadonlyArray<Property> = [
  always("node-lifecycle.no-taints-in-full-disruption",
    "the node controller taints no node once it has observed that every zone is fully disrupted",
    [74], taintsNoNode, heard),
  sometimes("node-lifecycle.full-disruption-sustained",
    "the node controller observes for two minutes that every zone is fully disrupted", (history) => {
      const lost = new Disruption(history)
      return (line) => {
        lost.hear(line)
        return lost.knownSince_ms(line.at_ms) !== undefined
      }
    }, heard)
]
