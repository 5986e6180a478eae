/** `show --format`: selects the events as the timeline does, and prints them in another tool's format. */
import type { Line } from "#model/events.ts"
import { followInstances } from "#harness/checks/live-instances.ts"
import { explainTrace } from "#harness/explain.ts"
import { namesIn } from "#harness/report/explanation.ts"
import { BadInput } from "#harness/report/outcome.ts"
import type { StoredTrace } from "#harness/saved/stored.ts"
import { describeViolation } from "#harness/report/violation.ts"
import { itf } from "#traces/export/itf.ts"
import { mermaid } from "#traces/export/mermaid.ts"
import { perfetto } from "#traces/export/perfetto.ts"
import type { Selection } from "#traces/export/selection.ts"

export interface ExportFlags {
  readonly format: "perfetto" | "mermaid" | "itf" | undefined
  readonly why: boolean
  readonly all: boolean
  readonly at: number | undefined
  readonly chart: string | undefined
  readonly last: number | undefined
  readonly json: boolean
  readonly html?: string | undefined
}

const MiB = 1 << 20
/** Readers of ITF load the whole document. */
const itfBytes_max = 256 * MiB

/** Throws BadInput if --format comes with another flag that chooses the output. */
export const checkFormat = ({ format, html, json }: Omit<ExportFlags, "at">): void => {
  if (format === undefined || (!json && html === undefined)) return
  throw new BadInput({
    message: `--format ${format} and ${json ? "--json" : "--html"} each choose the output; give only one of them` })
}

const select = (
  trace: Pick<StoredTrace, "header" | "lines">, flags: ExportFlags
): Selection & { readonly seen: ReadonlyArray<string> } => {
  const { header: { broke, why: title }, lines: all } = trace
  const { at, chart = "", last } = flags
  const why = flags.why || flags.format === "mermaid" ? explainTrace(trace, at) : undefined
  // --chart and --last make a selection of their own.
  const candidates = why === undefined ? all : !flags.all && chart === "" && last === undefined ? why.relevant
    : [...new Set([...why.lines, ...why.relevant])].sort((a, b) => a.seq - b.seq)
  const ofChart = candidates.filter((line) => line.chart.startsWith(chart))
  const names = namesIn(all)
  const violation = at !== undefined || broke === undefined ? undefined
    : { ...describeViolation(broke), message: names.beside(broke.message), isDeadline: broke.obligation !== undefined }
  const mark = at ?? (violation === undefined ? undefined
    : (violation.isDeadline ? undefined : broke!.seq) ?? (why ?? explainTrace(trace)).seq)
  return { title, all, names, mark, violation, seen: why?.seen ?? [],
    lines: ofChart.slice(Math.max(0, ofChart.length - (last ?? Infinity))) }
}

const itfLines = (selection: Selection, { chart = "", why }: ExportFlags): Iterable<string> => {
  const instanceOf = (line: Line): string => JSON.stringify([line.actor, line.chart, line.entity])
  const explained = why ? new Set(selection.lines.map(instanceOf)) : undefined
  const { bytes, lines } = itf(selection,
    followInstances((line) => line.chart.startsWith(chart) && explained?.has(instanceOf(line)) !== false))
  if (bytes <= itfBytes_max) return lines()
  throw new BadInput({
    message: `--format itf would write ${Math.ceil(bytes / MiB).toLocaleString("en-US")} MiB, more than the limit of ` +
      `${itfBytes_max / MiB} MiB, because each state repeats every statechart; select fewer with --why, --chart ` +
      "or --last" })
}

/** Prints in pieces, since the whole output may be longer than V8's longest string. */
const print = (lines: Iterable<string>): void => {
  let piece: Array<string> = []
  let size = 0
  for (const line of lines) {
    if (size > MiB) {
      console.log(piece.join("\n"))
      piece = []
      size = 0
    }
    piece.push(line)
    size += line.length
  }
  console.log(piece.join("\n"))
}

/** Returns the exit code. */
export const showAs = (trace: Pick<StoredTrace, "header" | "lines">, flags: ExportFlags): number => {
  const selection = select(trace, flags)
  print(flags.format === "perfetto" ? perfetto(selection)
    : flags.format === "mermaid" ? mermaid(selection, selection.seen) : itfLines(selection, flags))
  return 0
}
