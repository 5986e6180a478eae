/** Finds what lasts in a trace: phases, faults, operations, steps, requests and syncs, from first to last event. */
import type { Line } from "#model/events.ts"

export interface Span {
  /** The plural of what it is, such as "faults". */
  readonly kind: string
  readonly first: Line
  /** Undefined if the trace ends first. It is `process.crashed` or `process.stopped` if the process does. */
  last: Line | undefined
}

type Type = Line["event"]["type"]
/** By the type of a span's first event: its kind, and the events of the same chart instance that end it. */
const kinds = new Map<Type, readonly [kind: string, ...ends: ReadonlyArray<Type>]>([
  ["phase.began", ["phases", "phase.began"]],
  ["fault.injected", ["faults", "fault.ended"]],
  ["operation.invoked", ["operations", "operation.completed"]],
  ["step.began", ["steps", "step.ended"]],
  ["request.sent", ["requests", "request.answered", "request.outcomeUnknown", "request.unreached"]],
  ["read.requested", ["requests", "read.served", "read.refused"]],
  ["write.requested", ["requests", "write.done", "write.refused", "write.outcomeUnknown"]],
  ["connection.sent",
    ["requests", "connection.answered", "connection.refused", "connection.reset", "connection.timedOut"]],
  ["sync.began", ["syncs", "sync.ended"]]
])

/** The spans in the order of their first events. */
export const spansIn = (lines: ReadonlyArray<Line>): ReadonlyArray<Span> => {
  const spans: Array<Span> = []
  /** The open spans by actor, then by chart and entity. */
  const open = new Map<string, Map<string, Span>>()
  for (const line of lines) {
    const { actor, chart, entity, event } = line
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      for (const span of open.get(event.process)?.values() ?? []) span.last = line
      open.delete(event.process)
    }
    if (!open.has(actor)) open.set(actor, new Map())
    const [own, instance] = [open.get(actor)!, `${chart} ${entity}`]
    const before = own.get(instance)
    if (before !== undefined && kinds.get(before.first.event.type)!.includes(event.type)) {
      before.last = line
      own.delete(instance)
    }
    const kind = kinds.get(event.type)?.[0]
    // A resent request continues its span.
    if (kind === undefined || own.has(instance)) continue
    // A fault without a duration, such as a crash, is over at once and has no `fault.ended`.
    const isInstant = kind === "faults" && line.state === "over"
    const span = { kind, first: line, last: isInstant ? line : undefined }
    spans.push(span)
    if (!isInstant) own.set(instance, span)
  }
  return spans
}
