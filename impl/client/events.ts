/**
 * client/events: writes a process's Events in the background, one at a time. Recording one never waits or fails.
 *
 * Source: client-go tools/record/event.go recordToSink, v0.37.
 * Deviates: Events have a connection of their own, and their requests are not in the client's journal, because they
 * belong to no sync. An Event names no resourceVersion of its object. The scheduler writes core/v1 Events with a
 * count, like the other components; Kubernetes' writes events.k8s.io/v1 Events with a series. (row event-reference)
 * (row scheduler-events)
 */
import { Context, Effect } from "effect"
import { type Client, make as makeClient } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import { type Correlated, Correlator, type Occurrence, type Reference } from "#impl/client/events/correlator.ts"
import { Journal } from "#impl/journal.ts"
import { Draws, type Network, Process } from "#impl/ports.ts"
import type { ApiObject, GivenObject, Resource } from "#model/kinds.ts"
import * as limits from "#model/limits/event-recorder.ts"

export const events = "events" as Resource

export interface EventRecorder {
  readonly record: (occurrence: Occurrence) => void
  /** For other requests about Events. */
  readonly client: Client["Service"]
}

/** The recorder of the calling process. Undefined unless the program runs in `withEvents`. */
export const Events = Context.Reference<EventRecorder | undefined>("impl/Events", { defaultValue: () => undefined })

export const referenceTo = ({ apiVersion, kind, metadata: { name, namespace, uid } }: ApiObject): Reference =>
  ({ apiVersion, kind, name, uid, ...namespace === undefined ? {} : { namespace } })

const write = (client: Client["Service"], event: Correlated): Effect.Effect<unknown, ApiError> => {
  const { count, lastTimestamp, message, metadata: { name, namespace }, source: { component, host } } = event
  const create = (): Effect.Effect<unknown, ApiError> => client.create(events, {
    apiVersion: "v1", kind: "Event", ...event, reportingComponent: component, ...host && { reportingInstance: host }
  } as GivenObject)
  return count === 1 ? create()
    : Effect.catchTag(client.patch(events, namespace, name, { count, lastTimestamp, message }), "NotFound", create)
}

/** A rejected Event is dropped, as in a terminating namespace. */
const deliver = Effect.fnUntraced(function*(client: Client["Service"], event: Correlated) {
  for (let attempt = 1; attempt <= limits.eventAttempts_max; attempt++) {
    const result = yield* Effect.result(write(client, event))
    if (result._tag === "Success" || "status" in result.failure) return
    yield* Effect.sleep(limits.eventRetry_ms)
  }
})

const unrecorded = Journal.of({ wrote: () => {}, committed: () => {} })

/** Gives the program a recorder. */
export const withEvents = <R>(
  userAgent: string, program: Effect.Effect<never, never, R>
): Effect.Effect<never, never, R | Process | Network | Draws> => Effect.gen(function*() {
  const process = yield* Process
  const client = yield* Effect.provideService(makeClient(userAgent), Journal, unrecorded)
  const correlator = new Correlator((yield* Draws).below("events/name", process.name, 900_000))
  const queue = process.mailbox<Correlated>()
  process.fork(Effect.gen(function*() {
    for (;;) yield* deliver(client, yield* queue.take)
  }))
  const record = (occurrence: Occurrence): void => {
    const event = correlator.correlate(occurrence, process.wall_ms())
    if (event !== undefined && queue.size < limits.queuedEvents_max) queue.send(event)
  }
  return yield* Effect.provideService(program, Events, { client, record })
})
