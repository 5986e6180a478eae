/** Steps through a chart by hand: the drawing with the current state, the result of the last event, and the context. */
import type { JSX } from "preact"
import { useMemo, useState } from "preact/hooks"
import type { ChartDrawing } from "#traces/page-data/chart.ts"
import type { Offer, Outcome, PlayableVector, Position, SteppedChart } from "#traces/page-data/site.ts"
import { Chart } from "#traces/viewer/chart/chart.tsx"
import { EventForm } from "#traces/viewer/site/event-form.tsx"
import { prose } from "#traces/viewer/prose.tsx"

/** An event that was sent, and the position after it, which a refusal does not change. */
interface Sent {
  readonly offer: Offer
  readonly outcome: Exclude<Outcome, { readonly kind: "invalid" }>
  readonly position: Position
}

const typeOf = ({ event }: Offer): string => (event as { readonly type: string }).type

const guardsOf = (chart: ChartDrawing, transitions: ReadonlyArray<number>): ReadonlyArray<string> =>
  [...new Set(transitions.flatMap((index) => chart.transitions[index]!.guard ?? []))]

/** The conditions of more guards than this would push the drawing off the screen, so they are only linked. */
const conditions_max = 2

const Result = ({ chart, sent }: { chart: ChartDrawing; sent: Sent | undefined }): JSX.Element => {
  if (sent === undefined) return <p>A new instance. Choose an event and send it, or play a test vector.</p>
  const { offer, outcome } = sent
  const guards = guardsOf(chart, outcome.transitions)
  return <>
    <p>
      <code>{typeOf(offer)}</code> was <b>{outcome.kind}</b>
      {guards.map((guard, i) => <>{i === 0 ? " by " : ", "}
        <a href={`#guard-${chart.name.split(".")[1]}-${guard}`}><code>{guard}</code></a></>)}
      {outcome.kind === "refused" ? `: ${outcome.reason}.` : "."}
    </p>
    {guards.length <= conditions_max && guards.map((guard) =>
      <p class="related"><code>{guard}</code> requires: {prose(chart.guards[guard]!)}</p>)}
    {outcome.kind === "accepted" && outcome.obligations.map(({ chart, entity, type, within_ms }) =>
      <p><span class="badge warn">obligation</span> <code>{type}</code> must follow within {within_ms} ms, in the
        chart {chart} for the entity <code>{JSON.stringify(entity)}</code>.</p>)}
  </>
}

const shown = (value: unknown): string => typeof value === "number" || value === undefined ? String(value)
  : JSON.stringify(value)

/** The fields that the last event changed are marked. */
const Context = ({ before, now }: { before: Position; now: Position }): JSX.Element => {
  const fields = Object.entries(now.context ?? {})
  return (
    <div class="pane" tabIndex={0} role="group" aria-label="Context">
      <b>Context</b>
      {fields.length === 0 && <p class="muted">This chart has no context.</p>}
      {fields.toSorted(([a], [b]) => Number(a === "limits") - Number(b === "limits")).map(([name, value]) => {
        const isChanged = shown(value) !== shown((before.context as Record<string, unknown>)[name])
        return <div><code>{name}: {isChanged ? <mark>{shown(value)}</mark> : shown(value)}</code></div>
      })}
    </div>
  )
}

const History = ({ history }: { history: ReadonlyArray<Sent> }): JSX.Element =>
  <div class="pane" tabIndex={0} role="group" aria-label="Events sent">
    <b>Events sent</b>
    <ol reversed>{history.toReversed().map(({ offer, outcome }) =>
      <li><code>{typeOf(offer)}</code> <span class="muted">at {offer.clock_ms} ms</span>{" "}
        {outcome.kind === "refused" && <span class="badge bad">refused</span>}</li>)}</ol>
  </div>

const VectorChoice = ({ choose, chosen, vectors }: {
  choose: (vector: PlayableVector | undefined) => void
  chosen: PlayableVector | undefined
  vectors: ReadonlyArray<PlayableVector>
}): JSX.Element =>
  <select aria-label="Test vector to play" value={vectors.indexOf(chosen!)}
    onChange={({ currentTarget }) => choose(vectors[Number(currentTarget.value)])}>
    <option value={-1}>Play a test vector…</option>
    {[false, true].map((isRejected) =>
      <optgroup label={isRejected ? "The last event is refused" : "All events are accepted"}>
        {vectors.map((one, i) => one.isRejected === isRejected && <option value={i}>{one.name}</option>)}
      </optgroup>)}
  </select>

export const Stepper = ({ chart, stepped }: { chart: ChartDrawing; stepped: SteppedChart }): JSX.Element => {
  const [history, setHistory] = useState<ReadonlyArray<Sent>>([])
  const [vector, setVector] = useState<PlayableVector>()
  const last = history.at(-1)
  const position = last?.position ?? stepped.start
  const examples = useMemo(() => position.examples(), [position])
  /** Returns the reason if the offer is not an event. An event other than the vector's next one ends the vector. */
  const send = (offer: Offer): string | undefined => {
    const outcome = position.send(offer)
    if (outcome.kind === "invalid") return outcome.reason
    if (offer !== vector?.offers[history.length]) setVector(undefined)
    setHistory([...history, { offer, outcome, position: outcome.kind === "accepted" ? outcome.next : position }])
    return undefined
  }
  const marks = last === undefined ? {}
    : { [last.outcome.kind === "accepted" ? "taken" : "refused"]: last.outcome.transitions }
  const taken = history.flatMap(({ outcome }) => outcome.kind === "accepted" ? outcome.transitions : [])
  return (
    <div class="stepper" role="group" aria-label={`Stepper of ${chart.name}`}>
      <div class="stage">
        <div class={`result ${last?.outcome.kind ?? ""}`} role="status">
          <Result chart={chart} sent={last} />
          <p>State: <b>{position.active.join(", ")}</b>{position.active.length === 1 &&
            <>. {prose(chart.states.find(({ path }) => path === position.active[0])!.description)}</>}</p>
        </div>
        <Chart chart={chart} active={position.active} {...marks} />
        <div class="panes">
          <Context before={history.at(-2)?.position ?? stepped.start} now={position} /><History history={history} />
        </div>
      </div>
      <div class="controls">
        <div class="row">
          <button type="button" aria-disabled={last === undefined}
            onClick={() => setHistory(history.slice(0, -1))}>Undo</button>
          <button type="button" aria-disabled={last === undefined} onClick={() => setHistory([])}>Reset</button>
          <VectorChoice vectors={stepped.vectors} chosen={vector}
            choose={(chosen) => { setVector(chosen); setHistory([]) }} />
        </div>
        <EventForm chart={chart} examples={examples} taken={taken} send={send} changesIn={stepped.changesIn}
          playing={vector && { offers: vector.offers, at: history.length }} />
      </div>
    </div>
  )
}
