/** Draws a chart, with its current state, the transition just taken, the guards that refused, or its coverage. */
import type { JSX } from "preact"
import { useEffect, useId, useRef, useState } from "preact/hooks"
import type { ChartDrawing } from "#traces/page-data/chart.ts"
import {
  type Label, type Layout, layoutOf, lineHeight, padding, type Point, titleHeight
} from "#traces/viewer/chart/layout.ts"
import "#traces/viewer/chart/chart.css"

export interface ChartProps {
  readonly chart: ChartDrawing
  /** The paths of the current leaf states. */
  readonly active?: ReadonlyArray<string>
  /** Indexes of transitions. */
  readonly taken?: ReadonlyArray<number>
  readonly refused?: ReadonlyArray<number>
  /** How often each transition was taken, by its index; null for one that is not counted. */
  readonly counts?: ReadonlyArray<number | null>
}

const markOf = ({ counts, refused = [], taken = [] }: ChartProps, transitions: ReadonlyArray<number>): string => {
  if (transitions.some((index) => refused.includes(index))) return "refused"
  if (transitions.some((index) => taken.includes(index))) return "taken"
  const counted = transitions.filter((index) => counts?.[index] !== null)
  if (counts === undefined || counted.length === 0) return ""
  const covered = counted.filter((index) => (counts[index] ?? 0) > 0).length
  return covered === counted.length ? "covered" : covered === 0 ? "uncovered" : "partly-covered"
}

const tooltipOf = ({ chart, counts }: ChartProps, { transitions }: Label): string => transitions.map((index) => {
  const { event, guard } = chart.transitions[index]!
  return `${event}${guard === undefined ? "" : ` [${guard}]: ${chart.guards[guard] ?? ""}`}` +
    (counts === undefined || counts[index] === null ? "" : ` (taken ${counts[index] ?? 0} times)`)
}).join("\n")

const Labels = ({ at, labels, of }: { at: Point; labels: ReadonlyArray<Label>; of: ChartProps }): JSX.Element =>
  <>{labels.map((label, i) =>
    <text class={`label ${markOf(of, label.transitions)}`} x={at.x} y={at.y + (i + 1) * lineHeight - 3}>
      <title>{tooltipOf(of, label)}</title>{label.text}
    </text>)}</>

const Drawing = ({ layout, of, scale }: { layout: Layout; of: ChartProps; scale: number }): JSX.Element => {
  const head = useId()
  const { active = [], chart } = of
  const isActive = (path: string): boolean => active.some((leaf) => `${leaf}.`.startsWith(`${path}.`))
  return (
    <svg viewBox={`0 0 ${layout.width} ${layout.height}`} width={layout.width * scale} height={layout.height * scale}
      role="img" aria-label={`Chart ${chart.name}${active.length === 0 ? "" : `, in state ${active.join(", ")}`}`}>
      <marker id={head} viewBox="0 0 8 8" refX="8" refY="4" markerWidth="8" markerHeight="8" orient="auto"
        markerUnits="userSpaceOnUse"><path d="M0 0L8 4L0 8z" fill="context-stroke" /></marker>
      {layout.states.map(({ height, labels, state, title, width, x, y }) =>
        <g class={`state ${state?.kind ?? "any"} ${state !== undefined && isActive(state.path) ? "active" : ""}`}>
          <rect x={x} y={y} width={width} height={height} rx="6"><title>{state?.description}</title></rect>
          <text class="title" x={x + padding} y={y + 16}>{title}</text>
          <Labels at={{ x: x + padding, y: y + titleHeight - 2 }} labels={labels} of={of} />
        </g>)}
      {layout.arrows.map(({ at, labels, points }) => <>
        <polyline class={markOf(of, labels.flatMap(({ transitions }) => transitions))} marker-end={`url(#${head})`}
          points={points.map(({ x, y }) => `${x},${y}`).join(" ")} />
        <Labels at={at} labels={labels} of={of} />
      </>)}
    </svg>
  )
}

/** Scrolls the most important mark to the middle of the frame, and leaves the page itself where it is. */
const centre = (frame: HTMLElement): void => {
  const mark = [".label.refused", ".label.taken", ".active.atomic", ".active", ".label.covered"]
    .map((selector) => frame.querySelector(selector)).find((found) => found !== null)?.getBoundingClientRect()
  if (mark === undefined) return
  const box = frame.getBoundingClientRect()
  frame.scrollBy((mark.left + mark.right - box.left - box.right) / 2,
    (mark.top + mark.bottom - box.top - box.bottom) / 2)
}

/** Text is unreadable below this scale, so a wider chart scrolls at first. */
const readableScale_min = 0.75

export const Chart = (props: ChartProps): JSX.Element => {
  const { active, chart, refused, taken } = props
  const frame = useRef<HTMLDivElement>(null)
  const [drawn, setDrawn] = useState<{ readonly chart: ChartDrawing; readonly layout: Layout }>()
  const [scale, setScale] = useState(1)
  const fitting = ({ width }: Layout): number => Math.min(1, ((frame.current?.clientWidth ?? 0) - 4) / width)
  useEffect(() => {
    let isCurrent = true
    void layoutOf(chart).then((layout) => {
      if (!isCurrent) return
      setDrawn({ chart, layout })
      setScale(Math.max(readableScale_min, fitting(layout)))
    })
    return () => void (isCurrent = false)
  }, [chart])
  useEffect(() => centre(frame.current!), [drawn, scale, JSON.stringify([active, taken, refused])])
  const layout = drawn?.chart === chart ? drawn.layout : undefined
  return (
    <div class="chart">
      <div class="chart-zoom">
        <button type="button" aria-label="Zoom out of the chart" onClick={() => setScale(scale / 1.25)}>−</button>
        <button type="button" aria-label="Zoom in on the chart" onClick={() => setScale(scale * 1.25)}>+</button>
        <button type="button" onClick={() => layout && setScale(fitting(layout))}>Fit</button>
      </div>
      <div class="chart-frame" ref={frame} tabIndex={0} role="group" aria-label={`Drawing of ${chart.name}`}>
        {layout === undefined ? <p class="muted">Drawing…</p> : <Drawing layout={layout} of={props} scale={scale} />}
      </div>
    </div>
  )
}
