/** One watch on a stream of its own, as each watch cache of the API server has. */
import type { KeyRange } from "#properties/etcd/store/history.ts"
import type { GrpcStream } from "#properties/harness/external/real-etcd/grpc.ts"
import type { Connection } from "#properties/harness/store/connection.ts"
import type { Journal } from "#properties/harness/store/journal.ts"
import { valueOf } from "#properties/harness/store/values.ts"
import { type Event, revisionIn, type WatchResponse } from "#properties/harness/store/wire.ts"

const allWatches = -1

export class Watch {
  readonly name: string
  state: "opening" | "open" | "canceled" | "closed" = "opening"
  /** The highest revision of an event. */
  delivered = 0
  /** The highest revision of an event or a notification, after which a client resumes. */
  reached: number
  readonly #journal: Journal
  readonly #stream: GrpcStream<object>
  #id: number | undefined

  constructor(connection: Connection, journal: Journal, range: KeyRange, start: number) {
    this.name = journal.name("watch ")
    this.reached = start - 1
    this.#journal = journal
    journal.add({ type: "watch", client: this.name, ...range, start })
    this.#stream = connection.watch<WatchResponse>(
      (response) => this.#onResponse(response),
      () => this.#onEnd()
    )
    const options = { startRevision: start, withProgress: true, withPrevious: true }
    this.#stream.send({ create: { key: range.key, rangeEnd: range.end, ...options } })
  }

  get hasEnded(): boolean {
    return this.state === "canceled" || this.state === "closed"
  }

  requestProgress(): void {
    if (this.state === "open") this.#stream.send({ progress: {} })
  }

  close(): void {
    this.#stream.cancel()
    this.#onEnd()
  }

  #onEnd(): void {
    if (!this.hasEnded) this.state = "closed"
  }

  /** Reads a response as etcd's client does (client/v3/watch.go: dispatchEvent, IsProgressNotify). */
  #onResponse(response: WatchResponse): void {
    const { canceled, compactRevision, created, events, id } = response
    if (this.hasEnded) return
    if (canceled || compactRevision > 0) {
      this.#journal.add({ type: "canceled", client: this.name, compactRevision })
      this.state = "canceled"
      return this.close()
    }
    if (created) {
      this.state = "open"
      this.#id = id
      return
    }
    if (id === this.#id) for (const event of events) this.#onEvent(event)
    const revision = revisionIn(response)
    if (events.length > 0 || revision === 0 || this.state !== "open" || (id !== this.#id && id !== allWatches)) return
    this.#journal.add({ type: "progress", client: this.name, revision })
    this.reached = Math.max(this.reached, revision)
  }

  #onEvent({ isDeletion, kv, previous }: Event): void {
    const revision = kv?.modRevision ?? 0
    this.#journal.add({
      type: "event",
      client: this.name,
      key: kv?.key ?? "",
      revision,
      value: isDeletion || kv === null ? null : valueOf(kv.value),
      isCreation: !isDeletion && kv?.createRevision === revision,
      previous: previous && valueOf(previous.value)
    })
    this.delivered = Math.max(this.delivered, revision)
    this.reached = Math.max(this.reached, revision)
  }
}
