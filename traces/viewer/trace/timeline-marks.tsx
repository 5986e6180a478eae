/** Draws what lies in the lanes of the timeline: bars, events and causal arrows. */
import type { JSX } from "preact"
import type { Span } from "#traces/page-data/trace.ts"
import { kindOf } from "#traces/viewer/trace/event-list.tsx"
import { drawnCauseOf, type Lane } from "#traces/viewer/trace/lanes.ts"
import { lastUpTo, type Store } from "#traces/viewer/trace/store.ts"

export const laneHeight = 18
const characterWidth = 6.1
/** With more events in view than this, they are ticks without labels, and only the selected one has arrows. */
const dots_max = 250
/** Bars in one lane that are drawn with a label and a tooltip. */
const bars_max = 400

export interface Canvas {
  readonly store: Store
  readonly lanes: ReadonlyArray<Lane>
  readonly width: number
  readonly xOf: (row: number) => number
}

const middleOf = (lane: number): number => (lane + 0.5) * laneHeight
const fitted = (text: string, room: number): string => {
  const length = Math.floor(room / characterWidth)
  return text.length <= length ? text : length < 5 ? "" : `${text.slice(0, length - 1)}…`
}

/** The lane's rows that are in view. */
export const rowsInView = ({ width, xOf }: Canvas, { rows }: Lane): ReadonlyArray<number> =>
  rows.slice(lastUpTo(rows, -1, xOf) + 1, lastUpTo(rows, width, xOf) + 1)

const Bars = ({ canvas: { width, xOf }, lane, y }: { canvas: Canvas; lane: Lane; y: number }): JSX.Element => {
  const inView = lane.spans.filter(({ from, to }) => xOf(to) >= 0 && xOf(from) <= width)
  const leftOf = (span: Span | undefined): number => span === undefined ? width : Math.max(0, xOf(span.from))
  // Of many bars that begin in one pixel, one is enough.
  const drawn = inView.length <= bars_max ? inView
    : inView.filter((span, i) => Math.floor(leftOf(span)) !== Math.floor(leftOf(inView[i + 1])))
  return <>{drawn.map((span, i) => {
    const [left, right] = [leftOf(span), Math.min(width, xOf(span.to))]
    return (
      <g class={`span ${span.kind}`}>
        <title>{span.text}</title>
        <rect x={left} y={y - 7} width={Math.max(3, right - left)} height="14" rx="2" />
        {span.actor === undefined
          ? <text x={left + 6} y={y + 4}>{fitted(span.text, leftOf(drawn[i + 1]) - left - 8)}</text>
          : <text x={right - 4} y={y + 4} text-anchor="end">{fitted(span.text, right - left - 12)}</text>}
      </g>
    )
  })}</>
}

