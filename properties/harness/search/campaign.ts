/**
 * A campaign: many runs from one seed, limited by a number of runs or by time.
 *
 * A campaign with a number of runs is reproducible: each generated run depends only on the seed, its index and the
 * earlier runs of its worker. campaign/work-division.ts chooses what each run is about. The corpus and its variations
 * run in between, and have no index. With --corpus, inputs that reach new (fault, state) pairs join the corpus
 * (campaign/kept-inputs.ts). A failure does not end the campaign, so that the other runs show how often it occurs and
 * what else fails. This file prints nothing: runs and progress go to callbacks, and the summary is data.
 */
import { TargetCounts } from "#harness/search/campaign/target-counts.ts"
import { isBuiltIn } from "#harness/checks/built-in.ts"
import { checkedInRig } from "#harness/checks/left-out.ts"
import { Effect } from "effect"
import { generateRun, generateVariation, type Options as GeneratorOptions } from "#harness/generate.ts"
import type { Example } from "#harness/generate/corpus.ts"
import { focusAreaNames, onlyAbout } from "#harness/generate/focus-areas.ts"
import { whenAborted, withTimeLimit } from "#harness/processes/signals.ts"
import { runYielding, unlessAborted } from "#harness/processes/slices.ts"
import { Run, type Broken, type Options } from "#harness/run.ts"
import { digestInAnotherProcess, slicedDigest } from "#harness/run/digest.ts"
import { internalFailure } from "#harness/checks/internal-failures.ts"
import { type KeptInput, KeptInputs } from "#harness/search/campaign/kept-inputs.ts"
import { Pairs } from "#harness/search/campaign/pairs.ts"
import { Memory } from "#harness/search/campaign/memory.ts"
import { isOfSituations, nameOf, Tally, type Ran, type Summary } from "#harness/search/tally.ts"
import { inRelease, type RunInput } from "#harness/generate/run-input.ts"
import type { CaseCounts } from "#harness/checks/cases.ts"
import type { Topic } from "#harness/search/campaign/run-sources.ts"
import { WorkDivision } from "#harness/search/campaign/work-division.ts"
import { type SituationRun, Situations } from "#harness/search/campaign/situations.ts"
import { needsOf } from "#properties/framework/required-events.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { Tried } from "#harness/generate/directed/tried.ts"
import type { Source } from "#harness/search/trial.ts"

export interface CampaignOptions extends Options {
  readonly seed: number
  /** The index of the first run and the step to the next, for workers and shards (default: 0 and 1). */
  readonly first?: number
  readonly every?: number
  /** At least one of these two limits is required. */
  readonly runs?: number
  readonly wall_ms?: number
  /** The time that a run in progress gets to finish after `wall_ms`. */
  readonly overtime_ms?: number
  /** The index of the last generated run that is wanted, or -1. It may decrease; a later run is then abandoned. */
  readonly lastRun?: () => number
  /** Stops between two slices of a run. */
  readonly signal?: AbortSignal
  /** Checks determinism: repeats each run, and the first also in another process, and compares all events. */
  readonly selfCheck?: boolean
  readonly generate?: Omit<GeneratorOptions, "weights">
  /** The component or focus area of all generated runs. */
  readonly about?: Topic
  /** The release of each run whose input names none. */
  readonly kubernetes?: string
  /** If true, most generated runs are about one component or play situations. Otherwise all are of a whole cluster. */
  readonly hasComponentRuns?: boolean
  /** Inputs to run instead of generated ones, such as a recorded workload. */
  readonly inputs?: Iterable<RunInput>
  /** The corpus, with its own run options, so that it can run without a planted bug. */
  readonly examples?: { readonly all: ReadonlyArray<Example>; readonly options: Options }
  /** Keeps and varies the inputs that reach new pairs, starting from `loaded`. `save` receives each new one. */
  readonly kept?: {
    readonly options: Options
    readonly loaded?: ReadonlyArray<KeptInput>
    readonly save?: (entry: KeptInput) => void
  }
  /**
   * If true, a generated run depends on the worker's earlier runs: it tries what they have not, and keeps each part's
   * share of the work. Otherwise it depends only on its index.
   */
  readonly followsEarlierRuns?: boolean
  /** Receives the targets of the rules that each run reaches. */
  readonly targets?: TargetCounts
  readonly progress?: (progress: Progress) => void
  /** Called after each run. */
  readonly each?: (ran: Ran, cases: CaseCounts) => void
  /** Called after each run. `again` generates the same run with a new director, for a cluster with a defect. */
  readonly repeat?: (ran: Ran, again: () => Repetition) => void
  readonly memory?: Pick<Memory, "isFull">
}

