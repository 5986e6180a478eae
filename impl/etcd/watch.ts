/**
 * A member's watches: every change from a start revision on, exactly once, in order, and never splitting a revision.
 * Spec: model/etcd.ts, chart etcd.watch.
 *
 * A watch from a past revision is unsynced until it has been sent the history. With `Hub.batch` that takes rounds of
 * the sync loop, as in etcd, so a compaction can overtake it; otherwise it is sent the history when it is opened.
 * Source: etcd-io/etcd server/storage/mvcc/watchable_store.go (syncWatchersLoop, progressIfSync).
 * Deviates: Connections have no backpressure, so a synced watch never falls behind: there are no "victim" watchers.
 * (row stale-lists)
 */
import type { EventOf } from "#model/events.ts"
import type { Journal, StateOf } from "#impl/journal.ts"
import type { Connection, Process } from "#impl/ports.ts"
import type { ServerFrame, WatchEvent } from "#impl/ports/etcd.ts"
import type { charts } from "#model/etcd.ts"
import { since, type Revision, type Store } from "#impl/etcd/mvcc.ts"
import { watchSyncPeriod_ms, watchSyncRound_ms } from "#model/limits/etcd.ts"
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
  /** While the watch is unsynced, the revision from which the history is still to be sent; otherwise 0. */
  unsynced: number
}
/** One connection. */
export interface Client {
  readonly number: number
  readonly connection: Connection
  readonly watches: Map<number, Watch>
}

/** Override points for planted bugs. */
export const defaultWatchParts = {
  /** A watch's first revision; 0 requests the next one. */
  watchStart: (requested: number, revision: number): number => requested === 0 ? revision + 1 : requested,
  /** Whether a watch can no longer be served from this revision. */
  isCompacted: (store: Store, next: number): boolean => next < store.compactRevision,
  /** The changes from revision `from` on, for a watch that has not been sent them. */
  watchHistory: (store: Store, from: number, _watch: Watch): ReadonlyArray<Revision> => since(store, from),
  /** Where an unsynced watch continues after a full batch, which ended before the revision `more`. */
  afterBatch: (more: number, _store: Store): number => more,
  /** Whether a progress request is answered. */
  mayNotify: (watch: Watch): boolean => watch.unsynced === 0,
  /** Whether a member without a leader cancels its watches (WithRequireLeader). */
  requiresLeader: true as boolean
}
export type WatchParts = typeof defaultWatchParts

/** The sync loop, which sends unsynced watches at most `revisions` revisions in one round (watchBatchMaxRevs). */
export interface Batch {
  readonly revisions: number
  readonly process: Pick<Process["Service"], "after" | "monotonic_ms">
}
export const batchOf = (revisions: number | undefined, process: Batch["process"]): Batch | undefined =>
  revisions === undefined ? undefined : { revisions, process }

export interface Hub {
  readonly store: Store
  readonly journal: Journal["Service"]
  readonly parts: WatchParts
  readonly batch: Batch | undefined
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
  const start = hub.parts.watchStart(requested, hub.store.revision)
  const watch: Watch = { id, entity: `${client.number}/${id}`, prefix, start, client, progressed: 0, unsynced: 0 }
  record(hub, watch, { type: "etcdWatch.opened", client: client.connection.peer, prefix, startRevision: requested,
    revision: hub.store.revision }, "fresh")
  sendTo(client, { type: "watchCreated", id, revision: hub.store.revision })
  const lacksLeader = !leaderIsKnown && hub.parts.requiresLeader
  if (lacksLeader || hub.parts.isCompacted(hub.store, start)) {
    cancel(hub, watch, lacksLeader ? "noLeader" : "compacted")
    return
  }
  client.watches.set(id, watch)
  const watches = hub.byPrefix.get(prefix)
  if (watches === undefined) hub.byPrefix.set(prefix, new Set([watch]))
  else watches.add(watch)
  if (hub.batch === undefined || start > hub.store.revision) return void catchUp(hub, watch, start, Infinity)
  watch.unsynced = start
  syncAfter(hub, hub.batch, watch, watchSyncPeriod_ms - hub.batch.process.monotonic_ms() % watchSyncPeriod_ms)
}

