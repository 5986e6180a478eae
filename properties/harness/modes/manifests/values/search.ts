/** Tries combinations of values, and shrinks each that has a new problem. One seed gives one order of them. */
import * as fc from "fast-check"
import type { Outcome } from "#properties/harness/application/trial.ts"
import type { ChartKeys, Key } from "#properties/harness/modes/manifests/values/chart-keys.ts"
import { Combinations } from "#properties/harness/modes/manifests/values/combinations.ts"
import { Effects } from "#properties/harness/modes/manifests/values/effects.ts"
import { isExpected, isViolation, type Problem } from "#properties/harness/modes/manifests/values/problems.ts"
import type { Rendering, Renderings } from "#properties/harness/modes/manifests/values/renderings.ts"
import { type Combination, distinctSettings, valuesOf } from "#properties/harness/modes/manifests/values/setting.ts"
import { featuresOf, simulate } from "#properties/harness/modes/manifests/values/simulation.ts"
import type { Template } from "#properties/harness/modes/manifests/values/templates.ts"
import { crashProblem, type Examined, Validation } from "#properties/harness/modes/manifests/values/validation.ts"
import type { ClusterDescription } from "#properties/harness/read/cluster-description/schema.ts"
import { BadInput } from "#properties/harness/read/files/bad-input.ts"

export interface SearchOptions {
  readonly chart: ChartKeys
  readonly renderings: Renderings
  /** The templates that the first combinations are about. */
  readonly changed: ReadonlyArray<Template>
  readonly namespace: string
  readonly cluster: ClusterDescription
  readonly seed: number
  /** The most combinations. */
  readonly runs: number
  readonly jobs: number
  readonly failFast: boolean
  /** Ends the search. */
  readonly stop: AbortSignal
  /** Also ends the shrinking and the runs that have begun. */
  readonly signal: AbortSignal
  readonly progress: (tried: number) => void
}

export interface Found {
  readonly problem: Problem
  /** No one of these can be left out, unless the check was interrupted. */
  readonly smallest: Combination
  readonly isViolation: boolean
}

interface Trial {
  readonly combination: Combination
  /** Present if the trial sets this key alone, beside its context. */
  readonly single?: { readonly key: Key; readonly context: Combination }
}

const batch = 8
/** The number of combinations for each changed template, before the others get any. */
const perChanged = 40
/** A problem that is only a warning may become a violation under other values. */
const shrinks_max = 3

export class Search {
  readonly found = new Map<string, Found>()
  readonly outcomes: Array<Outcome> = []
  readonly counts = { tried: 0, rendered: 0, discarded: 0 }
  readonly validation: Validation
  readonly effects: Effects
  readonly #options: SearchOptions
  readonly #combinations: Combinations
  readonly #features = new Set<string>()
  readonly #shrinks = new Map<string, number>()
  readonly #defaultsText: string

  constructor(options: SearchOptions) {
    const { chart, namespace, renderings } = options
    const isRandom = chart.templates.isRandom
    this.#options = options
    this.#combinations = new Combinations(chart)
    this.#defaultsText = JSON.stringify(chart.defaults)
    this.validation = new Validation(namespace, chart.templates.askedVersions)
    this.effects = new Effects((combination) => renderings.render(combination), isRandom)
  }

  /** Rejects with BadInput if no values are known with which the chart renders. */
  async run(): Promise<void> {
    const { progress, runs } = this.#options
    await this.#findStart()
    const trials = this.#trials()
    while (this.counts.tried < runs && !this.#isOver) {
      const next = Array.from({ length: Math.min(batch, runs - this.counts.tried) }, () => trials.next().value!)
      const renderings = await this.#renderAll(next.map(({ combination }) => combination))
      for (const [index, trial] of next.entries()) if (!this.#isOver) await this.#examine(trial, renderings[index]!)
      const context = next.findLast(({ single }, index) => !single && renderings[index]?.type === "rendered")
      if (context && !this.#isOver && this.counts.tried % (3 * batch) === 0)
        await this.effects.retry(context.combination, (this.counts.tried / batch) | 0)
      progress(this.counts.tried)
    }
  }

  /** The problems that the chart has under these values. `renderings` may be those of another version. */
  async problemsOf(
    combination: Combination,
    simulates: boolean,
    renderings = this.#options.renderings
  ): Promise<ReadonlyArray<Problem>> {
    const examined = this.#validated(combination, await renderings.render(combination), renderings.chart)
    if (!simulates) return examined.problems
    return this.#canRun(examined) ? this.#simulated(examined) : []
  }

  get #isOver(): boolean {
    const { failFast, stop } = this.#options
    return stop.aborted || (failFast && [...this.found.values()].some((found) => found.isViolation))
  }

  async #findStart(): Promise<void> {
    const { chart, renderings } = this.#options
    const first = await renderings.render([])
    if (first.type === "rendered") return
    for (const start of [this.#combinations.required, ...chart.tests.toSorted((a, b) => a.length - b.length)]) {
      this.#combinations.start = start
      if ((await renderings.render(start)).type === "rendered") return
    }
    throw new BadInput({
      message: `helm cannot render ${renderings.chart}: ${first.message}\nGive --values with which it renders.`
    })
  }

  /** After the defaults, the changed templates and the tests, single keys alternate with combinations. */
  *#trials(): Generator<Trial, never> {
    const { changed, chart, seed } = this.#options
    const combinations = this.#combinations
    const generated = (arbitrary: fc.Arbitrary<Combination>, index: number): Trial => ({
      combination: fc.sample(arbitrary, { seed: (seed + 1_000_003 * index) % 0x7fff_ffff, numRuns: 1 })[0]!
    })
    yield { combination: combinations.start }
    while (chart.keys.length === 0) yield { combination: combinations.start }
    const ofChanged = combinations.arbitrary(changed, false)
    for (let index = 0; index < Math.min(changed.length, 4) * perChanged; index++) yield generated(ofChanged, index)
    for (const combination of chart.tests) yield { combination }
    const ofAll = combinations.arbitrary(chart.templates.all, true)
    const isSwitch = ({ candidates }: Key): number => Number(typeof candidates[0]!.value === "boolean")
    const keys = chart.keys.toSorted((a, b) => isSwitch(b) - isSwitch(a))
    for (let index = 0; ; index++) {
      const key = keys[index]
      if (key !== undefined) {
        const context = combinations.contextOf(key)
        yield { combination: distinctSettings([...context, key.candidates[0]!]), single: { key, context } }
      }
      yield generated(ofAll, index)
    }
  }

