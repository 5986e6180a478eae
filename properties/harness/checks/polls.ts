/**
 * Polls the built-in deadlines whose monitors only list their open obligations. The polls run in every phase. They are
 * at events, so their results do not depend on the batches.
 */
import type { Line } from "#model/events.ts"
import type { History } from "#properties/framework/history.ts"
import type { Obligation } from "#properties/framework/property.ts"
import { onRunningClock } from "#properties/framework/property/deadline.ts"
import type { Monitor } from "#harness/checks/monitor.ts"

const poll_ms = 10_000 // ASSUMED: about the shortest of those deadlines.

/** Some events of a batch, by their indexes. Only the first `count` are valid. */
export interface Events {
  readonly indexes: ReadonlyArray<number>
  readonly count: number
}

export const isPolled = ({ missed, openings }: Monitor): boolean => openings !== undefined && missed === undefined

export class Polls {
  /** The indexes of the events of the current batch before which there is a poll. */
  #indexes: Array<number> = []
  #next_ms = poll_ms

  get isEmpty(): boolean {
    return this.#indexes.length === 0
  }

  beginBatch(): void {
    this.#indexes = []
  }

  note({ at_ms }: Line, index: number): void {
    if (at_ms < this.#next_ms) return
    this.#next_ms = at_ms + poll_ms
    this.#indexes.push(index)
  }

  /** Splits a monitor's events at the polls. The last part has no poll after it. */
  *split({ count, indexes }: Events): Generator<Events & { readonly poll?: number }> {
    let start = 0
    for (const poll of this.#indexes) {
      let end = start
      while (end < count && indexes[end]! < poll) end++
      yield { indexes: indexes.slice(start, end), count: end - start, poll }
      start = end
    }
    yield { indexes: indexes.slice(start, count), count: count - start }
  }
}

/** The monitor's obligations that have been open for long enough to be overdue, each on its running clock. */
export const oldObligations = ({ open, openings, property }: Monitor, history: History): ReadonlyArray<Obligation> => {
  const obligations = [...open()]
  openings!.record(obligations, history.at_ms)
  return obligations.flatMap((obligation) => {
    const since_ms = Math.max(obligation.since_ms, openings!.lastClosed_ms(obligation))
    if (history.at_ms - since_ms < obligation.within_ms) return []
    return onRunningClock(history, { ...obligation, since_ms }, property)
  })
}
