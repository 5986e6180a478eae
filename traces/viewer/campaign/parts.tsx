/** The small elements that the sections of a campaign's page share. */
import type { JSX } from "preact"
import { useRef, useState } from "preact/hooks"
import type { Counts, Fact } from "#traces/page-data/campaign.ts"

export const number = (n: number): string => n.toLocaleString("en-US")
export const plural = (n: number, one: string, many = `${one}s`): string => `${number(n)} ${n === 1 ? one : many}`
export const total = (counts: Counts): number => Object.values(counts).reduce((a, b) => a + b, 0)

/** True if the text has every word of the filter, in any case. */
export const matches = (filter: string, text: string): boolean =>
  filter.toLowerCase().split(/\s+/).every((word) => text.toLowerCase().includes(word))

export const Facts = ({ facts }: { facts: ReadonlyArray<Fact> }): JSX.Element =>
  <dl>{facts.map(([label, ...lines]) => <><dt>{label}</dt><dd>{lines.join("\n")}</dd></>)}</dl>

/** A command with a button that copies it. Where the browser forbids that, the button selects the text. */
export const Command = ({ label, text }: { label: string; text: string }): JSX.Element => {
  const code = useRef<HTMLElement>(null)
  const [isCopied, setCopied] = useState(false)
  const copy = (): void => void Promise.resolve().then(() => navigator.clipboard.writeText(text))
    .then(() => setCopied(true), () => getSelection()?.selectAllChildren(code.current!))
  return (
    <div class="command">
      <code ref={code}>{text}</code>
      <button type="button" onClick={copy} onBlur={() => setCopied(false)}>
        {isCopied ? "Copied" : "Copy"}<span class="visually-hidden"> {label}</span>
      </button>
    </div>
  )
}

/** Repeats a number that stands beside it, so screen readers skip it. */
export const Bar = ({ share }: { share: number }): JSX.Element =>
  <span class="bar" aria-hidden="true"><span style={{ width: `${100 * share}%` }} /></span>

export const Bars = ({ counts, empty, label }: { counts: Counts; empty: string; label: string }): JSX.Element => {
  const sorted = Object.entries(counts).toSorted(([a, m], [b, n]) => n - m || a.localeCompare(b))
  return sorted.length === 0 ? <p class="muted">{empty}</p> : (
    <ul class="bars" aria-label={label}>{sorted.map(([name, n]) =>
      <li><code>{name}</code> <span class="number">{number(n)}</span><Bar share={n / sorted[0]![1]} /></li>)}</ul>
  )
}

export interface Column<Row> {
  readonly title: string
  readonly sortKey: (row: Row) => number | string
  readonly isNumber?: boolean
  /** The first press sorts from the largest to the smallest. */
  readonly descends?: boolean
}
export interface Sorted<Row> {
  readonly rows: ReadonlyArray<Row>
  readonly head: JSX.Element
}

/** Sorts the rows by the column whose heading was pressed last; at first by the column with the index `initial`. */
export const useSorted = <Row,>(
  rows: ReadonlyArray<Row>, columns: ReadonlyArray<Column<Row>>, initial: number
): Sorted<Row> => {
  const orderBy = (index: number) => ({ by: index, sign: columns[index]!.descends === true ? -1 : 1 })
  const [{ by, sign }, setOrder] = useState(orderBy(initial))
  const { sortKey } = columns[by]!
  return {
    rows: rows.toSorted((a, b) => sign * (sortKey(a) < sortKey(b) ? -1 : Number(sortKey(a) > sortKey(b)))),
    head: <thead><tr>{columns.map(({ isNumber, title }, index) =>
      <th scope="col" class={isNumber === true ? "number" : ""}
        aria-sort={index !== by ? undefined : sign === 1 ? "ascending" : "descending"}>
        <button type="button" class="plain"
          onClick={() => setOrder(index === by ? { by, sign: -sign } : orderBy(index))}>
          {title}<span aria-hidden="true" class="muted">{index !== by ? " ↕" : sign === 1 ? " ▲" : " ▼"}</span>
        </button>
      </th>)}</tr></thead>
  }
}

/** A long table begins with this many rows, so that the sections below it stay near. */
const firstRows = 12

/** The first rows, and a button that shows the others. */
export const useFirstRows = <Row,>(
  rows: ReadonlyArray<Row>, name: string
): [ReadonlyArray<Row>, JSX.Element | null] => {
  const [showsAll, setShowsAll] = useState(false)
  return rows.length <= firstRows ? [rows, null] : [showsAll ? rows : rows.slice(0, firstRows),
    <button type="button" class="more" onClick={() => setShowsAll(!showsAll)}>
      {showsAll ? `Show the first ${firstRows}` : `Show all ${number(rows.length)}`} {name}
    </button>]
}
