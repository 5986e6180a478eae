/**
 * One worker's search for counterexamples. Every run checks all selected properties that still stand, and no others.
 * The properties take turns in choosing the next run. With a budget of runs, the search depends only on its seed.
 */
import type { Property } from "#properties/framework/property.ts"
import type { SearchTask } from "#harness/search/guided/task.ts"
import { isProgressing } from "#harness/search/report/guided.ts"
import type { PropertyTotals, SearchTotals } from "#harness/search/results/search-totals.ts"
import { costOf, type Ran } from "#harness/search/tally.ts"
import { isBuiltIn } from "#harness/checks/built-in.ts"
import { checkedInRig } from "#harness/checks/left-out.ts"
import type { Broken } from "#harness/checks/violation.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { inRelease, type RunInput } from "#harness/generate/run-input.ts"
import type { Options, Run } from "#harness/run.ts"
import { Aim } from "#harness/search/guided/aim.ts"
import { RealSearch, simulatedPerReal } from "#harness/search/on-kubernetes/real-search.ts"
import { fastest, inputOfScenario } from "#harness/search/guided/scenario-input.ts"
import { type ScenarioData, scenarioOf } from "#harness/search/recipes/recipe.ts"
import { type Candidate, type Source as Part, Sources } from "#harness/search/guided/sources.ts"
import type { Source } from "#harness/search/trial.ts"

/** ASSUMED: after this many events, no further operation or fault of a run begins. */
const safetyEvents_max = 15_000
/** ASSUMED: a run with this many events creates pods without end. It is left unfinished. */
const events_max = 100_000

interface Planned {
  readonly input: RunInput
  readonly options: Pick<Options, "director" | "waitsFor">
  readonly scenario?: ScenarioData
}

const cpu_ms = (): number => {
  const { system, user } = process.cpuUsage()
  return Math.round((system + user) / 1_000)
}

class Search {
  readonly #task: SearchTask
  readonly #sources: Sources
  readonly #aims: ReadonlyArray<Aim>
  /** By id: the CPU time of this process when the property was violated, or when a `sometimes` property was reached. */
  readonly #decided = new Map<string, number>()
  readonly #end_ms: number
  readonly #real: RealSearch | undefined
  #runs = 0
  #cost = 0
  #unfinishedRuns = 0
  #virtual_ms = 0

