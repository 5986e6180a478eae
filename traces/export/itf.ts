/**
 * Writes a trace in the Informal Trace Format of Apalache and Quint, with one state for each event.
 * Source: apalache-mc.org/docs/adr/015adr-trace.html.
 */
import type { Line, StateValue } from "#model/events.ts"
import { type Selection, withCommas } from "#traces/export/selection.ts"

/** A chart instance's state after an event; undefined if the instance has ended. */
export interface StateChange extends Pick<Line, "actor" | "chart" | "entity"> {
  readonly state: StateValue | undefined
}
/** Receives every event of the trace in order, and returns what it changes. */
export type Follow = (line: Line) => ReadonlyArray<StateChange>

export interface Itf {
  /** The size of the document's states. */
  readonly bytes: number
  /** The lines of one JSON document. */
  readonly lines: () => Iterable<string>
}

/**
 * A JSON value as an ITF value. An object becomes a map, because readers take a record's fields as identifiers, which
 * labels and `from` are not. ITF has neither fractions nor null.
 */
const valueOf = (value: unknown): unknown => {
  if (typeof value === "string" || typeof value === "boolean") return value
  if (typeof value === "number" && Number.isInteger(value)) return { "#bigint": BigInt(value).toString() }
  if (typeof value !== "object" || value === null) return { "#unserializable": String(value) }
  return Array.isArray(value) ? value.map(valueOf) : {
    "#map": Object.entries(value).flatMap(([key, field]) => field === undefined ? [] : [[key, valueOf(field)]])
  }
}

/** The paths of the active leaf states: one, or one for each region. */
const leavesOf = (state: StateValue): ReadonlyArray<string> => typeof state === "string" ? [state]
  : Object.entries(state).flatMap(([name, inner]) => {
    const leaves = leavesOf(inner)
    return leaves.length === 0 ? [name] : leaves.map((leaf) => `${name}.${leaf}`)
  })

/** A state, up to the entries of `instances`. */
const opening = ({ actor, at_ms, cause = -1, chart, entity, event, seq }: Line, index: number): string => {
  const { type, ...fields } = event
  const state = {
    "#meta": { index }, at_ms: valueOf(Math.floor(at_ms)),
    event: { seq: valueOf(seq), cause: valueOf(Math.floor(cause)), actor, chart, entity, name: type,
      fields: valueOf(fields) }
  }
  return `${JSON.stringify(state).slice(0, -1)},"instances":{"#map":[`
}
const closing = "]}}"

/** The Rust reader takes only strings as further fields of #meta. */
const metaOf = ({ lines, mark, title, violation }: Selection): object => {
  const marked = lines.findIndex(({ seq }) => seq === mark)
  return {
    format: "ITF", "format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html", description: title,
    ...violation &&
      { status: "violation", violated: violation.id, property: violation.says, message: violation.message },
    ...marked >= 0 && { markedState: `${marked}` }
  }
}

/** An entry of the map `instances` as JSON, by its key; undefined removes the entry. */
type Update = readonly [key: string, entry: string | undefined]
const apply = (entries: Map<string, string>, [key, entry]: Update): void =>
  void (entry === undefined ? entries.delete(key) : entries.set(key, entry))

/** Every state repeats all live instances. The size is therefore computed from the updates, without the states. */
export const itf = (selection: Selection, follow: Follow): Itf => {
  const { all, lines } = selection
  /** For each selected event, the updates since the previous one. */
  const updates: Array<ReadonlyArray<Update>> = []
  const live = new Map<string, string>()
  const sizeOf = (entry: string | undefined): number => entry === undefined ? 0 : Buffer.byteLength(entry) + 1
  let pending = new Map<string, string | undefined>()
  let [bytes, liveBytes] = [0, 0]
  for (const line of all) {
    if (updates.length === lines.length) break
    for (const { actor, chart, entity, state } of follow(line)) {
      const key = JSON.stringify({ "#tup": [actor, chart, entity] })
      const entry = state === undefined ? undefined : `[${key},${JSON.stringify({ "#set": leavesOf(state) })}]`
      liveBytes += sizeOf(entry) - sizeOf(live.get(key))
      apply(live, [key, entry])
      pending.set(key, entry)
    }
    if (line.seq !== lines[updates.length]!.seq) continue
    bytes += sizeOf(opening(line, updates.length) + closing) + liveBytes
    updates.push([...pending])
    pending = new Map()
  }
  function* states(): Generator<string> {
    const entries = new Map<string, string>()
    for (const [index, line] of lines.entries()) {
      for (const update of updates[index]!) apply(entries, update)
      yield opening(line, index) + [...entries.values()].join(",") + closing
    }
  }
  return {
    bytes,
    * lines() {
      yield `{"#meta":${JSON.stringify(metaOf(selection))},"vars":["at_ms","event","instances"],"states":[`
      yield* withCommas(states())
      yield "]}"
    }
  }
}
