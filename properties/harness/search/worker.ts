/** One worker's part of a campaign. The worker writes its results to a file, and reports its progress. */
import { type Judging, judging, quiescence } from "#harness/options/checks.ts"
import { loadCorpus, saveEntry } from "#harness/search/corpus-directory.ts"
import { Writer } from "#harness/search/results.ts"
import type { Controls, Plan, Worker } from "#harness/search/workers.ts"
import { wholeCorpus } from "#harness/generate/corpus.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { campaign } from "#harness/search/campaign.ts"
import { nameOf, type Ran } from "#harness/search/tally.ts"
import { partsOf } from "#harness/bugs/catalogue.ts"
import { loadChoice } from "#harness/options/user-properties.ts"
import type { Property } from "#properties/framework/property.ts"
import type { Source } from "#harness/search/trial.ts"
import { soughtIn } from "#harness/search/guided/plan.ts"
import type { CaseCounts } from "#harness/checks/cases.ts"
import type { Options } from "#harness/run.ts"
import type { Choice } from "#harness/checks/selection.ts"

/** What only a worker in the same process can get. */
export interface Given {
  /** Inputs to run instead of generated ones, such as a recorded workload. */
  readonly inputs?: Iterable<RunInput> | undefined
  /** Takes the place of the plan's selection. */
  readonly choice?: Choice
}

const shareOf = (runs: number, { every, first }: Worker): number => Math.max(0, Math.ceil((runs - first) / every))

const timeLeft_ms = ({ began_ms = Date.now() }: Plan, minutes: number): number =>
  began_ms + minutes * 60_000 - Date.now()

/** The search checks only the properties that it is for, and the statecharts that --only names. */
const searchOptions = ({ options: { judge, ...options }, selection }: Judging, choice: Choice): Options => {
  const sought = soughtIn(selection, choice)
  const hasCharts = (choice.only ?? []).length > 0 && selection.ids.size > sought.size
  const waitsFor = sought.has(quiescence) ? [] : selection.all.filter(({ id }) => id === quiescence)
  return {
    ...options, properties: options.properties.filter(({ id }) => sought.has(id)),
    waitsFor: choice.skip?.includes(quiescence) === true ? [] : waitsFor, ...(hasCharts && judge && { judge })
  }
}

/** First those of the guided search for the selected properties, if the plan has one, and then the campaign's. */
export async function* trialsOf(
  plan: Plan, worker: Worker, controls: Controls, { choice: given, inputs }: Given = {}
): Source<void> {
  const { lastRun, report, signal } = controls
  const { about, bug, kubernetes, minutes, runs, search, seed, selected, selfCheck } = plan
  const choice = given ?? await loadChoice(selected ?? {})
  const generated = judging(bug === undefined ? undefined : partsOf(bug), choice)
  const corpus = judging(undefined, choice)
  const coverageOfBoth = () => {
    const { coverage } = judging()
    for (const one of [generated, corpus]) coverage.add(one.coverage.counts())
    return coverage.counts()
  }
  const writer = new Writer(plan.out, {
    seed, ...worker, isGiven: inputs !== undefined,
    ...(about === undefined ? {} : { about }), ...(kubernetes === undefined ? {} : { kubernetes }),
    ...(plan.runs === undefined ? {} : { runs: plan.runs }), examples: plan.examples,
    ...(bug === undefined ? {} : { bug }), ...(selected === undefined ? {} : { selected }),
    sometimes: generated.options.properties.filter(({ kind }) => kind === "sometimes").map(({ id }) => id)
  }, coverageOfBoth, (line, problem) => report({ type: "unwritten", line, problem }))
  const violated = new Set<string>()
  const each = (ran: Ran, cases: CaseCounts): void => {
    writer.add(ran, cases)
    const { found, id, thrownBy } = ran.broken ?? {}
    const thrown = thrownBy && `${thrownBy} threw ${found!.split("\n")[0]!}`
    if (id !== undefined) violated.add(id)
    report({ type: "finished", run: ran.run, name: nameOf(ran), violated: id, thrown })
  }
  // With a budget of runs, a worker's runs must not depend on how fast the others are.
  const isViolatedElsewhere = (id: string): boolean =>
    search?.refuted?.includes(id) === true || (search?.runs === undefined && controls.violated?.has(id) === true)
  const isStanding = ({ id }: Property): boolean => !violated.has(id) && !isViolatedElsewhere(id)
  let searched_ms = 0
  const eachOfSearch = (ran: Ran, cases: CaseCounts): void => {
    searched_ms += ran.virtual_ms
    each(ran, cases)
  }
  if (search !== undefined) {
    // It takes a moment to load, and most campaigns have none.
    const { guidedSearch } = await import("#harness/search/guided.ts")
    writer.addSearch(yield* guidedSearch({
      ...search, plan, worker, controls, each: eachOfSearch, isViolatedElsewhere,
      options: searchOptions(generated, choice),
      runs: search.runs && shareOf(search.runs, worker), wall_ms: search.minutes && timeLeft_ms(plan, search.minutes)
    }))
  }
  const standing = (options: Options): Options =>
    ({ ...options, properties: options.properties.filter(isStanding), isGenerated: true })
  // After a search with --only, only the corpus is left to play, and only if the search has not used up the time.
  const isSearchAlone = search?.isAlone === true
  if (isSearchAlone && (runs === undefined || !generated.options.properties.some(isStanding))) {
    return writer.end({ isAborted: signal.aborted, unfinished: [] })
  }
  writer.end(yield* campaign({
    ...standing(generated.options), ...worker, seed, signal, hasComponentRuns: true, selfCheck, lastRun,
    targets: writer.targets,
    // A planted bug's runs depend on their index alone, so any number of workers finds it in the same run.
    followsEarlierRuns: bug === undefined,
    ...(about === undefined ? {} : { about }), ...(kubernetes === undefined ? {} : { kubernetes }),
    ...(minutes === undefined ? {} : { wall_ms: timeLeft_ms(plan, minutes) }),
    ...(runs === undefined ? {} : { runs: isSearchAlone ? 0 : shareOf(runs, worker) }),
    ...(inputs === undefined ? {} : { inputs }),
    ...(plan.examples ? { examples: { all: wholeCorpus(plan.runs), options: standing(corpus.options) } } : {}),
    ...(plan.corpus !== undefined ? { kept: {
      options: standing(corpus.options), loaded: loadCorpus(plan.corpus),
      save: (entry) => saveEntry(plan.corpus!, entry)
    } } : {}),
    progress: ({ virtual_ms }) => report({ type: "progress", virtual_ms: searched_ms + virtual_ms }),
    each
  }))
}
