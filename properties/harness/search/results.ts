/**
 * The results of a campaign on disk, as newline-delimited JSON: a header, one line
 * per run, coverage and premise counts from time to time, and an end. A line is written as soon as its run is over,
 * so a killed worker loses no finished run. Each worker writes one file; read together, the files are the campaign.
 */
import { closeSync, existsSync, openSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { type RunsByTarget, TargetCounts } from "#harness/search/campaign/target-counts.ts"
import { BadInput, createOutDirectory, readText, version } from "#harness/report/outcome.ts"
import type { Plan, Worker } from "#harness/search/workers.ts"
import { describeFileError } from "#harness/files/bad-input.ts"
import { findFiles } from "#harness/files/paths.ts"
import { checkLimit } from "#harness/files/run-limits.ts"
import { fileKindOf, wrongFileKindError } from "#harness/files/file-kind.ts"
import type { CoverageCounts } from "#harness/checks/conformance/coverage.ts"
import { simulatorVersion } from "#harness/run/simulator-version.ts"
import { Tally, type Ran, type Summary } from "#harness/search/tally.ts"
import {
  decodeResults, type Header, type ResultLine, type Results, resultsFormat
} from "#harness/search/results/format.ts"
import type { SearchTotals } from "#harness/search/results/search-totals.ts"
import { joinedSweeps, type SweepTotals } from "#harness/report/sweep-totals.ts"
import { oneCopyOfEach } from "#harness/search/results/shard-copies.ts"
import { type CaseCounts, Cases } from "#harness/checks/cases.ts"

const totalsInterval_ms = 10_000 // ASSUMED: a kilobyte for each chart.

/** "2-of-8". */
const shardOf = ({ first, shards }: Worker): string => `${first % shards + 1}-of-${shards}`
const nameOf = (worker: Worker): string => {
  const { every, first, shards } = worker
  return `results-${shardOf(worker)}.${Math.floor(first / shards) + 1}-of-${every / shards}.ndjson`
}

/** Removes the results that an earlier campaign wrote for the same shard. */
export const clear = (directory: string, [worker]: ReadonlyArray<Worker>): void => {
  for (const file of readdirSync(directory)) {
    if (file.startsWith(`results-${shardOf(worker!)}.`) && file.endsWith(".ndjson")) rmSync(join(directory, file))
  }
}

/** Receives each line from the first that could not be written, so that a full disk does not cost the verdict. */
type OnUnwritten = (line: string, problem: string) => void

/** Writes the results file of one worker. */
export class Writer {
  readonly targets = new TargetCounts()
  readonly #path: string
  readonly #file: number
  readonly #numbers: ReadonlyMap<string, number>
  readonly #coverage: () => CoverageCounts
  readonly #cases = new Cases()
  readonly #onUnwritten: OnUnwritten
  #problem: string | undefined
  #runs = 0
  #totalsWrittenAt_ms = performance.now()

  constructor(
    directory: string, header: Omit<Header, "plimsoll" | "format" | "version">, coverage: () => CoverageCounts,
    onUnwritten: OnUnwritten
  ) {
    this.#onUnwritten = onUnwritten
    createOutDirectory(directory)
    this.#path = join(directory, nameOf(header))
    this.#file = openSync(this.#path, "w")
    this.#numbers = new Map(header.sometimes.map((id, i) => [id, i]))
    this.#coverage = coverage
    this.#line({ plimsoll: "results", format: resultsFormat, version, simulator: simulatorVersion, ...header })
  }

  add({ reached, ...ran }: Ran, cases: CaseCounts = {}): void {
    this.#cases.add(cases)
    this.#runs++
    this.#line({ ran: { ...ran, reached: reached.map((id) => this.#numbers.get(id)!) } })
    if (performance.now() - this.#totalsWrittenAt_ms < totalsInterval_ms) return
    this.#totals()
  }

  addSearch(search: SearchTotals): void {
    this.#line({ search })
  }

  addSweep(sweep: SweepTotals): void {
    this.#line({ sweep })
  }

  #totals(): void {
    this.#line({ coverage: this.#coverage() })
    this.#line({ cases: this.#cases.counts() })
    this.#line({ targets: this.targets.counts() })
    this.#totalsWrittenAt_ms = performance.now()
  }

  end({ isAborted, unfinished }: Pick<Summary, "isAborted" | "unfinished">): void {
    this.#totals()
    this.#line({ end: { unfinished, isAborted, runs: this.#runs } })
    closeSync(this.#file)
  }

  #line(line: Header | ResultLine): void {
    const text = `${JSON.stringify(line)}\n`
    try {
      if (this.#problem === undefined) return writeFileSync(this.#file, text)
    } catch (error) {
      this.#problem = `cannot write ${this.#path}: ${describeFileError(error)}`
    }
    this.#onUnwritten(text, this.#problem!)
  }
}

const readResults = (file: string, text = readText(file)): Results => {
  const fileKind = fileKindOf(text)
  if (fileKind !== "results" && fileKind !== "json") throw wrongFileKindError(file, fileKind,
    "the results of a campaign")
  const results = decodeResults(text, file)
  checkLimit("shards", results.header.shards, file)
  checkLimit("jobs", results.header.every / results.header.shards, file)
  return results
}

export interface Campaign {
  readonly summary: Summary
  readonly coverage: ReadonlyArray<CoverageCounts>
  /** Undefined for results of a format that has no premise counts. */
  readonly cases?: CaseCounts | undefined
  /** Undefined for results of a format that does not count the targets of the rules. */
  readonly targets?: RunsByTarget | undefined
  /** By worker: the totals of its search for counterexamples. */
  readonly searches?: ReadonlyArray<SearchTotals>
  readonly sweep?: SweepTotals | undefined
  readonly selected?: Header["selected"]
  readonly about?: string | undefined
  readonly kubernetes?: string | undefined
  /** The planted bug that the campaign searched for. */
  readonly bug?: string | undefined
  /** True if the runs may be those of another simulator version, so that their failures may not reproduce. */
  readonly isOfOtherSimulator?: boolean
  readonly hasWorkerFailed?: boolean
}

const identityOf = (
  { about, bug, examples, kubernetes, runs, seed, selected, shards, simulator, sweep, version: of }: Header
): string => [
  `version ${of}`, simulator !== undefined && `simulator ${simulator}`, `seed ${seed}`, `${shards} shards`,
  about !== undefined && `--about ${about}`, runs !== undefined && `--runs ${runs}`,
  examples === false && "--no-examples", bug !== undefined && `bug ${bug}`,
  kubernetes !== undefined && `--kubernetes ${kubernetes}`, selected !== undefined && JSON.stringify(selected),
  sweep ?? false
].filter((part) => part !== false).join(", ")

const resultsOrProblem = (file: string): Results | BadInput => {
  try {
    return readResults(file)
  } catch (error) {
    if (error instanceof BadInput) return error
    throw error
  }
}

/**
 * All shards of one campaign. A missing shard makes it inconclusive, and a damaged file counts as missing. A file of
 * another campaign is an error.
 */
export const read = (paths: ReadonlyArray<string>): Campaign => {
  const files = paths.flatMap((path) => findFiles([path], "**/results*.ndjson{,.gz}"))
    .map(({ path }) => resultsOrProblem(path))
  const damaged = files.filter((file) => file instanceof BadInput)
  const copies = files.filter((file): file is Results => !(file instanceof BadInput))
  const [one] = copies
  if (one === undefined) {
    throw damaged[0] ?? new BadInput({ message: `there are no results*.ndjson under ${paths.join(", ")}` })
  }
  const other = copies.find(({ header }) => identityOf(header) !== identityOf(one.header))
  if (other !== undefined) {
    throw new BadInput({ message: `${other.file} (${identityOf(other.header)}) is of another campaign than ${
      one.file} (${identityOf(one.header)})` })
  }
  const all = oneCopyOfEach(copies)
  const { shards } = one.header
  const workersPerShard = new Map(all.map(({ header }) => [header.first % shards, header.every]))
  const workers = Array.from({ length: shards }, (_, shard) => {
    const every = workersPerShard.get(shard) ?? shards
    return Array.from({ length: every / shards }, (_, i) => ({ first: shard + shards * i, every, shards }))
  })
  return joinResults({ ...one.header, damaged: damaged.map(({ message }) => message) }, all, workers.flat())
}

interface Ended {
  readonly failedWorkers: number
  readonly isStopped: boolean
  /** The lines that each worker could not write. */
  readonly unwritten: ReadonlyMap<Worker, string>
}

/** The results of one `check`. A worker that wrote no header counts as missing. */
export const readShares = (plan: Plan, workers: ReadonlyArray<Worker>, ended: Ended): Campaign => {
  const all = workers.flatMap((worker) => {
    const file = join(plan.out, nameOf(worker))
    const written = existsSync(file) && statSync(file).size > 0 ? readText(file) : ""
    const text = written.slice(0, written.lastIndexOf("\n") + 1) + (ended.unwritten.get(worker) ?? "")
    return text === "" ? [] : [readResults(file, text)]
  })
  return joinResults({ ...plan, isGiven: all[0]?.header.isGiven ?? false, simulator: simulatorVersion }, all, workers,
    ended)
}

const workerName = ({ every, first, shards }: Worker): string => [
  ...every === shards && shards > 1 ? [] : [`worker ${Math.floor(first / shards) + 1}/${every / shards}`],
  ...shards === 1 ? [] : [`shard ${first % shards + 1}/${shards}`]
].join(" of ")

interface Joined extends Pick<Header, "isGiven" | "seed" | "simulator">, Pick<Campaign, "bug"> {
  /** What is wrong with each file that could not be read. */
  readonly damaged?: ReadonlyArray<string>
}

const joinResults = (
  { bug, damaged = [], isGiven, seed, simulator }: Joined,
  all: ReadonlyArray<Results>, workers: ReadonlyArray<Worker>, ended?: Ended
): Campaign => {
  const sometimes = [...new Set(all.flatMap(({ header }) => header.sometimes))]
  const isFocused = all.some(({ header }) => header.about !== undefined)
  const tally = new Tally({ seed, isFocused, isGiven, sometimes, ...(bug === undefined ? {} : { bug }) })
  if (ended?.isStopped === true) tally.aborted()
  if (ended !== undefined && ended.failedWorkers > 0) tally.unfinished("a worker process failed")
  const present = new Set(all.map(({ header }) => header.first))
  const missing = workers.filter(({ first }) => !present.has(first)).map((one) => `${workerName(one)} is missing`)
  for (const what of missing.length === 0 ? [] : [...missing, ...damaged]) tally.unfinished(what)
  // A search for a planted bug ends at its first violation. How far other workers got by then is a matter of timing.
  const lastRun = bug === undefined ? Infinity : Math.min(...all.flatMap(({ lines }) =>
    lines.flatMap((line) => "ran" in line && line.ran.broken !== undefined ? [line.ran.run] : [])))
  const coverage = all.flatMap((results) => addToTally(results, tally, lastRun))
  const cases = new Cases()
  for (const { lines } of all) cases.add(lines.findLast((line) => "cases" in line)?.cases ?? {})
  const counts = all.some(({ header }) => header.format < 4) ? undefined : cases.counts()
  return { bug, coverage, cases: counts, targets: targetsOf(all), selected: all[0]?.header.selected,
    kubernetes: all[0]?.header.kubernetes, about: all[0]?.header.about,
    searches: all.flatMap(({ lines }) => lines.flatMap((line) => "search" in line ? line.search : [])),
    sweep: joinedSweeps(all.flatMap(({ lines }) => lines.flatMap((line) => "sweep" in line ? line.sweep : []))),
    summary: tally.summary(), isOfOtherSimulator: simulator !== simulatorVersion,
    hasWorkerFailed: (ended?.failedWorkers ?? 0) > 0 }
}

const targetsOf = (all: ReadonlyArray<Results>): RunsByTarget | undefined => {
  if (all.some(({ header }) => header.format < 6)) return undefined
  const sum = new TargetCounts()
  for (const { lines } of all) sum.add(lines.findLast((line) => "targets" in line)?.targets ?? {})
  return sum.counts()
}

/** Before format 8 the end does not count the runs. A lost line then shows only as a gap in their numbers. */
const lacksRun = ({ header, lines }: Pick<Results, "header" | "lines">): boolean => {
  const runs = lines.flatMap((line) => "ran" in line ? line.ran : [])
  const written = lines.findLast((line) => "end" in line)?.end.runs
  if (written !== undefined) return runs.length < written
  const numbered = runs.filter(({ kind }) => kind === "numbered")
  return numbered.some(({ broken, run }, index) => broken === undefined && run > header.first + index * header.every)
}

const addToTally = ({ header, lines }: Results, tally: Tally, lastRun: number): ReadonlyArray<CoverageCounts> => {
  for (const line of lines) {
    if (!("ran" in line) || line.ran.run > lastRun) continue
    tally.add({ ...line.ran, reached: line.ran.reached.map((i) => header.sometimes[i]!) })
  }
  const end = lines.findLast((line) => "end" in line)?.end
  for (const what of end?.unfinished ?? [`${workerName(header)} did not finish`]) tally.unfinished(what)
  if (end?.isAborted === true) tally.aborted()
  if (lacksRun({ header, lines })) tally.unfinished(`the results of ${workerName(header)} lack the line of a run`)
  const coverage = lines.findLast((line) => "coverage" in line)?.coverage
  return coverage === undefined ? [] : [coverage]
}
