/**
 * A controller's writes are justified by its informer caches at the start of the sync, which may be stale but held a
 * real state. It syncs only after the caches include its earlier writes (invariants 79, 80, 81).
 *
 * The check does not trust the controller: informers report their revisions, and the history has what was written.
 */
import { controllerOf, type Written } from "#model/controller.ts"
import type { EventOf, Line } from "#model/events.ts"
import { type ApiObject, keyOf, type Objects, type Resource } from "#model/kinds.ts"
import { epoch_ms } from "#model/limits.ts"
import type { History } from "#properties/history.ts"
import type { View } from "#properties/history/kept.ts"
import type { Served } from "#properties/history/store.ts"
import { ByActor } from "#properties/by-actor.ts"
import { identityOf, keyIn, type Controller } from "#properties/controller/description.ts"

type Answer = Extract<EventOf<"sync">, { readonly type: "sync.wrote" | "sync.failed" }>

interface Open<R extends Resource, W extends Resource> {
  readonly object: Objects[R]
  readonly owned: Array<Objects[W]>
  readonly ownedView: number
  creations: number
  readonly deletions: Set<string>
  hasFailed: boolean
}
/** The process's writes for a key: the owner's uid, and the newest revision written per resource. */
interface Own {
  readonly uid: string
  readonly revisions: Map<string, number>
}

class Sight<R extends Resource, W extends Resource> {
  readonly #ruled: Controller<R, W>
  readonly #history: History
  /** The revision of each informer cache, by resource. */
  readonly #shown = new ByActor<number>()
  readonly #syncs = new ByActor<Open<R, W>>()
  readonly #own = new ByActor<Own>()
  /** The uids that the process deleted for a key and expects to observe as deleted. */
  readonly #deleted = new ByActor<Set<string>>()

  constructor(ruled: Controller<R, W>, history: History) {
    this.#ruled = ruled
    this.#history = history
  }