export type Repetition = { readonly input: RunInput } & Pick<Options, "director" | "safetyEvents_max">

export interface Progress {
  readonly run: number
  readonly virtual_ms: number
  readonly wall_ms: number
}

/** One variation follows every this many generated runs. The number is odd, so that two workers share them. */
const variationEvery = 19 // ASSUMED: about one run in twenty.
/** A variation of a kept input follows every this many of a worker's generated runs. */
const keptEvery = 12 // ASSUMED: most generated runs are short, so these take about a tenth of the time.
/** The first one follows this many, so that a short campaign has one too. */
const firstKept = 4 // ASSUMED
/** One run in this many looks for the targets of the rules. */
export const targetsEvery = 4 // ASSUMED

const overtime_ms = 500
/** The time limit usually cuts a run, which then does not count. A run that has lasted this long may be stuck. */
const usualRun_max_ms = 30_000 // ASSUMED: a run takes about a second, except for recorded workloads.

/** The number of runs that one worker makes of a campaign: generated runs, corpus entries and variations. */
export const plannedRuns = (
  { every, first }: Required<Pick<CampaignOptions, "every" | "first">>,
  runs: number,
  corpus: number,
  keeps = false
): number => {
  const share = (total: number): number => Math.max(0, Math.ceil((total - first) / every))
  // Which of the worker's runs a variation follows repeats after `variationEvery` of them.
  const variations = Array.from({ length: corpus === 0 ? 0 : variationEvery }, (_, count) => count)
    .filter((count) => (first + count * every + 1) % variationEvery === 0)
    .reduce((sum, count) => sum + Math.max(0, Math.ceil((share(runs) - count) / variationEvery)), 0)
  const ofKept = keeps ? Math.floor((share(runs) + keptEvery - firstKept) / keptEvery) : 0
  return share(runs) + share(corpus) + variations + ofKept
}

class Campaign {
  readonly #options: CampaignOptions
  readonly #tally: Tally
  readonly #division: WorkDivision
  readonly #tried = new Tried()
  readonly #kept: KeptInputs | undefined
  readonly #memory: Pick<Memory, "isFull">
  /** Aborts with the caller's signal, and at the end of the overtime. */
  readonly #cutOff: AbortSignal
  readonly #targets: TargetCounts
  readonly #runsByPart = new Map<string, number>()
  readonly #began_ms = performance.now()
  #isStopped = false
  #varied = 0
  #situations: Situations | undefined
  #situationRuns = 0

