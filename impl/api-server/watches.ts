/**
 * Opens watches. Spec: model/api-server.ts, chart api-server.watch.
 *
 * Source: apiserver storage/cacher/cacher.go Watch; endpoints/handlers/get.go.
 * Deviates: A streaming list starts at once with what the cache has and ends when the cache reaches the required
 * revision, however long that takes. Kubernetes first waits up to 3 s for that revision and then rejects the request.
 * (row stale-lists)
 * Deviates: A watch from a revision that the cache has not reached waits 3 s for it and is then rejected, so its client
 * lists again. Kubernetes opens that watch, and sends nothing until the cache has passed the revision.
 * (row stale-lists)
 */
import { Effect } from "effect"
import type { Cacher } from "#impl/api-server/cacher.ts"
import { type Incoming, type ServerContext } from "#impl/api-server/context.ts"
import { parseRevision, requiredRevision } from "#impl/api-server/reads.ts"
import { parseSelector, type Selector } from "#impl/api-server/selectors.ts"
import { ApiFailed, badRequest, expired, invalidKind, notReady, tooLargeVersion } from "#impl/api-server/status.ts"
import { scopeOf, ServerWatch } from "#impl/api-server/watch.ts"
import type { Request, ServerFrame, WatchFrameEvent } from "#impl/ports/api.ts"
import type { Connection } from "#impl/ports.ts"
import type { EventOf } from "#model/events.ts"
import { watchTimeout_min_ms } from "#model/limits/api-server.ts"
import { forbidden } from "#model/objects/causes.ts"
import type { Status } from "#model/objects/status.ts"

type Watch = Extract<Request, { readonly verb: "watch" }>
type RejectionEvent = Extract<EventOf<"serverWatch">, { readonly type: "serverWatch.refused" }>

/** The connection that a watch is opened on. */
export interface Client {
  readonly connection: Connection
  readonly isOpening: (id: number) => boolean
  readonly opened: (id: number, watch: ServerWatch) => void
  readonly ended: (id: number) => void
}

const fail = (status: Status): Effect.Effect<never, ApiFailed> => Effect.fail(new ApiFailed({ status }))

/** Records the rejection of a watch, whether it comes before the stream or as its only event. */
const recordRejection = (
  context: ServerContext, incoming: Incoming<Watch>, cacher: Cacher, reason: RejectionEvent["reason"], requested: number
): void => {
  const { agent, entity, request } = incoming
  const { oldest, revision: current } = cacher.cache
  context.journal.wrote("api-server.watch", entity, {
    type: "serverWatch.refused", agent, ...scopeOf(request), requested, oldest, current, reason
  }, "refused")
}

/** Rejects a watch inside its stream: HTTP 200, then a single ERROR event. */
const endWithError = (client: Client, id: number, status: Status): void => {
  const event: WatchFrameEvent = { type: "ERROR", status }
  const frames: ReadonlyArray<ServerFrame> =
    [{ type: "watching", id }, { type: "event", id, event }, { type: "watchClosed", id }]
  for (const frame of frames) client.connection.send(frame, "watch error")
}

const timeout_ms = (context: ServerContext, { agent, request }: Incoming<Watch>): number => {
  const { resource, timeoutSeconds = 0 } = request
  if (timeoutSeconds > 0) return timeoutSeconds * 1000
  return Math.floor(watchTimeout_min_ms * (1 + context.draws.unit("api-server/watchTimeout", `${agent}/${resource}`)))
}

const createWatch = (
  context: ServerContext, client: Client, incoming: Incoming<Watch>, cacher: Cacher, selector: Selector,
  required: number
): ServerWatch => new ServerWatch(context.process, context.journal, client.connection, {
  id: incoming.id, entity: incoming.entity, agent: incoming.agent, selection: incoming.request, selector, required,
  bookmarks: incoming.request.allowWatchBookmarks === true,
  timeout_ms: timeout_ms(context, incoming),
  bookmarkDue: (watch) => watch.bookmark(cacher.cache.revision),
  timedOut: (watch) => watch.close(cacher.cache.revision, "timeout"),
  ended: (watch) => {
    cacher.remove(watch)
    client.ended(incoming.id)
  }
})

/** Sends all current objects as ADDED, then later events. */
const openWithState = (
  context: ServerContext, client: Client, incoming: Incoming<Watch>, cacher: Cacher, selector: Selector,
  required: number
): void => {
  const watch = createWatch(context, client, incoming, cacher, selector, required)
  client.opened(incoming.id, watch)
  watch.open(cacher.cache.revision, cacher.cache.list(selector), [])
  cacher.add(watch)
}

