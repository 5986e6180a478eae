/** Finds where two runs of similar inputs begin to differ. */
import type { Line } from "#model/events.ts"
import { changesText } from "#traces/changes.ts"
import { Names } from "#traces/names.ts"

/** The first events of each run from the difference on. A side is empty if its run has no further event. */
export interface Divergence {
  readonly original: ReadonlyArray<Line>
  readonly changed: ReadonlyArray<Line>
}

interface Compared {
  readonly line: Line
  readonly signature: string
}

type Lines = ReadonlyArray<Line>

const divergenceOf = (
  original: ReadonlyArray<Compared>,
  changed: ReadonlyArray<Compared>,
  count: number
): Divergence | undefined => {
  const longer = original.length > changed.length ? original : changed
  const index = longer.findIndex((_, i) => original[i]?.signature !== changed[i]?.signature)
  if (index < 0) return undefined
  const rest = (side: ReadonlyArray<Compared>): Lines => side.slice(index, index + count).map(({ line }) => line)
  return { original: rest(original), changed: rest(changed) }
}

/** The events after the first show whether it is missing from the other run, or has replaced another. */
const eventsShown = 4

/** The run's own events are left out, since an omitted step is a difference that the user knows of. */
export const firstDifferentEvent = (original: Lines, changed: Lines): Divergence | undefined => {
  const compared = (lines: Lines): ReadonlyArray<Compared> =>
    lines
      .filter(({ actor }) => actor !== "world")
      .map((line) => ({ line, signature: JSON.stringify([line.at_ms, line.actor, line.entity, line.event]) }))
  return divergenceOf(compared(original), compared(changed), eventsShown)
}

interface Identity {
  readonly kind: string
  readonly namespace?: string | undefined
  readonly name: string
}

const timestamp = /\d{4}-\d\d-\d\dT[\d:.]+Z/g

/** By the object's stable name. A write that only comes at another time is the same write. */
const writesIn = (lines: Lines): ReadonlyMap<string, ReadonlyArray<Compared>> => {
  const names = new Names()
  const writes = new Map<string, Array<Compared>>()
  for (const line of lines) {
    const { entity, event } = line
    names.onEvent(line, false)
    if (!event.type.startsWith("object.")) continue
    const change = event.type === "object.updated" ? changesText(event.previous, event.object) : event.type
    const signature = names.of(change).replaceAll(timestamp, "TIME")
    if (signature === "" || signature === "spec.renewTime TIME → TIME") continue
    const name = names.of(entity)
    if (!writes.has(name)) writes.set(name, [])
    writes.get(name)!.push({ line, signature })
  }
  return writes
}

const isWriteOf = ({ kind, name, namespace }: Identity, { event }: Line): boolean => {
  const { kind: written, metadata } = Object("object" in event && event.object)
  return written === kind && metadata.name === name && metadata.namespace === namespace
}

const time_ms = ({ changed, original }: Divergence): number =>
  Math.min(...[...original, ...changed].map(({ at_ms }) => at_ms))

/** `objects` have the names of the original run. If there are none, every object counts. */
export const firstDifferentWrite = (
  original: Lines,
  changed: Lines,
  objects: ReadonlyArray<Identity>
): Divergence | undefined => {
  const before = writesIn(original)
  const after = writesIn(changed)
  const divergences = [...new Map([...after, ...before])]
    .filter(([, [first]]) => objects.length === 0 || objects.some((object) => isWriteOf(object, first!.line)))
    .flatMap(([name]) => divergenceOf(before.get(name) ?? [], after.get(name) ?? [], 1) ?? [])
  return divergences.toSorted((a, b) => time_ms(a) - time_ms(b))[0]
}
