/** Shrinks a scenario that violates a property: its steps, its objects and their fields, and its cluster. */
import type { Line } from "#model/events.ts"
import { keyOf } from "#harness/checks/violation.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { runYielding, type Sliced } from "#harness/processes/slices.ts"
import { type Broken, type Options, Run } from "#harness/run.ts"
import { withoutConditions } from "#harness/counterexample/smaller.ts"
import { smallestScenario } from "#harness/counterexample/smallest.ts"
import { fastest, inputOfScenario } from "#harness/search/guided/scenario-input.ts"
import type { ScenarioData } from "#harness/search/recipes/recipe.ts"

/** ASSUMED: a violation that needs a race recurs with one of these. */
const seeds_max = 16
/** These are tried even if the time is up, because the seed decides which node a pod gets. */
const seeds_min = 4
/** ASSUMED: a candidate with more events creates pods without end. */
const events_max = 100_000

export interface ShrunkScenario {
  /** Absent if the violation needs a race that `plimsoll run`, with its whole control plane, did not have. */
  readonly scenario?: ScenarioData
  /** The input that `plimsoll run` makes of the scenario, or else that of the search. */
  readonly input: RunInput
  readonly isMinimal: boolean
}

export class ScenarioShrinker {
  readonly #key: string
  readonly #options: Options
  readonly #isOver: () => boolean

  /** `options` check only the violated property, as the saved scenario does. */
  constructor(broken: Broken, options: Options, isOver: () => boolean) {
    this.#key = keyOf(broken)
    this.#options = options
    this.#isOver = isOver
  }

  /** Undefined if the scenario does not violate the property. */
  async shrink(given: ScenarioData): Promise<ShrunkScenario | undefined> {
    const fast = (input: RunInput): RunInput => fastest(input, this.#options.properties)
    const hasConditions = given.steps.some((step) => "wait" in step)
    const timed = hasConditions && !(await runYielding(this.#violates(given, fast))) ? withoutConditions(given) : given
    const first = await this.#withSomeSeed(timed, fast)
    if (first === undefined) return undefined
    const small = await this.#smallest(first, fast)
    const isMinimal = !this.#isOver()
    const same = (input: RunInput): RunInput => input
    // The whole control plane has other latencies, so a race may need another seed, or a part that was removed.
    let scenario = await this.#withSomeSeed(small, same)
    if (scenario !== undefined) return { scenario, input: inputOfScenario(scenario)!, isMinimal }
    scenario = await this.#withSomeSeed(first, same)
    if (scenario === undefined) return { input: fast(inputOfScenario(small)!), isMinimal }
    scenario = await this.#smallest(scenario, same)
    return { scenario, input: inputOfScenario(scenario)!, isMinimal: !this.#isOver() }
  }

  async #withSomeSeed(scenario: ScenarioData, adapt: (input: RunInput) => RunInput): Promise<ScenarioData | undefined> {
    for (let offset = 0; offset < seeds_max && (offset < seeds_min || !this.#isOver()); offset++) {
      const candidate = { ...scenario, seed: scenario.seed + offset }
      if (await runYielding(this.#violates(candidate, adapt))) return candidate
    }
    return undefined
  }

  #smallest(given: ScenarioData, adapt: (input: RunInput) => RunInput): Promise<ScenarioData> {
    return smallestScenario(given, (scenario) => runYielding(this.#violates(scenario, adapt)), this.#isOver)
  }

  *#violates(scenario: ScenarioData, adapt: (input: RunInput) => RunInput): Sliced<boolean> {
    const input = inputOfScenario(scenario)
    if (input === undefined) return false
    let events = 0
    // A run waits for a quarter of an hour for manifests that never become ready, which would puzzle a reader.
    let isUnsettled = false
    const isCondition = (number: string): boolean => input.script!.steps[Number(number) - 1]?.type === "wait"
    const listen = ({ entity, event }: Line): void => {
      events++
      isUnsettled ||= event.type === "step.ended" && entity === "0" && event.outcome === "unsettled"
      isUnsettled ||= event.type === "step.ended" && event.outcome === "failed" && isCondition(entity)
    }
    const run = new Run(adapt(input), { ...this.#options, listen })
    while (events < events_max && !isUnsettled && run.step()) yield
    const { broken } = run.result()
    return broken !== undefined && keyOf(broken) === this.#key
  }
}
