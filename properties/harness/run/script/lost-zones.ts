/**
 * Keeps a lost zone without nodes, although the autoscaler asks for new ones there.
 * Deviates: Such a machine starts, and loses power as soon as its Node has the zone's label.
 */
import type { Line } from "#model/events.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import { committed } from "#properties/framework/history.ts"
import type { FaultBody } from "#harness/run/script/faults.ts"

export class LostZones {
  /** When the loss of each zone ends. */
  readonly #ends_ms = new Map<string, number>()
  readonly #knownNodes = new Set<string>()

  /** Returns the fault for a node that this event has added to a lost zone. `state` has received the event. */
  onEvent(line: Line, state: ApplicationState): FaultBody | undefined {
    const { at_ms, event } = line
    const step = event.type === "step.began" ? event.step : undefined
    if (step?.type === "loseZone") this.#ends_ms.set(step.zone, at_ms + (step.for_ms ?? Infinity))
    if (step?.type === "heal" || event.type === "phase.began") this.#ends_ms.clear()

    const machine = committed(line, "nodes")?.object.metadata.name
    if (machine === undefined || this.#knownNodes.has(machine)) return undefined
    const zone = state.zoneOf(machine)
    if (zone === undefined) return undefined
    this.#knownNodes.add(machine)
    const duration_ms = Math.floor((this.#ends_ms.get(zone) ?? 0) - at_ms)
    if (duration_ms <= 0) return undefined
    return { type: "machine.powerLoss", machine, ...(duration_ms < Infinity && { duration_ms }) }
  }
}
