/**
 * Decides whether the abstract store allows a client's history, by making it produce the same responses and frames.
 *
 * The store leaves three things to its caller: when each request takes effect, whether one without a response does,
 * and how far each view lags. A depth-first search chooses the first two (Wing and Gong, 1993). The revisions in the
 * frames determine the third.
 */
import { isDeepStrictEqual } from "node:util"
import { AbstractStore, View } from "#impl/etcd/abstract-store.ts"
import * as Mvcc from "#impl/etcd/mvcc.ts"
import * as Watch from "#impl/etcd/watch.ts"
import type { Connection } from "#impl/ports.ts"
import type { Request, ServerFrame, WatchEvent } from "#impl/ports/etcd.ts"
import type { Call, ClientHistory, Stream } from "#properties/testing/store-clients.ts"

const codeOf = ({ response }: Call): string | undefined => response?.type === "error" ? response.code : undefined
export const isUnknown = (call: Call): boolean => call.response === undefined || codeOf(call) === "timeout"
const isSerializable = ({ request }: Call): boolean => request.type === "range" && request.serializable === true

/** Each change that a watch delivered, by revision. */
export const watchedChanges = ({ streams }: ClientHistory): ReadonlyMap<number, WatchEvent> =>
  new Map(streams.flatMap(({ frames }) => frames.flatMap((frame) => frame.type === "watchEvents" ? frame.events : []))
    .map((event) => [event.kv.modRevision, event]))

/** A watch was opened at `revision`, so the compacted revision was within these bounds at some time during it. */
interface Opening {
  readonly revision: number
  readonly min: number
  readonly max: number
}
const openingsOf = ({ frames: [created, next], request: { startRevision } }: Stream): ReadonlyArray<Opening> => {
  if (created?.type !== "watchCreated" || next === undefined) return []
  const { revision } = created
  if (next.type !== "watchCanceled") return [{ revision, min: 0, max: startRevision === 0 ? Infinity : startRevision }]
  return next.reason === "compacted" ? [{ revision, min: next.compactRevision, max: next.compactRevision }] : []
}

/** Searches the orders of the requests that respect real time and give the responses that the client received. */
class Search {
  readonly #changes: ReadonlyMap<number, WatchEvent>
  readonly #openings: ReadonlyArray<Opening>
  readonly #visited = new Set<string>()

  constructor(history: ClientHistory) {
    this.#changes = watchedChanges(history)
    this.#openings = history.streams.flatMap(openingsOf)
  }

  /** Yields the writes of each order. `open`: the requests that have not taken effect, as they were invoked. */
  *orders(before: Mvcc.Store, open: ReadonlyArray<Call>, done: ReadonlyArray<Request>): Generator<Array<Request>> {
    const known = open.filter((call) => !isUnknown(call))
    // The watched changes determine the content of a revision, so this identifies the state.
    const state = `${before.revision} ${before.compactRevision} ${known.map(({ invoked }) => invoked)}`
    if (this.#visited.has(state)) return
    this.#visited.add(state)
    if (known.length === 0 && !this.#changes.has(before.revision + 1)) yield [...done]
    const firstReturn = Math.min(...known.map(({ returned }) => returned))
    const without = (call: Call): ReadonlyArray<Call> => open.filter((other) => other !== call)
    const successors: Array<{ readonly call: Call; readonly after: Mvcc.Store }> = []
    for (const call of open) {
      if (call.invoked > firstReturn || call.floor > before.revision) continue
      const store = new AbstractStore({}, Mvcc.copyOf(before))
      const response = store.execute(call.request)
      const after = store.mvcc
      const isEffective = after.revision > before.revision || after.compactRevision > before.compactRevision
      if (isUnknown(call) ? !isEffective : !isDeepStrictEqual(response, call.response)) continue
      // A request that changes nothing excludes no order of the others, so there is no need to try it later as well.
      if (!isEffective) return yield* this.orders(before, without(call), done)
      if (this.#fitsWatches(before, after)) successors.push({ call, after })
    }
    for (const { after, call } of successors) yield* this.orders(after, without(call), [...done, call.request])
  }

  /** Prunes the steps that `allowsWatch` would reject in the end. */
  #fitsWatches(before: Mvcc.Store, { compactRevision, revision, revisions }: Mvcc.Store): boolean {
    if (revision === before.revision) {
      return !this.#openings.some(({ min }) => before.compactRevision < min && min < compactRevision)
    }
    const change = this.#changes.get(revision)
    return (change === undefined || isDeepStrictEqual(revisions.at(-1)!.events, [change]))
      && this.#openings.every((opening) => opening.revision === revision ? compactRevision <= opening.max
        : opening.revision !== before.revision || compactRevision >= opening.min)
  }
}

/** A view that shows none of the writes yet. */
const viewBefore = (writes: ReadonlyArray<Request>): View => {
  const store = new AbstractStore()
  const view = new View(store, "view", { wrote: () => {}, committed: () => {} }, () => {})
  for (const write of writes) store.execute(write)
  return view
}

const allowsStaleRead = (writes: ReadonlyArray<Request>, { request, response }: Call): boolean => {
  if (request.type !== "range" || response?.type !== "range") return response === undefined
  const view = viewBefore(writes)
  view.advance(({ revision }) => revision >= response.revision)
  return isDeepStrictEqual(view.range(request), response)
}

/** A cancellation reports the compacted revision in any case, but clients read it only if that is the reason. */
const meaningOf = (frame: ServerFrame): ServerFrame =>
  frame.type === "watchCanceled" && frame.reason !== "compacted" ? { ...frame, compactRevision: 0 } : frame

/** The frames may end early, because a connection can break. */
const allowsWatch = (writes: ReadonlyArray<Request>, { frames, request }: Stream): boolean => {
  const view = viewBefore(writes)
  const sent: Array<ServerFrame> = []
  const connection = { peer: "client", send: (frame: object) => void sent.push(frame as ServerFrame) }
  const client: Watch.Client = { number: 0, connection: connection as unknown as Connection, watches: new Map() }
  for (const [i, frame] of frames.entries()) {
    if (i < sent.length) continue
    if ("revision" in frame) view.advance(({ revision }) => revision >= frame.revision)
    if (frame.type === "watchCreated") {
      const next = frames[i + 1]
      const end = next?.type === "watchCanceled" ? next : undefined
      if (end?.reason === "compacted") view.advance(({ compactRevision }) => compactRevision >= end.compactRevision)
      Watch.open(view.hub, client, request.id, request.prefix, request.startRevision, end?.reason !== "noLeader")
    } else if (frame.type === "watchCanceled") Watch.cancelAll(view.hub)
    else if (frame.type === "watchEvents" && frame.events.length === 0) Watch.progress(view.hub, client, request.id)
  }
  return isDeepStrictEqual(sent.slice(0, frames.length).map(meaningOf), frames.map(meaningOf))
}

/** Describes what the abstract store does not allow; undefined if it allows the whole history. */
export const notAllowed = (history: ClientHistory): string | undefined => {
  const ordered = history.calls.filter((call) => !isSerializable(call) && codeOf(call) !== "noLeader")
  let reason = "no order of the requests gives these responses"
  for (const writes of new Search(history).orders(Mvcc.make(), ordered, [])) {
    const read = history.calls.find((call) => isSerializable(call) && !allowsStaleRead(writes, call))
    const watch = history.streams.find((stream) => !allowsWatch(writes, stream))
    if (read === undefined && watch === undefined) return undefined
    reason = `no view gives this ${read === undefined ? "watch" : "read"}: ${JSON.stringify(read ?? watch)}`
  }
  return reason
}
