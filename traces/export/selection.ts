/** The part of a trace that an export writes, and the descriptions of events that the formats share. */
import type { Line } from "#model/events.ts"
import type { Names } from "#traces/names.ts"
import { explainedDetailsOf } from "#traces/timeline.ts"

export interface Violation {
  /** The id of the property or chart. */
  readonly id: string
  readonly says: string
  readonly message: string
  /** If true, the marked event started a deadline that was missed. */
  readonly isDeadline: boolean
}

export interface Selection {
  /** One sentence on why the trace was saved. */
  readonly title: string
  /** The whole trace. An event's index is its seq. */
  readonly all: ReadonlyArray<Line>
  /** The events to write, in the order of the trace. */
  readonly lines: ReadonlyArray<Line>
  readonly names: Names
  /** The seq of the event to mark, if any. */
  readonly mark?: number | undefined
  readonly violation?: Violation | undefined
}

/** True of phases, faults, operations and steps, which belong to no component. */
export const isOfRun = ({ chart }: Line): boolean => chart.startsWith("run.")

/** What an event is about, and its fields, with names in place of uids. */
export const describe = (line: Line, names: Names): { readonly subject: string; readonly details: string } => {
  const subject = isOfRun(line) ? "" : names.about(line)
  return { subject, details: names.of(explainedDetailsOf(line, subject, names)) }
}

/** Shortens a text to `length` characters, without splitting a surrogate pair. */
export const clip = (text: string, length: number): string =>
  text.length <= length ? text : `${text.slice(0, length - 1).replace(/[\ud800-\udbff]$/, "")}…`

/** By seq: the nearest selected event in the chain of an event's causes. */
export const selectedCauses = ({ all, lines }: Selection): ReadonlyArray<Line | undefined> => {
  const selected = new Set(lines.map(({ seq }) => seq))
  const causes: Array<Line | undefined> = []
  for (const { cause, seq } of all) {
    causes.push(cause === undefined || cause >= seq ? undefined : selected.has(cause) ? all[cause] : causes[cause])
  }
  return causes
}

/** The lines of a JSON array's items: each but the last ends with a comma. */
export function* withCommas(items: Iterable<string>): Generator<string> {
  let previous: string | undefined
  for (const item of items) {
    if (previous !== undefined) yield `${previous},`
    previous = item
  }
  if (previous !== undefined) yield previous
}
