/** The drawing of a chart on a component's page, and the button that turns it into the stepper. */
import type { JSX } from "preact"
import { useEffect, useMemo, useRef, useState } from "preact/hooks"
import type { ChartDrawing } from "#traces/page-data/chart.ts"
import { Chart } from "#traces/viewer/chart/chart.tsx"
import { globals, useScripts } from "#traces/viewer/site/assets.ts"
import { Stepper } from "#traces/viewer/site/stepper.tsx"

/** A decision chart has no stepper, because its one step takes a whole view. */
export const Drawing = ({ chart }: { readonly chart: ChartDrawing }): JSX.Element | null =>
  useScripts(["elk.js"], true) === true ? <Chart chart={chart} /> : null

export const Figure = ({ chart }: { readonly chart: ChartDrawing }): JSX.Element => {
  const [isStepping, setStepping] = useState(false)
  const bar = useRef<HTMLParagraphElement>(null)
  const layout = useScripts(["elk.js"], true)
  const engine = useScripts(["engine.js", `vectors/${chart.name}.js`], isStepping)
  const stepped = useMemo(() =>
    engine === true ? globals.plimsollEngine!(globals.plimsollVectors![chart.name]) : undefined, [engine])
  const isOpen = isStepping && stepped !== undefined
  useEffect(() => {
    if (isOpen) bar.current!.scrollIntoView()
  }, [isOpen])
  const error = [layout, engine].find((status) => status instanceof Error)
  return <>
    <p class="figure-bar" ref={bar}>
      <button type="button" class={isStepping ? "" : "primary"} aria-expanded={isStepping}
        onClick={() => setStepping(!isStepping)}>
        {isStepping ? "Stop stepping through" : "Step through"} {chart.name}
      </button>
      {error !== undefined && <span class="badge bad" role="alert">{error.message}</span>}
    </p>
    {layout === true && (isOpen ? <Stepper chart={chart} stepped={stepped} /> : <Chart chart={chart} />)}
  </>
}