  constructor(task: SearchTask) {
    const { options, plan, wall_ms = Infinity, worker } = task
    this.#task = task
    this.#aims = options.properties.map((property) => new Aim(property))
    const order = new Random(plan.seed, `order ${worker.first}`)
    this.#sources = new Sources(
      { ...worker, seed: plan.seed, about: plan.about, properties: options.properties },
      order
    )
    this.#end_ms = performance.now() + wall_ms
    this.#real = task.real && new RealSearch(task.real, task)
  }

  async *trials(): Source<SearchTotals> {
    const { every, first } = this.#task.worker
    const { cost = Infinity, runs = Infinity, stopsWithoutProgress } = this.#task
    for (let turn = 0; this.#runs < runs && this.#cost < cost && !this.#isStopped; turn++) {
      const standing = this.#standing
      const aims = standing.filter(
        ({ evidence }) => !stopsWithoutProgress || isProgressing(evidence.runsSinceGain, this.#runs)
      )
      if (aims.length === 0) break
      const random = new Random(this.#task.plan.seed, `search ${first + turn * every}`)
      const source = this.#sources.accounts.next()
      const candidate = source.next(aims[(first + turn) % aims.length]!, random)
      if (candidate === undefined) this.#sources.accounts.remove(source)
      else yield* this.#try(candidate, source, standing)
      if ((turn + 1) % simulatedPerReal === 0 && this.#runs < runs) await this.#tryOnKubernetes()
    }
    while (stopsWithoutProgress && !this.#isStopped && this.#real?.hasNewCases(this.#standingProperties) === true) {
      await this.#tryOnKubernetes()
    }
    const totalsOf = (aim: Aim): PropertyTotals => {
      const decided_ms = this.#decided.get(aim.property.id)
      return { ...aim.totals(), ...(decided_ms !== undefined && { decided_ms }) }
    }
    const properties = Object.fromEntries(this.#aims.map((aim) => [aim.property.id, totalsOf(aim)]))
    return {
      runs: this.#runs,
      unfinishedRuns: this.#unfinishedRuns,
      ...(this.#real && { real: this.#real.totals }),
      properties
    }
  }

  get #standing(): ReadonlyArray<Aim> {
    return this.#aims.filter(({ property: { id } }) => !this.#decided.has(id) && !this.#task.isViolatedElsewhere(id))
  }

  get #standingProperties(): ReadonlyArray<Property> {
    return this.#standing.map(({ property }) => property)
  }

  get #isStopped(): boolean {
    const { lastRun, signal } = this.#task.controls
    return signal.aborted || lastRun() < 0 || performance.now() >= this.#end_ms
  }

  #planned(candidate: Candidate, properties: ReadonlyArray<Property>): Planned | undefined {
    const { options, plan } = this.#task
    if ("input" in candidate) {
      const { director, input } = candidate
      return { input: inRelease(input, plan.kubernetes), options: { ...(director && { director }) } }
    }
    const checksCluster = options.judge !== undefined || properties.some(isBuiltIn)
    const scenario = {
      ...(plan.kubernetes !== undefined && { kubernetes: plan.kubernetes }),
      ...(checksCluster && { allProperties: true }),
      ...scenarioOf(candidate.recipe)
    }
    const input = inputOfScenario(scenario)
    if (input === undefined) return undefined
    // A scenario ends as it does under `plimsoll run`, which does not wait for a quiescent cluster.
    return { scenario, input: checksCluster ? input : fastest(input, properties), options: { waitsFor: [] } }
  }

  /** Returns undefined if the search was stopped meanwhile. */
  async *#play(input: RunInput, options: Options): Source<Run | undefined> {
    let events = 0
    let isLeft = false
    const run = yield {
      input,
      options: { ...options, listen: () => void events++ },
      isAtLimit: () => events >= events_max,
      isWanted: () => {
        this.#task.controls.report({ type: "progress", virtual_ms: this.#virtual_ms })
        isLeft = this.#isStopped
        return !isLeft
      }
    }
    if (isLeft) return undefined
    run.violations()
    return run
  }

  /** Repeats the run without proxies, unless the violated property had none. */
  async *#unobserved(run: Run, options: Options, standing: ReadonlyArray<Aim>): Source<Run | undefined> {
    const idOf = (broken: Broken | undefined): string | undefined => broken?.thrownBy ?? broken?.id
    const aim = standing.find(({ property }) => property.id === idOf(run.result().broken))
    if (aim?.isObserved !== true) return run
    const { director: _director, safetyEvents_max: _events, ...others } = options
    const again = yield* this.#play(run.input, { ...others, properties: standing.map(({ property }) => property) })
    if (again !== undefined && idOf(again.result().broken) !== aim.property.id) aim.stopObserving()
    return again
  }

  async *#try(candidate: Candidate, source: Part, standing: ReadonlyArray<Aim>): Source<void> {
    const began_ms = performance.now()
    const planned = this.#planned(
      candidate,
      standing.map(({ property }) => property)
    )
    if (planned === undefined) return
    const properties = standing.map(({ checked }) => checked)
    const options = { ...this.#task.options, ...planned.options, properties, safetyEvents_max, isGenerated: true }
    const played = yield* this.#play(planned.input, options)
    const run = played && (yield* this.#unobserved(played, options, standing))
    if (run === undefined) return
    const { broken, counts, reached, rested, undecided } = run.result()
    const { every, first } = this.#task.worker
    const index = first + this.#runs++ * every
    const ran: Ran = {
      ...(this.#task.isAlone ? { kind: "numbered" } : { kind: "search", example: `search run ${index + 1}` }),
      run: index,
      ...(source.component !== undefined && { component: source.component }),
      ...(checkedInRig(planned.input.topology) !== undefined && { isInRig: true }),
      rested,
      ...counts,
      reached: [...reached],
      undecided,
      wall_ms: performance.now() - began_ms,
      ...(broken !== undefined && { broken, ...(planned.scenario && { scenario: planned.scenario }) }),
      ...((broken !== undefined || undecided.length > 0) && { input: run.input })
    }
    if (!run.isOver && broken === undefined) this.#unfinishedRuns++
    this.#virtual_ms += counts.virtual_ms
    const newFor = this.#learn(ran, run, candidate, source, standing)
    const cases = run.cases()
    const premiseOf = Object.keys(cases).filter((id) => cases[id]!.premises > 0)
    if (planned.scenario !== undefined) this.#real?.offer({ scenario: planned.scenario, newFor, premiseOf })
    this.#task.each(ran, cases)
  }

  async #tryOnKubernetes(): Promise<void> {
    const onProgress = (at_ms: number): void =>
      this.#task.controls.report({ type: "progress", virtual_ms: this.#virtual_ms + at_ms })
    const played = this.#isStopped ? undefined : await this.#real?.play(this.#standingProperties, onProgress)
    if (played === undefined) return
    this.#virtual_ms += played.ran.virtual_ms
    const { every, first } = this.#task.worker
    const { broken, reached } = played.ran
    for (const id of [...reached, ...(broken ? [broken.thrownBy ?? broken.id] : [])]) this.#decided.set(id, cpu_ms())
    const run = first + this.#runs++ * every
    const example = `search run ${run + 1} on ${this.#real!.totals.on}`
    this.#task.each({ ...played.ran, kind: this.#task.isAlone ? "numbered" : "search", run, example }, played.cases)
  }

  /** Returns the ids of the properties that the run has shown something new. */
  #learn(ran: Ran, run: Run, candidate: Candidate, source: Part, standing: ReadonlyArray<Aim>): ReadonlyArray<string> {
    const cases = run.cases()
    const recipe = "recipe" in candidate ? candidate.recipe : undefined
    const cost = costOf(ran)
    this.#cost += cost
    const newFor: Array<string> = []
    let isProgress = false
    for (const aim of standing) {
      const { id } = aim.property
      const isDecided = ran.reached.includes(id) || id === (ran.broken?.thrownBy ?? ran.broken?.id)
      if (isDecided) this.#decided.set(id, cpu_ms())
      const premises = cases[id]?.premises ?? 0
      const isNew = aim.endRun(source.component ?? "", premises, cost, cases[id]?.isExcluded ? undefined : recipe)
      if (isNew) newFor.push(id)
      isProgress ||= !isDecided && (aim.isObserved ? isNew : premises > 0)
    }
    this.#sources.charge(source, cost, isProgress)
    return newFor
  }
}

export const guidedSearch = (task: SearchTask): Source<SearchTotals> => new Search(task).trials()
