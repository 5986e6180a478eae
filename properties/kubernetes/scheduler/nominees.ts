/**
 * The nominations in each simulated scheduler's memory, as it records them. nominations.ts checks each update, so the
 * rules can read them instead of inferring them from the pods' statuses.
 */
import type { Line } from "#model/events.ts"
import { bindTimeout_ms } from "#model/limits/storage.ts"
import type { Part } from "#properties/framework/history.ts"
import type { Sync } from "#properties/framework/history/syncs.ts"
import { ValueHistory } from "#properties/framework/history/value-history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"

/** By the uid of a pod: its nominated node. */
export type Nominated = ReadonlyMap<string, string>

interface Cycle {
  readonly key: string
  readonly at_ms: number
  readonly nominated: Nominated
}

interface Process {
  /** The number of cycles that it has begun, which is the id of the latest cycle's sync. */
  begun: number
  /** The recent ones, by that id. */
  readonly cycles: Map<number, Cycle>
}

const none: Nominated = new Map()
/** A cycle writes for at most as long as its pod waits for volumes, unless a fault holds it up. */
export const remembered_ms = 2 * bindTimeout_ms

export class Nominees implements Part {
  readonly hears = [
    "schedulerProcess.started",
    "scheduling.began",
    "podNomination.began",
    "podNomination.ended"
  ] as const
  readonly #moment: Moment
  readonly #byActor = new Map<string, ValueHistory<Nominated>>()
  /** By "<actor> <incarnation>". */
  readonly #processes = new Map<string, Process>()
  readonly #current = new Map<string, Process>()

  constructor(moment: Moment) {
    this.#moment = moment
  }

  onEvent({ actor, at_ms, entity, event, seq }: Line): void {
    const nominated = this.#byActor.get(actor) ?? new ValueHistory(none)
    this.#byActor.set(actor, nominated)
    if (event.type === "schedulerProcess.started") {
      const process: Process = { begun: 0, cycles: new Map() }
      this.#processes.set(`${actor} ${event.incarnation}`, process)
      this.#current.set(actor, process)
      nominated.set(seq, none)
    } else if (event.type === "scheduling.began") {
      this.#noteCycle(actor, { key: event.pod, at_ms, nominated: nominated.newest })
    } else {
      const updated = new Map(nominated.newest)
      if (event.type === "podNomination.began") updated.set(entity, event.node)
      else updated.delete(entity)
      nominated.set(seq, updated)
    }
  }

  #noteCycle(actor: string, cycle: Cycle): void {
    const process = this.#current.get(actor)
    if (process === undefined) return
    process.cycles.set(++process.begun, cycle)
    for (const [id, { at_ms }] of process.cycles) {
      if (cycle.at_ms - at_ms < remembered_ms) break
      process.cycles.delete(id)
    }
  }

  /** Those of this scheduler as of the current event. */
  of(actor: string): Nominated {
    return this.#byActor.get(actor)?.at(this.#moment) ?? none
  }

  /** Those with which the cycle began. Undefined if the input lacks the scheduler's own events. */
  inCycle({ id, key, process }: Sync<unknown>): Nominated | undefined {
    const cycle = this.#processes.get(process)?.cycles.get(id)
    return cycle?.key === key ? cycle.nominated : undefined
  }
}
