/** The list of events. Only the rows in view exist as elements, so that a long trace scrolls smoothly. */
import type { JSX } from "preact"
import { useLayoutEffect, useRef, useState } from "preact/hooks"
import { useSize } from "#traces/viewer/trace/size.ts"
import { lastUpTo, type Store } from "#traces/viewer/trace/store.ts"
import type { View } from "#traces/viewer/trace/view.ts"

const rowHeight = 21
/** Rows beyond each edge of the view. */
const margin = 6

/** The class that colours an event. */
export const kindOf = (store: Store, row: number): string => {
  const type = store.text("type", row)
  if (row === store.index.opening.marked) return "marked"
  if (type.startsWith("fault.") || type === "process.crashed") return "fault"
  return /^(operation|step)\./.test(type) ? "operation" : type.startsWith("object.") ? "commit" : "other"
}

const EventRow = ({ place, view }: { place: number; view: View }): JSX.Element => {
  const { shown, store, travel } = view
  const { isTimed, opening, spans, violation } = store.index
  const row = shown[place]!
  const [subject, details] = [store.text("subject", row), store.text("details", row)]
  const repeats = view.filter.scope === "key" ? opening.repeats?.[row] : undefined
  const loop = isTimed ? undefined : spans.find(({ kind }) => kind === "loop")
  return (
    <div role="option" id={`row-${row}`} aria-selected={row === view.row} aria-posinset={place + 1}
      aria-setsize={shown.length} style={{ top: `${place * rowHeight}px` }} onClick={() => travel(row)}
      class={`row ${kindOf(store, row)} ${loop !== undefined && row >= loop.from ? "in-loop" : ""}`}>
      <span class="seq">{store.seq(row)}</span>
      {isTimed && <span class="time">{store.when(row)}</span>}
      <span class="actor" title={store.actor(row)}>{store.actor(row)}</span>
      <span class="what" title={`${subject} ${details}`}>
        <b>{store.text("type", row)}</b> {subject} <span class="muted">{details}</span>
      </span>
      {repeats !== undefined && <span class="time">{repeats} times</span>}
      {row === opening.marked && <span class="mark">✗ {violation?.mark}</span>}
    </div>
  )
}

export const EventList = ({ view }: { view: View }): JSX.Element => {
  const { row, shown } = view
  const afterwards = view.store.index.violation?.afterwards
  const list = useRef<HTMLDivElement>(null)
  const { height } = useSize(list)
  const [top, setTop] = useState(0)
  const place = lastUpTo(shown, row)
  useLayoutEffect(() => {
    const element = list.current!
    const offset = place * rowHeight - element.scrollTop
    const isNear = offset > -2 * rowHeight && offset < height + rowHeight
    if (offset < 0 || offset > height - rowHeight) {
      element.scrollTop += !isNear ? offset - height * 0.6 : offset < 0 ? offset : offset - height + rowHeight
    }
    setTop(element.scrollTop)
  }, [row, shown, height])
  const first = Math.max(0, Math.floor(top / rowHeight) - margin)
  const end = Math.min(shown.length, Math.ceil((top + height) / rowHeight) + margin)
  const isRendered = shown[place] === row && place >= first && place < end
  return <>
    {shown.length === 0 && <p class="muted empty">No event matches the filters.</p>}
    <div class="events" ref={list} role="listbox" aria-label="Events" tabIndex={0}
      aria-activedescendant={isRendered ? `row-${row}` : undefined}
      onScroll={({ currentTarget }) => setTop(currentTarget.scrollTop)}>
      <div role="presentation" style={{ height: `${shown.length * rowHeight}px` }}>
        {Array.from({ length: Math.max(0, end - first) }, (_, i) =>
          <EventRow key={shown[first + i]} place={first + i} view={view} />)}
        {shown[place] !== row && <div class="between" style={{ top: `${(place + 1) * rowHeight}px` }} />}
      </div>
    </div>
    {afterwards !== undefined && <p class="afterwards">✗ {afterwards}</p>}
  </>
}
