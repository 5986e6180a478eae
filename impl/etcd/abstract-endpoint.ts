/**
 * An endpoint of the abstract store: the process "etcd/<n>" of a run without raft. It has no data, no disk and no
 * peers, and no timer runs while it is idle. Spec: model/etcd.ts, charts etcd.request and etcd.watch.
 *
 * It asks the simulator whether a member in its place could reach a majority, and how fast. If so, a write commits
 * after one delay and is answered after another, so a fault in between leaves its outcome unknown. If not, its view
 * stays behind and its requests wait; later it rejects requests and cancels its watches, as a member without a leader
 * does.
 * Deviates: The abstract store holds no elections, so it is available whenever a majority of its endpoints is
 * connected, and in the first second without one it may still commit. It ignores disks that fail or are replaced.
 * (row outage-timing)
 */
import { Effect } from "effect"
import { Journal } from "#impl/journal.ts"
import { type Connection, Draws, Network, Process, type Timer } from "#impl/ports.ts"
import type { ClientFrame, Quorum, Reach, Request, Response } from "#impl/ports/etcd.ts"
import {
  abstractStep_max_ms, abstractStep_min_ms, electionTimeout_ms, heartbeat_ms, noLeaderWatchCancel_ms, requestTimeout_ms
} from "#model/limits/etcd.ts"
import { type AbstractStore, View } from "#impl/etcd/abstract-store.ts"
import * as Watch from "#impl/etcd/watch.ts"

export const program = (
  store: AbstractStore, quorum: Quorum, watchBatch?: number
): Effect.Effect<never, never, Process | Network | Draws | Journal> => Effect.gen(function* () {
  const endpoint = new Endpoint(store, quorum, yield* Process, yield* Draws, yield* Journal, watchBatch)
  const network = yield* Network
  network.listen((connection) => endpoint.accept(connection))
  return yield* Effect.never
})

/** A period in which the endpoint reaches no majority. */
interface Outage {
  readonly since_ms: number
  /** The store's revision when the endpoint noticed the outage. */
  readonly revision: number
  /** The steps that wait for its end. */
  readonly waiting: Array<Step>
}
/** `isOvertaken`: the step waited during an outage in which other endpoints committed writes. */
type Step = (isOvertaken: boolean) => void

class Endpoint {
  readonly #store: AbstractStore
  readonly #quorum: Quorum
  readonly #process: Process["Service"]
  readonly #draws: Draws["Service"]
  readonly #journal: Journal["Service"]
  readonly #view: View
  #connections = 0
  #outage: Outage | undefined

  constructor(
    store: AbstractStore, quorum: Quorum, process: Process["Service"], draws: Draws["Service"],
    journal: Journal["Service"], watchBatch: number | undefined
  ) {
    this.#store = store
    this.#quorum = quorum
    this.#process = process
    this.#draws = draws
    this.#journal = journal
    const advance = (): void => this.#view.advance()
    const { name } = process
    this.#view = new View(store, name, journal, () => this.#later(quorum(name), name, advance),
      Watch.batchOf(watchBatch, process))
  }

  accept(connection: Connection): void {
    const client: Watch.Client = { number: this.#connections++, connection, watches: new Map() }
    const { hub } = this.#view
    connection.handle({
      frame: (frame: ClientFrame) => {
        switch (frame.type) {
          case "request":
            return this.#handle(frame.request, (response) =>
              connection.send({ type: "response", id: frame.id, response }, "response"))
          case "watch":
            return Watch.open(hub, client, frame.id, frame.prefix, frame.startRevision, !this.#rejects(this.#reach()))
          case "watchCancel":
            return Watch.close(hub, client, frame.id, true)
          case "progress":
            return Watch.progress(hub, client, frame.id)
          case "defragment":
        }
      },
      closed: () => Watch.closeAll(hub, client)
    })
  }

  #handle(request: Request, send: (response: Response) => void): void {
    if (request.type === "range" && request.serializable === true) return send(this.#view.range(request))
    const reach = this.#reach()
    if (this.#rejects(reach)) return send({ type: "error", code: "noLeader" })
    let timeout: Timer | undefined
    const respond = (response: Response): void => {
      if (timeout === undefined) return
      timeout.cancel()
      timeout = undefined
      send(response)
    }
    timeout = this.#process.after(requestTimeout_ms, () => respond({ type: "error", code: "timeout" }))
    if (request.type !== "range") return this.#write(request, reach, respond)
    this.#later(reach, request.key, () => {
      this.#view.advance()
      respond(this.#store.execute(request))
    })
  }

  /**
   * Without a majority, half of the writes commit and stay unanswered, as if only the way back were cut. The others
   * wait, and may commit after their timeout, but not after a later write.
   */
  #write(request: Request, reach: Reach | undefined, respond: (response: Response) => void): void {
    const key = request.type === "txn" ? request.success[0]?.key ?? "" : "compact"
    if (reach !== undefined && reach.loss > 0 && this.#draws.unit("abstract-store/loss", key) < reach.loss) return
    const commit: Step = (isOvertaken) => {
      if (isOvertaken) return
      const response = this.#store.execute(request, this.#journal)
      this.#later(reach, key, () => {
        this.#view.advance()
        respond(response)
      })
    }
    if (reach === undefined && this.#draws.below("abstract-store/unanswered", key, 2) === 0) commit(false)
    else this.#later(reach, key, commit)
  }

  /** Runs the step after a delay, as soon as the endpoint reaches a majority. `identity` keys the delay's draw. */
  #later(reach: Reach | undefined, identity: string, step: Step): void {
    const u = this.#draws.unit("abstract-store/delay", identity)
    const delay_ms = abstractStep_min_ms + (abstractStep_max_ms - abstractStep_min_ms) * u * u * u
    this.#process.after(delay_ms + (reach?.delay_ms ?? 0) * (0.5 + u), () => {
      if (this.#reach() === undefined) this.#outage!.waiting.push(step)
      else step(false)
    })
  }

  /** The endpoint's way to a majority. An outage begins when it finds none. */
  #reach(): Reach | undefined {
    const reach = this.#quorum(this.#process.name)
    if (reach === undefined && this.#outage === undefined) {
      this.#outage = { since_ms: this.#process.monotonic_ms(), revision: this.#store.mvcc.revision, waiting: [] }
      this.#awaitEnd(this.#outage)
    }
    return reach
  }

  #rejects(reach: Reach | undefined): boolean {
    return reach === undefined && this.#process.monotonic_ms() - this.#outage!.since_ms >= electionTimeout_ms
  }

  #awaitEnd(outage: Outage): void {
    this.#process.after(heartbeat_ms, () => {
      if (this.#quorum(this.#process.name) === undefined) {
        const lasts_ms = this.#process.monotonic_ms() - outage.since_ms
        if (lasts_ms >= electionTimeout_ms + noLeaderWatchCancel_ms) Watch.cancelAll(this.#view.hub)
        return this.#awaitEnd(outage)
      }
      this.#outage = undefined
      const isOvertaken = this.#store.mvcc.revision > outage.revision
      for (const step of outage.waiting) step(isOvertaken)
    })
  }
}
