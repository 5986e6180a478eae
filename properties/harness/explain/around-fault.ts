/**
 * Explains a controller's violation by its writes just before and after the last fault. For comparison, the explanation
 * also lists what the controller sent at that point in the trial without faults.
 */
import type { Line } from "#model/events.ts"
import { externalWriter } from "#model/events/api-server.ts"
import type { ApiObject } from "#model/kinds.ts"
import { leaderAnnotation } from "#model/objects/endpoints.ts"
import { isChange } from "#properties/framework/history.ts"
import { refOf, refText } from "#properties/framework/object-ref.ts"
import { type Link, whenText } from "#harness/explain/link.ts"
import type { Header } from "#traces/format.ts"

const shownBefore = 3
const shownAfter = 5
/** ASSUMED: the longest time from a crash fault's event to the exit of the process. One request lies between them. */
const kill_ms = 1_000

const objectOf = ({ event }: Line): ApiObject => (event as { readonly object: ApiObject }).object

/** Older controllers hold their lock in a ConfigMap or in Endpoints, and renew it every few seconds. */
const isLock = ({ kind, metadata }: ApiObject): boolean =>
  kind === "Lease" || metadata.annotations?.[leaderAnnotation] !== undefined

const isWriteOfController = ({ event }: Line): boolean =>
  isChange(event) &&
  "writer" in event &&
  event.writer?.startsWith(externalWriter) === true &&
  !isLock(event.object) &&
  event.resource !== "events"

/** The deletion of an object with a finalizer or a grace period is an update, which sets its deletionTimestamp. */
const beginsDeletion = (line: Line, lines: ReadonlyArray<Line>): boolean => {
  const { uid } = objectOf(line).metadata
  const isTerminating = ({ event }: Line): boolean =>
    isChange(event) && event.object.metadata.uid === uid && event.object.metadata.deletionTimestamp !== undefined
  return lines.find(isTerminating) === line
}

const linkOf = (line: Line, when: string, lines: ReadonlyArray<Line>): Link => {
  const object = refOf(objectOf(line))
  const verb = beginsDeletion(line, lines) ? "deleted" : line.event.type.replace("object.", "")
  const says = `${when}, the controller ${verb} ${refText(object)} at ${whenText(line)}.`
  return { depth: 1, basis: "event", name: line.event.type, object, seq: line.seq, says }
}

const withoutFaultText = (writes: ReadonlyArray<string>): string =>
  writes.length === 0
    ? "Without the fault, it wrote nothing more in this step."
    : `Without the fault, it sent next: ${writes.join("; ")}.`

/** Empty unless a fault of a controller precedes the violation. */
export const writesAroundFault = (broke: Header["broke"], all: ReadonlyArray<Line>): ReadonlyArray<Link> => {
  if (broke?.id?.startsWith("operator.") !== true) return []
  const lines = all.slice(0, (broke.seq ?? Infinity) + 1)
  const fault = lines.findLast(({ event }) => event.type === "operator.faulted")
  if (fault?.event.type !== "operator.faulted") return []
  const { fault: text, withoutFault } = fault.event
  const writes = lines.filter(isWriteOfController)
  // A crash is recorded when its request arrives, and the process is killed when that request has been committed.
  const exit = lines.find(({ event, seq }) => seq > fault.seq && event.type === "operator.exited")
  const boundary = exit !== undefined && exit.at_ms - fault.at_ms <= kill_ms ? exit.seq : fault.seq
  const later = writes.filter(({ seq }) => seq > boundary)
  const named = new Set(broke.objects?.map(refText))
  const decisive = later.find((line) => named.has(refText(refOf(objectOf(line)))))
  const after = later.filter((line, index) => index < shownAfter || line === decisive)
  const before = writes.filter(({ seq }) => seq < boundary).slice(-shownBefore)
  const usual: ReadonlyArray<Link> =
    withoutFault === undefined ? [] : [{ depth: 1, basis: "event", says: withoutFaultText(withoutFault) }]
  return [
    {
      depth: 0,
      basis: "fault",
      name: fault.event.type,
      seq: fault.seq,
      says: `The fault at ${whenText(fault)}: ${text}`
    },
    ...before.map((line) => linkOf(line, "Before the fault", lines)),
    ...after.map((line) => linkOf(line, "After it", lines)),
    ...usual
  ]
}
