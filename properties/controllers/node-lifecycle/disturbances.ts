/**
 * Since when nothing has delayed the node controller. `ControlPlane` assumes the longest recovery after every fault.
 * This class reads the recovery from the leader's process and informers, and ignores faults on other resources.
 */
import type { Line } from "#model/events.ts"
import type { Fault } from "#model/events/faults.ts"
import type { History } from "#properties/history.ts"
import { request_ms, retried_ms, sync_ms } from "#properties/history/bounds.ts"
import { concernsControl, ControlPlane, isControl, momentary } from "#properties/history/control-plane.ts"
import { ValueHistory } from "#properties/history/value-history.ts"
import type { Moment } from "#properties/history/versioned.ts"

const watched = ["nodes", "pods", "leases"]

const isRelevant = (fault: Fault): boolean => {
  if (!concernsControl(fault)) return false
  // A link to a worker carries none of the controller's requests.
  if ("from" in fault) return [fault.from, fault.to].every((side) => [side].flat().some(isControl))
  if (fault.type !== "request.fail" && fault.type !== "watch.hold") return true
  // A controller manager starts no controller before all its informers have listed.
  if (fault.type === "request.fail" && (fault.verb === "list" || fault.verb === "watch")) return true
  return fault.resource === undefined || watched.includes(fault.resource.split("/")[0]!)
}

/** No event shows a read. If the fault can leave one without a response, the controller may wait for its timeout. */
const aftermath_ms = (fault: Fault): number => {
  if (fault.type === "watch.hold") return request_ms
  if (fault.type === "request.fail") return fault.outcome === "lost" ? retried_ms : sync_ms
  return "process" in fault && fault.process.startsWith("controller-manager/") ? request_ms : retried_ms
}

export class Disturbances {
  readonly hears = ["fault.injected", "fault.ended", "process.started", "process.crashed", "process.stopped"] as const
  readonly #moment: Moment
  readonly #history: History
  /** The ids of the active faults, and the names of the servers that are down. */
  readonly #active = new Set<number | string>()
  readonly #until_ms = new ValueHistory(-Infinity)
  #latest_ms = -Infinity

  constructor(moment: Moment, history: History) {
    this.#moment = moment
    this.#history = history
  }

  onEvent({ at_ms, event, seq }: Line): void {
    if (event.type === "fault.injected" || event.type === "fault.ended") {
      const { fault } = event
      if (!isRelevant(fault)) return
      if (event.type === "fault.ended") this.#active.delete(fault.id)
      else if (!momentary.has(fault.type)) this.#active.add(fault.id)
      this.#latest_ms = Math.max(this.#latest_ms, at_ms + aftermath_ms(fault))
    } else if ("process" in event && /^(etcd|api-server)\//.test(event.process)) {
      if (event.type !== "process.started") this.#active.add(event.process)
      else if (this.#active.delete(event.process)) this.#latest_ms = Math.max(this.#latest_ms, at_ms + retried_ms)
    }
    this.#until_ms.set(seq, this.#active.size > 0 ? Infinity : this.#latest_ms)
  }

  /** When the last fault ceased to delay the controller, however long ago. A grace period may outlast the recovery. */
  get lastFault_ms(): number {
    return this.#until_ms.at(this.#moment)
  }

  /** When the last disturbance ended. The result is later than the current time while one lasts. */
  get ended_ms(): number {
    const { at_ms, informers, processes } = this.#history
    if (this.#history.part(ControlPlane).isFaultFree(at_ms)) return -Infinity
    const leader = processes.leaderOf("kube-controller-manager")
    let ended_ms = Math.max(this.#until_ms.at(this.#moment), leader?.since_ms ?? Infinity)
    if (leader === undefined || ended_ms > at_ms) return Infinity
    for (const resource of watched) {
      if (informers.last(leader.actor, resource) === undefined) return Infinity
      for (const { from_ms, to_ms } of informers.outages(leader.actor, resource)) {
        if (Math.min(to_ms, at_ms) - from_ms > request_ms) ended_ms = Math.max(ended_ms, to_ms)
      }
    }
    return ended_ms
  }
}