/** Replays the events after `revision`, then sends later ones. */
const openAfter = (
  context: ServerContext, client: Client, incoming: Incoming<Watch>, cacher: Cacher, selector: Selector,
  revision: number
): void => {
  const { cache } = cacher
  if (revision < cache.oldest) {
    recordRejection(context, incoming, cacher, "Expired", revision)
    endWithError(client, incoming.id, expired(revision, cache.oldest))
    return
  }
  const watch = createWatch(context, client, incoming, cacher, selector, 0)
  client.opened(incoming.id, watch)
  watch.open(revision, undefined, cache.since(context.parts.watchStart(cache, revision)))
  cacher.add(watch)
}

/** Whether the watch may begin now: it has not been cancelled, and the cache was not reset while it waited. */
const mayBegin = (
  context: ServerContext, client: Client, incoming: Incoming<Watch>, cacher: Cacher, requested: number
): Effect.Effect<boolean, ApiFailed> => Effect.suspend(() => {
  if (!client.isOpening(incoming.id)) return Effect.succeed(false)
  if (cacher.cache.isReady) return Effect.succeed(true)
  recordRejection(context, incoming, cacher, "TooManyRequests", requested)
  return fail(notReady(incoming.request.resource))
})

/** Returns true once the cache has reached the revision. Otherwise the rejection has been sent. */
const awaitRevision = (
  context: ServerContext, client: Client, incoming: Incoming<Watch>, cacher: Cacher, revision: number
): Effect.Effect<boolean, ApiFailed> => cacher.waitUntil(revision).pipe(Effect.flatMap((isFresh) => {
  if (isFresh || !cacher.cache.isReady) return mayBegin(context, client, incoming, cacher, revision)
  if (client.isOpening(incoming.id)) {
    recordRejection(context, incoming, cacher, "Timeout", revision)
    endWithError(client, incoming.id, tooLargeVersion(revision, cacher.cache.revision))
  }
  return Effect.succeed(false)
}))

const checkWatchOptions =
  ({ resourceVersion = "", resourceVersionMatch, sendInitialEvents }: Watch): Status | undefined => {
  const refusal = (problem: string): Status =>
    invalidKind("ListOptions", "meta.k8s.io", "", [forbidden("resourceVersionMatch", problem)])
  if (resourceVersion !== "" && parseRevision(resourceVersion) === undefined) {
    return badRequest("invalid resourceVersion")
  }
  if (sendInitialEvents === true && resourceVersionMatch !== "NotOlderThan") {
    return refusal("sendInitialEvents requires setting resourceVersionMatch to NotOlderThan")
  }
  return sendInitialEvents !== true && resourceVersionMatch !== undefined
    ? refusal("resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided") : undefined
}

export const watch = (context: ServerContext, client: Client, incoming: Incoming<Watch>): Effect.Effect<void,
ApiFailed> =>
  {
  const { request } = incoming
  const cacher = context.cachers[request.resource]
  const problem = checkWatchOptions(request)
  const selector = parseSelector(request, context.catalogue.selectableFields(request))
  if (problem !== undefined) return fail(problem)
  if ("error" in selector) return fail(selector.error)
  const revision = parseRevision(request.resourceVersion ?? "")
  const begins = mayBegin(context, client, incoming, cacher, revision ?? 0)
  if (request.sendInitialEvents === true) {
    const required = !cacher.cache.isReady ? Effect.succeed(0)
      : revision === undefined ? requiredRevision(cacher, incoming.deadline_ms) : Effect.succeed(revision)
    return Effect.flatMap(required, (needed) => Effect.map(begins, (mayOpen) => {
      if (!mayOpen) return
      // For resourceVersion 0 the initial events end at whatever revision the cache has.
      const atLeast = needed === 0 ? cacher.cache.revision : needed
      openWithState(context, client, incoming, cacher, selector, request.allowWatchBookmarks === true ? atLeast : 0)
    }))
  }
  if (revision === 0) {
    return Effect.map(begins, (mayOpen) => {
      if (mayOpen) openWithState(context, client, incoming, cacher, selector, 0)
    })
  }
  if (!cacher.cache.isReady) return Effect.asVoid(begins)
  if (revision === undefined) {
    return requiredRevision(cacher, incoming.deadline_ms).pipe(
      Effect.flatMap((needed) => awaitRevision(context, client, incoming, cacher, needed)),
      Effect.map((isReady) => {
        if (isReady) openWithState(context, client, incoming, cacher, selector, 0)
      }))
  }
  return awaitRevision(context, client, incoming, cacher, revision).pipe(Effect.map((isReady) => {
    if (isReady) openAfter(context, client, incoming, cacher, selector, revision)
  }))
}