const Dots = ({ canvas, rows, y }: { canvas: Canvas; rows: ReadonlyArray<number>; y: number }): JSX.Element => {
  const { store, width, xOf } = canvas
  return <>{rows.map((row, i) => {
    const type = store.text("type", row)
    const room = (rows[i + 1] === undefined ? width : xOf(rows[i + 1]!) - 6) - xOf(row) - 7
    const name = store.index.objects[store.objectOfRow.get(row) ?? -1]?.key.replace(/^.*\//, "")
    const verb = type.replace(/^.*\./, "")
    const label = (name === undefined ? [type, verb] : [`${name} ${verb}`, name, verb])
      .find((text) => text.length * characterWidth <= room)
    return (
      <g class={`dot ${kindOf(store, row)}`}>
        <title>{`${store.seq(row)} ${type} ${store.text("subject", row)}`}</title>
        <circle cx={xOf(row)} cy={y} r="4" /><text x={xOf(row) + 7} y={y + 4}>{label}</text>
      </g>
    )
  })}</>
}

const Ticks = ({ canvas, rows, y }: { canvas: Canvas; rows: ReadonlyArray<number>; y: number }): JSX.Element => {
  let path = ""
  for (let i = 0; i < rows.length;) {
    const x = Math.floor(canvas.xOf(rows[i]!))
    path += `M${x + 0.5} ${y - 5}v10`
    i = Math.max(i + 1, lastUpTo(rows, x + 1, canvas.xOf) + 1)
  }
  return <path class="ticks" d={path} />
}

const laneIndexOf = ({ lanes }: Canvas, row: number): number => lanes.findIndex(({ rows, spans }) =>
  rows[lastUpTo(rows, row)] === row || spans.some(({ actor, from }) => from === row && actor === undefined))

/** The arrow from the nearest drawn cause of an event. */
const arrowTo = (canvas: Canvas, row: number, kind: string): JSX.Element | null => {
  const from = drawnCauseOf(canvas.store, row, (one) => laneIndexOf(canvas, one) >= 0)
  const [fromLane, toLane] = [laneIndexOf(canvas, from), laneIndexOf(canvas, row)]
  // An operation or a fault is an input of the run, whichever event preceded it.
  if (from < 0 || toLane < 0 || fromLane === toLane || canvas.store.actor(row) === "world") return null
  const [x1, y1, x2, y2] = [Math.max(-1e4, canvas.xOf(from)), middleOf(fromLane), canvas.xOf(row), middleOf(toLane)]
  const side = y2 > y1 ? 1 : -1
  const bend = side * Math.min(16, Math.abs(y2 - y1) / 2)
  return <path class={`arrow ${kind}`} marker-end="url(#arrow-head)"
    d={`M${x1} ${y1 + 4 * side}C${x1} ${y1 + 4 * side + bend} ${x2} ${y2 - 5 * side - bend} ${x2} ${y2 - 5 * side}`} />
}

/** Everything that does not depend on the selected event. */
export const Marks = ({ canvas }: { canvas: Canvas }): JSX.Element => {
  const { lanes, store, width, xOf } = canvas
  const inView = lanes.map((lane) => rowsInView(canvas, lane))
  const isSparse = inView.reduce((sum, { length }) => sum + length, 0) <= dots_max
  const { marked } = store.index.opening
  const Events = isSparse ? Dots : Ticks
  return <>
    <marker id="arrow-head" viewBox="0 0 6 6" refX="5" refY="3" markerWidth="6" markerHeight="6" orient="auto"
      markerUnits="userSpaceOnUse"><path d="M0 0L6 3L0 6z" fill="context-stroke" /></marker>
    {lanes.map((lane, i) => <>
      {lane.group !== "" && <line class="divider" x1="0" x2={width} y1={i * laneHeight} y2={i * laneHeight} />}
      <Bars canvas={canvas} lane={lane} y={middleOf(i)} />
    </>)}
    {marked >= 0 && <line class="violation-line" x1={xOf(marked)} x2={xOf(marked)} y1="0" y2="100%" />}
    {isSparse && inView.flat().map((row) => arrowTo(canvas, row, ""))}
    {inView.map((rows, i) => <Events canvas={canvas} rows={rows} y={middleOf(i)} />)}
  </>
}

const causes_max = 12

/** The selected event, and the chain of its causes. */
export const Cursor = ({ canvas, row }: { canvas: Canvas; row: number }): JSX.Element => {
  const chain = [row]
  while (chain.length < causes_max && chain.at(-1)! >= 0) {
    chain.push(drawnCauseOf(canvas.store, chain.at(-1)!, (one) => laneIndexOf(canvas, one) >= 0))
  }
  const [x, lane] = [canvas.xOf(row), laneIndexOf(canvas, row)]
  return <>
    <line class="cursor" x1={x} x2={x} y1="0" y2="100%" />
    {chain.filter((one) => one >= 0).map((one) => arrowTo(canvas, one, "selected"))}
    {lane >= 0 && <circle class="cursor" cx={x} cy={middleOf(lane)} r="7" />}
  </>
}
