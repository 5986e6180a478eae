/**
 * The abstract store: what etcd's clients may observe, without raft. Spec: model/etcd.ts, charts etcd.request,
 * etcd.watch and etcd.history.
 *
 * There is one MVCC store. A write or a linearizable read takes effect on it at one instant. Watches and serializable
 * reads go through a view, which shows a prefix of its history. This file has no notion of time: the caller chooses
 * when a request takes effect, whether it does, and how far each view lags. abstract-endpoint.ts chooses by the active
 * faults, and refinement.test.ts searches for the choices that explain a history of the real etcd.
 */
import type { Journal } from "#impl/journal.ts"
import type { Request, Response } from "#impl/ports/etcd.ts"
import * as Mvcc from "#impl/etcd/mvcc.ts"
import * as Watch from "#impl/etcd/watch.ts"

type Range = Extract<Request, { readonly type: "range" }>

/** The override points that the abstract store shares with the real etcd. */
export interface Parts {
  readonly apply: (store: Mvcc.Store, transaction: Extract<Request, { readonly type: "txn" }>) => Response
  readonly watchStart: Watch.WatchStart
}

export class AbstractStore {
  readonly mvcc: Mvcc.Store
  readonly parts: Parts
  /** The current view of each endpoint. */
  readonly views = new Map<string, View>()

  constructor(parts: Partial<Parts> = {}, mvcc: Mvcc.Store = Mvcc.make()) {
    this.mvcc = mvcc
    this.parts = { apply: parts.apply ?? Mvcc.txn, watchStart: parts.watchStart ?? Watch.watchStart }
  }

  /** Lets a write or a linearizable read take effect now. */
  execute(request: Request, journal?: Journal["Service"]): Response {
    const { mvcc } = this
    if (request.type === "range") return Mvcc.range(mvcc, request)
    if (request.type === "compact") return Mvcc.compacted(mvcc, request)
    const before = mvcc.revision
    const response = this.parts.apply(mvcc, request)
    if (mvcc.revision > before) {
      const revision = mvcc.revisions[mvcc.revisions.length - 1]!
      journal?.committed(revision.revision, Mvcc.changes(revision))
      for (const view of this.views.values()) view.committed(revision)
    }
    return response
  }
}

/** The store as one endpoint sees it. A new view is up to date. */
export class View {
  readonly hub: Watch.Hub
  readonly #mvcc: Mvcc.Store
  readonly #onBehind: () => void
  /** The committed revisions that the view does not show yet, oldest first. */
  readonly #backlog: Array<Mvcc.Revision> = []
  #revision: number

  /** `onBehind` is called when a commit leaves a view behind that was up to date. */
  constructor(store: AbstractStore, name: string, journal: Journal["Service"], onBehind: () => void) {
    const mvcc = this.#mvcc = store.mvcc
    this.#onBehind = onBehind
    this.#revision = mvcc.revision
    const shown = (): number => this.#revision
    // Watches read only the history, which ends at the view's revision.
    const history: Mvcc.Store = {
      ...mvcc,
      get revision() { return shown() },
      get compactRevision() { return mvcc.compactRevision },
      get firstRevision() { return mvcc.firstRevision },
      get revisions() { return mvcc.revisions.slice(0, Math.max(0, shown() - mvcc.firstRevision + 1)) }
    }
    this.hub = { store: history, journal, watchStart: store.parts.watchStart, byPrefix: new Map() }
    store.views.set(name, this)
  }

  committed(revision: Mvcc.Revision): void {
    if (this.#backlog.push(revision) === 1) this.#onBehind()
  }

  /** Shows the committed revisions up to `upTo`, and sends them to the watches. */
  advance(upTo = Infinity): void {
    let count = 0
    for (const revision of this.#backlog) {
      if (revision.revision > upTo) break
      this.#revision = revision.revision
      Watch.notify(this.hub, revision)
      count++
    }
    this.#backlog.splice(0, count)
  }

  /** A serializable read. A view that is behind the compaction reads the oldest revision that is left. */
  range(request: Range): Response {
    const revision = Math.max(this.#revision, this.#mvcc.compactRevision)
    const requested = request.revision ?? 0
    if (requested > revision) return { type: "error", code: "futureRevision" }
    const response = Mvcc.range(this.#mvcc, { ...request, revision: requested === 0 ? revision : requested })
    return response.type === "range" ? { ...response, revision } : response
  }
}
