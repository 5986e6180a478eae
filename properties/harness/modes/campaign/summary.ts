/** The text of a campaign's summary, of its failures, and of its verdict. */
import type { Line } from "#model/events.ts"
import { commandText } from "#properties/harness/report/command-text.ts"
import { explanationText, namesIn } from "#properties/harness/report/explanation.ts"
import { count, duration, plural, row } from "#properties/harness/report/terminal.ts"
import { violationText } from "#properties/harness/report/violation.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import type { Coverage } from "#properties/harness/check/conformance/coverage.ts"
import { reasonFor } from "#properties/harness/check/conformance/unreached-reasons.ts"
import type { Broken } from "#properties/harness/run.ts"
import { nameOf, type Summary } from "#properties/harness/campaign/tally.ts"
import type { Property } from "#properties/property.ts"
import type { Names } from "#traces/names.ts"
import type { Fact } from "#traces/page-data/campaign.ts"
import { why } from "#traces/why.ts"

export interface Size { readonly operations: number; readonly faults: number; readonly choices: number }
export const sizeOf = (input: RunInput): Size => ({
  operations: input.operations.length, faults: input.faults.length,
  choices: input.choices.filter((choice) => choice !== 0).length
})

/** Simulated time over wall time. */
export const speed = (summary: Pick<Summary, "virtual_ms" | "wall_ms">): number =>
  summary.wall_ms === 0 ? 0 : summary.virtual_ms / summary.wall_ms

type Counts = Readonly<Record<string, number>>
const total = (counts: Counts): number => Object.values(counts).reduce((a, b) => a + b, 0)
const shown_max = 3

/** The largest counts on one line, or with `verbose` all of them, one per line. */
const largest = (lead: string, counts: Counts, verbose: boolean): ReadonlyArray<string> => {
  const all = Object.entries(counts).toSorted(([a, m], [b, n]) => n - m || (a < b ? -1 : 1))
    .map(([name, n]) => `${name} ${count(n)}`)
  if (all.length === 0) return ["none"]
  if (verbose) return [`${lead}:`, ...all.map((one) => `  ${one}`)]
  return [`${lead}: ${all.slice(0, shown_max).join(", ")}${all.length > shown_max ? ", …" : ""}`]
}

const listRow = (label: string, lead: string, items: ReadonlyArray<string>, isListed: boolean): ReadonlyArray<string> =>
  items.length === 0 ? []
    : [isListed ? row(label, `${lead}:`, ...items.map((item) => `  ${item}`)) : row(label, `${lead} (see --verbose)`)]

/** The first rows of the summary. */
export const runFacts = (summary: Summary, properties: ReadonlyArray<Property>): ReadonlyArray<Fact> => {
  const { examples, failures, lines, rested, runs, seed, variations, virtual_ms, wall_ms } = summary
  const isOnlyGenerated = examples + variations === 0
  return [
    ["Runs", `${count(runs + examples + variations)} (seed ${seed})` + (isOnlyGenerated ? ""
      : `: ${count(runs)} generated, ${count(examples)} from the corpus, ${plural(variations, "variation")}`)],
    ["Quiescence", `reached in ${count(rested)} of ${plural(runs, isOnlyGenerated ? "run" : "generated run")}` +
      (rested === runs ? ""
        : `; ${count(runs - rested)} hit ${failures.length === 0 ? "" : "a violation or "}the time limit first`)],
    ["Simulated", `${duration(virtual_ms)} in ${duration(wall_ms)} of worker time ` +
      `(${count(Math.round(speed(summary)))}x real time)`],
    ["Checked", `${plural(lines, "event")} against ${plural(properties.length, "property", "properties")}`]
  ]
}

export const coverageText = ({ reachable, reached, transitions }: Coverage): string =>
  `${transitions.reached} of ${transitions.reachable} chart transitions; ${reached} of ${reachable} state/event pairs`

const withReason = (transition: string): string => {
  const why = reasonFor(transition)?.why
  return transition.replace("  ", ": ") + (why === undefined ? "" : ` (${why})`)
}

export const summaryText = (
  summary: Summary, coverage: Coverage, properties: ReadonlyArray<Property>, verbose: boolean,
  caseRows: ReadonlyArray<string> = []
): string => {
  const { faults, missed, never, operations, sometimes, undecided, unfinished } = summary
  const sentences = new Map(properties.map(({ id, says }) => [id, `${id}: ${says}`]))
  const described = (ids: ReadonlyArray<string>): ReadonlyArray<string> => ids.map((id) => sentences.get(id) ?? id)
  const ofSometimes = (ids: ReadonlyArray<string>): string =>
    `${ids.length} of ${sometimes.size} "sometimes" properties`
  const rare = never.filter((id) => !missed.includes(id))
  const uncovered = coverage.untaken().map(withReason)
  return [
    ...runFacts(summary, properties).map((fact) => row(...fact)),
    ...caseRows,
    row("Operations", ...largest("by outcome", operations, verbose)),
    row("Faults", ...largest(`${count(total(faults))} injected`, faults, verbose)),
    row("Coverage", coverageText(coverage)),
    ...listRow("Not covered", plural(uncovered.length, "transition"), uncovered, verbose),
    ...listRow("Not reached", `${ofSometimes(rare)}, not required in this campaign`, described(rare),
      verbose || rare.length <= shown_max),
    ...listRow("Missed", `${ofSometimes(missed)}, expected in ${plural(summary.runs, "run")}`, described(missed), true),
    ...listRow("Inconclusive", `${plural(undecided.runs, "run")}, for example`, undecided.first, true),
    ...unfinished.length === 0 ? [] : [row("Unfinished", ...unfinished)]
  ].join("\n")
}

