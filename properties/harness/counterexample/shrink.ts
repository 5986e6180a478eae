/** Shrinks a generated scenario that violates a property: its steps, its objects and their fields, and its cluster. */
import { Struct } from "effect"
import type { Line } from "#model/events.ts"
import { keyOf } from "#harness/checks/violation.ts"
import { bulkForms, isWait, simplerForms, withJoinedWaits, withoutConditions } from "#harness/counterexample/smaller.ts"
import { type Failing, smallest } from "#harness/counterexample/smallest.ts"
import { stepsIn } from "#harness/explain/steps.ts"
import type { Kubernetes } from "#harness/external/on-kubernetes/commands.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { runYielding, type Sliced, unlessAborted } from "#harness/processes/slices.ts"
import { type Broken, type Options, Run, slicedRun } from "#harness/run.ts"
import { fastest, inputOfScenario } from "#harness/search/guided/scenario-input.ts"
import { realRunOf } from "#harness/search/on-kubernetes/real-run.ts"
import { Interests } from "#harness/search/recipes/interests.ts"
import type { ScenarioData } from "#harness/search/recipes/recipe.ts"

/** ASSUMED: a violation that needs a race recurs with one of these. */
const seeds_max = 16
/** These are tried even if the work is done, because the seed decides which node a pod gets. */
const seeds_min = 4
/** ASSUMED: a candidate with more events creates pods without end. */
const events_max = 100_000
/** ASSUMED: a smaller scenario is violated at most this much later. */
const lateFactor = 1.25
const late_ms = 45_000

export interface ShrunkScenario {
  /** Absent if the violation needs a race that `plimsoll run`, with its whole control plane, did not have. */
  readonly scenario?: ScenarioData
  /** The input that `plimsoll run` makes of the scenario, or else that of the search. */
  readonly input: RunInput
  readonly broken: Broken
  readonly isMinimal: boolean
}

interface Violated {
  /** It replays the run. */
  readonly input: RunInput
  readonly broken: Broken
  /** The number of the last step that had begun. */
  readonly lastStep: number
}
type Found = Failing<ScenarioData, Violated>
/** Where a candidate is played. Resolves to undefined unless the property is violated there. */
type Target = (input: RunInput, signal: AbortSignal) => Promise<Violated | undefined>

/** Plays a candidate with processes outside the simulator. Undefined if that is impossible. */
export type PlayElsewhere = (
  input: RunInput,
  signal: AbortSignal
) => Promise<
  { readonly input: RunInput; readonly lines: ReadonlyArray<Line>; readonly broken: Broken | undefined } | undefined
>

export interface ShrinkerLimits {
  /** The user's signal. */
  readonly signal: AbortSignal
  /** It also aborts when the work of shrinking is done. */
  readonly limited: AbortSignal
  readonly onProgress: () => void
}

export class ScenarioShrinker {
  readonly #key: string
  readonly #options: Options
  readonly #limits: ShrinkerLimits
  /** A candidate without a violation by this time counts as held. */
  #last_ms = Infinity

  /** `options` check only the violated property, as the saved scenario does. */
  constructor(broken: Broken, options: Options, limits: ShrinkerLimits) {
    this.#key = keyOf(broken)
    this.#options = options
    this.#limits = limits
  }

