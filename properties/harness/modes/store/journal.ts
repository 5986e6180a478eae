/** What the clients of one run share: the clock, the history, and the signal that ends the run. */
import type { Entry } from "#properties/kubernetes/etcd/store/history.ts"

/** Unwinds the clients of a run that has ended early. */
export class RunEnded extends Error {}

type Untimed<One> = One extends Entry ? Omit<One, "at_ms"> : never

export class Journal {
  readonly entries: Array<Entry> = []
  /** Why the run ended early, unless its history shows a violation that explains it. */
  undecided: string | undefined
  readonly #ended = new AbortController()
  readonly #began_ms = performance.now()
  readonly #counts = new Map<string, number>()
  #last_us = 0

  get ended(): AbortSignal {
    return this.#ended.signal
  }

  /** Each call returns a later time. */
  now_ms(): number {
    this.#last_us = Math.max(this.#last_us + 1, Math.round((performance.now() - this.#began_ms) * 1_000))
    return this.#last_us / 1_000
  }

  add<const One extends Untimed<Entry>>(untimed: One): One & { readonly at_ms: number } {
    const entry = { at_ms: this.now_ms(), ...untimed }
    this.entries.push(entry as Entry)
    return entry
  }

  /** Appends a number that no earlier name with this stem has. */
  name(stem: string): string {
    this.#counts.set(stem, (this.#counts.get(stem) ?? 0) + 1)
    return `${stem}${this.#counts.get(stem)}`
  }

  end(undecided?: string): void {
    if (this.ended.aborted) return
    this.undecided = undecided
    this.#ended.abort(new RunEnded())
  }
}
