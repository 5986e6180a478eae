/** What the sources of one search share: its workers, its results, its time, and the end that a violation may bring. */
import type { Broken } from "#harness/checks/violation.ts"
import { withTimeLimit } from "#harness/processes/signals.ts"
import type { Play } from "#harness/processes/task-workers.ts"
import type { Limits, Reaction } from "#harness/search/loop.ts"
import type { Results } from "#harness/search/results.ts"
import type { Ran } from "#harness/search/tally.ts"
import type { Finished, Played, Trial } from "#harness/search/trial.ts"

export interface SessionOptions extends Limits {
  readonly play: Play<Trial, Played>
  /** Plays a trial in this process, so that no worker has to start (default: `play`). */
  readonly playHere?: Play<Trial, Played>
  readonly results: Results
  /** The wall time that is left. */
  readonly limit_ms?: number | undefined
  /** The ids of the properties that need no run, because something else has refuted them. */
  readonly refuted?: Iterable<string> | undefined
  /** True of a violation after which no run is wanted. */
  readonly endsAt?: ((broken: Broken) => boolean) | undefined
  /** Called after each run. */
  readonly onRun?: ((ran: Ran, finished: Finished) => void) | undefined
}

export class Session implements Limits {
  readonly jobs: number
  /** Aborts at the time limit too. */
  readonly signal: AbortSignal
  readonly play: Play<Trial, Played>
  readonly playHere: Play<Trial, Played>
  readonly results: Results
  /** The ids of the violated properties. */
  readonly refuted: Set<string>
  readonly #options: SessionOptions
  /** True after a violation that ends the search. */
  hasEnded = false

  constructor(options: SessionOptions) {
    this.#options = options
    this.jobs = options.jobs
    this.signal = withTimeLimit(options.signal, options.limit_ms ?? Infinity)
    this.play = options.play
    this.playHere = options.playHere ?? options.play
    this.results = options.results
    this.refuted = new Set(options.refuted)
  }

  get isOver(): boolean {
    return this.hasEnded || this.signal.aborted
  }

  get isOutOfTime(): boolean {
    return this.signal.aborted && !this.#options.signal.aborted
  }

  /** Returns "end" if no further run is wanted. */
  add(ran: Ran, finished: Finished): Reaction | undefined {
    const { broken } = ran
    this.results.add(ran, finished)
    this.#options.onRun?.(ran, finished)
    if (broken === undefined) return undefined
    this.refuted.add(broken.thrownBy ?? broken.id)
    this.hasEnded ||= this.#options.endsAt?.(broken) === true
    return this.hasEnded ? "end" : undefined
  }
}
