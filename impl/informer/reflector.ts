/**
 * informer/reflector: keeps a store in sync with one resource by listing, then watching. Spec: model/informer.ts.
 *
 * Deviates: The reflector resumes after any failure to open a watch, and relists after any error in the stream.
 * client-go resumes in both cases only after a refused connection or a 429, and otherwise relists. (row stale-lists)
 * Deviates: After its watch has expired, the reflector lists with a consistent read; client-go first asks for its last
 * resourceVersion. There is no periodic resync. (row stale-lists)
 */
import { Effect, Result } from "effect"
import { nextBackoff_ms } from "#impl/backoff.ts"
import type { Client, WatchStream } from "#impl/client.ts"
import { reasonOf } from "#impl/client/errors.ts"
import { consistentList, type Listing, type InitialList, type Selectors } from "#impl/informer/initial-list.ts"
import { Store } from "#impl/informer/store.ts"
import type { Journal, StateOf } from "#impl/journal.ts"
import type { WatchFrameEvent } from "#impl/ports/api.ts"
import type { Cell, Draws, Process, Timer } from "#impl/ports.ts"
import type { EventOf } from "#model/events.ts"
import type { charts } from "#model/informer.ts"
import {
  digestDelay_ms, reflectorBackoff_max_ms, reflectorBackoff_ms, reflectorBackoffReset_ms, shortWatch_ms,
  watchTimeout_min_s
} from "#model/limits/client.ts"
import { type Objects, type Resource, keyOf } from "#model/kinds.ts"

export interface Parts {
  readonly initialList: InitialList
  /** How long the store lags behind the watch. Events stay in order. */
  readonly lag_ms: (resource: Resource) => number
}
export const defaultParts: Parts = { initialList: consistentList, lag_ms: () => 0 }

/** Called in event order for each object. Handlers are plain code and should only put a key on a work queue. */
export interface Handlers<O> {
  readonly added?: (object: O) => void
  /** `before` may have a different uid: a delete and re-create between two watches looks like an update. */
  readonly updated?: (before: O, object: O) => void
  /** `isStale`: the object was missing from a relist (DeletedFinalStateUnknown); `object` is its last known state. */
  readonly deleted?: (object: O, isStale: boolean) => void
  /** Called when the store reflects a new list. Deviates: client-go has no such handler. (row stale-lists) */
  readonly listed?: () => void
}

export interface Services {
  readonly client: Client["Service"]
  readonly process: Process["Service"]
  readonly journal: Journal["Service"]
  readonly draws: Draws["Service"]
}

type State = StateOf<(typeof charts)["informer.reflector"]>

/** Whether the reflector's resourceVersion has been compacted. */
const isExpired = (reason: string): boolean => reason === "Expired" || reason === "Gone"

export class Reflector<R extends Resource> {
  readonly store = new Store<Objects[R]>()
  readonly handlers: Array<Handlers<Objects[R]>> = []
  readonly firstSync: Cell<void>
  readonly #services: Services
  readonly #resource: R
  readonly #selectors: Selectors
  readonly #entity: string
  readonly #parts: Parts
  readonly #lag_ms: number
  /** The store's resourceVersion. The watch may be ahead of it by the lag. */
  #storeVersion = ""
  #watchVersion = ""
  #state: State = "idle"
  #lagging: Array<Timer> = []
  #backoff_ms = reflectorBackoff_ms
  #backoffResetAt_ms = 0
  #isReportPending = false
  #reportedVersion = ""

  constructor(services: Services, resource: R, selectors: Selectors, entity: string, parts: Parts) {
    this.#services = services
    this.#resource = resource
    this.#selectors = selectors
    this.#entity = entity
    this.#parts = parts
    this.#lag_ms = parts.lag_ms(resource)
    this.firstSync = services.process.cell<void>()
  }

  get resourceVersion(): string {
    return this.#storeVersion
  }