  constructor(options: CampaignOptions) {
    this.#options = options
    // A rig checks no property of a user's.
    const hasRigs = options.properties.every(isBuiltIn)
    this.#division = new WorkDivision(options.seed, options.first ?? 0, options.about, hasRigs)
    const limit_ms = (options.wall_ms ?? Infinity) + (options.overtime_ms ?? overtime_ms)
    this.#cutOff = withTimeLimit(options.signal ?? new AbortController().signal, limit_ms)
    this.#kept = options.kept && new KeptInputs(options.seed, options.kept.loaded)
    this.#targets = options.targets ?? new TargetCounts()
    this.#memory = options.memory ?? new Memory()
    this.#tally = new Tally({
      seed: options.seed,
      isGiven: options.inputs !== undefined,
      isFocused: options.about !== undefined,
      sometimes: options.properties.filter(({ kind }) => kind === "sometimes").map(({ id }) => id)
    })
  }

  async *trials(): Source<Summary> {
    const givenInputs = this.#options.inputs?.[Symbol.iterator]()
    const { every = 1, first = 0, followsEarlierRuns = false, hasComponentRuns = false } = this.#options
    // Ordering the situations takes a second in which no signal is handled, so it comes before the first run.
    if (followsEarlierRuns && hasComponentRuns && givenInputs === undefined && this.#shouldContinue(0)) {
      this.#allSituations()
    }
    const corpusEntries = this.#options.examples?.all ?? []
    const waiting = corpusEntries.filter((_, i) => i % every === first)
    if (Number.isFinite(this.#options.runs)) yield* this.#runEntries(waiting.splice(0), first)
    for (let count = 0; this.#shouldContinue(count); count++) {
      const index = first + count * every
      while (waiting.length > 0 && this.#isDue("example") && this.#shouldContinue(0))
        yield* this.#runNext(waiting, index)
      if (!this.#shouldContinue(count)) break
      if (index > (this.#options.lastRun?.() ?? Infinity)) break
      const next = givenInputs?.next()
      if (next?.done === true) break
      if (!(yield* this.#runNumbered(index, next?.value))) break
      if (!this.#isDue("variation")) continue
      if ((count + 1) % keptEvery === firstKept) yield* this.#varyKept(index)
      const variationIndex = (index + 1) / variationEvery - 1
      const entry =
        corpusEntries.length === 0 || !Number.isInteger(variationIndex)
          ? undefined
          : corpusEntries[variationIndex % corpusEntries.length]!
      if (entry === undefined || !this.#shouldContinue(0)) continue
      const variation = Math.floor(variationIndex / corpusEntries.length)
      yield* this.#runOne(
        generateVariation(this.#options.seed, entry, variation),
        { kind: "variation", run: index + 1, example: `${entry.name}, variation ${variation + 1}` },
        this.#options.examples!.options
      )
    }
    if (this.#options.signal?.aborted === true) this.#tally.aborted()
    return this.#tally.summary()
  }

  /** A campaign with a number of runs makes all that `plannedRuns` counts. */
  #isDue(kind: "example" | "variation"): boolean {
    const { hasComponentRuns = false, runs } = this.#options
    return Number.isFinite(runs) || !hasComponentRuns || this.#division.isDue(kind)
  }

  /** Returns false if the run was interrupted. */
  async *#runNumbered(index: number, given: RunInput | undefined): Source<boolean> {
    const { followsEarlierRuns = false, hasComponentRuns = false, runs, seed } = this.#options
    const which = { kind: "numbered", run: index } as const
    const random = (): Random => new Random(seed, `run ${index}`)
    const tried = followsEarlierRuns ? this.#tried : new Tried()
    const isDivided = given === undefined && hasComponentRuns
    const situations = isDivided ? this.#situationsAt(index, random(), tried) : undefined
    if (situations !== undefined) {
      const { component, input } = situations
      return (yield* this.#runOne(input, { ...which, component }, this.#options)) !== undefined
    }
    const source = followsEarlierRuns ? this.#division.next(Number.isFinite(runs)) : this.#division.at(index)
    if (!isDivided || source === undefined) {
      return (yield* this.#runOne(given ?? this.#wholeClusterRun(index), which, this.#options)) !== undefined
    }
    const triedBefore = this.#options.repeat === undefined ? tried : tried.copy()
    const again = (): Repetition => source.generate(random(), triedBefore.copy())
    const { director, input } = source.generate(random(), tried)
    const options = { ...this.#options, director }
    const ran = yield* this.#runOne(input, { ...which, component: source.component }, options, again)
    if (ran !== undefined) this.#division.charge(source, ran)
    return ran !== undefined
  }

  #wholeClusterRun(index: number): RunInput {
    const { about, generate, seed } = this.#options
    const area = focusAreaNames.find((name) => name === about)
    return generateRun(seed, index, { ...generate, ...(area !== undefined && { weights: onlyAbout(area) }) })
  }

  /** Undefined unless it is the turn of the situations. The workers take the written ones in turn. */
  #situationsAt(index: number, random: Random, tried: Tried): SituationRun | undefined {
    const { every = 1, first = 0, followsEarlierRuns = false } = this.#options
    if (!followsEarlierRuns) {
      const place = this.#division.situationAt(index)
      if (place === undefined) return undefined
      const written = place % 2 === 0 ? this.#allSituations().writtenAt(place / 2, random) : undefined
      return written ?? this.#allSituations().varied(random, tried)
    }
    const place = first + every * this.#situationRuns
    const written = this.#division.isDue("situations") ? this.#allSituations().writtenAt(place, random) : undefined
    if (written !== undefined) this.#situationRuns++
    return written ?? (this.#division.isDue("varied") ? this.#allSituations().varied(random, tried) : undefined)
  }

  #allSituations(): Situations {
    const { about, properties, seed } = this.#options
    const ofUser = properties.filter((property) => !isBuiltIn(property))
    const usersNeeds = ofUser.length === 0 ? undefined : ofUser.flatMap(needsOf)
    return (this.#situations ??= new Situations({ seed, topic: about, usersNeeds }))
  }

  async *#runEntries(entries: ReadonlyArray<Example>, run: number): Source<void> {
    for (const entry of entries) {
      if (!this.#mayRun()) return
      yield* this.#runOne(entry.input, { kind: "example", run, example: entry.name }, this.#options.examples!.options)
    }
  }

  /** Every seed would repeat the same entries, so a campaign about components varies them, in turn and without end. */
  async *#runNext(waiting: Array<Example>, run: number): Source<void> {
    const { examples, hasComponentRuns = false, seed } = this.#options
    if (!hasComponentRuns) return yield* this.#runEntries(waiting.splice(0, 1), run)
    const [entry] = waiting.splice(new Random(seed, `entry ${this.#varied}`).below(Math.ceil(waiting.length / 2)), 1)
    const variation = ++this.#varied
    waiting.push(entry!)
    const example = `${entry!.name}, variation ${variation}`
    yield* this.#runOne(
      generateVariation(seed, entry!, -variation),
      { kind: "example", run, example },
      examples!.options
    )
  }

  async *#varyKept(index: number): Source<void> {
    const made = this.#shouldContinue(0) ? this.#kept?.variation(index) : undefined
    if (made === undefined) return
    yield* this.#runOne(
      made.input,
      { kind: "variation", run: index + 1, example: made.name },
      this.#options.kept!.options
    )
  }

  /** The input of a violation is not kept, because its variations would mostly find that violation again. */
  #keep(input: RunInput, { broken, example, kind, run }: Ran, pairs: Pairs): void {
    if (broken !== undefined || input.script !== undefined) return
    const { kept, seed } = this.#options
    const name =
      kind === "example"
        ? example!
        : `${kind === "numbered" ? `run ${run + 1}` : `a variation after run ${run}`} of seed ${seed}`
    const entry = this.#kept!.add(name, input, pairs)
    if (entry !== undefined) kept!.save?.(entry)
  }

  #shouldContinue(count: number): boolean {
    return count < (this.#options.runs ?? Infinity) && this.#mayRun()
  }

  #mayRun(): boolean {
    const { lastRun, signal } = this.#options
    if (lastRun !== undefined && lastRun() < 0) return false
    return !this.#isStopped && signal?.aborted !== true && !this.#isLate()
  }

  #isLate(): boolean {
    return performance.now() - this.#began_ms >= (this.#options.wall_ms ?? Infinity)
  }

  /** A given input and an unchanged entry of the corpus are played whole. */
  #limitOf({ kind }: Pick<Ran, "kind">): Pick<Options, "safetyEvents_max"> {
    const { followsEarlierRuns = false, inputs, runs } = this.#options
    const isWhole = inputs !== undefined || (kind === "example" && Number.isFinite(runs))
    return followsEarlierRuns && !isWhole ? { safetyEvents_max: this.#division.eventsPerRun_max } : {}
  }

  /** Returns undefined if the run was interrupted. */
  async *#runOne(
    planned: RunInput,
    which: Pick<Ran, "component" | "example" | "kind" | "run">,
    options: Options,
    again: () => Repetition = () => ({ input: planned })
  ): Source<Ran | undefined> {
    const began_ms = performance.now()
    const given = inRelease(planned, this.#options.kubernetes)
    // The variations of kept inputs need a whole cluster, in which no user acts in the place of a component.
    const isKept = checkedInRig(given.topology) === undefined && !isOfSituations(which)
    const pairs = isKept ? this.#kept && new Pairs() : undefined
    const record: Options["record"] = (line) => {
      pairs?.onEvent(line)
      options.record?.(line)
    }
    const limited = this.#limitOf(which)
    const findsTargets = this.#findsTargets(which.component ?? which.kind)
    let isLeft = false
    const isUnwanted = (): boolean => which.run > (this.#options.lastRun?.() ?? Infinity)
    const isWanted = (run: Run): boolean => {
      this.#reportProgress(run)
      isLeft = isUnwanted() || this.#cutOff.aborted || this.#memory.isFull()
      return !isLeft
    }
    const run = yield { input: given, options: { ...options, ...limited, record, findsTargets }, isWanted }
    if (isLeft && isUnwanted()) return undefined
    if (isLeft && run.violations().length === 0) return this.#abandon(nameOf(which), began_ms)
    const { broken: found, counts, reached, rested, undecided } = run.result()
    const input = run.isAsGiven ? given : run.input
    const ofUser = found && (await this.#runUsersProperties(input, found, options))
    let broken = ofUser?.result().broken ?? found
    if (broken === undefined && this.#options.selfCheck === true) {
      broken = await this.#checkDeterminism(input, which.kind === "numbered" && which.run === 0)
      if (broken === undefined && this.#cutOff.aborted) return this.#abandon(nameOf(which), began_ms)
    }
    const ran: Ran = {
      ...which,
      ...(checkedInRig(given.topology) !== undefined && { isInRig: true }),
      rested,
      ...counts,
      reached: [...reached],
      undecided,
      wall_ms: performance.now() - began_ms,
      ...(broken === undefined ? {} : { broken }),
      ...(broken === undefined && undecided.length === 0 ? {} : { input })
    }
    this.#tally.add(ran)
    this.#division.add(ran)
    this.#targets.addRun(run.targets.keys())
    pairs?.addTargets(run.targets)
    if (pairs !== undefined) this.#keep(input, ran, pairs)
    this.#options.each?.(ran, { ...run.cases(), ...ofUser?.cases() })
    this.#options.repeat?.(ran, () => ({ ...again(), ...limited }))
    return ran
  }

  /**
   * A violation of a built-in property has ended the run, and may have hidden one of the user's properties. This
   * repeats the run with only those. Returns undefined if there is nothing to repeat.
   */
  async #runUsersProperties(input: RunInput, found: Broken, options: Options): Promise<Run | undefined> {
    const properties = options.properties.filter((property) => !isBuiltIn(property))
    const isUsers = properties.some(({ id }) => id === found.id)
    if (properties.length === 0 || isUsers || found.kind === "crash" || options.parts !== undefined) return undefined
    const quiescence = options.properties.filter(({ id }) => id === "cluster.quiesces")
    const run = new Run(input, { properties, waitsFor: [...quiescence, ...(options.waitsFor ?? [])] })
    await runYielding(run.slices(this.#cutOff))
    return run
  }

  /** True for the first run of each part of the campaign, and then for one in `targetsEvery`. */
  #findsTargets(part: string): boolean {
    const runs = this.#runsByPart.get(part) ?? 0
    this.#runsByPart.set(part, runs + 1)
    return runs % targetsEvery === 0
  }

  /** Ends the campaign in the middle of a run. */
  #abandon(name: string, began_ms: number): undefined {
    this.#isStopped = true
    const unfinished = (reason: string): void => this.#tally.unfinished(`${name} did not finish: ${reason}`)
    const isRequired = this.#options.inputs !== undefined || performance.now() - began_ms > usualRun_max_ms
    if (this.#options.signal?.aborted === true) unfinished("the campaign was stopped")
    else if (!this.#cutOff.aborted) unfinished("the heap was nearly full")
    else if (isRequired) unfinished("the time limit was reached")
    return undefined
  }

  #reportProgress(run: Run): void {
    this.#options.progress?.({
      run: this.#tally.runs,
      virtual_ms: this.#tally.virtual_ms + run.result().counts.virtual_ms,
      wall_ms: performance.now() - this.#began_ms
    })
  }

  async #checkDeterminism(input: RunInput, isFirst: boolean): Promise<Broken | undefined> {
    const { parts } = this.#options
    const digest = (): Promise<string | undefined> =>
      runYielding(unlessAborted(slicedDigest(input, parts), this.#cutOff))
    const once = await digest()
    const again = [await digest()]
    if (isFirst && parts === undefined) {
      const cutOff = Effect.as(whenAborted(this.#cutOff), undefined)
      again.push(await Effect.runPromise(Effect.raceFirst(cutOff, digestInAnotherProcess(input))))
    }
    const other = again.find((repeated) => repeated !== once)
    return other === undefined
      ? undefined
      : internalFailure("plimsoll.nondeterministic", `the same input gave ${once} and ${other}`, 0)
  }
}

export const campaign = (options: CampaignOptions): Source<Summary> => new Campaign(options).trials()
