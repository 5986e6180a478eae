/**
 * The framework that all controllers share. A controller is defined by a `Rule`. Spec: model/controller.ts.
 *
 * Level-triggered: event handlers only enqueue keys and lower expectations. A sync reads the informer caches, and the
 * rule's `plan`, a pure function, returns the writes to perform.
 * Deviates: A controller that waits to observe its own writes syncs again when the wait expires. Kubernetes'
 * controllers wait for the next event or resync. No verdict rests on this, because every property is checked on the
 * real run expectations-not-retried.
 */
import { Effect, Result } from "effect"
import { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import { type Behind, Consistency } from "#impl/controller/consistency.ts"
import { Expectations } from "#impl/controller/expectations.ts"
import { perObjectCacheBy } from "#model/objects/per-object-cache.ts"
import { objectHandlers, ownedHandlers } from "#impl/controller/handlers.ts"
import { byController, controllerOf, isSelected } from "#impl/controller/references.ts"
import { omissionOf, SharedParts } from "#impl/controller/shared-parts.ts"
import { type MayNotAdopt, type NotYet, type Shared, type StillThere, Sync, type Write } from "#impl/controller/sync.ts"
import { type Index, type Informer, Informers } from "#impl/informer.ts"
import { Journal } from "#impl/journal.ts"
import { untilNextPass_ms } from "#impl/passes.ts"
import { Process } from "#impl/ports.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import { type Limiter, make as makeQueue, run as runQueue, type WorkQueue } from "#impl/work-queue.ts"
import { type ApiObject, keyOf, type Objects, type Resource } from "#model/kinds.ts"
import type { LabelSelector } from "#model/objects/metadata.ts"
import { inSync } from "#impl/client/current-sync.ts"

export { byController, controllerOf, ownerReference } from "#impl/controller/references.ts"
export type { Outcome, Write } from "#impl/controller/sync.ts"

/** Override points of the framework, for planted bugs and for other Kubernetes versions. */
export interface Parts {
  /** Whether a sync may create and delete. By default, only once the key's expectations are satisfied or expired. */
  readonly mayAct: (expectations: Expectations, key: string) => boolean
  /** Whether to postpone a sync while the informer caches are older than an earlier sync's writes. */
  readonly postpones: (behind: Behind) => boolean
  /** Whether to reconcile the object. Always true by default: actions follow from observed state, not from memory. */
  readonly reconciles: (object: ApiObject, owned: ReadonlyArray<ApiObject>, view: Informers["Service"]) => boolean
  /** Whether to handle an add event. Always true by default: the object may have a history that was not observed. */
  readonly handlesAdd: (object: ApiObject) => boolean
  /** Whether a deletion that failed with this error is no longer expected. Always true by default. */
  readonly lowersExpectations: (error: ApiError) => boolean
  /** Whether the object's sync may begin now. Always true by default. Otherwise its worker asks again shortly. */
  readonly maySync: (object: ApiObject) => boolean
}
export const defaultParts: Parts = {
  mayAct: (expectations, key) => expectations.outstanding(key) === 0 || expectations.isExpired(key),
  postpones: () => true,
  reconciles: () => true,
  handlesAdd: () => true,
  lowersExpectations: () => true,
  maySync: () => true
}
const askAgain_ms = 50

export interface Seen<R extends Resource, W extends Resource, P, M = undefined> {
  readonly object: Objects[R]
  /** The objects that it controls and selects, including the orphans adopted in this sync. */
  readonly owned: ReadonlyArray<Objects[W]>
  /** The cached objects of the rule's `readsFirst`, from before the sync adopted or released anything. */
  readonly readFirst: ReadonlyArray<ApiObject>
  readonly view: Informers["Service"]
  readonly wall_ms: number
  /** Whether the sync may create and delete: the result of `Parts.mayAct`. */
  readonly expectationsSatisfied: boolean
  readonly parts: P
  readonly memory: M
}
export interface Plan<R extends Resource> {
  readonly writes: ReadonlyArray<Write>
  /** Returns the status to write after the writes, given their first failure. Undefined if it is up to date. */
  readonly status?: (failure?: ApiError) =>
    (object & (Objects[R] extends { readonly status: infer S } ? S : never)) | undefined
  /** Delay before the next sync of the key. */
  readonly again_ms?: number
}

export type ObjectChange = "added" | "updated" | "deleted"
type KeysOf<O> = (object: O, view: Informers["Service"], change: ObjectChange, before?: O) => ReadonlyArray<string>

interface RuleOptions<R extends Resource, W extends Resource, P, M> {
  readonly queue: string
  readonly of: R
  /** The owned resource, whose objects have an owner reference to this one. */
  readonly owns?: W
  /** Decides which objects are adopted or released, among those that `counts` accepts. Without it, none is. */
  readonly selector?: (object: Objects[R]) => LabelSelector | undefined
  readonly counts?: (owned: Objects[W]) => boolean
  /** A further condition for owning an object, besides the selector. */
  readonly isMember?: (object: Objects[R], owned: Objects[W]) => boolean
  /** A finalizer that is added on adoption and removed on release. */
  readonly finalizer?: string
  /** A resource that the sync lists at its start. The caches can advance while it adopts or releases objects. */
  readonly readsFirst?: Resource
  /** Filters the objects to enqueue. `isNew`: the object was added or deleted, or its generation changed. */
  readonly wakes?: (object: Objects[R], isNew: boolean) => boolean
  /** True if the object never needs another sync. */
  readonly isOver?: (object: Objects[R]) => boolean
  /** Maps events of other resources to the keys to enqueue. */
  readonly also?: { readonly [K in Resource]?: KeysOf<Objects[K]> }
  /** Runs at the start. It may call `watch` at any time, to add a resource as in `also`, and enqueue keys. */
  readonly discovers?: (
    on: Services, watch: (resource: Resource, keysOf: KeysOf<ApiObject>) => void, enqueue: (key: string) => void
  ) => void
  /** Overrides `delay_ms` for events of the resources in `also`. */
  readonly alsoAfter_ms?: { readonly [K in Resource]?: number }
  readonly workers: number
  readonly limiter?: Limiter
  /** Delay between an event for the object and its sync. */
  readonly delay_ms?: number
  /** Replaces `delay_ms` for events that are not `isNew`, so that one sync handles several of them. */
  readonly batch_ms?: number
  /** Replaces both delays for an update of the object, unless it returns undefined. Infinity causes no sync. */
  readonly updateDelay_ms?: (before: Objects[R], object: Objects[R], wall_ms: number) => number | undefined
  /** The controller acts in passes with this period, so an event causes a sync only in the next pass. */
  readonly period_ms?: number
  /** Tracks creations and deletions as expectations until the informer observes them. */
  readonly expects?: boolean
  /** Postpones a sync while the informer caches are older than the controller's own writes. */
  readonly isConsistent?: boolean
  readonly parts: P
  /** Creates state that is kept between syncs and lost when the process exits. */
  readonly memory?: () => M
}
/** A rule either returns its writes and status (`plan`) or performs them itself (`act`). */
type RuleBody<R extends Resource, W extends Resource, P, M> =
  | { readonly plan: (seen: Seen<R, W, P, M>) => Plan<R>; readonly act?: undefined }
  | { readonly plan?: undefined
      readonly act: (sync: Sync<R>, seen: Seen<R, W, P, M>, services: Services) =>
        Effect.Effect<Plan<R>["again_ms"], ApiError | MayNotAdopt | NotYet | StillThere> }
export type Rule<R extends Resource, W extends Resource, P, M = undefined> =
  RuleOptions<R, W, P, M> & RuleBody<R, W, P, M>

export interface Services {
  readonly client: Client["Service"]
  readonly process: Process["Service"]
  readonly journal: Journal["Service"]
  readonly informers: Informers["Service"]
}
/** The services of the process that hosts the controller. */
export const services = Effect.gen(function*() {
  return { client: yield* Client, process: yield* Process, journal: yield* Journal, informers: yield* Informers }
})

const orphansByNamespace = (object: ApiObject): ReadonlyArray<string> =>
  controllerOf(object) === undefined ? [object.metadata.namespace ?? ""] : []

class Reconciler<R extends Resource, W extends Resource, P, M> {
  readonly #rule: Rule<R, W, P, M>
  readonly #parts: P & Parts
  readonly #on: Services
  readonly #queue: WorkQueue
  readonly #objects: Informer<Objects[R]>
  readonly #owned: Informer<Objects[W]> | undefined
  readonly #controlled: Index<Objects[W]>
  readonly #orphans: Index<Objects[W]>
  readonly #expectations: Expectations | undefined
  readonly #consistency: Consistency | undefined
  readonly #shared: Shared
  readonly #memory: M
  readonly #areSelected = perObjectCacheBy((selector: LabelSelector, owned: ApiObject) => isSelected(selector, owned))
  readonly #watched: Array<Informer<ApiObject>>
  readonly #reads: Array<string>

  constructor(rule: Rule<R, W, P, M>, parts: P & Parts, on: Services, queue: WorkQueue) {
    const { informers, journal, process } = on
    this.#rule = rule
    this.#parts = parts
    this.#on = on
    this.#queue = queue
    this.#memory = rule.memory?.() as M
    this.#objects = informers.of(rule.of)
    this.#owned = rule.owns === undefined ? undefined : informers.of(rule.owns)
    this.#controlled = this.#owned?.index("controller", byController) ?? (() => [])
    this.#orphans = this.#owned?.index("orphan", orphansByNamespace) ?? (() => [])
    this.#watched = [this.#objects, ...this.#owned === undefined ? [] : [this.#owned]]
    this.#reads = rule.owns === undefined ? [rule.of] : [rule.of, rule.owns]
    if (rule.expects === true) this.#expectations = new Expectations(journal, rule.queue, process.monotonic_ms)
    if (rule.isConsistent === true) {
      this.#consistency = new Consistency((resource) => Number(informers.of(resource as Resource).resourceVersion()))
    }
    this.#shared = {
      client: on.client, journal, expectations: this.#expectations, lowersExpectations: parts.lowersExpectations,
      tell: () => {
        for (const informer of this.#watched) informer.tell()
      },
      noteWrite: (key, uid, resource, revision) => this.#consistency?.wrote(key, uid, resource, revision)
    }
  }

  #selects(object: Objects[R], owned: ApiObject): boolean {
    return isSelected(this.#rule.selector?.(object), owned)
  }

  #wakeAfter(key: string, after_ms: number): void {
    const { period_ms } = this.#rule
    this.#queue.addAfter(key, period_ms === undefined ? after_ms : untilNextPass_ms(this.#on.process, period_ms))
  }

  register({ madeExpectations }: SharedParts): void {
    if (this.#expectations !== undefined) madeExpectations?.(this.#rule.queue, this.#expectations)
    const { also = {}, alsoAfter_ms = {}, delay_ms = 0, batch_ms = delay_ms, of, wakes = () => true } = this.#rule
    const context = {
      of, objects: this.#objects, expects: this.#expectations !== undefined,
      selects: (object: Objects[R], orphan: ApiObject) => this.#selects(object, orphan),
      enqueue: (object: Objects[R], isNew = false) => {
        if (wakes(object, isNew)) this.#wakeAfter(keyOf(object), isNew ? delay_ms : batch_ms)
      },
      created: (object: Objects[R]) => this.#expectations?.creationObserved(keyOf(object)),
      deleted: (object: Objects[R], { metadata }: ApiObject) =>
        this.#expectations?.deletionObserved(keyOf(object), metadata.uid),
      gone: (object: Objects[R]) => {
        this.#consistency?.clear(keyOf(object), object.metadata.uid)
        this.#expectations?.forget(keyOf(object))
      }
    }
    const handlers = objectHandlers(context)
    this.#objects.addHandlers({
      ...handlers, added: (object) => this.#parts.handlesAdd(object) ? handlers.added!(object) : undefined,
      updated: (before, object) => {
        const after_ms = this.#rule.updateDelay_ms?.(before, object, this.#on.process.wall_ms())
        if (after_ms === undefined) handlers.updated!(before, object)
        else if (after_ms < Infinity) this.#wakeAfter(keyOf(object), after_ms)
      }
    })
    this.#owned?.addHandlers(ownedHandlers(context))
    const watch = (resource: Resource, keysOf: KeysOf<ApiObject>): void => {
      const informer: Informer<ApiObject> = this.#on.informers.of(resource)
      const after_ms = alsoAfter_ms[resource] ?? delay_ms
      const wake = (object: ApiObject, change: ObjectChange, before?: ApiObject): void => {
        const keys = keysOf(object, this.#on.informers, change, before)
        for (const key of keys) this.#wakeAfter(key, after_ms)
      }
      informer.addHandlers({
        added: (object) => wake(object, "added"), updated: (before, object) => wake(object, "updated", before),
        deleted: (object) => wake(object, "deleted")
      })
      this.#watched.push(informer)
      this.#reads.push(resource)
    }
    for (const [resource, keysOf] of Object.entries(also)) watch(resource as Resource, keysOf as KeysOf<ApiObject>)
    this.#rule.discovers?.(this.#on, watch, (key) => this.#queue.add(key))
  }

  get synced(): Effect.Effect<void> {
    return Effect.forEach(this.#watched, (informer) => informer.synced, { discard: true })
  }

  readonly sync = (key: string): Effect.Effect<void, ApiError | Behind | MayNotAdopt | NotYet | StillThere> =>
    Effect.suspend(() => this.#sync(key))

  #sync(key: string): Effect.Effect<void, ApiError | Behind | MayNotAdopt | NotYet | StillThere> {
    const object = this.#objects.get(key)
    if (object !== undefined && !this.#parts.maySync(object)) return Effect.delay(this.sync(key), askAgain_ms)
    const behind = this.#consistency?.behind(key)
    if (behind !== undefined && this.#parts.postpones(behind)) {
      this.#shared.tell()
      this.#on.journal.wrote("controller.sync", `${this.#rule.queue}:${key}`, { type: "sync.stale", ...behind }, "idle")
      return Effect.fail(behind)
    }
    if (object === undefined || this.#rule.isOver?.(object) === true) {
      this.#expectations?.forget(key)
      return Effect.void
    }
    const sync = new Sync(this.#shared, this.#rule.queue, this.#rule.of, key, object)
    const facts = this.#on.informers.syncOf(`${this.#rule.queue}:${key}`, this.#reads)
    return inSync(facts, Reconciler.#reconcile(this, sync)).pipe(
      Effect.tap(() => Effect.sync(() => sync.ended("done"))),
      Effect.tapError(() => Effect.sync(() => sync.ended("failed"))))
  }

  /** Static, so that all calls share one generator function, as in client.ts. */
  static readonly #reconcile = Effect.fnUntraced(function*<R extends Resource, W extends Resource, P, M>(
    self: Reconciler<R, W, P, M>, sync: Sync<R>
  ) {
    const { key, object } = sync
    const expectationsSatisfied = self.#expectations === undefined || self.#parts.mayAct(self.#expectations, key)
    const { readsFirst } = self.#rule
    const readFirst = readsFirst === undefined ? [] : [...self.#on.informers.of(readsFirst).values()]
    const owned = yield* self.#claimOwned(sync)
    if (!self.#parts.reconciles(object, owned, self.#on.informers)) return
    const { process } = self.#on
    const began_ms = process.monotonic_ms()
    const seen: Seen<R, W, P, M> = {
      object, owned, expectationsSatisfied, view: self.#on.informers, wall_ms: process.wall_ms(), parts: self.#parts,
      memory: self.#memory, readFirst
    }
    const { act, plan } = self.#rule
    if (act !== undefined) {
      const result = yield* Effect.result(act(sync, seen, self.#on))
      self.#requeueOnExpiry(key)
      if (Result.isFailure(result)) {
        // A read may have failed before the sync recorded anything.
        if (!sync.hasBegun) sync.acts()
        return yield* Effect.fail(result.failure)
      }
      self.#requeueAfter(key, result.success, began_ms)
      return
    }
    const { again_ms, status, writes } = plan(seen)
    const plannedStatus = status?.()
    if (writes.length > 0 || plannedStatus !== undefined) sync.plan(writes, plannedStatus !== undefined, false)
    const writeResult = writes.length === 0 ? Result.void : yield* Effect.result(sync.perform(writes))
    // The status is written even when something could not be created or deleted.
    const newStatus = Result.isFailure(writeResult) ? status?.(writeResult.failure) : plannedStatus
    if (newStatus !== undefined) yield* sync.report(newStatus)
    self.#requeueOnExpiry(key)
    // Requeue after a failure too: the retry back-off may be long, and a pod can become available meanwhile.
    self.#requeueAfter(key, again_ms, began_ms)
    if (Result.isFailure(writeResult)) return yield* Effect.fail(writeResult.failure)
  })

  #requeueOnExpiry(key: string): void {
    const expiresIn_ms = this.#expectations?.expiresIn_ms(key)
    if (expiresIn_ms !== undefined) this.#queue.addAfter(key, expiresIn_ms + 1)
  }

  #requeueAfter(key: string, again_ms: number | undefined, began_ms: number): void {
    if (again_ms === undefined) return
    this.#queue.addAfter(key, Math.max(0, again_ms - (this.#on.process.monotonic_ms() - began_ms)))
  }

  /** Adopts, releases and returns the owned objects. A terminating owner leaves that to the garbage collector. */
  #claimOwned(sync: Sync<R>): Effect.Effect<ReadonlyArray<Objects[W]>, ApiError | MayNotAdopt> {
    const { counts = () => true, isMember, owns, selector } = this.#rule
    const { object } = sync
    const controlled = this.#controlled(object.metadata.uid)
    if (selector === undefined || owns === undefined) return Effect.succeed(controlled)
    const labelSelector = selector(object)
    const isMatch = (owned: Objects[W]): boolean =>
      isSelected(labelSelector, owned) && isMember?.(object, owned) !== false
    const matches = labelSelector === undefined || isMember !== undefined ? controlled.map(isMatch)
      : this.#areSelected(labelSelector).of(controlled)
    const kept = matches.includes(false) ? controlled.filter(isMatch) : controlled
    if (object.metadata.deletionTimestamp !== undefined) return Effect.succeed(kept)
    const releases = kept.length === controlled.length ? []
      : controlled.filter((owned) => counts(owned) && !isMatch(owned))
    const adopts = this.#orphans(object.metadata.namespace ?? "").filter((orphan) =>
      orphan.metadata.deletionTimestamp === undefined && counts(orphan) && isMatch(orphan))
    if (releases.length + adopts.length === 0) return Effect.succeed(kept)
    sync.begin()
    return Effect.map(sync.claim(releases, adopts, owns, this.#rule.finalizer),
      (adopted) => [...kept, ...adopted as Array<Objects[W]>])
  }
}

/** Returns a factory that builds the controller for a manager, optionally with overridden `Parts`. */
export const controller = <R extends Resource, W extends Resource = never, P extends object = {}, M = undefined>(
  name: string, rule: Rule<R, W, P, M>
) => (overrides: Partial<P & Parts> = {}): Controller => ({
  name,
  run: Effect.gen(function*() {
    const queue = yield* makeQueue(rule.queue, rule.limiter)
    const parts = { ...defaultParts, ...rule.parts, ...overrides }
    if (rule.expects === true || rule.isConsistent === true) {
      const { mayAct, postpones } = parts
      const omitsWait = yield* omissionOf("wait for own writes")
      const waits: Partial<Parts> = {
        mayAct: (expectations, key) => mayAct(expectations, key) || omitsWait(),
        postpones: (behind) => postpones(behind) && !omitsWait()
      }
      Object.assign(parts, waits)
    }
    const reconciler = new Reconciler(rule, parts, yield* services, queue)
    reconciler.register(yield* SharedParts)
    yield* reconciler.synced
    yield* runQueue(queue, rule.workers, reconciler.sync)
    return yield* Effect.never
  })
})

/** Builds a controller that runs a full pass periodically instead of syncing keys on events. */
export const periodic = (
  name: string, every_ms: number, resources: ReadonlyArray<Resource>,
  begin: (on: Services) => Effect.Effect<{
    /** Starts background work before the first pass. */
    readonly start?: Effect.Effect<void, never, Process>
    readonly round: Effect.Effect<void>
  }, never, Process | Journal>
): Controller => ({
  name,
  run: Effect.gen(function*() {
    const on = yield* services
    const { round, start } = yield* begin(on)
    yield* Effect.forEach(resources, (resource) => on.informers.of(resource).synced, { discard: true })
    if (start !== undefined) yield* start
    for (;;) {
      yield* round
      yield* Effect.sleep(every_ms)
    }
  })
})

/** Combines two controllers into one with two work queues. */
export const together = (first: Controller, second: Controller): Controller => ({
  name: first.name,
  run: Effect.andThen(Effect.all([first.run, second.run], { concurrency: "unbounded" }), Effect.never)
})
