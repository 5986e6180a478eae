/** Tries combinations of values, and shrinks each that has a new problem. */
import { relative } from "node:path"
import type { Outcome } from "#harness/manifests/application/trial.ts"
import type { ChartKeys } from "#harness/modes/manifests/values/chart-keys.ts"
import { Combinations } from "#harness/modes/manifests/values/combinations.ts"
import { type Conflict, Conflicts } from "#harness/modes/manifests/values/conflicts.ts"
import { Effects } from "#harness/modes/manifests/values/effects.ts"
import {
  failureProblem,
  type Found,
  isExpected,
  isViolation,
  type Problem
} from "#harness/modes/manifests/values/problems.ts"
import type { Rendering, Renderings } from "#harness/modes/manifests/values/renderings.ts"
import { type Combination, distinctSettings, valuesOf } from "#harness/modes/manifests/values/setting.ts"
import { shrunk } from "#harness/modes/manifests/values/shrinking.ts"
import { featuresOf, simulate } from "#harness/modes/manifests/values/simulation.ts"
import { lackingFor, suspectsOf } from "#harness/modes/manifests/values/suspects.ts"
import type { Template } from "#harness/modes/manifests/values/templates.ts"
import { type Trial, trialsOf } from "#harness/modes/manifests/values/trials.ts"
import { type Examined, Validation } from "#harness/modes/manifests/values/validation.ts"
import type { ClusterDescription } from "#harness/manifests/cluster-description/schema.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { releaseOfDescription } from "#harness/manifests/kubernetes-release.ts"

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
  readonly onViolation: (problem: Problem) => void
}

/** What a batch finds steers only the later ones, so its size does not depend on the number of jobs. */
const batch = 8
/** The keys without an effect get another context after so many broad combinations. */
const broadPerRetry = 6
const startRepairs_max = 10
/** How often one problem is shrunk. Other values may cause it too, and may leave the chart to blame. */
const shrinks_max: Record<Conflict["hides"], number> = { rendering: 40, object: 3, nothing: 2 }

const hiddenBy = ({ failure, id }: Problem): Conflict["hides"] => {
  if (failure !== undefined) return "rendering"
  return id === "values.accepted" ? "object" : "nothing"
}

const canRun = ({ manifests, problems }: Examined): boolean =>
  manifests.length > 0 && problems.every((problem) => hiddenBy(problem) === "nothing")

export class Search {
  readonly found = new Map<string, Found>()
  readonly outcomes: Array<Outcome> = []
  readonly counts = { tried: 0, rendered: 0, discarded: 0 }
  readonly validation: Validation
  readonly effects: Effects
  readonly #options: SearchOptions
  readonly #combinations: Combinations
  readonly #conflicts = new Conflicts()
  readonly #features = new Set<string>()
  readonly #shrinks = new Map<string, number>()
  /** Combinations that failed, with what they lacked. They are tried next. */
  readonly #repaired: Array<Combination> = []
  readonly #defaultsText: string
  #broadRendered = 0

  constructor(options: SearchOptions) {
    const { chart, namespace, renderings } = options
    this.#options = options
    this.#combinations = new Combinations(chart)
    this.#defaultsText = JSON.stringify(chart.defaults)
    this.validation = new Validation(namespace, chart.templates, releaseOfDescription(options.cluster))
    this.effects = new Effects((combination) => renderings.render(combination), chart.keys)
  }

