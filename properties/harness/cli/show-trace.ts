/** Prints a trace as a timeline: all of it, or the events that led to its violation. */
import { atLeast } from "#properties/harness/cli/flags.ts"
import { BadInput } from "#properties/harness/cli/outcome.ts"
import { readTrace, type StoredTrace } from "#properties/harness/cli/stored.ts"
import { plural, row } from "#properties/harness/cli/terminal.ts"
import { describeViolation, violationText } from "#properties/harness/cli/violation.ts"
import { Names } from "#traces/names.ts"
import { rows } from "#traces/timeline.ts"
import { why as explain } from "#traces/why.ts"

export interface ShowFlags {
  readonly file: string
  readonly why: boolean
  readonly at: number | undefined
  readonly chart: string | undefined
  readonly last: number | undefined
  readonly json: boolean
}

const heading = ({ header: { broke, bug, simulator, version, why }, lines }: StoredTrace, names: Names) => [
  row("Trace", why),
  row("Contents", `${plural(lines.length, "event")}, written by version ${version}` +
    (simulator === undefined ? "" : ` (simulator version ${simulator})`)),
  ...bug === undefined ? [] : [row("Planted bug", bug)],
  ...broke === undefined ? []
    : ["", ...violationText({ ...broke, ...describeViolation(broke), message: names.beside(broke.message) })],
  ""
]

const wide = { event: 78, actor: 24 }

/** Returns the exit code. */
export const show = ({ at, chart = "", file, json, last, why }: ShowFlags): number => {
  atLeast("last", last, 0)
  const trace = readTrace(file)
  const { header } = trace
  if (at !== undefined && trace.lines[at] === undefined) {
    throw new BadInput({ message: `--at ${at}: the trace has ${trace.lines.length} events, numbered from 0` })
  }
  const explained = why ? explain(header.broke, trace.lines, at) : undefined
  const { actors = [], seen = [], seq = at ?? header.broke?.seq ?? trace.lines.length - 1 } = explained ?? {}
  const lines = (explained?.lines ?? trace.lines).filter((line) => line.chart.startsWith(chart)).slice(-(last ?? 0))
  if (json) {
    console.log(JSON.stringify({ header, at: seq, lines, actors, seen }))
    return 0
  }
  const names = new Names()
  for (const line of trace.lines) names.hear(line)
  const mark = header.broke === undefined && at === undefined ? undefined : seq
  const isDeadline = why && at === undefined && header.broke?.obligation !== undefined
  console.log([
    ...heading(trace, names),
    ...!isDeadline ? [] : [`Event ${seq} (✗) started the deadline.` +
      (actors.length === 0 ? "" : ` The later events show what ${actors.join(", ")} did since.`), ""],
    ...why ? rows(lines, mark, wide, names) : rows(lines, mark),
    ...seen.length === 0 ? [] : ["", ...seen]
  ].join("\n"))
  return 0
}
