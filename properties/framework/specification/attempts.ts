/**
 * What a component's requests show about its attempts: when it was busy, and which back-off the rules allow it for each
 * subject. Nothing here comes from the component's own account of its queue.
 */
import type { Line } from "#model/events.ts"
import { controllerRate_per_s } from "#model/limits/client.ts"
import type { History } from "#properties/framework/history.ts"
import { slow, viewLag_ms } from "#properties/framework/history/bounds.ts"
import { externalActor, kindOfProcess } from "#properties/framework/history/clients.ts"
import type { Request } from "#properties/framework/history/requests.ts"
import { RetryBucket } from "#properties/framework/history/retry-bucket.ts"
import type { Sync } from "#properties/framework/history/syncs.ts"
import { Busy } from "#properties/framework/specification/busy.ts"
import type { AnyComponent, Observer } from "#properties/framework/specification/component.ts"
import type { Failure } from "#properties/framework/specification/failure.ts"
import { SlowStarts } from "#properties/framework/specification/slow-starts.ts"

type Cause = Omit<Failure, "at_ms" | "retry_ms">

interface Streak {
  count: number
  lastSync: Sync<Request> | undefined
  /** The latest failures, oldest first. */
  readonly failures: Array<Failure>
  /** Since when the subject has had neither a failure nor work that is due; undefined while it has work. */
  idleSince_ms: number | undefined
  /** A call to the cloud is repeated after a failure even if no work is due, so the count lasts until then. */
  keptUntil_ms?: number
}

export const attemptEvents = [
  "run.started",
  "request.sent",
  "request.answered",
  "request.outcomeUnknown",
  "request.unreached",
  "liveRead.began",
  "liveRead.ended",
  "cloudCall.sent",
  "cloudCall.ended",
  "sync.stale",
  "process.crashed",
  "process.stopped"
] as const

const failures_max = 64
/** These follow from what another client did, or from the server's load. */
const transientCodes: ReadonlyArray<number> = [404, 409, 429]
const invalidCodes: ReadonlyArray<number> = [400, 422]
/**
 * A status needs the ControllerRevision or the ReplicaSet of the template, but none of these.
 * Source: syncReplicaSet, syncDaemonSet, performUpdate, syncJob and the CronJob's sync in pkg/controller, v1.36.
 */
const dependents: ReadonlyArray<string | undefined> = ["pods", "jobs", "persistentvolumeclaims"]

export class Attempts {
  readonly busy = new Busy()
  readonly #history: History
  readonly #component: AnyComponent
  readonly #keysOf: Observer<never, never>["keysOf"]
  readonly #slowStarts: SlowStarts
  readonly #streaks = new Map<string, Streak>()
  /** By "<actor> <entity>": the requests and reads in flight, each with its sync. */
  readonly #inFlight = new Map<string, Sync<Request> | undefined>()
  readonly #retries = new RetryBucket()

  constructor(history: History, component: AnyComponent, keysOf: Observer<never, never>["keysOf"]) {
    this.#history = history
    this.#component = component
    this.#keysOf = keysOf
    this.#slowStarts = new SlowStarts(history, keysOf)
  }

  onEvent(line: Line): void {
    const { actor, at_ms, entity, event } = line
    if (event.type === "run.started") {
      this.busy.perRequest_ms = 1_000 / (event.controllerRequests_per_s ?? controllerRate_per_s)
    } else if (event.type === "process.crashed" || event.type === "process.stopped") {
      const sender = event.process.endsWith("/external") ? externalActor : event.process
      for (const name of this.#inFlight.keys()) if (name.startsWith(`${sender} `)) this.#finish(name, at_ms)
      this.#slowStarts.forget(sender)
    } else if (event.type === "sync.stale") this.#notePostponement(line, event)
    else if (event.type === "request.sent" || event.type === "liveRead.began" || event.type === "cloudCall.sent") {
      const sync = this.#history.requests.syncAt(line)
      if (this.#isOwn(line, sync)) this.#start(`${actor} ${entity}`, line, sync)
    } else this.#noteEnd(line)
  }

  /** True for an event of a request that is surely not the component's. */
  isOfOthers(line: Line): boolean {
    switch (line.event.type) {
      case "request.answered":
      case "request.outcomeUnknown":
      case "liveRead.ended":
        return this.#inFlight.size === 0
      case "request.sent":
      case "liveRead.began":
        return !this.#isOwn(line, this.#history.requests.syncAt(line))
      default:
        return false
    }
  }

  #isOwn({ actor, event }: Line, sync: Sync<Request> | undefined): boolean {
    const { part, process, queues, reads } = this.#component
    if (sync !== undefined) return queues.includes(sync.queue)
    const { requests, views } = this.#history
    if (requests.namesSyncs && actor !== externalActor) return false
    const isSender = views.isExternal(part) ? actor === externalActor : actor.startsWith(`${process}/`)
    if (!isSender) return false
    return !("resource" in event) || (reads as ReadonlyArray<string>).includes(event.resource ?? "")
  }

  #start(name: string, line: Line, sync: Sync<Request> | undefined): void {
    const isInBatch = !this.#inFlight.has(name) && this.#slowStarts.take(line, sync)
    this.#inFlight.set(name, sync)
    this.busy.begin(name, line, sync?.key, isInBatch)
  }

  #finish(name: string, at_ms: number): void {
    if (this.#inFlight.delete(name)) this.busy.end(name, at_ms)
  }