  /** Lists, watches, resumes the watch when it ends, and relists when it cannot be resumed. Runs forever. */
  readonly run: Effect.Effect<never> = Effect.gen({ self: this }, function*() {
    let stream: WatchStream | undefined
    let needsList = true
    this.#backoffResetAt_ms = this.#services.process.monotonic_ms()
    for (;;) {
      if (needsList) {
        const listed = yield* Reflector.#list(this)
        if (listed === undefined) continue
        stream = listed.stream
        needsList = false
      }
      if (stream === undefined) {
        stream = yield* Reflector.#open(this)
        if (stream === undefined) continue
      }
      needsList = yield* this.#follow(stream)
      stream = undefined
    }
  })

  /** All calls share one generator function, as in client.ts, because an outage causes many calls. */
  static readonly #list = Effect.fnUntraced(function*<R extends Resource>(self: Reflector<R>) {
    const atLeast = self.#watchVersion
    self.#wrote({ type: "reflector.listStarted", resource: self.#resource, atLeast: Number(atLeast) }, "listing")
    const { client } = self.#services
    const result = yield* Effect.result(
      self.#parts.initialList(client, self.#resource, self.#selectors, atLeast, self.#timeout_s()))
    if (Result.isFailure(result)) {
      const reason = reasonOf(result.failure)
      const isVersionUnavailable = isExpired(reason) || reason === "Timeout"
      if (isVersionUnavailable && atLeast !== "") self.#noteFailure("list", reason, true)
      else yield* self.#fail("list", reason, isVersionUnavailable)
      return undefined
    }
    const listing = result.success
    self.#replace(listing)
    return listing
  })

  static readonly #open = Effect.fnUntraced(function*<R extends Resource>(self: Reflector<R>) {
    const result = yield* Effect.result(self.#services.client.watch(self.#resource, {
      ...self.#selectors, resourceVersion: self.#watchVersion, allowWatchBookmarks: true,
      timeoutSeconds: self.#timeout_s()
    }))
    if (Result.isSuccess(result)) {
      self.#wrote({ type: "reflector.watched", resourceVersion: Number(self.#watchVersion) }, "watching")
      return result.success
    }
    // The server reports errors about the resourceVersion in the stream, so this failure needs no relist.
    yield* self.#fail("watch", reasonOf(result.failure), false)
    return undefined
  })

  /** Reads the stream to its end. Returns true if a relist is required. */
  #follow(stream: WatchStream) {
    return Effect.gen({ self: this }, function*() {
      const { process } = this.#services
      const startedAt_ms = process.monotonic_ms()
      let events = 0
      for (;;) {
        const event = yield* stream.next
        if (event === "closed") {
          if (events === 0 && process.monotonic_ms() - startedAt_ms < shortWatch_ms) {
            yield* this.#fail("list", "very short watch", false)
            return true
          }
          this.#wrote({ type: "reflector.watchEnded", resourceVersion: Number(this.#watchVersion) }, "disconnected")
          return false
        }
        events += 1
        if (event.type === "ERROR") {
          stream.cancel()
          const reason = event.status.reason ?? `code ${event.status.code}`
          yield* this.#fail("list", reason, isExpired(reason))
          return true
        }
        this.#receive(event)
      }
    })
  }

  #receive(event: Exclude<WatchFrameEvent, { readonly type: "ERROR" }>): void {
    this.#watchVersion = event.type === "BOOKMARK" ? event.resourceVersion : event.object.metadata.resourceVersion
    if (this.#lag_ms === 0) this.#apply(event)
    else {
      const timer = this.#services.process.after(this.#lag_ms, () => {
        this.#lagging.shift()
        this.#apply(event)
      })
      this.#lagging.push(timer)
    }
  }

  #apply(event: Exclude<WatchFrameEvent, { readonly type: "ERROR" }>): void {
    if (event.type === "BOOKMARK") {
      this.#storeVersion = event.resourceVersion
      return
    }
    const object = event.object as Objects[R]
    const key = keyOf(object)
    if (event.type === "DELETED") {
      if (this.store.delete(key) !== undefined) {
        for (const { deleted } of this.handlers) deleted?.(object, false)
      }
    } else this.#set(key, object)
    this.#storeVersion = object.metadata.resourceVersion
    this.#reportSoon()
  }

  #set(key: string, object: Objects[R]): void {
    const before = this.store.set(key, object)
    for (const { added, updated } of this.handlers) {
      if (before === undefined) added?.(object)
      else updated?.(before, object)
    }
  }

  /**
   * As in client-go, a surviving object is delivered as an update even if unchanged, a missing one as a stale delete.
   */
  #replace({ items, resourceVersion, stream }: Listing<Objects[R]>): void {
    for (const timer of this.#lagging) timer.cancel()
    this.#lagging = []
    const present = new Set<string>()
    for (const object of items) {
      const key = keyOf(object)
      present.add(key)
      this.#set(key, object)
    }
    for (const key of [...this.store.keys()]) {
      if (present.has(key)) continue
      const last = this.store.delete(key) as Objects[R]
      for (const { deleted } of this.handlers) deleted?.(last, true)
    }
    this.#watchVersion = resourceVersion
    this.#storeVersion = resourceVersion
    this.#reportedVersion = resourceVersion
    this.#wrote({ type: "reflector.listed", resource: this.#resource, resourceVersion: Number(resourceVersion),
      objects: this.store.size, digest: this.store.digest, isStreamed: stream !== undefined },
    stream === undefined ? "disconnected" : "watching")
    for (const { listed } of this.handlers) listed?.()
    if (!this.firstSync.isDone) this.firstSync.succeed(undefined)
  }

  #reportSoon(): void {
    if (this.#isReportPending || this.#resource === "leases") return
    this.#isReportPending = true
    this.#services.process.after(digestDelay_ms, () => {
      this.#isReportPending = false
      if (this.#state !== "listing") this.tell()
    })
  }

  /** Leases are excluded, because they change constantly and their digest would never be final. */
  tell(): void {
    if (this.#storeVersion === this.#reportedVersion || this.#resource === "leases") return
    this.#reportedVersion = this.#storeVersion
    this.#wrote({ type: "reflector.reported", resource: this.#resource, resourceVersion: Number(this.#storeVersion),
      objects: this.store.size, digest: this.store.digest }, this.#state)
  }

  #noteFailure(step: "list" | "watch", reason: string, isHistoryGone: boolean): void {
    if (isHistoryGone) this.#watchVersion = ""
    this.#wrote({ type: "reflector.failed", step, reason }, step === "list" ? "listBackoff" : "watchBackoff")
  }

  /** client-go's Backoff.DelayWithReset, shared by lists and watches. It resets every two minutes of an outage. */
  #fail(step: "list" | "watch", reason: string, isHistoryGone: boolean) {
    this.#noteFailure(step, reason, isHistoryGone)
    const now_ms = this.#services.process.monotonic_ms()
    if (now_ms - this.#backoffResetAt_ms > reflectorBackoffReset_ms) {
      this.#backoff_ms = reflectorBackoff_ms
      this.#backoffResetAt_ms = now_ms
    }
    const delay_ms = this.#backoff_ms * (1 + this.#services.draws.unit("informer/backoff", this.#identity()))
    this.#backoff_ms = nextBackoff_ms(this.#backoff_ms, reflectorBackoff_max_ms)
    return Effect.sleep(delay_ms)
  }

  #timeout_s(): number {
    return Math.floor(watchTimeout_min_s * (1 + this.#services.draws.unit("informer/watchTimeout", this.#identity())))
  }

  #identity(): string {
    return `${this.#services.process.name} ${this.#entity}`
  }

  #wrote(event: EventOf<"reflector">, state: State): void {
    this.#state = state
    this.#services.journal.wrote("informer.reflector", this.#entity, event, state)
  }
}
