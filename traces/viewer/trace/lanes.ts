/** The geometry of the timeline: its lanes, its horizontal axis, and the causal arrows between listed events. */
import type { Span } from "#traces/page-data/trace.ts"
import { lastUpTo, type Store } from "#traces/viewer/trace/store.ts"

export interface Lane {
  /** The machine, on the first of its lanes. */
  readonly group: string
  readonly title: string
  /** The listed events of the lane's actor. */
  readonly rows: ReadonlyArray<number>
  readonly spans: ReadonlyArray<Span>
}

/** "order" gives each listed event the same width, so that events of one millisecond stay apart. */
export type Scale = "order" | "time"
export interface Axis {
  readonly positionOf: (row: number) => number
  readonly range: readonly [number, number]
}

export const axisOf = (store: Store, shown: ReadonlyArray<number>, scale: Scale): Axis => {
  // What did not happen has no event, so the time until a deadline gets room of its own.
  const waitedUntil = store.index.spans.findLast(({ kind }) => kind === "deadline")?.to ?? 0
  const tail = waitedUntil > (shown.at(-1) ?? Infinity) ? Math.max(1, shown.length / 4) : 1
  if (scale === "time" && shown.length > 0) {
    const [from, to] = [store.at_ms(shown[0]!), store.at_ms(Math.max(shown.at(-1)!, waitedUntil))]
    const margin = Math.max(1, (to - from) * 0.02)
    return { positionOf: (row) => store.at_ms(row), range: [from - margin, to + 3 * margin] }
  }
  const positionOf = (row: number): number => {
    const place = lastUpTo(shown, row)
    const [before, after] = [shown[place] ?? -1, shown[place + 1] ?? Math.max(store.length - 1, row + 1)]
    return place + (row - before) / (after - before) * (place === shown.length - 1 ? tail : 1)
  }
  return { positionOf, range: [-0.6 - shown.length * 0.005, shown.length * 1.03 + tail - 0.8] }
}

export const lanes_max = 200
const spanLanes_max = 5

/** Puts each span into the first lane that is free at its start. */
const spanLanes = (title: string, spans: ReadonlyArray<Span>, { positionOf }: Axis, label: number) => {
  const lanes: Array<{ readonly spans: Array<Span>; end: number }> = []
  for (const span of spans) {
    const from = positionOf(span.from)
    if (!lanes.some(({ end }) => end <= from) && lanes.length < spanLanes_max) lanes.push({ spans: [], end: from })
    const lane = lanes.find(({ end }) => end <= from) ?? lanes.reduce((a, b) => a.end <= b.end ? a : b)
    lane.spans.push(span)
    lane.end = Math.max(positionOf(span.to), from + label)
  }
  return lanes.map((lane, i): Lane => ({ group: "", title: i === 0 ? title : "", rows: [], spans: lane.spans }))
}

/** Few spans get room for their texts. */
const labelled_max = 8

/** The lanes of the run, then those of the actors with a listed event or a deadline, machine by machine. */
export const lanesOf = (store: Store, shown: ReadonlyArray<number>, axis: Axis): ReadonlyArray<Lane> => {
  const { machines, objects, spans } = store.index
  const machineOf = new Map(machines)
  const rowsByActor = new Map<string, Array<number>>()
  for (const { actor, kind } of spans) if (kind === "deadline") rowsByActor.set(actor!, [])
  // A recording has no machines and little else than commits, so each resource gets a lane.
  const resourceOf = (row: number): string | undefined =>
    machines.length > 0 ? undefined : objects[store.objectOfRow.get(row) ?? -1]?.resource
  for (const row of shown) {
    const actor = resourceOf(row) ?? store.actor(row)
    if (!rowsByActor.has(actor)) rowsByActor.set(actor, [])
    rowsByActor.get(actor)!.push(row)
  }
  // The bars in the lanes of the run show the simulator's own events.
  rowsByActor.delete("world")
  const sortKey = (actor: string): string =>
    `${machineOf.get(actor) ?? ""} ${actor.startsWith("machine/") ? "" : actor}`
  const actors = [...rowsByActor.keys()].sort((a, b) => sortKey(a).localeCompare(sortKey(b), "en", { numeric: true }))
  const ofRun = (title: string, kind: Span["kind"]): ReadonlyArray<Lane> => {
    const own = spans.filter((span) => span.kind === kind && axis.positionOf(span.from) < axis.range[1])
    const label = kind === "phase" || own.length > labelled_max ? 0 : (axis.range[1] - axis.range[0]) / 5
    return spanLanes(title, own, axis, label)
  }
  return [
    ...ofRun("phases", "phase"), ...ofRun("loop", "loop"), ...ofRun("operations", "operation"),
    ...ofRun("faults", "fault"),
    ...actors.slice(0, lanes_max).map((actor, i): Lane => {
      const machine = machineOf.get(actor)
      return {
        group: machine === machineOf.get(actors[i - 1] ?? "") ? "" : machine ?? "",
        title: actor === "etcd" ? "committed objects"
          : machine === undefined ? actor : actor.replace(`/${machine}`, ""),
        rows: rowsByActor.get(actor)!, spans: spans.filter((span) => span.actor === actor)
      }
    })
  ]
}

/** The longest chain of hidden events that an arrow bridges. */
const chain_max = 200

/** The nearest of an event's causes for which `isDrawn` is true, or -1. */
export const drawnCauseOf = (store: Store, row: number, isDrawn: (row: number) => boolean): number => {
  const { cause } = store.index.columns
  for (let at = cause[row]!, i = 0; at >= 0 && i < chain_max; at = cause[at]!, i++) if (isDrawn(at)) return at
  return -1
}
