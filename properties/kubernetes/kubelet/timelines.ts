/** Immutable values by key, for parts of the history. Reads answer as of the current event. */
import { ValueHistory } from "#properties/framework/history/value-history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"

export class Timelines<T> {
  readonly #moment: Moment
  readonly #all = new Map<string, ValueHistory<T | undefined>>()
  readonly #changed = new Set<string>()

  constructor(moment: Moment) {
    this.#moment = moment
  }

  get(key: string): T | undefined {
    return this.#all.get(key)?.at(this.#moment)
  }
  set(key: string, value: T | undefined): void {
    if (!this.#all.has(key)) this.#all.set(key, new ValueHistory<T | undefined>(undefined))
    this.#all.get(key)!.set(this.#moment.seq, value)
    this.#changed.add(key)
  }
  /** Drops the values that no monitor can ask for any more. */
  settle(): void {
    for (const key of this.#changed) {
      const { newest } = this.#all.get(key)!
      if (newest === undefined) this.#all.delete(key)
      else this.#all.set(key, new ValueHistory<T | undefined>(newest))
    }
    this.#changed.clear()
  }
}
