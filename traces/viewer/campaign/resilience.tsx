/** The resilience table of `check -f`. A cell gives the command that shows the run in which it was measured. */
import type { JSX } from "preact"
import { useState } from "preact/hooks"
import type { Resilience, ResilienceCell } from "#traces/page-data/campaign.ts"
import { Command } from "#traces/viewer/campaign/parts.tsx"

const tones: Readonly<Record<ResilienceCell["harm"], string>> =
  { "none": "good", "fewer replicas": "warn", "outage": "bad", "unknown": "warn" }

export const ResilienceTable = ({ columns, notes, rows, worst = [] }: Resilience): JSX.Element => {
  const [chosen, setChosen] = useState<{ readonly cell: ResilienceCell; readonly title: string }>()
  const cellOf = (cell: ResilienceCell | null, title: string): JSX.Element =>
    cell === null ? <td class="muted">not measured</td> : (
      <td class={tones[cell.harm]}>
        <button type="button" class="plain" aria-pressed={chosen?.cell === cell}
          onClick={() => setChosen({ cell, title })}>{cell.text}</button>
      </td>
    )
  return <>
    <div class="scrolls">
      <table class="resilience" aria-label="The worst result of each object under each kind of disruption">
        <thead><tr>{["Object", ...columns].map((title) => <th scope="col">{title}</th>)}</tr></thead>
        <tbody>{rows.map(({ cells, subject }) => <tr>
          <th scope="row">{subject}</th>{cells.map((cell, i) => cellOf(cell, `${subject}, ${columns[i]}`))}
        </tr>)}</tbody>
      </table>
    </div>
    <div role="status">{chosen !== undefined && <>
      <p>This command writes the page of the run behind <b>{chosen.title}</b>:</p>
      <Command text={chosen.cell.showCommand} label="the command that writes the page" />
    </>}</div>
    {worst.length > 0 && <ul aria-label="The worst cells">{worst.map(({ cause, flag, title }) =>
      <li><b>{title}</b>: {cause}. To forbid it: <code>{flag}</code></li>)}
    </ul>}
    <p class="muted">{notes.join(" ")} Press a cell for the command that writes the page of its run.</p>
  </>
}