  async #renderAll(combinations: ReadonlyArray<Combination>): Promise<ReadonlyArray<Rendering>> {
    const { jobs, renderings } = this.#options
    const all: Array<Rendering> = []
    for (let start = 0; start < combinations.length && !this.#isOver; start += jobs) {
      all.push(...(await Promise.all(combinations.slice(start, start + jobs).map((one) => renderings.render(one)))))
    }
    return all
  }

  #validated(combination: Combination, rendering: Rendering, chart: string): Examined {
    if (rendering.type === "rendered") {
      return this.validation.examine(chart, rendering.text, this.#defaultsText + JSON.stringify(valuesOf(combination)))
    }
    return { manifests: [], problems: rendering.type === "crashed" ? [crashProblem(chart, rendering.message)] : [] }
  }

  #canRun({ manifests, problems }: Examined): boolean {
    return manifests.length > 0 && !problems.some(({ id }) => id === "values.accepted")
  }

  async #simulated({ manifests }: Examined): Promise<ReadonlyArray<Problem>> {
    const { cluster, seed, signal } = this.#options
    const { outcome, problems } = await simulate(manifests, cluster, seed, signal)
    if (outcome !== undefined) this.outcomes.push(outcome)
    return problems
  }

  async #examine({ combination, single }: Trial, rendering: Rendering): Promise<void> {
    this.counts.tried++
    if (rendering.type !== "crashed") this.counts[rendering.type]++
    if (single !== undefined) await this.effects.compare(single.key, single.context, rendering)
    if (single !== undefined && this.effects.idle.has(single.key)) {
      await this.effects.retry(this.#combinations.widestContextOf(single.key), 0, [single.key])
    }
    const examined = this.#validated(combination, rendering, this.#options.renderings.chart)
    const features = this.#canRun(examined) ? featuresOf(examined.manifests) : []
    const isNew = features.some((feature) => !this.#features.has(feature))
    for (const feature of features) this.#features.add(feature)
    for (const problem of [...examined.problems, ...(isNew ? await this.#simulated(examined) : [])]) {
      const shrinks = this.#shrinks.get(problem.key) ?? 0
      const known = this.found.get(problem.key)
      const mayImprove =
        known === undefined || (!known.isViolation && problem.blame !== "never" && known.smallest.length > 0)
      if (!mayImprove || this.#isOver || shrinks >= shrinks_max) continue
      this.#shrinks.set(problem.key, shrinks + 1)
      const found = await this.#shrunk(problem, combination)
      if (found !== undefined && (known === undefined || found.isViolation)) this.found.set(problem.key, found)
    }
  }

  /** Removes halves and then single settings, the least trusted first. Undefined if the problem is the user's. */
  async #shrunk(given: Problem, combination: Combination): Promise<Found | undefined> {
    const order = ["guess", "example", "choice"]
    let smallest: Combination = combination.toSorted((a, b) => order.indexOf(a.trust) - order.indexOf(b.trust))
    let problem = given
    for (
      let size = smallest.length;
      size >= 1;
      size = size === 1 ? 0 : Math.ceil(Math.min(size, smallest.length) / 2)
    ) {
      for (let start = 0; start < smallest.length && !this.#options.signal.aborted;) {
        const candidate = smallest.toSpliced(start, size)
        const again = (await this.problemsOf(candidate, given.simulated !== undefined)).find(
          ({ key }) => key === given.key
        )
        if (again === undefined) start += size
        else [smallest, problem] = [candidate, again]
      }
    }
    return isExpected(problem, smallest)
      ? undefined
      : { problem, smallest, isViolation: isViolation(problem, smallest, this.#options.chart.defaults) }
  }
}
