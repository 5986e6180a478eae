/** The rates of the machines' clocks, by the processes that run on them. */
import type { Line } from "#model/events.ts"
import type { Moment } from "#properties/history/versioned.ts"

export class Clocks {
  readonly hears = ["process.started", "machine.clockRateChanged"] as const
  readonly #moment: Moment
  readonly #machines = new Map<string, string>()
  /** By machine, oldest first. */
  readonly #changes = new Map<string, Array<{ readonly seq: number; readonly at_ms: number; readonly rate: number }>>()

  constructor(moment: Moment) {
    this.#moment = moment
  }

  onEvent({ actor, at_ms, event, seq }: Line): void {
    if (event.type === "process.started") this.#machines.set(event.process, actor)
    else if (event.type === "machine.clockRateChanged") {
      this.#changes.set(actor, [...this.#changes.get(actor) ?? [], { seq, at_ms, rate: event.rate }])
    }
  }

  /** The lowest and highest rate of the process's clock between that time and the current event. */
  ratesSince(process: string, since_ms: number): { readonly min: number; readonly max: number } {
    let [min, max] = [1, 1]
    for (const { at_ms, rate, seq } of this.#changes.get(this.#machines.get(process) ?? "") ?? []) {
      if (seq > this.#moment.seq) break
      min = at_ms < since_ms ? rate : Math.min(min, rate)
      max = at_ms < since_ms ? rate : Math.max(max, rate)
    }
    return { min, max }
  }
}
