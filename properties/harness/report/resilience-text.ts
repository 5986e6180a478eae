/** The resilience table for a terminal. It stays within the width of a line, and a long one merges similar rows. */
import { limited } from "#harness/report/summary.ts"
import { alignedTable, row } from "#harness/report/terminal.ts"
import type { Resilience, ResilienceCell } from "#traces/page-data/campaign.ts"

type Row = Resilience["rows"][number]
type Table = ReadonlyArray<ReadonlyArray<string>>

const width_max = 120
const labelWidth_max = 48
const rows_max = 20
const worst_max = 4

/** The names of one release differ at their ends. */
const shortened = (label: string): string => {
  if (label.length <= labelWidth_max) return label
  const start = `${label.split(" ")[0]} …`
  return start + label.slice(start.length - labelWidth_max)
}

/** Rows of one kind with the same harm in each column become their first row. Requests and times may differ. */
const merged = (rows: ReadonlyArray<Row>): ReadonlyArray<Row> => {
  const shapeOf = (cell: ResilienceCell | null): unknown =>
    cell && [cell.harm, cell.text.replace(/[\d,.]+|\b(?:ms|s|min)\b|\s/g, "")]
  const groups = Map.groupBy(rows, ({ cells, label }) => JSON.stringify([label.split(" ")[0], cells.map(shapeOf)]))
  return [...groups.values()].map(([first, ...others]) => ({
    ...first!,
    label: others.length === 0 ? first!.label : `${first!.label} (+${others.length})`
  }))
}

/** Gives each row a second line for what follows the first comma or bracket of a cell. */
const folded = (table: Table): Table =>
  table.flatMap((cells) => {
    const parts = cells.map((cell, column) => (column === 0 ? [cell] : cell.split(/(?:, | (?=\())(.*)/)))
    const second = parts.map(([, rest = ""]) => rest)
    return [parts.map(([first = ""]) => first), ...(second.some(Boolean) ? [second] : [])]
  })

/** Gives each row's label a line of its own. */
const belowLabels = (table: Table): ReadonlyArray<string> => {
  const lines = alignedTable(table.map((cells) => cells.with(0, "")))
  return table.flatMap(([label = ""], index) => [...(label === "" ? [] : [label]), lines[index]!])
}

/** The first layout that fits the width. */
const fitted = (table: Table): ReadonlyArray<string> => {
  const layouts = [alignedTable(table), alignedTable(folded(table))]
  return layouts.find((lines) => lines.every((line) => line.length <= width_max)) ?? belowLabels(folded(table))
}

const advice = "With that flag the outage fails the check, and --suggest then searches for a fix."

const worstLines = (worst: NonNullable<Resilience["worst"]>, isVerbose: boolean): ReadonlyArray<string> => {
  if (worst.length === 0) return []
  const texts = worst.map(({ cause, flag, title }) => `${title}: ${cause}.\n  To forbid it: ${flag}`)
  return ["", row("Worst cells", ...limited(texts, worst_max, isVerbose), advice)]
}

export const resilienceText = ({ columns, notes, rows, worst = [] }: Resilience, isVerbose: boolean): string => {
  const traces: Array<string> = []
  const withFootnote = (cell: ResilienceCell | null): string => {
    if (cell === null) return "-"
    if (cell.harm === "none" || !isVerbose) return cell.text
    if (!traces.includes(cell.trace)) traces.push(cell.trace)
    return `${cell.text} [${traces.indexOf(cell.trace) + 1}]`
  }
  const shown = isVerbose || rows.length <= rows_max ? rows : merged(rows)
  const table = fitted([
    ["Resilience", ...columns],
    ...shown.map(({ cells, label }) => [isVerbose ? label : shortened(label), ...cells.map(withFootnote)])
  ])
  const merging = shown.length < rows.length ? ["(+N): N more have the same kind of harm; --verbose lists all."] : []
  const footnotes = isVerbose
    ? traces.map((trace, index) => `[${index + 1}] ${trace}`)
    : ["--verbose names the trace of each cell, which show --why explains."]
  const legend = [...notes, ...merging, ...footnotes].map((note) => `  ${note}`)
  return [...table, "", ...legend, ...worstLines(worst, isVerbose)].join("\n")
}
