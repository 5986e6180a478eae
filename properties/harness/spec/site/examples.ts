/** Finds examples of an event for an instance of a chart, by trying the events of the chart's test vectors on it. */
import type { Example, Offer, Outcome, PlayableVector } from "#traces/page-data/site.ts"

interface Here {
  readonly context: unknown
  /** The events that the instance has accepted. */
  readonly path: ReadonlyArray<Offer>
  readonly send: (offer: Offer) => Outcome
}
type Fields = Readonly<Record<string, unknown>>

const refusals_max = 2

const isSame = (a: Offer, b: Offer): boolean =>
  a === b || a.clock_ms === b.clock_ms && JSON.stringify(a.event) === JSON.stringify(b.event)

/** The event with the context's values in the fields of the same name, such as `identity`. */
const withContext = (event: Fields, context: Fields): Fields => Object.fromEntries(Object.entries(event)
  .map(([key, value]) => [key, key !== "type" && typeof context[key] === typeof value ? context[key] : value]))

/** An update or a deletion as the next change of the object that the instance saw last, in a few variants. */
const asNextChange = (event: Fields, last: Fields): ReadonlyArray<Fields> => {
  type Stored = { readonly metadata?: Fields; readonly spec?: unknown; readonly status?: unknown } | undefined
  const [object, previous] = [event["object"] as Stored, last["object"] as Stored]
  if (object?.metadata === undefined || previous?.metadata === undefined) return []
  const revision = Number(last["revision"]) + 1
  const { creationTimestamp, generation, name, namespace, uid } = previous.metadata
  const { deletionGracePeriodSeconds, deletionTimestamp } = object.metadata
  const raised = typeof generation === "number" ? generation + 1 : undefined
  const changed = (base: NonNullable<Stored>, metadata: Fields): Fields => JSON.parse(JSON.stringify({
    ...event, key: last["key"], revision, ..."previous" in event && { previous },
    object: { ...base, metadata: { ...base.metadata, ...metadata, resourceVersion: String(revision) } }
  })) as Fields
  return [
    changed({ ...previous, status: object.status }, {}),
    changed({ ...previous, spec: object.spec }, { generation: raised }),
    changed(previous, { deletionGracePeriodSeconds, deletionTimestamp, generation: raised }),
    changed(object, { creationTimestamp, name, namespace, uid })
  ]
}

/**
 * The best candidates come first: the next events of the vectors that begin with the instance's path, then the events
 * of other vectors adapted to the instance, then those events unchanged. An event of another vector comes once after
 * the delay that it has there, and once without delay.
 */
const candidatesOf = ({ context, path }: Here, type: string, vectors: ReadonlyArray<PlayableVector>): Array<Offer> => {
  const isOfType = (offer: Offer | undefined): boolean => (offer?.event as Fields | undefined)?.["type"] === type
  const continuing = vectors
    .filter(({ offers }) => isOfType(offers[path.length]) && path.every((offer, i) => isSame(offer, offers[i]!)))
    .toSorted((a, b) => Number(a.isRejected) - Number(b.isRejected) || b.offers.length - a.offers.length)
    .map(({ offers }) => offers[path.length]!)
  const last = path.at(-1)
  const now_ms = last?.clock_ms ?? 0
  const others = vectors.flatMap(({ offers }) => offers.flatMap((offer, i): Array<Offer> => !isOfType(offer) ? [] : [{
    ...last ?? offer, event: offer.event,
    clock_ms: now_ms + Math.max(0, offer.clock_ms - (offers[i - 1]?.clock_ms ?? 0))
  }]))
  const adapt = (event: Fields): ReadonlyArray<Fields> => last === undefined ? []
    : type.startsWith("object.") ? asNextChange(event, last.event as Fields) : [withContext(event, context as Fields)]
  const adapted = others.flatMap((offer) => adapt(offer.event as Fields).map((event) => ({ ...offer, event })))
  return [...continuing, ...[adapted, others].flatMap((offers) =>
    [...offers, ...offers.map((offer) => ({ ...offer, clock_ms: now_ms }))])]
}

/** One example for each set of transitions that accepts the event, then one for each of a few reasons to refuse it. */
export const examplesAt = (here: Here, type: string, vectors: ReadonlyArray<PlayableVector>): Array<Example> => {
  const [accepted, refused] = [new Map<string, Example>(), new Map<string, Example>()]
  for (const offer of candidatesOf(here, type, vectors)) {
    const outcome = here.send(offer)
    if (outcome.kind === "invalid") continue
    const found = outcome.kind === "accepted" ? accepted : refused
    const key = outcome.kind === "accepted" ? outcome.transitions.join() : outcome.reason
    if (!found.has(key)) found.set(key, { type, offer, outcome })
  }
  return [...accepted.values(), ...[...refused.values()].slice(0, refusals_max)]
}