  /** Call it for each commit. */
  noteCommit(line: Line): void {
    if (this.#inFlight.size === 0) return
    const { requests } = this.#history
    const named = requests.at(line)
    for (const { actor, entity, sync } of named === undefined ? requests.of(line) : [named]) {
      if (this.#inFlight.has(`${actor} ${entity}`)) this.busy.noteProgress(sync?.key)
    }
  }

  #noteEnd(line: Line): void {
    const { actor, at_ms, entity, event } = line
    const name = `${actor} ${entity}`
    const sync = this.#inFlight.get(name) ?? this.#history.requests.syncAt(line)
    if (!this.#inFlight.has(name) && !(event.type === "request.unreached" && this.#isOwn(line, sync))) return
    this.#finish(name, at_ms)
    if (event.type === "liveRead.ended" && event.revision !== undefined) return
    if (event.type === "cloudCall.ended" && event.response.type !== "failed") return
    const code = event.type === "request.answered" ? event.code : 0
    const request = this.#history.requests.at(line)
    if (code > 0 && request !== undefined) this.#slowStarts.noteResponse(request, code)
    if (code > 0 && code < 300) return
    const isDelayed = this.#history.able.wasDelayed(kindOfProcess(actor), at_ms, at_ms + 1)
    const isCreation = request?.event.verb === "create" && request.event.subresource === undefined
    const isNameTaken = code === 409 && isCreation
    const isRefusal = (isNameTaken || (code >= 400 && code < 500 && !transientCodes.includes(code))) && !isDelayed
    const isInvalid = isRefusal && invalidCodes.includes(code)
    const allowsStatus = isRefusal && isCreation && dependents.includes(request.event.resource)
    // A call to the cloud may be about a subject that no longer exists.
    const isOfAnySubject = event.type === "cloudCall.ended" && sync === undefined
    for (const key of isOfAnySubject ? [""] : this.#failedKeys(sync, request)) {
      this.#fail(key, sync, { isRefusal, isInvalid, allowsStatus })
      if (event.type === "cloudCall.ended") this.#streakOf(key).keptUntil_ms = this.failuresOf(key).at(-1)!.retry_ms
    }
  }

  #failedKeys(sync: Sync<Request> | undefined, request: Request | undefined): ReadonlyArray<string> {
    if (sync !== undefined) return [sync.key]
    return request === undefined ? this.#allKeys() : this.#keysOf(request)
  }

  /** A request that was never sent names no object. */
  #allKeys(): ReadonlyArray<string> {
    const subjects = this.#history.now[this.#component.of].all() as ReadonlyArray<{ metadata: Record<string, unknown> }>
    return subjects.map(({ metadata }) => [metadata["namespace"] ?? [], metadata["name"]].flat().join("/"))
  }

  /**
   * A sync that waits for its caches has failed. The write that it awaits may be one for an earlier object of that
   * name, whose event triggers no sync. The informer's own revision must confirm that it had to wait.
   */
  #notePostponement({ actor, entity }: Line, { resource, wrote }: { resource: string; wrote: number }): void {
    const queue = `${this.#component.queues[0]}:`
    if (!entity.startsWith(queue) || this.#history.informers.revision(actor, resource) >= wrote) return
    this.#fail(entity.slice(queue.length), undefined, { isRefusal: false })
  }

  /** Lengthens the key's next back-off, and starts none. */
  notePossibleFailure(key: string): void {
    this.#streakOf(key).count++
    this.#retries.take(this.#history.at_ms)
  }

  #streakOf(key: string): Streak {
    const streak = this.#streaks.get(key) ?? { count: 0, lastSync: undefined, failures: [], idleSince_ms: undefined }
    this.#streaks.set(key, streak)
    if (streak.idleSince_ms !== undefined) streak.idleSince_ms = this.#history.at_ms
    return streak
  }

  #fail(key: string, sync: Sync<Request> | undefined, cause: Cause): void {
    const { at_ms } = this.#history
    const streak = this.#streakOf(key)
    if (sync === undefined || sync !== streak.lastSync) this.notePossibleFailure(key)
    streak.lastSync = sync
    const throttled_ms = this.#retries.wait_ms(at_ms)
    // A sync can also fail without a failed request, as when its owner turns out to be terminating.
    const retry_ms = at_ms + slow(Math.max(this.#component.backoff_ms(streak.count + 1), throttled_ms))
    // The first failures stay, because they tell how long the subject's work has been refused.
    if (streak.failures.push({ at_ms, retry_ms, ...cause }) > failures_max) streak.failures.splice(failures_max / 2, 1)
  }

  /** The latest failures for the key, oldest first. A pass over all subjects is a sync with the empty key. */
  failuresOf(key: string): ReadonlyArray<Failure> {
    const own = this.#streaks.get(key)?.failures ?? []
    const ofPasses = this.#streaks.get("")?.failures
    return ofPasses === undefined ? own : [...own, ...ofPasses].sort((a, b) => a.at_ms - b.at_ms)
  }

  /** Forgets the failures of each key that has had no work for long enough that a sync has found none. */
  noteWork(hasWork: (key: string) => boolean): void {
    const { able, at_ms } = this.#history
    const { process, reaction_ms, reads } = this.#component
    for (const [key, streak] of this.#streaks) {
      const isPending = hasWork(key) || at_ms < (streak.keptUntil_ms ?? 0)
      streak.idleSince_ms = isPending ? undefined : (streak.idleSince_ms ?? at_ms)
      const idle = { from_ms: streak.idleSince_ms ?? at_ms, to_ms: at_ms }
      const needed_ms = reaction_ms + viewLag_ms + able.unreported_ms(process, idle)
      if (idle.to_ms - idle.from_ms <= needed_ms) continue
      if (able.running_ms(process, reads, idle, this.busy.periods) > needed_ms) this.#streaks.delete(key)
    }
  }
}
