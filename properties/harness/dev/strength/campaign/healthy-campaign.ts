/**
 * Plays the campaign of a plain `check` for some CPU time, without a defect. After each run, examiners repeat it with
 * the defects that could change it. So one campaign measures many defects.
 */
import { campaignHere, type Repetition } from "#harness/search/campaign/in-process.ts"
import { nameOf } from "#harness/search/tally.ts"
import { wholeCorpus } from "#harness/generate/corpus.ts"
import { judging } from "#harness/options/checks.ts"
import type { Options } from "#harness/run.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { stopwatch } from "#harness/dev/strength/stopwatch.ts"

export interface HealthyRun {
  readonly name: string
  /** The part of the campaign, such as "kubelet" or "corpus". */
  readonly part: string
  readonly events: number
  /** The id of the property that the run violates without a defect. */
  readonly violated: string | undefined
  /** The campaign's CPU time up to the end of this run, without the repetitions. */
  readonly used_s: number
  /** From 0 at the start to 1 at the end. */
  readonly progress: number
  readonly again: () => Repetition
}

export interface Examiner {
  /** Observes the healthy runs, and must not change them. */
  readonly observer: Pick<Options, "listen" | "parts">
  readonly examine: (run: HealthyRun) => void
}

export interface Plan {
  readonly seed: number
  readonly length_s: number
}

export interface Played {
  /** By part of the campaign: its runs and their CPU time. */
  readonly parts: Record<string, { runs: number; used_s: number }>
  /** The runs with a violation. Each is a defect of Plimsoll. */
  readonly alarms: Array<{ readonly name: string; readonly violated: string; readonly input: RunInput }>
}

export const playCampaign = async ({ length_s, seed }: Plan, examiners: ReadonlyArray<Examiner>): Promise<Played> => {
  const observer: Examiner["observer"] = {
    parts: Object.assign({}, ...examiners.map((examiner) => examiner.observer.parts)),
    listen: (line) => {
      for (const examiner of examiners) examiner.observer.listen?.(line)
    }
  }
  const options = { ...judging().options, ...observer }
  const played: Played = { parts: {}, alarms: [] }
  const stop = new AbortController()
  let used_s = 0
  let sinceLastRun = stopwatch()
  await campaignHere({
    ...options,
    seed,
    runs: Infinity,
    signal: stop.signal,
    hasComponentRuns: true,
    followsEarlierRuns: true,
    examples: wholeCorpus(),
    each: (ran, _cases, again) => {
      const run_s = sinceLastRun()
      used_s += run_s
      if (used_s >= length_s) stop.abort()
      const part = ran.component ?? ran.kind
      const total = (played.parts[part] ??= { runs: 0, used_s: 0 })
      total.runs++
      total.used_s += run_s
      const name = nameOf(ran)
      const violated = ran.broken?.id
      if (violated !== undefined) played.alarms.push({ name, violated, input: ran.input! })
      const run = { name, part, events: ran.lines, violated, used_s, progress: Math.min(1, used_s / length_s), again }
      for (const examiner of examiners) examiner.examine(run)
      sinceLastRun = stopwatch()
    }
  })
  return played
}

/**
 * The share of a defect's time limit that its repetitions may have used before this run. A quarter is available at
 * once. The rest comes gradually, so that a defect that most runs reach meets the late runs too.
 */
export const allowedShareAt = ({ progress }: HealthyRun): number => 0.25 + 0.75 * progress