export interface Found {
  readonly broken: Broken
  readonly seed: number
  readonly run: number
  /** The corpus entry or variation, if it was not a generated run. */
  readonly example?: string
  /** The number of runs with this violation. */
  readonly count: number
  readonly before: Size
  readonly after: Size
  readonly isMinimal: boolean
  readonly file: string
  /** The path of the trace's page, if one was written. */
  readonly page?: string | undefined
  readonly lines: ReadonlyArray<Line>
  readonly note?: string | undefined
  /** The module of --properties. */
  readonly properties?: string | undefined
}

/** The operations and faults of a shrunk run are the counterexample. */
export const stepsOf = (lines: ReadonlyArray<Line>): ReadonlyArray<string> => lines.flatMap(({ at_ms, event }) => {
  const step = event.type === "operation.invoked" ? event.operation
    : event.type === "fault.injected" ? event.fault : undefined
  if (step === undefined) return []
  const fields = Object.entries(step).filter(([key]) => !["type", "id", "at_ms", "upon"].includes(key))
    .map(([key, value]) => [key, typeof value === "string" ? value : JSON.stringify(value)] as const)
    .map(([key, text]) => `${key} ${text.length > 40 ? "…" : text}`)
  const kind = event.type === "fault.injected" ? "fault" : "user "
  return [`${`${(at_ms / 1000).toFixed(3)} s`.padStart(10)}  ${kind}  ${step.type}  ${fields.join(", ")}`.trimEnd()]
})

/** A longer list is left to `show`. */
const steps_max = 20

const stepsText = (steps: ReadonlyArray<string>): ReadonlyArray<string> =>
  steps.length === 0 || steps.length > steps_max ? []
    : ["Operations and faults:", ...steps.map((step) => `  ${step}`), ""]

const eventsOf = (
  { line, message, obligation, property }: Broken, lines: ReadonlyArray<Line>, names: Names
): ReadonlyArray<string> => {
  const explained = why({ message, property, ...(line === undefined ? {} : { seq: line.seq }),
    ...(obligation === undefined ? {} : { obligation }) }, lines)
  return [
    obligation === undefined ? "Events that led to the violation (✗):"
      : "Events before and after the one that started the deadline (✗):",
    ...explanationText(explained, explained.relevant, obligation === undefined ? line?.seq : explained.seq, names)
  ]
}

/** The run in which a failure was found, and how far it was shrunk. */
export const foundFacts = (found: Found): ReadonlyArray<readonly [label: string, text: string]> => {
  const { after, before, note } = found
  const shrunk = (of: keyof Size, name: string = of): string => `${name} ${before[of]} → ${after[of]}`
  return [
    ["Run", `${nameOf(found)} of seed ${found.seed}` +
      (found.count === 1 ? "" : `, and ${plural(found.count - 1, "more run")}`)],
    ["Shrunk", `${shrunk("operations")}, ${shrunk("faults")}, ${shrunk("choices", "task-order choices")}` +
      (found.isMinimal ? "" : " (--shrink-seconds ran out, so it may not be minimal)")],
    ...note === undefined ? [] : [["Note", note] as const]
  ]
}

/** If the trace has the input only, the command also records its events. */
export const replayCommand = ({ file, lines, properties }: Found): string =>
  commandText(["replay", file], { properties, to: lines.length === 0 ? file : undefined })

/** A failure: the violation, how far it was shrunk, what led to it, and the commands that show it again. */
export const foundText = (found: Found): string => {
  const { broken, file, lines, page } = found
  const names = namesIn(lines)
  return [
    ...violationText({ ...broken, message: names.beside(broken.message) }, ...foundFacts(found)),
    "",
    ...lines.length === 0 ? [row("Record", replayCommand(found))] : [
      ...stepsText(stepsOf(lines)), ...eventsOf(broken, lines, names), "",
      row("Replay", replayCommand(found)), row("Explain", commandText(["show", file], { why: true }))
    ],
    ...page === undefined ? [] : [row("Page", page)],
    ""
  ].join("\n")
}

/** Why a campaign without a violation has not held. */
export const inconclusiveReasons = (summary: Summary): ReadonlyArray<string> => {
  const { lines, missed, runs, undecided, unfinished } = summary
  return [
    ...runs === 0 || lines === 0 ? ["no generated run finished"] : [],
    ...missed.length === 0 ? []
      : [`the campaign never reached ${plural(missed.length, "expected \"sometimes\" property",
        "expected \"sometimes\" properties")}`],
    ...undecided.runs === 0 ? [] : [`${plural(undecided.runs, "run")} could not be checked completely`],
    ...unfinished
  ]
}

/** The last line of the output, after the verdict's word. */
export const verdictSentence = (summary: Summary, isNarrowed = false): string => {
  const { failures: [first, ...others], isAborted, verdict } = summary
  const sentence = verdict === "held" ? `no ${isNarrowed ? "selected " : ""}property was violated`
    : first === undefined ? inconclusiveReasons(summary).join("; ")
    : `${first.broken.id} does not hold` +
      (others.length === 0 ? "" : `, and ${plural(others.length, "more failure")} occurred`)
  return sentence + (isAborted ? " (stopped by a signal)" : "")
}