  /** Undefined if the scenario does not violate the property. */
  async shrink(given: ScenarioData): Promise<ShrunkScenario | undefined> {
    const whole: Target = (input, signal) => runYielding(unlessAborted(this.#simulate(input), signal))
    const fast: Target = (input, signal) =>
      whole(given.allProperties === true ? input : fastest(input, this.#options.properties), signal)
    const failedWaits = await runYielding(this.#failedWaits(given))
    const timed = withoutConditions(given, failedWaits)
    const first = await this.#withSomeSeed(timed, fast)
    if (first === undefined) return undefined
    const small = await this.#smallest(first, fast)
    // The whole control plane has other latencies, so a race may need another seed, or a part that was removed.
    const same = await this.#withSomeSeed(small.scenario, whole)
    if (same !== undefined) return { ...small, ...same.failure, scenario: same.scenario }
    const larger = await this.#withSomeSeed(first.scenario, whole)
    return larger === undefined ? Struct.omit(small, ["scenario"]) : this.#smallest(larger, whole)
  }

  /** Plays each candidate as `plimsoll run --on-kubernetes` does, which costs seconds. */
  shrinkOn(kubernetes: Kubernetes, given: ScenarioData): Promise<ShrunkScenario | undefined> {
    return this.shrinkWith(given, async (input, signal) => {
      const { onProgress } = this.#limits
      const run = await realRunOf(kubernetes, input, this.#options.properties, { onProgress, signal })
      return run && { ...run, broken: run.result.broken }
    })
  }

  async shrinkWith(given: ScenarioData, play: PlayElsewhere): Promise<Required<ShrunkScenario> | undefined> {
    const target: Target = async (input, signal) => {
      const run = await play(input, signal)
      return run && this.#violated(run.input, run.lines, run.broken)
    }
    const first = await this.#withSomeSeed(given, target, seeds_min)
    return first && this.#smallest(first, target)
  }

  async #withSomeSeed(given: ScenarioData, target: Target, seeds = seeds_max): Promise<Found | undefined> {
    const { limited, signal } = this.#limits
    for (let offset = 0; offset < seeds && (offset < seeds_min || !limited.aborted); offset++) {
      const scenario = { ...given, seed: given.seed + offset }
      const failure = await this.#play(scenario, target, signal)
      if (failure !== undefined) return { scenario, failure }
    }
    return undefined
  }

  async #smallest(found: Found, target: Target): Promise<Required<ShrunkScenario>> {
    // The last step stays, because the run must go on until the violation.
    const begun = { ...found.scenario, steps: found.scenario.steps.slice(0, found.failure.lastStep + 1) }
    const interests = this.#options.properties.map((property) => new Interests(property))
    // A removed number is a count of pods, which most violations depend on.
    const isNeeded = (removed: string): boolean =>
      /^\d+$|replicas/.test(removed) || interests.some((own) => own.ofValue(removed) > 0)
    this.#last_ms = lateFactor * found.failure.broken.at_ms + late_ms
    const { failure, isMinimal, scenario } = await smallest(found, {
      failureOf: (candidate, signal) => this.#play(candidate, target, signal),
      forms: simplerForms,
      bulk: { forms: bulkForms, isNeeded },
      guesses: [begun],
      // A violation that needs a wait would otherwise be lost with the action before it.
      stays: isWait,
      tidied: withJoinedWaits,
      jobs: 1,
      signal: this.#limits.limited
    })
    this.#last_ms = Infinity
    return { ...failure, scenario, isMinimal }
  }

  async #play(scenario: ScenarioData, target: Target, signal: AbortSignal): Promise<Violated | undefined> {
    this.#limits.onProgress()
    const input = inputOfScenario(scenario)
    return input && target(input, signal)
  }

  #violated(input: RunInput, lines: ReadonlyArray<Line>, broken: Broken | undefined): Violated | undefined {
    if (broken === undefined || keyOf(broken) !== this.#key) return undefined
    const begun = stepsIn(lines).filter(({ at_ms, event }) => event.type === "step.began" && at_ms <= broken.at_ms)
    return { input, broken, lastStep: Math.max(0, ...begun.map(({ entity }) => Number(entity))) }
  }

  /** The indexes of the `wait` steps that time out. */
  *#failedWaits(scenario: ScenarioData): Sliced<ReadonlySet<number>> {
    const failed = new Set<number>()
    const input = scenario.steps.some((step) => "wait" in step) ? inputOfScenario(scenario) : undefined
    if (input === undefined) return failed
    const listen = ({ entity, event }: Line): void => {
      if (event.type === "step.ended" && event.outcome === "failed") failed.add(Number(entity) - 1)
    }
    yield* slicedRun(fastest(input, this.#options.properties), { ...this.#options, listen }, this.#limits.signal)
    return failed
  }

  *#simulate(input: RunInput): Sliced<Violated | undefined> {
    const steps: Array<Line> = []
    let events = 0
    // A run waits for a quarter of an hour for manifests that never become ready, which would puzzle a reader.
    let isUnsettled = false
    const isCondition = (number: string): boolean => input.script!.steps[Number(number) - 1]?.type === "wait"
    const listen = (line: Line): void => {
      const { entity, event } = line
      events++
      this.#options.listen?.(line)
      if (event.type === "step.began") steps.push(line)
      isUnsettled ||= event.type === "step.ended" && entity === "0" && event.outcome === "unsettled"
      isUnsettled ||= event.type === "step.ended" && event.outcome === "failed" && isCondition(entity)
    }
    using run = new Run(input, { ...this.#options, listen })
    while (events < events_max && !isUnsettled && run.world.now_ms < this.#last_ms && run.step()) yield
    return this.#violated(input, steps, run.result().broken)
  }
}
