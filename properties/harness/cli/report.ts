/** The text of a campaign's summary, of its failures, and of its verdict. */
import type { Line } from "#model/events.ts"
import { explanationText, namesIn } from "#properties/harness/cli/explanation.ts"
import { count, duration, plural, row, verdictLine } from "#properties/harness/cli/terminal.ts"
import { violationText } from "#properties/harness/cli/violation.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import type { Coverage } from "#properties/harness/check/conformance/coverage.ts"
import type { Broken } from "#properties/harness/run.ts"
import { nameOf, type Summary } from "#properties/harness/campaign/tally.ts"
import type { Property } from "#properties/property.ts"
import type { Names } from "#traces/names.ts"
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

const runRows = ({ examples, failures, rested, runs, seed, variations }: Summary): ReadonlyArray<string> => [
  row("Runs", `${count(runs + examples + variations)} (seed ${seed})` + (examples === 0 ? ""
    : `: ${count(runs)} generated, ${count(examples)} from the corpus, ${plural(variations, "variation")}`)),
  row("Quiescence", `reached in ${count(rested)} of ${plural(runs, examples === 0 ? "run" : "generated run")}` +
    (rested === runs ? ""
      : `; ${count(runs - rested)} hit ${failures.length === 0 ? "" : "a violation or "}the time limit first`))
]

export const summaryText = (
  summary: Summary, coverage: Coverage, properties: ReadonlyArray<Property>, verbose: boolean,
  caseRows: ReadonlyArray<string> = []
): string => {
  const { faults, missed, never, operations, sometimes, undecided, unfinished, virtual_ms, wall_ms } = summary
  const { transitions } = coverage
  const sentences = new Map(properties.map(({ id, says }) => [id, `${id}: ${says}`]))
  const described = (ids: ReadonlyArray<string>): ReadonlyArray<string> => ids.map((id) => sentences.get(id) ?? id)
  const ofSometimes = (ids: ReadonlyArray<string>): string =>
    `${ids.length} of ${sometimes.size} "sometimes" properties`
  const rare = never.filter((id) => !missed.includes(id))
  const uncovered = coverage.unreached().map((pair) => pair.replace(/^(\S+) {2}(\S*) {2}(\S+)$/, "$1: $3 in state $2"))
  return [
    ...runRows(summary),
    row("Simulated", `${duration(virtual_ms)} in ${duration(wall_ms)} of worker time ` +
      `(${count(Math.round(speed(summary)))}x real time)`),
    row("Checked", `${plural(summary.lines, "event")} against ${plural(properties.length, "property", "properties")}`),
    ...caseRows,
    row("Operations", ...largest("by outcome", operations, verbose)),
    row("Faults", ...largest(`${count(total(faults))} injected`, faults, verbose)),
    row("Coverage", `${transitions.reached} of ${transitions.reachable} chart transitions; ` +
      `${coverage.reached} of ${coverage.reachable} state/event pairs`),
    ...listRow("Not covered", plural(uncovered.length, "state/event pair"), uncovered, verbose),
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
  readonly lines: ReadonlyArray<Line>
  readonly note?: string | undefined
  /** The module of --properties. */
  readonly properties?: string | undefined
}

const steps_max = 20

/** The operations and faults of a shrunk run are the counterexample. A longer list is left to `show`. */
const stepsOf = (lines: ReadonlyArray<Line>): ReadonlyArray<string> => {
  const steps = lines.flatMap(({ at_ms, event }) => {
    const step = event.type === "operation.invoked" ? event.operation
      : event.type === "fault.injected" ? event.fault : undefined
    if (step === undefined) return []
    const fields = Object.entries(step).filter(([key]) => !["type", "id", "at_ms", "upon"].includes(key))
      .map(([key, value]) => [key, typeof value === "string" ? value : JSON.stringify(value)] as const)
      .map(([key, text]) => `${key} ${text.length > 40 ? "…" : text}`)
    const kind = event.type === "fault.injected" ? "fault" : "user "
    return [`  ${`${(at_ms / 1000).toFixed(3)} s`.padStart(10)}  ${kind}  ${step.type}  ${fields.join(", ")}`.trimEnd()]
  })
  return steps.length === 0 || steps.length > steps_max ? [] : ["Operations and faults:", ...steps, ""]
}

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

/** A failure: the violation, how far it was shrunk, what led to it, and the commands that show it again. */
export const foundText = (found: Found): string => {
  const { after, before, broken, file, lines, note, properties } = found
  const names = namesIn(lines)
  const replay = `npx plimsoll replay ${file}${properties === undefined ? "" : ` --properties ${properties}`}`
  const shrunk = (of: keyof Size, name: string = of): string => `${name} ${before[of]} → ${after[of]}`
  return [
    ...violationText({ ...broken, message: names.beside(broken.message) },
      ["Run", `${nameOf(found)} of seed ${found.seed}` +
        (found.count === 1 ? "" : `, and ${plural(found.count - 1, "more run")}`)],
      ["Shrunk", `${shrunk("operations")}, ${shrunk("faults")}, ${shrunk("choices", "task-order choices")}` +
        (found.isMinimal ? "" : " (--shrink-seconds ran out, so it may not be minimal)")],
      ...note === undefined ? [] : [["Note", note] as const]),
    "",
    ...lines.length === 0 ? [row("Record", `${replay} --to ${file}`)] : [
      ...stepsOf(lines), ...eventsOf(broken, lines, names), "",
      row("Replay", replay), row("Explain", `npx plimsoll show ${file} --why`)
    ],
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

/** The last line of the output. */
export const verdictText = (summary: Summary, isNarrowed = false): string => {
  const { failures: [first, ...others], isAborted, verdict } = summary
  const sentence = verdict === "held" ? `no ${isNarrowed ? "selected " : ""}property was violated`
    : first === undefined ? inconclusiveReasons(summary).join("; ")
    : `${first.broken.id} does not hold` +
      (others.length === 0 ? "" : `, and ${plural(others.length, "more failure")} occurred`)
  return verdictLine(verdict, sentence + (isAborted ? " (stopped by a signal)" : ""))
}
