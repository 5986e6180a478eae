/**
 * A member's watches: every change from a start revision on, exactly once, in order, and never splitting a revision.
 * Spec: model/etcd.ts, chart etcd.watch.
 *
 * Connections have no backpressure, so a watch is in sync with the store from the moment it is opened. There are no
 * slow ("victim") watchers, and a progress notification is valid for any watch at any time.
 */
import type { EventOf } from "#model/events.ts"
import type { Journal, StateOf } from "#impl/journal.ts"
import type { Connection } from "#impl/ports.ts"
import type { ServerFrame, WatchEvent } from "#impl/ports/etcd.ts"
import type { charts } from "#model/etcd.ts"
import { since, type Revision, type Store } from "#impl/etcd/mvcc.ts"
import { hasPrefix } from "#model/objects/prefix.ts"

type WatchState = StateOf<(typeof charts)["etcd.watch"]>

export interface Watch {
  readonly id: number
  readonly entity: string
  readonly prefix: string
  /** The first revision to deliver. */
  readonly start: number
  readonly client: Client
  /** The revision of its last progress notification. */
  progressed: number
}
/** One connection. */
export interface Client {
  readonly number: number
  readonly connection: Connection
  readonly watches: Map<number, Watch>
}

/** Computes a watch's first revision; 0 requests the next one. An override point for planted bugs. */
export type WatchStart = (requested: number, revision: number) => number
export const watchStart: WatchStart = (requested, revision) => requested === 0 ? revision + 1 : requested

export interface Hub {
  readonly store: Store
  readonly journal: Journal["Service"]
  readonly watchStart: WatchStart
  /** Groups watches so that each change is matched once per prefix. */
  readonly byPrefix: Map<string, Set<Watch>>
}

const record = (hub: Hub, watch: Watch, event: EventOf<"etcdWatch">, state: WatchState): void =>
  hub.journal.wrote("etcd.watch", watch.entity, event, state)

const sendTo = (client: Client, frame: ServerFrame): void => client.connection.send(frame, frame.type)

/** Clients require a leader (WithRequireLeader), as the API server does. Without one the watch ends immediately. */
export const open = (
  hub: Hub, client: Client, id: number, prefix: string, requested: number, leaderIsKnown: boolean
): void => {
  const start = hub.watchStart(requested, hub.store.revision)
  const watch: Watch = { id, entity: `${client.number}/${id}`, prefix, start, client, progressed: 0 }
  record(hub, watch, { type: "etcdWatch.opened", client: client.connection.peer, prefix, startRevision: requested,
    revision: hub.store.revision }, "fresh")
  sendTo(client, { type: "watchCreated", id, revision: hub.store.revision })
  if (start < hub.store.compactRevision || !leaderIsKnown) {
    cancel(hub, watch, leaderIsKnown ? "compacted" : "noLeader")
    return
  }
  client.watches.set(id, watch)
  const watches = hub.byPrefix.get(prefix)
  if (watches === undefined) hub.byPrefix.set(prefix, new Set([watch]))
  else watches.add(watch)
  catchUp(hub, watch, start)
}

const none: ReadonlyArray<WatchEvent> = []
/** Avoids an allocation in the common case of a single event. */
const eventsWithPrefix = ({ events }: Revision, prefix: string): ReadonlyArray<WatchEvent> =>
  events.length !== 1 ? events.filter(({ kv }) => hasPrefix(kv.key, prefix))
    : hasPrefix(events[0]!.kv.key, prefix) ? events : none

const recordSent = (hub: Hub, watch: Watch, revision: number, events: ReadonlyArray<WatchEvent>): void =>
  record(hub, watch, { type: "etcdWatch.sent", revision, keys: events.map((event) => event.kv.key) }, "live")

/** Sends the existing history from revision `from` on, in one frame. */
const catchUp = (hub: Hub, watch: Watch, from: number): void => {
  if (from > hub.store.revision) return
  const all: Array<WatchEvent> = []
  for (const revision of since(hub.store, from)) {
    const events = eventsWithPrefix(revision, watch.prefix)
    if (events.length === 0) continue
    recordSent(hub, watch, revision.revision, events)
    all.push(...events)
  }
  if (all.length === 0) return
  sendTo(watch.client, { type: "watchEvents", id: watch.id, revision: hub.store.revision, events: all })
}

export const notify = (hub: Hub, revision: Revision): void => {
  for (const [prefix, watches] of hub.byPrefix) {
    const events = eventsWithPrefix(revision, prefix)
    if (events.length === 0) continue
    for (const watch of watches) {
      if (watch.start > revision.revision) continue
      recordSent(hub, watch, revision.revision, events)
      sendTo(watch.client, { type: "watchEvents", id: watch.id, revision: revision.revision, events })
    }
  }
}

/**
 * Deviates: A progress notification is never repeated for the same revision. It goes to one watch instead of every
 * watch of the connection, because the API server here has one connection to etcd where Kubernetes has one per resource
 * (`newETCD3Storage`).
 */
export const progress = (hub: Hub, client: Client, id: number): void => {
  const { revision } = hub.store
  const watch = client.watches.get(id)
  // A watch on a future revision must not be told of a revision before its start (etcd-io/etcd#20221).
  if (watch === undefined || revision < watch.start - 1 || revision === watch.progressed) return
  watch.progressed = revision
  record(hub, watch, { type: "etcdWatch.progressed", revision }, "live")
  sendTo(client, { type: "watchEvents", id, revision, events: [] })
}

const forget = (hub: Hub, watch: Watch): void => {
  watch.client.watches.delete(watch.id)
  const watches = hub.byPrefix.get(watch.prefix)
  watches?.delete(watch)
  if (watches?.size === 0) hub.byPrefix.delete(watch.prefix)
}

const cancel = (hub: Hub, watch: Watch, reason: "compacted" | "noLeader"): void => {
  forget(hub, watch)
  const { compactRevision } = hub.store
  record(hub, watch, { type: "etcdWatch.canceled", reason, compactRevision }, "canceled")
  sendTo(watch.client, { type: "watchCanceled", id: watch.id, reason, compactRevision })
}

/** Cancels all watches. A member that has long had no leader may be partitioned, and its watches may be stale. */
export const cancelAll = (hub: Hub): void => {
  for (const watches of hub.byPrefix.values()) for (const watch of watches) cancel(hub, watch, "noLeader")
}

/** Computes the next revision of a watch that has been sent everything up to `sent`. An override point. */
export type WatchResume = (start: number, sent: number) => number
export const watchResume: WatchResume = (start, sent) => Math.max(start, sent + 1)

/** After a snapshot replaced the store at revision `before`: sends each watch what it missed, if that is still kept. */
export const resumeAll = (hub: Hub, before: number, resume: WatchResume): void => {
  for (const watches of hub.byPrefix.values()) {
    for (const watch of watches) {
      const next = resume(watch.start, before)
      if (next < hub.store.compactRevision) cancel(hub, watch, "compacted")
      else catchUp(hub, watch, next)
    }
  }
}

export const close = (hub: Hub, client: Client, id: number, sendsResponse: boolean): void => {
  const watch = client.watches.get(id)
  if (watch === undefined) return
  forget(hub, watch)
  record(hub, watch, { type: "etcdWatch.closed" }, "closed")
  if (sendsResponse) sendTo(client, { type: "watchCanceled", id, reason: "closed", compactRevision: 0 })
}

export const closeAll = (hub: Hub, client: Client): void => {
  for (const id of client.watches.keys()) close(hub, client, id, false)
}