  /** Rejects with BadInput if no values are known with which the chart renders. */
  async run(): Promise<void> {
    const { changed, chart, progress, runs, seed } = this.#options
    const combinations = this.#combinations
    const start = await this.#start()
    if (start === undefined) return
    combinations.start = start
    const unread = chart.keys.filter(({ isRead }) => !isRead)
    await this.effects.compare(unread, combinations.start)
    const { tested } = this.effects
    const trials = trialsOf({ chart, combinations, conflicts: this.#conflicts, changed, tested, seed })
    const nextTrial = (): Trial => {
      const combination = this.#repaired.shift()
      return combination === undefined ? trials.next().value : { combination }
    }
    while (this.counts.tried < runs && !this.#isOver) {
      const next = Array.from({ length: Math.min(batch, runs - this.counts.tried) }, nextTrial)
      const renderings = await this.#renderAll(next.map(({ combination }) => combination))
      for (const [index, trial] of next.entries()) if (!this.#isOver) await this.#examine(trial, renderings[index]!)
      progress(this.counts.tried)
    }
  }

  /** The problems that could be the same as `like`. `renderings` may be those of another version. */
  async problemsOf(combination: Combination, like: Problem, renderings: Renderings): Promise<ReadonlyArray<Problem>> {
    const rendering = await renderings.render(combination)
    if (rendering.type === "rendered" && like.failure !== undefined) return []
    const isLocal = like.simulated === undefined && renderings.chart === this.#options.renderings.chart
    const examined = this.#validated(combination, rendering, renderings.chart, isLocal ? like.source?.file : undefined)
    if (like.simulated === undefined) return examined.problems
    // A run is costly, and cannot show the problem without its template's objects.
    const file = relative(this.#options.renderings.chart, like.source?.file ?? "")
    const hasObject = examined.manifests.some((manifest) => relative(renderings.chart, manifest.file) === file)
    return canRun(examined) && (hasObject || like.source === undefined) ? this.#simulated(examined) : []
  }

  get #isOver(): boolean {
    const { failFast, stop } = this.#options
    return stop.aborted || (failFast && [...this.found.values()].some((found) => found.isViolation))
  }

  /** No values, those that the chart asks for, or a part of one of its tests. Undefined if the chart is broken. */
  async #start(): Promise<Combination | undefined> {
    const { chart, renderings } = this.#options
    const first = await renderings.render([])
    if (first.type === "rendered") return []
    let start: Combination = []
    let failure = first
    for (let repairs = 0; repairs < startRepairs_max; repairs++) {
      const repair = await this.#repairOf(failureProblem(renderings.chart, failure), start)
      if (repair.length === 0) break
      start = distinctSettings([...start, ...repair])
      const rendering = await renderings.render(start)
      if (rendering.type === "rendered") return start
      failure = rendering
    }
    const renders = async (part: Combination): Promise<boolean> => (await renderings.render(part)).type === "rendered"
    for (const test of chart.tests.toSorted((a, b) => a.length - b.length)) {
      if (await renders(test)) return shrunk(test, [], renders)
    }
    if (first.type === "crashed" && first.file !== undefined && first.cause === undefined) {
      this.counts.tried++
      this.found.set(first.key, { problem: failureProblem(renderings.chart, first), smallest: [], isViolation: true })
      return undefined
    }
    throw new BadInput({
      message: `helm cannot render ${renderings.chart}: ${first.message}\nGive --values with which it renders.`
    })
  }

  async #renderAll(combinations: ReadonlyArray<Combination>): Promise<ReadonlyArray<Rendering>> {
    const { jobs, renderings } = this.#options
    const all: Array<Rendering> = []
    for (let start = 0; start < combinations.length && !this.#isOver; start += jobs) {
      all.push(...(await Promise.all(combinations.slice(start, start + jobs).map((one) => renderings.render(one)))))
    }
    return all
  }

  #validated(combination: Combination, rendering: Rendering, chart: string, onlyFile?: string): Examined {
    if (rendering.type !== "rendered") return { manifests: [], problems: [failureProblem(chart, rendering)] }
    const valuesText = this.#defaultsText + JSON.stringify(valuesOf(combination))
    return this.validation.examine({ chart, text: rendering.text, valuesText, onlyFile })
  }

