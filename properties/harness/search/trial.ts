/** What passes between a source of runs and the loop of check.ts. */
import type { RunInput } from "#harness/generate/run-input.ts"
import type { Options, Run } from "#harness/run.ts"

/** A run that a source asks for. */
export interface Trial {
  readonly input: RunInput
  /** The statecharts and properties that check it, and any planted bug. */
  readonly options: Options
  /** Asked after each slice of simulated time. True leaves the run unfinished. */
  readonly isAtLimit?: () => boolean
  /** Asked a few times in each second of real time. False leaves the run unfinished. */
  readonly isWanted: (run: Run) => boolean
}

/** It yields each trial, and gets the run back. So it can choose the next trial by what the earlier ones have shown. */
export type Source<Result> = AsyncGenerator<Trial, Result, Run>
