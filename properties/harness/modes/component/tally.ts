/** Adds up the runs of a campaign. It keeps an input only for the first violation of each property. */
import { Cases } from "#properties/harness/check/cases.ts"
import type { Broken } from "#properties/harness/check/violation.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import type { Outcome } from "#properties/harness/modes/component/player.ts"
import type { Claim } from "#properties/harness/report/report.ts"

export interface RunRecord extends Omit<Outcome, "cases" | "charts" | "input" | "milestones" | "replacedCases"> {
  readonly index: number
  /** The focus area, or the file. */
  readonly about: string
}

export interface Failure {
  readonly broken: Broken
  readonly input: RunInput
  readonly run: RunRecord
  /** The number of runs with this violation. */
  readonly count: number
  /** Their indexes, in ascending order. */
  readonly indexes: ReadonlyArray<number>
}

export class Tally {
  readonly replacedCases = new Cases()
  readonly cases = new Cases()
  /** By index: why a run could not go on. */
  readonly stalls = new Map<number, string>()
  /** By index: the file with the input of an inconclusive run. */
  readonly savedInputs = new Map<number, string>()
  readonly #runs: Array<RunRecord> = []
  readonly #charts = new Map<string, Claim>()
  readonly #failures = new Map<string, Failure>()

  /** In the order of their indexes, whichever worker was faster. */
  get runs(): ReadonlyArray<RunRecord> {
    return this.#runs.toSorted((a, b) => a.index - b.index)
  }

  get finished(): number {
    return this.#runs.length
  }

  get charts(): ReadonlyArray<Claim> {
    return [...this.#charts.values()]
  }

  get failures(): ReadonlyArray<Failure> {
    return [...this.#failures.values()].toSorted((a, b) => a.run.index - b.run.index || a.broken.at_ms - b.broken.at_ms)
  }

  /** Returns the violations of properties that no earlier run violated. */
  add(index: number, about: string, outcome: Outcome): ReadonlyArray<Broken> {
    const { cases, charts, input, milestones: _milestones, replacedCases, ...rest } = outcome
    const run = { index, about, ...rest }
    this.#runs.push(run)
    this.cases.add(cases)
    this.replacedCases.add(replacedCases)
    for (const chart of charts) {
      this.#charts.set(chart.id, { ...chart, premises: chart.premises! + (this.#charts.get(chart.id)?.premises ?? 0) })
    }
    const news = run.violations.filter(({ id }) => !this.#failures.has(id))
    for (const broken of run.violations) {
      const known = this.#failures.get(broken.id)
      const first = known !== undefined && known.run.index <= index ? known : { broken, input, run }
      const indexes = [...(known?.indexes ?? []), index].toSorted((a, b) => a - b)
      this.#failures.set(broken.id, { ...first, count: indexes.length, indexes })
    }
    return news
  }
}
