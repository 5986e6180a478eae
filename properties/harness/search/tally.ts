/**
 * The result of each run of a campaign, and their sum. The results come from this process, or from the files that
 * shards wrote.
 */
import { keyOf, type Broken } from "#harness/checks/violation.ts"
import { requiredAfter } from "#harness/search/campaign/rates.ts"
import type { RunInput } from "#harness/generate/run-input.ts"

type Numbers = Readonly<Record<string, number>>

/** One run. */
export interface Ran {
  /** A run of the search has the kind "search" if the campaign's numbered runs follow. Since format 9. */
  readonly kind: "numbered" | "example" | "variation" | "search"
  /** The index of the generated run; for a corpus entry or a variation, that of the next generated run. */
  readonly run: number
  /** The component that a generated run is about. Absent for a run of the whole cluster. */
  readonly component?: string
  /** The run had only one component and its environment. Since format 6 of the results. */
  readonly isInRig?: true
  /** The name of the corpus entry or variation. */
  readonly example?: string
  /** The run became quiescent and every property held. */
  readonly rested: boolean
  readonly lines: number
  readonly virtual_ms: number
  readonly wall_ms: number
  readonly faults: Numbers
  readonly operations: Numbers
  /** The ids of the `sometimes` properties that it reached. */
  readonly reached: ReadonlyArray<string>
  /** The checks that monitors gave up as inconclusive. */
  readonly undecided: ReadonlyArray<string>
  readonly broken?: Broken
  /** Only for a run with a violation, or an inconclusive one. */
  readonly input?: RunInput
  /** For a violation: the scenario from which the input was made, if the search generated one. */
  readonly scenario?: object
}

/**
 * A run's work, in events. Start-up and checks of deadlines take time without an event, and an event of the etcd rig
 * has few properties to pass. The factors are ASSUMED.
 */
export const costOf = ({ component, lines, virtual_ms }: Pick<Ran, "component" | "lines" | "virtual_ms">): number =>
  Math.round(virtual_ms / 500 + (component === "etcd" ? 0.4 * lines : lines + 300))

/** The `component` of a run that plays situations of the suites. */
export const situations = "situations"
export const variedSituations = "varied situations"

/** The same for a run of the search that plays a generated scenario. */
export const scenarios = "scenarios"
export const variedScenarios = "varied scenarios"
export const incidents = "incidents"
export const conditions = "conditions"
export const edits = "edits"

export const isOfScenarios = ({ component = "" }: { readonly component?: string | undefined }): boolean =>
  [scenarios, variedScenarios, incidents, conditions, edits].includes(component)
export const isOfSituations = ({ component }: Pick<Ran, "component">): boolean =>
  component === situations || component === variedSituations

const partNames = { numbered: "whole cluster", example: "corpus", variation: "variations", search: "search" } as const

/** One distinct failure: all of its runs violated the same property. */
export interface Failed {
  /** The first such run. */
  readonly run: number
  readonly example?: string
  readonly input: RunInput
  readonly scenario?: object | undefined
  readonly broken: Broken
  /** The number of such runs. */
  readonly count: number
}

export interface Inconclusive {
  /** See `nameOf`. */
  readonly name: string
  readonly reasons: ReadonlyArray<string>
  /** Absent in the results of release 0.3.0 and earlier. */
  readonly input: RunInput | undefined
}

export interface Summary {
  /** Ordered by first run; empty if all runs held. */
  readonly failures: ReadonlyArray<Failed>
  readonly seed: number
  /** The number of generated runs. */
  readonly runs: number
  /** How many of them were runs of a rig, and how many were of the whole cluster and about no one component. */
  readonly rigRuns: number
  /** How many of them played situations of the suites. */
  readonly situationRuns: number
  /** How many of them played generated scenarios. */
  readonly scenarioRuns: number
  readonly wholeClusterRuns: number
  /** The runs of a search that came before the generated runs. */
  readonly searchRuns: number
  /** The numbers of corpus entries and of variations that were run. */
  readonly examples: number
  readonly variations: number
  /** The number of generated runs that became quiescent with every property held. */
  readonly rested: number
  readonly virtual_ms: number
  /** Time spent in runs, summed over all processes, so that speeds are per core. */
  readonly wall_ms: number
  readonly lines: number
  readonly faults: Numbers
  readonly operations: Numbers
  /** The counted work of each component's runs, and of the other kinds of runs. */
  readonly work: Numbers
  /** For each `sometimes` property's id, the number of runs that reached it, including the corpus. */
  readonly sometimes: ReadonlyMap<string, number>
  /** The `sometimes` properties that no run reached. */
  readonly never: ReadonlyArray<string>
  /** Those among `never` that a campaign of this length must reach. */
  readonly missed: ReadonlyArray<string>
  /** Inconclusive checks: the number of runs with any, and the first few reasons. */
  readonly undecided: { readonly runs: number; readonly first: ReadonlyArray<string> }
  /** The first few of those runs that have no violation. */
  readonly inconclusive: ReadonlyArray<Inconclusive>
  /** The parts of the campaign that did not finish. If there are any, the verdict is not "held". */
  readonly unfinished: ReadonlyArray<string>
  /** The campaign was stopped by its signal. */
  readonly isAborted: boolean
}

const undecidedListed_max = 5

const add = (sum: Record<string, number>, more: Numbers): void => {
  for (const [key, n] of Object.entries(more)) sum[key] = (sum[key] ?? 0) + n
}

