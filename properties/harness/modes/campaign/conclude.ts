/**
 * Ends a campaign: shrinks, records and prints each distinct failure, then prints the summary and the verdict. A
 * failure's input is written before shrinking starts, so an interrupted shrink loses nothing.
 */
import { join } from "node:path"
import type { Line } from "#model/events.ts"
import { campaignIndex, failureOf } from "#properties/harness/modes/campaign/campaign-index.ts"
import type { Reductions } from "#properties/harness/modes/campaign/workload.ts"
import { judging, traceOf } from "#properties/harness/modes/checks.ts"
import { junit } from "#properties/harness/modes/campaign/junit.ts"
import { BadInput, fileNameOf, writeText } from "#properties/harness/report/outcome.ts"
import { Progress } from "#properties/harness/report/progress.ts"
import {
  type Found, foundText, sizeOf, speed, summaryText, verdictSentence
} from "#properties/harness/modes/campaign/summary.ts"
import type { Campaign } from "#properties/harness/modes/campaign/results.ts"
import { runInputOf } from "#properties/harness/modes/stored.ts"
import { plural, row, verdictLine } from "#properties/harness/report/terminal.ts"
import { writeIndex, writePageBeside } from "#properties/harness/report/write-pages.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import type { Coverage } from "#properties/harness/check/conformance/coverage.ts"
import { Run, type Options } from "#properties/harness/run.ts"
import { narrowed, pinned, reduce } from "#properties/harness/shrink/counterexample.ts"
import { nameOf, type Failed, type Summary } from "#properties/harness/campaign/tally.ts"
import { partsOf } from "#properties/harness/strength/bugs/catalogue.ts"
import type { Property } from "#properties/property.ts"
import type { Fact, Failure } from "#traces/page-data/campaign.ts"
import { make as makeRecorder } from "#traces/recorder.ts"
import type { Choice } from "#properties/harness/check/selection.ts"
import { caseRows, knownDefectsIn } from "#properties/harness/modes/campaign/cases-report.ts"
import { blameUser } from "#properties/harness/modes/user-properties.ts"

export interface ConcludeOptions {
  readonly out: string
  /** The command that repeats the campaign, for its page. */
  readonly command?: string
  /** The time limit for shrinking, shared by all failures. */
  readonly shrinkSeconds: number
  readonly json: boolean
  readonly verbose: boolean
  readonly junit: string | undefined
  /** A first row for the summary. */
  readonly note?: Fact | undefined
  /** Set if a workload ran on the reduced cluster. */
  readonly reductions?: Reductions | undefined
  /** The checks for rerunning a failure; default: all properties and charts. */
  readonly listening?: Options
  readonly choice?: Choice
}

/** Runs the input with a recorder. Returns undefined if `isOver` became true first. */
const record = (input: RunInput, options: Options, isOver: () => boolean) => {
  const recorder = makeRecorder()
  const lines: Array<Line> = []
  const one = new Run(input, { ...options, record: (line) => {
    recorder.line(line)
    lines.push(line)
  } })
  while (one.step()) if (isOver()) return undefined
  return { recorder, lines, result: one.result() }
}

/** The rest of the budget is for recording. */
const shrinkingShare = 0.8 // ASSUMED: a recording takes about as long as one candidate.

const shrink = ({ broken, input }: Failed, options: Options, budget_ms: number) => {
  if (broken.kind === "crash") return { input, isMinimal: true, repeats: true }
  const progress = new Progress()
  const began_ms = performance.now()
  const small = reduce(input, broken, options, budget_ms, ({ faults, operations }) =>
    progress.update((performance.now() - began_ms) / budget_ms,
      `shrinking: ${plural(operations, "operation")} and ${plural(faults, "fault")} left`))
  progress.clear()
  return small
}

/** Writes the failure's trace and its page. */
const explain = (failed: Failed, campaign: Campaign, file: string, budget_ms: number, options: Options): Found => {
  const { bug, summary: { seed } } = campaign
  const { broken: asFound, input: original } = failed
  const end_ms = performance.now() + budget_ms
  const before = sizeOf(original)
  const about = (input: RunInput) => {
    const after = sizeOf(input)
    return {
      why: `plimsoll check ${bug === undefined ? "" : `--bug ${bug} `}--seed ${seed} found it in ${nameOf(failed)}`,
      ...(bug === undefined ? {} : { bug }),
      shrunk: { operations: [before.operations, after.operations], faults: [before.faults, after.faults],
        choices: [before.choices, after.choices] } as const
    }
  }
  const writeInputOnly = (input: RunInput) => writeText(file, traceOf(makeRecorder(), input, asFound, about(input)))
  // A replay checks the violated property alone, and could otherwise end before that property's deadline.
  const unshrunk = asFound.kind === "liveness" ? pinned(original, asFound) : original
  writeInputOnly(unshrunk)
  const { input, isMinimal, repeats } = shrink(failed, options, shrinkingShare * budget_ms)
  const recorded = record(input, repeats ? narrowed(options, asFound) : options, () => performance.now() >= end_ms)
  const details = { ...failed, broken: recorded?.result.broken ?? asFound, seed, before, after: sizeOf(input), file,
    lines: recorded?.lines ?? [], properties: campaign.selected?.properties }
  if (recorded === undefined) {
    writeInputOnly(repeats ? input : unshrunk)
    return { ...details, isMinimal: false, note: "the trace has the input only, without events" }
  }
  writeText(file, traceOf(recorded.recorder, input, repeats ? recorded.result.broken : undefined, about(input)))
  const note = repeats ? undefined
    : recorded.result.broken !== undefined ? "the violation did not recur with this property alone, so it is not shrunk"
    : campaign.isOfOtherSimulator === true ? "the violation did not recur: another version of the simulator found it"
    : "the violation did not recur: the simulator is not deterministic here; please report this"
  return { ...details, isMinimal, note, page: writePageBeside(file) }
}

