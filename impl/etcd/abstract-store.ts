/**
 * The abstract store: what etcd's clients may observe, without raft. Spec: model/etcd.ts, charts etcd.request,
 * etcd.watch and etcd.history.
 *
 * There is one MVCC store. A write or a linearizable read takes effect on it at one instant. Watches and serializable
 * reads go through a view, which shows a prefix of its history. This file has no notion of time: the caller chooses
 * when a request takes effect, whether it does, and how far each view lags. abstract-endpoint.ts chooses by the active
 * faults, and properties/testing/refinement.ts searches for the choices that explain a history of the real etcd.
 */
import type { Journal } from "#impl/journal.ts"
import type { Request, Response } from "#impl/ports/etcd.ts"
import * as Mvcc from "#impl/etcd/mvcc.ts"
import * as Watch from "#impl/etcd/watch.ts"

type Write = Exclude<Request, { readonly type: "range" }>

/** The override points that the abstract store shares with the real etcd. */
export interface Parts extends Watch.WatchParts {
  readonly apply: (store: Mvcc.Store, transaction: Extract<Request, { readonly type: "txn" }>) => Response
}

const apply = (parts: Parts, store: Mvcc.Store, write: Write): Response =>
  write.type === "compact" ? Mvcc.compacted(store, write) : parts.apply(store, write)

export class AbstractStore {
  readonly mvcc: Mvcc.Store
  readonly parts: Parts
  /** The current view of each endpoint. */
  readonly views = new Map<string, View>()

  constructor(parts: Partial<Parts> = {}, mvcc: Mvcc.Store = Mvcc.make()) {
    this.mvcc = mvcc
    this.parts = { ...Watch.defaultWatchParts, apply: Mvcc.txn, ...parts }
  }

  /** Lets a write or a linearizable read take effect now. */
  execute(request: Request, journal?: Journal["Service"]): Response {
    const { mvcc } = this
    if (request.type === "range") return Mvcc.range(mvcc, request)
    const before = mvcc.revision
    const response = apply(this.parts, mvcc, request)
    if (mvcc.revision > before) journal?.committed(mvcc.revision, Mvcc.changes(mvcc.revisions.at(-1)!))
    else if (response.type !== "compact") return response
    for (const view of this.views.values()) view.committed(request)
    return response
  }
}

/** The store as one endpoint sees it. A new view is up to date. */
export class View {
  /** `hub.store` is the state that the view shows. */
  readonly hub: Watch.Hub
  readonly #parts: Parts
  readonly #onBehind: () => void
  /** The writes that the view does not show yet, oldest first. */
  readonly #backlog: Array<Write> = []

  /** `onBehind` is called when a write leaves a view behind that was up to date. */
  constructor(
    store: AbstractStore, name: string, journal: Journal["Service"], onBehind: () => void, batch?: Watch.Batch
  ) {
    this.#parts = store.parts
    this.#onBehind = onBehind
    this.hub = { store: Mvcc.copyOf(store.mvcc), journal, parts: store.parts, batch, byPrefix: new Map() }
    store.views.set(name, this)
  }

  committed(write: Write): void {
    if (this.#backlog.push(write) === 1) this.#onBehind()
  }

  /** Shows further writes and sends them to the watches: all of them, or only until `isFarEnough`. */
  advance(isFarEnough?: (shown: Mvcc.Store) => boolean): void {
    const { store } = this.hub
    let count = 0
    while (count < this.#backlog.length && isFarEnough?.(store) !== true) {
      const before = store.revision
      apply(this.#parts, store, this.#backlog[count++]!)
      if (store.revision > before) Watch.notify(this.hub, store.revisions.at(-1)!)
    }
    this.#backlog.splice(0, count)
  }

  /** A serializable read. */
  range(request: Extract<Request, { readonly type: "range" }>): Response {
    return Mvcc.range(this.hub.store, request)
  }
}
