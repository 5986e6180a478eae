/** Divides --minutes between the search, the shrinking of what it has found, and the writing of the report. */
import type { Tally } from "#harness/modes/controller/trials/tally.ts"

/** ASSUMED: the time in which the trace and the page of one finding are written. */
const finding_ms = 1_500
/** Each of the two later parts gets at most this share of the limit. */
const share_max = 0.25
const look_ms = 100

export class TimeLimit {
  readonly #search = new AbortController()
  readonly #trials = new AbortController()
  readonly #limit_ms: number
  readonly #shrink_ms: number
  readonly #tally: Tally
  readonly #timer: NodeJS.Timeout

  constructor(limit_ms: number, shrink_ms: number, tally: Tally) {
    this.#limit_ms = limit_ms
    this.#shrink_ms = shrink_ms
    this.#tally = tally
    this.#timer = setInterval(() => this.#look(), look_ms).unref()
    this.#look()
  }

  get endOfSearch(): AbortSignal {
    return this.#search.signal
  }

  get endOfTrials(): AbortSignal {
    return this.#trials.signal
  }

  /** Until the end of all trials. */
  get left_ms(): number {
    const report_ms = Math.min(finding_ms * this.#tally.sightings.size, share_max * this.#limit_ms)
    return this.#limit_ms - report_ms - this.#tally.elapsed_ms
  }

  close(): void {
    clearInterval(this.#timer)
  }

  #look(): void {
    const mustShrink = [...this.#tally.sightings.values()].some(({ before }) => before === undefined)
    const shrink_ms = mustShrink ? Math.min(this.#shrink_ms + 10 * finding_ms, share_max * this.#limit_ms) : 0
    if (this.left_ms <= shrink_ms) this.#search.abort()
    if (this.left_ms <= 0) this.#trials.abort()
  }
}
