/** Bounds shrinking by simulated events and not by the clock, so that a busy machine gives the same counterexample. */
import { withTimeLimit } from "#harness/processes/signals.ts"

/** ASSUMED: the events that one core simulates and checks in a millisecond. */
const events_per_ms = 12
/** An event of a cluster with thousands of pods takes much longer, so the clock still ends the work at this factor. */
const slowdown_max = 5

export class Work {
  /** Aborts when the work is done, or with the given signal. */
  readonly signal: AbortSignal
  readonly #done = new AbortController()
  readonly #events_max: number
  #events = 0

  /** `budget_ms` is the time that the work usually takes. */
  constructor(budget_ms: number, signal: AbortSignal) {
    this.#events_max = budget_ms * events_per_ms
    this.signal = AbortSignal.any([withTimeLimit(signal, slowdown_max * budget_ms), this.#done.signal])
  }

  /** Must receive each event of each run. */
  readonly listen = (): void => {
    if (++this.#events >= this.#events_max) this.#done.abort()
  }

  /** From 0 to 1. */
  get share(): number {
    return Math.min(1, this.#events / this.#events_max)
  }
}