  line(line: Line): string | undefined {
    const { actor, entity, event } = line
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        for (const all of [this.#shown, this.#syncs, this.#own, this.#deleted]) all.forget(event.process)
        return undefined
      case "reflector.listed":
      case "reflector.reported":
        if (entity === this.#ruled.of || entity === this.#ruled.owns) {
          this.#shown.set(actor, entity, event.resourceVersion)
        }
        return undefined
    }
    const key = keyIn(this.#ruled.queue, entity)
    return key === undefined ? undefined : this.#judged(line, key)
  }

  #judged({ actor, at_ms, entity, event }: Line, key: string): string | undefined {
    switch (event.type) {
      case "sync.began":
        return this.#began(actor, entity, key, event.uid)
      case "sync.stale": {
        const wrote = this.#own.get(actor, entity)?.revisions.get(event.resource)
        return wrote === event.wrote && this.#shown.get(actor, event.resource) === event.shown ? undefined
          : `${actor} postponed ${key} until ${event.resource} reach revision ${event.wrote}, but it wrote at ` +
            `${wrote} and its informer cache is at ${this.#shown.get(actor, event.resource)}`
      }
      case "sync.planned":
        return event.creates + event.deletes.length === 0 ? undefined : this.#countsOnItsDeletions(actor, entity, key)
      case "sync.wrote":
      case "sync.failed": {
        const open = this.#syncs.get(actor, entity)
        if (open === undefined) return `${actor} wrote for ${key} outside a sync`
        const now_ms = this.#history.calm.doClocksAgree ? epoch_ms + at_ms : undefined
        const what = this.#answered(actor, entity, open, event, now_ms)
        return what === undefined ? undefined : `${key} ${what}`
      }
      case "sync.ended":
        this.#syncs.take(actor, entity)
        return undefined
      case "expectations.expired":
      case "expectations.forgotten":
        this.#deleted.take(actor, entity)
        return undefined
      default:
        return undefined
    }
  }

  #began(actor: string, entity: string, key: string, uid: string): string | undefined {
    const { of, owns } = this.#ruled
    const view = this.#shown.get(actor, of) ?? 0
    const object = this.#history.at(view)[of].get(uid) as Objects[R] | undefined
    if (object === undefined || keyOf(object) !== key) {
      return `${actor} synced ${key} with uid ${uid}, which is not in its informer cache at revision ${view}`
    }
    const own = this.#own.get(actor, entity)
    for (const [resource, wrote] of own?.uid === uid ? own.revisions : []) {
      const shown = this.#shown.get(actor, resource) ?? 0
      if (shown < wrote && this.#ruled.isForgetful === undefined) {
        return `${actor} synced ${key} with its ${resource} cache at revision ${shown}, before its write at ${wrote}`
      }
    }
    const ownedView = this.#shown.get(actor, owns) ?? 0
    const owned = this.#ownedAt(identityOf(this.#ruled, object), ownedView)
    const { selects } = this.#ruled
    const kept = selects === undefined ? [...owned] : owned.filter((one) => selects(object, one))
    this.#syncs.set(actor, entity,
      { object, owned: kept, ownedView, creations: 0, deletions: new Set(), hasFailed: false })
    return undefined
  }

  #ownedAt(uid: string, revision: number): ReadonlyArray<Objects[W]> {
    const { owns, ownerOf } = this.#ruled
    const stored: Served = this.#history.at(revision)
    const then = stored[owns] as View<Objects[W], "owner" | "node">
    return ownerOf === undefined ? then.by("owner", uid) : then.all().filter((owned) => ownerOf(owned) === uid)
  }

  /** Returns the object written at exactly that revision, and its previous state. */
  #madeAt(resource: string, uid: string, revision: number): readonly [ApiObject, ApiObject | undefined] | undefined {
    const object = this.#history.now[resource as Resource]?.written(uid, revision)?.object
    return object === undefined ? undefined : [object, this.#history.at(revision - 1)[resource as Resource].get(uid)]
  }

  /** A controller plans more writes only after it has observed its deletions or its expectations have expired. */
  #countsOnItsDeletions(actor: string, entity: string, key: string): string | undefined {
    const open = this.#syncs.get(actor, entity)
    const deleted = this.#deleted.take(actor, entity)
    if (open === undefined || deleted === undefined) return undefined
    const unseen = open.owned.find((owned) => this.#ruled.counts(owned) && deleted.has(owned.metadata.uid))
    return unseen === undefined ? undefined
      : `${actor} planned writes for ${key} at revision ${open.ownedView}, before observing its deletion of ` +
        unseen.metadata.name
  }

  #answered(
    actor: string, entity: string, open: Open<R, W>, event: Answer, now_ms: number | undefined
  ): string | undefined {
    const { resource, subresource, verb } = event
    if (verb === "create") open.creations++
    if (verb === "delete" && event.uid !== undefined) open.deletions.add(event.uid)
    // NotFound is harmless for a deletion, but counts as a failure for a creation.
    if (event.type === "sync.failed" && (verb === "create" ? event.reason !== "NamespaceTerminating"
      : verb === "delete" && event.reason !== "NotFound")) open.hasFailed = true
    let made: readonly [ApiObject, ApiObject | undefined] | undefined
    if (event.type === "sync.wrote") {
      if (event.revision !== undefined) {
        made = this.#madeAt(resource, event.uid, event.revision)
        if (made === undefined) return `reported a write of ${event.uid} at ${event.revision} that never committed`
        this.#note(actor, entity, open, event, made[0])
      } else if (verb === "delete") {
        this.#deleted.set(actor, entity, (this.#deleted.get(actor, entity) ?? new Set()).add(event.uid))
      }
    }
    const written: Written<Objects[W]> = {
      creations: open.creations, deletions: open.deletions, hasFailed: open.hasFailed, now_ms,
      last: {
        verb, resource, ...(subresource === undefined ? {} : { subresource }),
        ...(made === undefined ? {} : { object: made[0] }), ...(made?.[1] === undefined ? {} : { previous: made[1] })
      }
    }
    const what = this.#ruled.lawful(open.object, open.owned, written)
    if (made !== undefined && verb === "patch" && this.#isOwn(open, made[0])) open.owned.push(made[0] as Objects[W])
    return what
  }

  #isOwn({ object }: Open<R, W>, owned: ApiObject): boolean {
    return controllerOf(owned)?.uid === object.metadata.uid
  }

  /** Creations, adoptions and status writes must be observed before the next sync; releases need not be. */
  #note(actor: string, entity: string, open: Open<R, W>, event: Answer, made: ApiObject): void {
    if (event.type !== "sync.wrote" || event.revision === undefined) return
    if (event.verb === "patch" && !this.#isOwn(open, made)) return
    const { uid } = open.object.metadata
    let own = this.#own.get(actor, entity)
    if (own?.uid !== uid) this.#own.set(actor, entity, own = { uid, revisions: new Map() })
    const { revisions } = own
    revisions.set(event.resource, Math.max(event.revision, revisions.get(event.resource) ?? 0))
  }
}

export const heardBySight = ["sync.", "expectations.expired", "expectations.forgotten", "reflector.listed",
  "reflector.reported", "process.crashed", "process.stopped"]

/** Every write in a sync is justified by the controller's informer caches. */
export const writesByItsSight = <R extends Resource, W extends Resource>(ruled: Controller<R, W>) =>
  (history: History): ((line: Line) => string | undefined) => {
    const sight = new Sight(ruled, history)
    return (line) => sight.line(line)
  }