const syncAfter = (hub: Hub, batch: Batch, watch: Watch, delay_ms: number): void =>
  void batch.process.after(delay_ms, () => {
    if (watch.client.watches.get(watch.id) !== watch) return
    if (hub.parts.isCompacted(hub.store, watch.unsynced)) return cancel(hub, watch, "compacted")
    const more = catchUp(hub, watch, watch.unsynced, batch.revisions)
    watch.unsynced = more === 0 ? 0 : hub.parts.afterBatch(more, hub.store)
    if (watch.unsynced > 0) syncAfter(hub, batch, watch, watchSyncRound_ms)
  })

const none: ReadonlyArray<WatchEvent> = []
/** Avoids an allocation in the common case of a single event. */
const eventsWithPrefix = ({ events }: Revision, prefix: string): ReadonlyArray<WatchEvent> =>
  events.length !== 1 ? events.filter(({ kv }) => hasPrefix(kv.key, prefix))
    : hasPrefix(events[0]!.kv.key, prefix) ? events : none

const recordSent = (hub: Hub, watch: Watch, revision: number, events: ReadonlyArray<WatchEvent>): void =>
  record(hub, watch, { type: "etcdWatch.sent", revision, keys: events.map((event) => event.kv.key) }, "live")

/**
 * Sends the existing history from revision `from` on, in one frame of at most `revisions_max` revisions. Returns the
 * first revision that did not fit, or 0.
 */
const catchUp = (hub: Hub, watch: Watch, from: number, revisions_max: number): number => {
  if (from > hub.store.revision) return 0
  const all: Array<WatchEvent> = []
  let [count, more] = [0, 0]
  for (const revision of hub.parts.watchHistory(hub.store, from, watch)) {
    const events = eventsWithPrefix(revision, watch.prefix)
    if (events.length === 0) continue
    if (count++ === revisions_max) {
      more = revision.revision
      break
    }
    recordSent(hub, watch, revision.revision, events)
    all.push(...events)
  }
  if (count > 0) sendTo(watch.client, { type: "watchEvents", id: watch.id, revision: hub.store.revision, events: all })
  return more
}

export const notify = (hub: Hub, revision: Revision): void => {
  for (const [prefix, watches] of hub.byPrefix) {
    const events = eventsWithPrefix(revision, prefix)
    if (events.length === 0) continue
    for (const watch of watches) {
      if (watch.start > revision.revision || watch.unsynced > 0) continue
      recordSent(hub, watch, revision.revision, events)
      sendTo(watch.client, { type: "watchEvents", id: watch.id, revision: revision.revision, events })
    }
  }
}

/**
 * Deviates: A progress notification is never repeated for the same revision. It goes to one watch instead of every
 * watch of the connection, because the API server here has one connection to etcd where Kubernetes has one per resource
 * (`newETCD3Storage`). No property sees this, because a progress notification carries no change of an object.
 */
export const progress = (hub: Hub, client: Client, id: number): void => {
  const { revision } = hub.store
  const watch = client.watches.get(id)
  // A watch on a future revision must not be told of a revision before its start (etcd-io/etcd#20221).
  if (watch === undefined || revision < watch.start - 1 || revision === watch.progressed) return
  if (!hub.parts.mayNotify(watch)) return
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
  if (!hub.parts.requiresLeader) return
  for (const watches of hub.byPrefix.values()) for (const watch of watches) cancel(hub, watch, "noLeader")
}

/** Computes the next revision of a watch that has been sent everything up to `sent`. An override point. */
export type WatchResume = (start: number, sent: number) => number
export const watchResume: WatchResume = (start, sent) => Math.max(start, sent + 1)

/** After a snapshot replaced the store at revision `before`: sends each watch what it missed, if that is still kept. */
export const resumeAll = (hub: Hub, before: number, resume: WatchResume): void => {
  for (const watches of hub.byPrefix.values()) {
    for (const watch of watches) {
      if (watch.unsynced > 0) continue
      const next = resume(watch.start, before)
      if (hub.parts.isCompacted(hub.store, next)) cancel(hub, watch, "compacted")
      else catchUp(hub, watch, next, Infinity)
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
