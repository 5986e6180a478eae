/**
 * One worker's runs on the real components. Such a run costs as much as a hundred simulated ones, so the simulated
 * search offers its scenarios, and only the most promising ones are played.
 */
import type { Property } from "#properties/framework/property.ts"
import type { SearchTask } from "#harness/search/guided/task.ts"
import type { SearchTotals } from "#harness/search/results/search-totals.ts"
import { type Ran, scenarios } from "#harness/search/tally.ts"
import type { CaseCounts } from "#harness/checks/cases.ts"
import { isBuiltIn } from "#harness/checks/built-in.ts"
import { sumOf } from "#harness/counts.ts"
import { withTimeLimit } from "#harness/processes/signals.ts"
import type { Kubernetes } from "#harness/external/on-kubernetes/commands.ts"
import { realRunOf } from "#harness/search/on-kubernetes/real-run.ts"
import { fastest, inputOfScenario } from "#harness/search/guided/scenario-input.ts"
import type { ScenarioData } from "#harness/search/recipes/recipe.ts"

/** ASSUMED: with this many simulated runs for each real one, the real ones get about four fifths of the time. */
export const simulatedPerReal = 25

/** A scenario that the simulator has played. */
export interface Offer {
  readonly scenario: ScenarioData
  /** The ids of the properties that it showed a new case or a new value. */
  readonly newFor: ReadonlyArray<string>
  /** The ids of the properties whose premise it met. */
  readonly premiseOf: ReadonlyArray<string>
}

interface Played {
  readonly ran: Omit<Ran, "kind" | "run">
  readonly cases: CaseCounts
}

/** A new case of one property counts for more than the premises of all. */
const worthOf = ({ newFor, premiseOf }: Offer, standing: ReadonlyArray<Property>): number =>
  sumOf(standing, ({ id }) => Number(newFor.includes(id)) + Number(premiseOf.includes(id)) / (standing.length + 1))

/** Among equals the latest offer wins, because a case that comes late in a search is a rare one. */
export const bestOf = (offers: ReadonlyArray<Offer>, standing: ReadonlyArray<Property>): Offer | undefined =>
  offers
    .filter((offer) => worthOf(offer, standing) > 0)
    .toSorted((a, b) => worthOf(a, standing) - worthOf(b, standing))
    .at(-1)

export class RealSearch {
  readonly #kubernetes: Kubernetes
  readonly #signal: AbortSignal
  #offers: Array<Offer> = []
  #played = 0
  #unplayed = 0

  constructor(kubernetes: Kubernetes, { controls, wall_ms = Infinity }: SearchTask) {
    this.#kubernetes = kubernetes
    this.#signal = withTimeLimit(controls.signal, wall_ms)
  }

  get totals(): NonNullable<SearchTotals["real"]> {
    return { on: this.#kubernetes.label, runs: this.#played, unplayed: this.#unplayed }
  }

  offer(offer: Offer): void {
    if (offer.newFor.length + offer.premiseOf.length > 0) this.#offers.push(offer)
  }

  /** True while a scenario waits that showed one of the properties something new. */
  hasNewCases(standing: ReadonlyArray<Property>): boolean {
    return this.#offers.some(({ newFor }) => standing.some((one) => !isBuiltIn(one) && newFor.includes(one.id)))
  }

  /** Plays the best offer with the user's properties. Undefined if there is none, or if it could not be played. */
  async play(standing: ReadonlyArray<Property>, onProgress: (at_ms: number) => void): Promise<Played | undefined> {
    const began_ms = performance.now()
    const properties = standing.filter((property) => !isBuiltIn(property))
    const best = bestOf(this.#offers, properties)
    if (best === undefined) return undefined
    this.#offers = this.#offers.filter((offer) => offer !== best)
    const input = fastest(inputOfScenario(best.scenario)!, properties)
    const run = await realRunOf(this.#kubernetes, input, properties, { onProgress, signal: this.#signal })
    if (run === undefined) {
      if (!this.#signal.aborted) this.#unplayed++
      return undefined
    }
    this.#played++
    const { broken, counts, reached, rested } = run.result
    const ofViolation = broken && { broken, scenario: best.scenario, input: run.input }
    const wall_ms = performance.now() - began_ms
    const ran = {
      component: scenarios,
      rested,
      ...counts,
      reached: [...reached],
      undecided: [],
      wall_ms,
      ...ofViolation
    }
    return { ran, cases: run.cases }
  }
}
