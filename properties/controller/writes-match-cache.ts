/**
 * A controller's writes are justified by its informer caches at the start of the sync, which may be stale but held a
 * real state. It syncs only after the caches include its earlier writes (invariants 79, 80, 81).
 *
 * The check does not trust the controller: informers report their revisions, and the history has what was written.
 */
import { controllerOf, type Written } from "#model/controller.ts"
import type { EventOf, Line } from "#model/events.ts"
import { type ApiObject, keyOf, type Resource } from "#model/kinds.ts"
import { expectationsTimeout_ms } from "#model/limits/controller.ts"
import type { History } from "#properties/history.ts"
import { always, type Always, satisfied, needing, type MonitorResult } from "#properties/property.ts"
import { ByActor } from "#properties/by-actor.ts"
import { type Controller, identityOf, keyIn, objectsOf } from "#properties/controller/description.ts"

type Response = Extract<EventOf<"sync">, { readonly type: "sync.wrote" | "sync.failed" }>

interface CurrentSync {
  readonly object: ApiObject
  readonly owned: Array<ApiObject>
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

class Syncs {
  readonly #controller: Controller
  readonly #history: History
  readonly #syncs = new ByActor<CurrentSync>()
  readonly #own = new ByActor<Own>()
  /** The uids that the process deleted for a key and expects to observe as deleted. */
  readonly #deleted = new ByActor<Set<string>>()
  /** The reading of the process's clock at which it last set its expectations for a key. */
  readonly #expectedSince_ms = new ByActor<number>()

  constructor(controller: Controller, history: History) {
    this.#controller = controller
    this.#history = history
  }

