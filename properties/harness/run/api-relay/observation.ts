/**
 * Records the lists, watches and conditional writes of a real API server with the events of the simulated one, so that
 * the same properties compare them with the commits. It reads only the request and its responses.
 */
import { keyFor, revisionOf } from "#impl/api-server/codec.ts"
import { modeOf } from "#impl/api-server/reads.ts"
import { conditionsOf } from "#impl/api-server/session.ts"
import { scopeOf } from "#impl/api-server/watch.ts"
import type { Request, ServerFrame, WatchFrameEvent } from "#impl/ports/api.ts"
import type { Event } from "#model/events.ts"
import { digested, emptyDigest } from "#model/events/digest.ts"
import type { ApiObject } from "#model/kinds.ts"

export type Observe = (event: Event) => void

export type Removal = Extract<Event, { readonly type: "object.deleted" }>

export interface Observation {
  onFrame(frame: ServerFrame): void
  /** The request has removed an object. */
  onRemoval?(event: Removal): void
  /** The request has ended, with or without a response. */
  onEnd?(): void
}

type RequestOf<Verb extends Request["verb"]> = Extract<Request, { readonly verb: Verb }>

/** Deviates: The source of a real server's list is unknown, and is recorded as the cache. */
const served = (objects: ReadonlyArray<ApiObject>, revision: number): Event => ({
  type: "read.served",
  revision,
  source: "cache",
  count: objects.length,
  versions: objects.reduce((sum, object) => sum + revisionOf(object), 0)
})

const observeList = (request: RequestOf<"list">, agent: string, observe: Observe): Observation => {
  const asked = Number(request.resourceVersion ?? 0)
  observe({ type: "read.requested", agent, ...scopeOf(request), asked, mode: modeOf(request) })
  let isOpen = true
  const end = (event: Event): void => {
    if (isOpen) observe(event)
    isOpen = false
  }
  return {
    onFrame: (frame) => {
      if (frame.type === "list") end(served(frame.items, Number(frame.resourceVersion)))
      if (frame.type === "status")
        end({ type: "read.refused", code: frame.status.code, reason: frame.status.reason ?? "" })
    },
    // The client has given up, or the connection has broken.
    onEnd: () => end({ type: "read.refused", code: 504, reason: "Timeout" })
  }
}

/** A streaming list counts as a list, and then as a watch from the revision of that list. */
class WatchObservation implements Observation {
  readonly #request: RequestOf<"watch">
  readonly #agent: string
  readonly #observe: Observe
  /** Present until the initial events of a streaming list have ended. */
  #listing: { readonly list: Observation; readonly items: Array<ApiObject> } | undefined
  /** Up to which the watch has delivered. Undefined until its start is known. */
  #revision: number | undefined
  #delivered = { events: 0, digest: emptyDigest }

  constructor(request: RequestOf<"watch">, agent: string, observe: Observe) {
    this.#request = request
    this.#agent = agent
    this.#observe = observe
    if (request.sendInitialEvents !== true) return
    this.#listing = { list: observeList({ ...request, verb: "list" }, agent, observe), items: [] }
  }

  onFrame(frame: ServerFrame): void {
    if (frame.type === "status") this.#listing?.list.onFrame(frame)
    if (frame.type === "event") this.#onEvent(frame.event)
    // A plain watch without a revision does not say where its initial events end.
    const from = Number(this.#request.resourceVersion ?? 0)
    if (frame.type === "watching" && this.#listing === undefined && from > 0) this.#open(from)
  }

  onEnd(): void {
    this.#listing?.list.onEnd?.()
    if (this.#revision === undefined) return
    this.#observe({ type: "serverWatch.closed", reason: "connection", revision: this.#revision, ...this.#delivered })
  }

  #open(from: number): void {
    const { allowWatchBookmarks: bookmarks = false, timeoutSeconds = 0 } = this.#request
    const options = { from, required: 0, timeout_ms: timeoutSeconds * 1_000, bookmarks }
    this.#revision = from
    this.#observe({ type: "serverWatch.opened", agent: this.#agent, ...scopeOf(this.#request), ...options })
  }

  #onEvent(event: WatchFrameEvent): void {
    if (this.#listing !== undefined) return this.#onInitialEvent(event)
    if (this.#revision === undefined || event.type === "ERROR") return
    if (event.type === "BOOKMARK") return this.#onBookmark(Number(event.resourceVersion))
    const { digest, events } = this.#delivered
    this.#revision = revisionOf(event.object)
    this.#delivered = { events: events + 1, digest: digested(digest, event.type, this.#revision) }
  }

  #onBookmark(revision: number): void {
    this.#revision = revision
    if (this.#delivered.events === 0) return
    this.#observe({ type: "serverWatch.bookmarked", revision, ...this.#delivered })
    this.#delivered = { events: 0, digest: emptyDigest }
  }

  #onInitialEvent(event: WatchFrameEvent): void {
    const { items, list } = this.#listing!
    if (event.type === "ERROR") return list.onFrame({ type: "status", id: 0, status: event.status })
    if (event.type !== "BOOKMARK") return void items.push(event.object)
    if (!event.initialEventsEnd) return
    this.#listing = undefined
    list.onFrame({ type: "list", id: 0, items, resourceVersion: event.resourceVersion })
    this.#open(Number(event.resourceVersion))
  }
}

/** Only deletions count, and the writes with a resourceVersion, apart from those of Leases. */
const observeWrite = (
  request: RequestOf<"update" | "patch" | "delete">,
  agent: string,
  observe: Observe
): Observation | undefined => {
  const { dryRun, name, namespace, resource, verb } = request
  const { expected, uid } = conditionsOf(request)
  if (dryRun === true || (verb !== "delete" && (resource === "leases" || !(expected > 0)))) return undefined
  const key = keyFor(resource, namespace, name)
  const grace = request.verb === "delete" ? request.gracePeriodSeconds : undefined
  observe({ type: "write.requested", agent, verb, resource, key, expected, uid, ...(grace !== undefined && { grace }) })
  let removal: Event | undefined
  let outcome: Event | undefined
  return {
    // The response does not say whether, or at which revision, the object was removed.
    onRemoval: (removed) => {
      if (removed.key !== key) return
      removal = { type: "write.done", uid: removed.object.metadata.uid, revision: removed.revision, removed: true }
    },
    onFrame: (frame) => {
      if (frame.type === "status" && frame.status.status === "Failure") {
        const { code, reason = "" } = frame.status
        outcome = code < 500 ? { type: "write.refused", code, reason } : undefined
      } else if (
        removal === undefined &&
        frame.type === "object" &&
        Number(frame.object.metadata.resourceVersion) > 0
      ) {
        const { resourceVersion, uid } = frame.object.metadata
        outcome = { type: "write.done", uid, revision: Number(resourceVersion), removed: false }
      } else outcome = removal
    },
    onEnd: () => observe(outcome ?? { type: "write.outcomeUnknown" })
  }
}

export const observationOf = (request: Request, agent: string, observe: Observe): Observation | undefined => {
  switch (request.verb) {
    case "list":
      return observeList(request, agent, observe)
    case "watch":
      return new WatchObservation(request, agent, observe)
    case "update":
    case "patch":
    case "delete":
      return observeWrite(request, agent, observe)
    default:
      return undefined
  }
}