  async #simulated({ manifests }: Examined): Promise<ReadonlyArray<Problem>> {
    const { cluster, seed, signal } = this.#options
    const { outcome, problems } = await simulate(manifests, cluster, seed, signal)
    if (outcome !== undefined) this.outcomes.push(outcome)
    return problems
  }

  async #simulatedIfNew(examined: Examined): Promise<ReadonlyArray<Problem>> {
    const features = canRun(examined) ? featuresOf(examined.manifests) : []
    if (features.every((feature) => this.#features.has(feature))) return []
    for (const feature of features) this.#features.add(feature)
    return this.#simulated(examined)
  }

  async #examine({ combination, isBroad, single }: Trial, rendering: Rendering): Promise<void> {
    this.counts.tried++
    if (rendering.type === "rendered") this.counts.rendered++
    if (rendering.type === "refused") this.counts.discarded++
    this.effects.notice(rendering)
    if (single !== undefined) await this.effects.compare([single.key], single.context)
    if (isBroad === true && rendering.type === "rendered" && ++this.#broadRendered % broadPerRetry === 0) {
      await this.effects.compare([...this.effects.idle], combination, this.#broadRendered / broadPerRetry)
    }
    // A guess only tests whether its key has an effect.
    if (single?.key.candidates[0]!.trust === "guess") return
    const examined = this.#validated(combination, rendering, this.#options.renderings.chart)
    const simulated = isBroad === true ? [] : await this.#simulatedIfNew(examined)
    for (const problem of [...examined.problems, ...simulated]) {
      if (!this.#isOver && this.#isWorthShrinking(problem, combination)) await this.#explain(problem, combination)
    }
  }

  #isWorthShrinking(problem: Problem, combination: Combination): boolean {
    const hides = hiddenBy(problem)
    const known = this.found.get(problem.key)
    if ((this.#shrinks.get(problem.key) ?? 0) >= shrinks_max[hides]) return false
    if (this.#conflicts.explains(problem.key, combination)) return false
    return hides !== "nothing" || known === undefined || (!known.isViolation && problem.blame !== "never")
  }

  async #again(problem: Problem, combination: Combination, renderings: Renderings): Promise<Problem | undefined> {
    if (this.#options.signal.aborted) return undefined
    return (await this.problemsOf(combination, problem, renderings)).find(({ key }) => key === problem.key)
  }

  /** Shrinks the combination, keeps later ones from being stopped by the same problem, and records the finding. */
  async #explain(given: Problem, combination: Combination): Promise<void> {
    const { chart, renderings } = this.#options
    const { start } = this.#combinations
    const { key } = given
    this.#shrinks.set(key, (this.#shrinks.get(key) ?? 0) + 1)
    let problem = given
    const smallest = await shrunk(combination, suspectsOf(given, combination, chart, start), async (part) => {
      const again = await this.#again(given, part, renderings)
      problem = again ?? problem
      return again !== undefined
    })
    const settings = smallest.filter((setting) => !start.includes(setting))
    const repair = await this.#repairOf(problem, smallest)
    this.#conflicts.add({ key, settings, hides: hiddenBy(problem), repair })
    if (repair.length > 0 && problem.failure !== undefined)
      this.#repaired.push(distinctSettings([...smallest, ...repair]))
    if (isExpected(problem, settings) || this.found.get(key)?.isViolation === true) return
    // The user may have to supply a further value, or an object that only a cluster can look up.
    const isExcused = (repair.length > 0 && settings.length > 0) || this.#followsLookup(problem)
    const found = { problem, smallest, isViolation: !isExcused && isViolation(problem, settings, chart.defaults) }
    if (this.found.has(key) && !found.isViolation) return
    // The stand-in of a random function may have caused it.
    const { original } = renderings
    if (original !== undefined && !(await this.#again(problem, smallest, original))) return
    this.found.set(key, found)
    if (found.isViolation) this.#options.onViolation(problem)
  }

  #followsLookup({ failure }: Problem): boolean {
    return failure?.file !== undefined && this.#options.chart.templates.looksUpBefore(failure.file, failure.line)
  }

  /** Further settings with which the problem does not occur. */
  async #repairOf(problem: Problem, settings: Combination): Promise<Combination> {
    const { chart, renderings } = this.#options
    if (hiddenBy(problem) === "nothing") return []
    for (const lacking of lackingFor(problem, settings, chart)) {
      const repair = this.#combinations.turnedOn(lacking)
      if (repair.length === 0) continue
      if ((await this.#again(problem, distinctSettings([...settings, ...repair]), renderings)) === undefined)
        return repair
    }
    return []
  }
}
