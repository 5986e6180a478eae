/**
 * informer/initial-list: how a reflector gets the full state of its resource. Spec: model/informer.ts.
 *
 * The default follows client-go since 1.35: a streaming list (a watch whose initial events are a consistent read, and
 * which then continues), or a consistent list if the server cannot stream.
 * Deviates: When a streaming list fails, the informer falls back to a consistent list. client-go's first list uses
 * resourceVersion 0, which a cache of any age may serve. (row stale-lists)
 */
import { Effect } from "effect"
import type { Client, ListOptions, WatchStream } from "#impl/client.ts"
import { type ApiError, OutcomeUnknown, errorFromStatus } from "#impl/client/errors.ts"
import { type ApiObject, type Objects, type Resource, keyOf } from "#model/kinds.ts"

export type Selectors = Pick<ListOptions, "namespace" | "fieldSelector" | "labelSelector">

export interface Listing<O> {
  readonly items: ReadonlyArray<O>
  readonly resourceVersion: string
  /** The watch that delivered the list and continues after it. */
  readonly stream?: WatchStream
}

/** `atLeast` is the minimum resourceVersion of the result; "" requests a consistent read. */
export type InitialList = <R extends Resource>(
  client: Client["Service"], resource: R, selectors: Selectors, atLeast: string, timeoutSeconds: number
) => Effect.Effect<Listing<Objects[R]>, ApiError>

const streamingList: InitialList = Effect.fnUntraced(
  function*<R extends Resource>(
    client: Client["Service"], resource: R, selectors: Selectors, atLeast: string, timeoutSeconds: number
  ) {
    const stream = yield* client.watch(resource, {
      ...selectors, sendInitialEvents: true, resourceVersionMatch: "NotOlderThan", allowWatchBookmarks: true,
      timeoutSeconds, ...(atLeast === "" ? {} : { resourceVersion: atLeast })
    })
    const objects = new Map<string, ApiObject>()
    for (;;) {
      const event = yield* stream.next
      if (event === "closed") return yield* new OutcomeUnknown({ reason: "connection lost" })
      if (event.type === "ERROR") {
        stream.cancel()
        return yield* errorFromStatus(event.status)
      }
      if (event.type === "BOOKMARK") {
        if (!event.initialEventsEnd) continue
        return { items: [...objects.values()] as Array<Objects[R]>, resourceVersion: event.resourceVersion, stream }
      }
      if (event.type === "DELETED") objects.delete(keyOf(event.object))
      else objects.set(keyOf(event.object), event.object)
    }
  }
)

const plainList: InitialList = (client, resource, selectors, atLeast) =>
  client.list(resource, { ...selectors, ...(atLeast === "" ? {} : { resourceVersion: atLeast }) })

/**
 * True if the server does not support initial events, or the stream broke before they ended. client-go's reflector
 * (watchList) likewise falls back to a list for errors that isWatchErrorRetriable and related checks do not retry.
 */
const cannotStream = (error: ApiError): boolean => error._tag === "OutcomeUnknown" || error._tag === "Invalid"
  || (error._tag === "Refused" && [400, 405].includes(error.status.code))

export const consistentList: InitialList = (client, resource, selectors, atLeast, timeoutSeconds) =>
  Effect.catch(streamingList(client, resource, selectors, atLeast, timeoutSeconds), (error) => cannotStream(error)
    ? plainList(client, resource, selectors, atLeast, timeoutSeconds) : Effect.fail(error))
