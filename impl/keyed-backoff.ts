/** Exponential back-off by key: the delay doubles up to a cap and resets after a quiet period. It reads no clock. */
import { nextBackoff_ms } from "#impl/backoff.ts"

interface Entry {
  readonly delay_ms: number
  readonly updated_ms: number
}

export class BackOff {
  readonly #first_ms: number
  readonly #max_ms: number
  /** An event that comes more than this long after the last update resets the back-off. */
  readonly #reset_ms: number
  readonly #entries = new Map<string, Entry>()

  constructor(first_ms: number, max_ms: number, reset_ms: number) {
    this.#first_ms = first_ms
    this.#max_ms = max_ms
    this.#reset_ms = reset_ms
  }

  /** The delay for an event at `event_ms`, counted from that event; 0 for none. */
  delay_ms(key: string, event_ms: number): number {
    const entry = this.#entries.get(key)
    return entry === undefined || event_ms - entry.updated_ms > this.#reset_ms ? 0 : entry.delay_ms
  }
  /** When the last failure was recorded. */
  updated_ms(key: string): number {
    return this.#entries.get(key)?.updated_ms ?? 0
  }
  /** Records a failure and returns the new delay. */
  next(key: string, event_ms: number, now_ms: number): number {
    const before_ms = this.delay_ms(key, event_ms)
    const delay_ms = before_ms === 0 ? this.#first_ms : nextBackoff_ms(before_ms, this.#max_ms)
    this.#entries.set(key, { delay_ms, updated_ms: now_ms })
    return delay_ms
  }
  forget(key: string): void {
    this.#entries.delete(key)
  }
}
