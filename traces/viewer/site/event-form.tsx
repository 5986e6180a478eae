/** The stepper's form: examples of the events that have a transition in the current state, and an editor for one. */
import type { JSX } from "preact"
import { useEffect, useId, useRef, useState } from "preact/hooks"
import type { ChartDrawing } from "#traces/page-data/chart.ts"
import type { Example, Offer, SteppedChart } from "#traces/page-data/site.ts"

export interface EventFormProps {
  readonly chart: ChartDrawing
  readonly examples: ReadonlyArray<Example>
  /** The transitions taken so far. The form proposes another one first. */
  readonly taken: ReadonlyArray<number>
  /** The test vector that is being played, and the index of its next event. */
  readonly playing: { readonly offers: ReadonlyArray<Offer>; readonly at: number } | undefined
  /** Returns a message if the offer is not an event. */
  readonly send: (offer: Offer) => string | undefined
  readonly changesIn: SteppedChart["changesIn"]
}

interface Draft { readonly offer: Offer; readonly clock: string; readonly json: string; readonly error?: string }

const draftOf = (offer: Offer): Draft =>
  ({ offer, clock: String(offer.clock_ms), json: JSON.stringify(offer.event, undefined, 2) })

/** Returns the offer, which is the original one if nothing was edited, or a message. */
const parsed = ({ clock, json, offer }: Draft): Offer | string => {
  if (clock === draftOf(offer).clock && json === draftOf(offer).json) return offer
  if (clock.trim() === "" || !Number.isFinite(Number(clock))) return "clock_ms must be a number of milliseconds."
  try {
    return { ...offer, clock_ms: Number(clock), event: JSON.parse(json) }
  } catch (error) {
    return `The event is not valid JSON: ${(error as Error).message}`
  }
}

const Effect = ({ chart, example: { outcome } }: { chart: ChartDrawing; example: Example }): JSX.Element => {
  if (outcome.kind !== "accepted") return <span><span class="badge bad">refused</span> {outcome.reason}</span>
  const transitions = outcome.transitions.map((index) => chart.transitions[index]!)
  const targets = transitions.flatMap(({ source, target = source }) => target === source ? [] : [target])
  const guards = transitions.flatMap(({ guard }) => guard ?? [])
  return <span>{targets.length === 0 ? "stays" : <>→ <b>{targets.join(", ")}</b></>}{" "}
    {guards.length > 0 && <code class="muted">[{guards.join(", ")}]</code>}</span>
}

const proposed = ({ examples, playing, taken }: EventFormProps): Offer | undefined => {
  const accepted = examples.flatMap(({ offer, outcome }) => outcome.kind === "accepted" ? [{ offer, outcome }] : [])
  const untried = accepted.find(({ outcome }) => outcome.transitions.some((index) => !taken.includes(index)))
  return playing?.offers[playing.at] ?? (untried ?? accepted[0] ?? examples[0])?.offer
}

export const EventForm = (props: EventFormProps): JSX.Element => {
  const { changesIn, chart, examples, playing, send } = props
  const group = useId()
  const proposal = proposed(props)
  // A draft lasts until the state or the proposal changes, so that a refused event can be corrected and sent again.
  const [edit, setEdit] = useState<{ examples: unknown; proposal: unknown; draft: Draft }>()
  const draft = edit?.examples === examples && edit.proposal === proposal ? edit.draft : proposal && draftOf(proposal)
  const setDraft = (next: Draft): void => setEdit({ examples, proposal, draft: next })
  const list = useRef<HTMLDivElement>(null)
  useEffect(() => {
    const row = list.current?.querySelector(":checked")?.parentElement
    if (row) list.current!.scrollTop = row.offsetTop - list.current!.clientHeight / 2
  }, [examples, proposal])
  if (draft === undefined) return <p>No event has a transition in this state. Undo the last event, or reset.</p>
  const submit = (event: Event): void => {
    event.preventDefault()
    const offer = parsed(draft)
    const error = typeof offer === "string" ? offer : send(offer)
    setDraft({ offer: draft.offer, clock: draft.clock, json: draft.json, ...error !== undefined && { error } })
  }
  const choice = (offer: Offer, label: string, content: JSX.Element | string): JSX.Element =>
    <label><input type="radio" name={group} checked={offer === draft.offer} onChange={() => setDraft(draftOf(offer))} />
      <span class="visually-hidden">{label}</span>{content}</label>
  const next = playing?.offers[playing.at]
  const changes = draft.json === draftOf(draft.offer).json ? changesIn(draft.offer) : []
  return (
    <form onSubmit={submit} noValidate>
      <div class="examples" ref={list} role="radiogroup" aria-label="Events that have a transition in this state">
        {playing && (next === undefined ? <p class="muted">The test vector has ended.</p>
          : choice(next, "", `Event ${playing.at + 1} of ${playing.offers.length} of the test vector`))}
        {examples.map((example, i) => <>
          {example.type !== examples[i - 1]?.type && <code aria-hidden="true">{example.type}</code>}
          {choice(example.offer, example.type, <Effect chart={chart} example={example} />)}
        </>)}
      </div>
      <div class="row">
        <button type="submit" class="primary">Send</button>
        <label>at <code>clock_ms</code> <input type="number" step="any" value={draft.clock}
          onInput={({ currentTarget }) => setDraft({ ...draft, clock: currentTarget.value })} /></label>
      </div>
      {draft.error !== undefined && <p class="result refused" role="alert">{draft.error}</p>}
      {changes.length > 0 && <p class="related">Changes: {changes.join(", ")}</p>}
      <textarea aria-label="The event as JSON" spellcheck={false} value={draft.json}
        onInput={({ currentTarget }) => setDraft({ ...draft, json: currentTarget.value })} />
      <p class="related">Actor <code>{draft.offer.actor}</code>, entity <code>{draft.offer.entity}</code></p>
    </form>
  )
}
