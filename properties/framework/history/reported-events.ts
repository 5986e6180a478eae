/** The Event objects of a real cluster, by the object that they are about. Simulated components record none. */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { Latest } from "#traces/latest.ts"

export interface ReportedEvent {
  readonly isWarning: boolean
  readonly reason: string
  readonly message: string
  /** The component that recorded it. Empty if the Event does not say. */
  readonly author: string
  /** When it last occurred, in RFC 3339. Empty if the Event does not say. */
  readonly time: string
  /** The trace event that shows it. */
  readonly seq: number
}

interface Subject {
  readonly kind?: unknown
  readonly namespace?: unknown
  readonly name?: unknown
  readonly uid?: unknown
}

/** The fields of core/v1 and of events.k8s.io/v1. Nothing has validated them. */
interface EventObject {
  readonly metadata?: { readonly creationTimestamp?: unknown }
  readonly involvedObject?: Subject
  readonly regarding?: Subject
  readonly series?: { readonly lastObservedTime?: unknown }
  readonly source?: { readonly component?: unknown }
  readonly deprecatedSource?: { readonly component?: unknown }
  readonly [field: string]: unknown
}

const subjects_max = 50_000

const firstText = (...values: ReadonlyArray<unknown>): string =>
  values.find((value): value is string => typeof value === "string" && value !== "") ?? ""

const nameKey = ({ kind, name, namespace }: Subject): string => `${kind} ${namespace ?? ""}/${name}`

/** The kubelet gives its Node's name as the uid, and some controllers give none. */
const subjectKey = (subject: Subject): string =>
  firstText(subject.uid) === "" || subject.uid === subject.name ? nameKey(subject) : String(subject.uid)

const reportedBy = (event: EventObject, seq: number): ReportedEvent => ({
  isWarning: event["type"] === "Warning",
  reason: firstText(event["reason"]),
  message: firstText(event["message"], event["note"]),
  author: firstText(
    event["reportingController"],
    event["reportingComponent"],
    event.source?.component,
    event.deprecatedSource?.component
  ),
  time: firstText(
    event.series?.lastObservedTime,
    event["lastTimestamp"],
    event["deprecatedLastTimestamp"],
    event["eventTime"],
    event.metadata?.creationTimestamp
  ),
  seq
})

const newestFirst = (a: ReportedEvent, b: ReportedEvent): number =>
  Date.parse(b.time) - Date.parse(a.time) || b.seq - a.seq

/** It has no past: it answers as of the last event that it has received. */
export class ReportedEvents {
  /** The newest Event of each type and reason. */
  readonly #bySubject = new Latest<string, ReadonlyArray<ReportedEvent>>(subjects_max)

  onEvent({ event, seq }: Line): void {
    if (!("object" in event) || event.resource !== "events" || event.type === "object.deleted") return
    const object = event.object as EventObject
    const key = subjectKey(object.involvedObject ?? object.regarding ?? {})
    const reported = reportedBy(object, seq)
    const isSameSeries = ({ isWarning, reason }: ReportedEvent): boolean =>
      isWarning === reported.isWarning && reason === reported.reason
    const known = this.#bySubject.get(key) ?? []
    const earlier = known.find(isSameSeries)
    if (earlier !== undefined && newestFirst(earlier, reported) < 0) return
    this.#bySubject.set(key, [...known.filter((other) => other !== earlier), reported])
  }

  /** The newest Event of each type and reason, the newest first. */
  about({ kind, metadata }: Pick<ApiObject, "metadata"> & { readonly kind?: string }): ReadonlyArray<ReportedEvent> {
    const keys = [metadata.uid, nameKey({ kind, ...metadata })]
    return keys.flatMap((key) => this.#bySubject.get(key) ?? []).toSorted(newestFirst)
  }
}