export interface TallyOptions {
  readonly seed: number
  /** The ids of the `sometimes` properties. */
  readonly sometimes: ReadonlyArray<string>
  /** The inputs were given instead of generated, so no `sometimes` property is required. */
  readonly isGiven?: boolean
  /** All runs have one topic, for which the rates of `sometimes` properties do not hold. So none is required. */
  readonly isFocused?: boolean
  /** The planted bug that the campaign searches for: without a violation, the campaign is inconclusive. */
  readonly bug?: string | undefined
}

export class Tally {
  runs = 0
  virtual_ms = 0
  readonly #options: TallyOptions
  readonly #sometimes: Map<string, number>
  readonly #failures = new Map<string, Failed>()
  readonly #faults: Record<string, number> = {}
  readonly #operations: Record<string, number> = {}
  readonly #undecided: Array<string> = []
  readonly #inconclusive: Array<Inconclusive> = []
  readonly #unfinished: Array<string> = []
  readonly #work: Record<string, number> = {}
  #wholeClusterRuns = 0
  #rigRuns = 0
  #situationRuns = 0
  #scenarioRuns = 0
  #undecidedRuns = 0
  #searchRuns = 0
  #examples = 0
  #variations = 0
  #rested = 0
  #wall_ms = 0
  #lines = 0
  #isAborted = false

  constructor(options: TallyOptions) {
    this.#options = options
    this.#sometimes = new Map(options.sometimes.map((name) => [name, 0]))
  }

  add(ran: Ran): void {
    if (ran.kind === "numbered") {
      this.runs++
      if (ran.component === undefined) this.#wholeClusterRuns++
      if (ran.isInRig === true) this.#rigRuns++
      if (isOfSituations(ran)) this.#situationRuns++
      if (isOfScenarios(ran)) this.#scenarioRuns++
      if (ran.rested) this.#rested++
    } else if (ran.kind === "example") this.#examples++
    else if (ran.kind === "variation") this.#variations++
    else this.#searchRuns++
    this.#lines += ran.lines
    this.virtual_ms += ran.virtual_ms
    this.#wall_ms += ran.wall_ms
    add(this.#faults, ran.faults)
    add(this.#work, { [ran.component ?? partNames[ran.kind]]: costOf(ran) })
    add(this.#operations, ran.operations)
    for (const name of ran.reached) this.#sometimes.set(name, (this.#sometimes.get(name) ?? 0) + 1)
    if (ran.undecided.length > 0) this.#undecidedRuns++
    for (const what of ran.undecided) {
      if (this.#undecided.length < undecidedListed_max) this.#undecided.push(`${what} (${nameOf(ran)})`)
    }
    if (ran.broken !== undefined) this.#addFailure(ran, ran.broken)
    else if (ran.undecided.length > 0 && this.#inconclusive.length < undecidedListed_max) {
      this.#inconclusive.push({ name: nameOf(ran), reasons: ran.undecided, input: ran.input })
    }
  }

  #addFailure({ example, input, run, scenario }: Ran, broken: Broken): void {
    const key = keyOf(broken)
    const before = this.#failures.get(key)
    const count = (before?.count ?? 0) + 1
    const isFirst = before === undefined || run < before.run
    this.#failures.set(
      key,
      !isFirst
        ? { ...before, count }
        : {
            run,
            input: input!,
            broken,
            count,
            ...(example !== undefined && { example }),
            ...(scenario && { scenario })
          }
    )
  }

  /** Records a part of the campaign that did not finish. */
  unfinished(what: string): void {
    this.#unfinished.push(what)
  }
  aborted(): void {
    this.#isAborted = true
  }

  summary(): Summary {
    const { bug, isGiven, seed } = this.#options
    const failures = [...this.#failures.values()].sort((a, b) => a.run - b.run)
    const never = [...this.#sometimes].filter(([, runs]) => runs === 0).map(([name]) => name)
    // The rates of `sometimes` properties are those of runs of the whole cluster without a topic.
    const hasRates = isGiven !== true && bug === undefined && this.#options.isFocused !== true
    const missed = hasRates ? never.filter((id) => requiredAfter(id) <= this.#wholeClusterRuns) : []
    const unfinished =
      bug === undefined || failures.length > 0
        ? this.#unfinished
        : [...this.#unfinished, `no run exposed the planted bug ${bug}; try more --runs or --minutes`]
    return {
      failures,
      seed,
      runs: this.runs,
      rigRuns: this.#rigRuns,
      situationRuns: this.#situationRuns,
      scenarioRuns: this.#scenarioRuns,
      wholeClusterRuns: this.#wholeClusterRuns,
      searchRuns: this.#searchRuns,
      examples: this.#examples,
      variations: this.#variations,
      rested: this.#rested,
      virtual_ms: this.virtual_ms,
      wall_ms: this.#wall_ms,
      lines: this.#lines,
      faults: this.#faults,
      operations: this.#operations,
      work: this.#work,
      sometimes: this.#sometimes,
      never,
      missed,
      undecided: { runs: this.#undecidedRuns, first: this.#undecided },
      inconclusive: this.#inconclusive,
      unfinished,
      isAborted: this.#isAborted
    }
  }
}

/** "run 17", or the name of the corpus entry. */
export const nameOf = ({ example, run }: Pick<Ran, "example" | "run">): string => example ?? `run ${run + 1}`
