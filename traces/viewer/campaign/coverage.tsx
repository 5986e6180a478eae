/** The transitions that a campaign took, chart by chart. A chart is drawn only when its row is opened. */
import type { JSX } from "preact"
import { useState } from "preact/hooks"
import type { CoveredChart } from "#traces/page-data/campaign.ts"
import { Bar, type Column, matches, plural, useFirstRows, useSorted } from "#traces/viewer/campaign/parts.tsx"
import { Chart } from "#traces/viewer/chart/chart.tsx"

export const coverageOf = (counts: CoveredChart["counts"]): { readonly taken: number; readonly all: number } =>
  ({ taken: counts.filter((n) => n !== null && n > 0).length, all: counts.filter((n) => n !== null).length })

type Row = CoveredChart & ReturnType<typeof coverageOf>
const shareOf = ({ all, taken }: Row): number => all === 0 ? 1 : taken / all

const columns: ReadonlyArray<Column<Row>> = [
  { title: "Chart", sortKey: ({ drawing }) => drawing.name },
  { title: "Taken", sortKey: ({ taken }) => taken, isNumber: true, descends: true },
  { title: "Not taken", sortKey: ({ all, taken }) => all - taken, isNumber: true, descends: true },
  { title: "Share", sortKey: shareOf }
]

const Opened = ({ counts, drawing }: CoveredChart): JSX.Element => {
  const untaken = drawing.transitions.filter((_, index) => counts[index] === 0)
  return (
    <div class="opened">
      <Chart chart={drawing} counts={counts} />
      <p class="legend">
        <span class="badge good">taken</span> <span class="badge warn">some cases taken</span>{" "}
        <span class="badge bad">not taken (dashed)</span> <span class="muted">A label's tooltip has its count.</span>
      </p>
      <h3>{plural(untaken.length, "transition")} not taken</h3>
      <ul class="untaken">{untaken.map(({ event, guard, source, target }) => <li>
        <code><b>{event}</b>{guard !== undefined && <span title={drawing.guards[guard]}> [{guard}]</span>}</code>{" "}
        <span class="muted">in {source === "" ? "any state" : source}{target !== undefined && `, to ${target}`}</span>
      </li>)}</ul>
    </div>
  )
}

const ChartRow = ({ row }: { row: Row }): JSX.Element => {
  const [isOpen, setOpen] = useState(false)
  const { all, drawing, taken } = row
  return <>
    <tr>
      <th scope="row">
        <button type="button" class="plain link" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          <span aria-hidden="true">{isOpen ? "▾ " : "▸ "}</span>{drawing.name}
        </button>
      </th>
      <td class="number">{taken} of {all}</td>
      <td class="number">{all - taken}</td>
      <td class="share"><Bar share={shareOf(row)} /> {Math.floor(100 * shareOf(row))} %</td>
    </tr>
    {isOpen && <tr><td colSpan={columns.length}><Opened {...row} /></td></tr>}
  </>
}

export const Coverage = ({ charts }: { charts: ReadonlyArray<CoveredChart> }): JSX.Element => {
  const [filter, setFilter] = useState("")
  const all = charts.map((chart) => ({ ...chart, ...coverageOf(chart.counts) }))
  const { head, rows } = useSorted(all.filter(({ drawing }) => matches(filter, drawing.name)), columns, 2)
  const [shown, more] = useFirstRows(rows, "charts")
  return <>
    <div class="filters">
      <input type="search" aria-label="Filter the charts" placeholder="Filter the charts" value={filter}
        onInput={({ currentTarget }) => setFilter(currentTarget.value)} />
      <span class="muted" role="status">
        {plural(rows.length, "statechart")}, {rows.filter((row) => shareOf(row) === 1).length} with every transition
        taken
      </span>
    </div>
    <table class="coverage" aria-label="Transitions by chart">
      {head}<tbody>{shown.map((row) => <ChartRow key={row.drawing.name} row={row} />)}</tbody>
    </table>
    {more}
  </>
}