  line(line: Line): MonitorResult {
    const { entity, event } = line
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      for (const all of [this.#syncs, this.#own, this.#deleted, this.#expectedSince_ms]) all.forget(event.process)
    }
    const key = keyIn(this.#controller.queue, entity)
    return key === undefined ? undefined : this.#check(line, key)
  }

  #check({ actor, at_ms, clock_ms, entity, event }: Line, key: string): MonitorResult {
    switch (event.type) {
      case "sync.began":
        return this.#began(actor, entity, key, event.uid)
      case "sync.stale": {
        const wrote = this.#own.get(actor, entity)?.revisions.get(event.resource)
        const cached = this.#history.informers.revision(actor, event.resource)
        return wrote === event.wrote && cached === event.shown ? undefined
          : `${actor} postponed ${key} until ${event.resource} reach revision ${event.wrote}, but it wrote at ` +
            `${wrote} and its informer cache is at ${cached}`
      }
      case "sync.planned": {
        if (event.creates + event.deletes.length === 0) return undefined
        // A controller may notice the expiry only when it sets its next expectations, which is after the plan.
        const age_ms = clock_ms - (this.#expectedSince_ms.get(actor, entity) ?? clock_ms)
        return age_ms > expectationsTimeout_ms ? undefined : this.#awaitsItsDeletions(actor, entity, key)
      }
      case "expectations.set":
        this.#expectedSince_ms.set(actor, entity, clock_ms)
        return undefined
      case "sync.wrote":
      case "sync.failed": {
        const sync = this.#syncs.get(actor, entity)
        if (sync === undefined) return `${actor} wrote for ${key} outside a sync`
        const now_ms = this.#history.faultFree.doClocksAgree ? this.#history.epoch_ms + at_ms : undefined
        const what = this.#responded(actor, entity, sync, event, now_ms)
        return what === undefined ? satisfied : `${actor}, syncing ${key}, ${what}`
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
    const { of, owns } = this.#controller
    const { informers } = this.#history
    const view = informers.revision(actor, of)
    const object = this.#history.at(view)[of].get(uid)
    if (object === undefined || keyOf(object) !== key) {
      return `${actor} synced ${key} with uid ${uid}, which is not in its informer cache at revision ${view}`
    }
    const own = this.#own.get(actor, entity)
    for (const [resource, wrote] of own?.uid === uid ? own.revisions : []) {
      const cached = informers.revision(actor, resource)
      if (cached < wrote && this.#controller.isStateless === undefined) {
        return `${actor} synced ${key} with its ${resource} cache at revision ${cached}, before its write at ${wrote}`
      }
    }
    const ownedView = informers.revision(actor, owns)
    const owned = this.#ownedAt(identityOf(this.#controller, object), ownedView)
    const { selects } = this.#controller
    const selected = selects === undefined ? [...owned] : owned.filter((one) => selects(object, one))
    this.#syncs.set(actor, entity,
      { object, owned: selected, ownedView, creations: 0, deletions: new Set(), hasFailed: false })
    return undefined
  }

  #ownedAt(uid: string, revision: number): ReadonlyArray<ApiObject> {
    const { owns, ownerOf } = this.#controller
    const then = objectsOf(this.#history.at(revision), owns)
    return ownerOf === undefined ? then.by("owner", uid) : then.all().filter((owned) => ownerOf(owned) === uid)
  }

  /** Returns the object written at exactly that revision, and its previous state. */
  #writtenAt(resource: string, uid: string, revision: number): readonly [ApiObject, ApiObject | undefined] | undefined {
    const object = this.#history.now[resource as Resource]?.written(uid, revision)?.object
    return object === undefined ? undefined : [object, this.#history.at(revision - 1)[resource as Resource].get(uid)]
  }

  /** A controller plans more writes only after it has observed its deletions or its expectations have expired. */
  #awaitsItsDeletions(actor: string, entity: string, key: string): string | undefined {
    const sync = this.#syncs.get(actor, entity)
    const deleted = this.#deleted.take(actor, entity)
    if (sync === undefined || deleted === undefined) return undefined
    const unobserved = sync.owned.find((owned) => this.#controller.counts(owned) && deleted.has(owned.metadata.uid))
    return unobserved === undefined ? undefined
      : `${actor} planned writes for ${key} at revision ${sync.ownedView}, before observing its deletion of ` +
        unobserved.metadata.name
  }

  #responded(
    actor: string, entity: string, sync: CurrentSync, event: Response, now_ms: number | undefined
  ): string | undefined {
    const { resource, subresource, verb } = event
    if (verb === "create") sync.creations++
    if (verb === "delete" && event.uid !== undefined) sync.deletions.add(event.uid)
    // NotFound is harmless for a deletion, but counts as a failure for a creation.
    if (event.type === "sync.failed" && (verb === "create" ? event.reason !== "NamespaceTerminating"
      : verb === "delete" && event.reason !== "NotFound")) sync.hasFailed = true
    let committed: readonly [ApiObject, ApiObject | undefined] | undefined
    if (event.type === "sync.wrote") {
      if (event.revision !== undefined) {
        committed = this.#writtenAt(resource, event.uid, event.revision)
        if (committed === undefined) return `reported a write of ${event.uid} at ${event.revision} that never committed`
        this.#note(actor, entity, sync, event, committed[0])
      } else if (verb === "delete") {
        this.#deleted.set(actor, entity, (this.#deleted.get(actor, entity) ?? new Set()).add(event.uid))
      }
    }
    const written: Written<ApiObject> = {
      creations: sync.creations, deletions: sync.deletions, hasFailed: sync.hasFailed, now_ms,
      last: {
        verb, resource, ...(subresource === undefined ? {} : { subresource }),
        ...(committed === undefined ? {} : { object: committed[0] }),
        ...(committed?.[1] === undefined ? {} : { previous: committed[1] })
      }
    }
    const what = this.#controller.lawful(sync.object, sync.owned, written)
    if (committed !== undefined && verb === "patch" && this.#isOwn(sync, committed[0])) sync.owned.push(committed[0])
    return what
  }

  #isOwn({ object }: CurrentSync, owned: ApiObject): boolean {
    return controllerOf(owned)?.uid === object.metadata.uid
  }

  /** Creations, adoptions and status writes must be observed before the next sync; releases need not be. */
  #note(actor: string, entity: string, sync: CurrentSync, event: Response, committed: ApiObject): void {
    if (event.type !== "sync.wrote" || event.revision === undefined) return
    if (event.verb === "patch" && !this.#isOwn(sync, committed)) return
    const { uid } = sync.object.metadata
    let own = this.#own.get(actor, entity)
    if (own?.uid !== uid) this.#own.set(actor, entity, own = { uid, revisions: new Map() })
    const { revisions } = own
    revisions.set(event.resource, Math.max(event.revision, revisions.get(event.resource) ?? 0))
  }
}

export const writesMatchCache = (controller: Controller): Always => needing(["controllers", "informers", "processes"],
  always(`${controller.component}.writes-match-cache`,
    `every write in a sync of ${controller.name} is justified by the controller's informer caches`, [79, 80, 81],
    (history) => {
      const syncs = new Syncs(controller, history)
      return (line) => syncs.line(line)
    }, ["sync.", "expectations.", "process.crashed", "process.stopped"], {
      trust: { taken: "its writes, and that its expectations ended: compared with its client; its chart checks the "
        + "timeout, or the owner must be deleted" }
    }))