/** The files of a failure, and its part of the index. */
type Written = Pick<Found, "file" | "page"> & { readonly failure: Failure }

/** The keys `sometimes`, `never` and `missed` name properties as release 0.1.0 did; `sometimesById` has ids. */
const jsonOf = (
  summary: Summary, coverage: Coverage, properties: ReadonlyArray<Property>, files: ReadonlyArray<Written>
): object => {
  const names = new Map(properties.map(({ id, name }) => [id, name]))
  const named = (id: string): string => names.get(id) ?? id
  const failures = summary.failures.map(({ broken, count, example, run }, i) =>
    ({ broken: { ...broken, line: broken.line?.seq }, count, run, example, trace: files[i]!.file,
      page: files[i]!.page }))
  const { count: _, ...first } = failures[0] ?? { count: 0 }
  return {
    ...summary, times: speed(summary), never: summary.never.map(named), missed: summary.missed.map(named),
    sometimes: Object.fromEntries([...summary.sometimes].map(([id, runs]) => [named(id), runs])),
    sometimesById: Object.fromEntries(summary.sometimes), neverIds: summary.never, missedIds: summary.missed,
    coverage: { reached: coverage.reached, reachable: coverage.reachable, transitions: coverage.transitions,
      unreached: coverage.unreached(), untaken: coverage.untaken() },
    failures, ...first
  }
}

/** With no more properties than this, the summary lists their premise counts. */
const listed_max = 12

/** Each failure gets an equal share of what is left of the shrinking budget. */
export const conclude = (campaign: Campaign, settings: ConcludeOptions): void => {
  const { bug, cases = {}, summary } = campaign
  const parts = bug === undefined ? undefined : partsOf(bug)
  if (bug !== undefined && parts === undefined) {
    throw new BadInput({ message: `the results need the planted bug ${bug}, which this version does not have` })
  }
  const { choice = {}, reductions } = settings
  blameUser(summary.failures.map(({ broken }) => broken), choice)
  const { coverage, options: all, selection } = judging(parts, choice)
  const options = settings.listening ?? all
  for (const counts of campaign.coverage) coverage.add(counts)
  // Reruns of failures must not count as coverage.
  const rerun = settings.listening ?? judging(parts, choice).options
  const names = new Set<string>()
  const end_ms = performance.now() + settings.shrinkSeconds * 1000
  const files = summary.failures.map((failed, i): Written => {
    const plain = fileNameOf(failed.broken.id)
    const name = names.has(plain) ? `${plain}-${i + 1}` : plain
    names.add(name)
    const budget_ms = Math.max(0, end_ms - performance.now()) / (summary.failures.length - i)
    const file = join(settings.out, `${name}.ndjson`)
    const input = runInputOf(failed.input ?? null, `the result of ${nameOf(failed)}`)
    const found = explain({ ...failed, input }, campaign, file, budget_ms, rerun)
    if (!settings.json) console.log(foundText(found))
    return { file, page: found.page, failure: failureOf(found, settings.out) }
  })
  if (settings.junit !== undefined) {
    const isLeftOut = (id: string): boolean => reductions !== undefined && (cases[id]?.premises ?? 0) === 0
    writeText(settings.junit, junit(summary, options.properties, files.map(({ file }) => file), isLeftOut))
  }
  const index = writeIndex(settings.out, () => campaignIndex(campaign, {
    command: settings.command ?? "npx plimsoll check", coverage, selection, checked: options.properties,
    failures: files.map(({ failure }) => failure), note: settings.note
  }))
  if (settings.json) {
    return console.log(JSON.stringify({ ...jsonOf(summary, coverage, options.properties, files), cases,
      knownDefects: knownDefectsIn(cases), reducedCluster: reductions, index }))
  }
  const rows: Array<string> = []
  // A search for a planted bug stops at the violation, so its totals say little.
  if (bug === undefined || files.length === 0 || settings.verbose) {
    if (settings.note !== undefined) rows.push(row(...settings.note))
    const isListed = (id: string): boolean =>
      settings.verbose || options.properties.length <= listed_max || selection.own.some((own) => own.id === id)
    rows.push(summaryText(summary, coverage, options.properties, settings.verbose, caseRows(cases, isListed)))
  }
  if (index !== undefined) rows.push(row("Index", index))
  if (rows.length > 0) console.log(`${rows.join("\n")}\n`)
  console.log(verdictLine(summary.verdict, verdictSentence(summary, selection.isNarrowed)))
}
