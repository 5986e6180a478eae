/**
 * Invariant 80, checked on committed objects: a creation never raises the number of active dependents above the desired
 * number.
 *
 * Exemptions, each until the cluster has settled:
 * - The leader changed. The new leader's cache may be stale, and the old leader's writes may still arrive.
 * - A paused leader resumed and has not yet noticed that it lost the Lease.
 * - A creation had an unknown outcome. It counts as failed but may commit at any time, as after an etcd pause.
 * - Creations for this owner were in flight when their process exited. A paused API server may still accept them.
 * - The expectations expired.
 * - An orphan was adopted, or became active in another way.
 * - The desired number was lowered while creations were in flight. The limit is the highest recent value, or the value
 * in the controller's cache, however stale.
 */
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf, type Objects, type Resource } from "#model/kinds.ts"
import { epoch_ms, requestTimeout_ms } from "#model/limits.ts"
import { createdAt_ms } from "#model/objects/time.ts"
import { ByActor } from "#properties/by-actor.ts"
import { Census } from "#properties/controller/dependent-counts.ts"
import { identityOf, keyIn, ownerOf, type Controller } from "#properties/controller/description.ts"
import type { History } from "#properties/history.ts"
import { kept, type Said } from "#properties/property.ts"

/** A dead watch is detected after 45 s and relisted within 30 s; a request times out after 60 s. */
const settle_ms = 150_000 // ASSUMED
/** A new leader starts from a consistent list, so it can miss only the old leader's in-flight writes. */
const takeOver_ms = 75_000 // ASSUMED

/** Each owner's recent desired numbers, newest last, with the time until which each applies. */
class Wanted {
  readonly #numbers = new Map<string, Array<{ readonly number: number; until_ms: number }>>()

  note(uid: string, number: number, at_ms: number): void {
    let all = this.#numbers.get(uid)
    if (all === undefined) this.#numbers.set(uid, all = [])
    const last = all.at(-1)
    if (last?.number === number) return
    if (last !== undefined) last.until_ms = at_ms + settle_ms
    all.push({ number, until_ms: Infinity })
  }

  most(uid: string, at_ms: number): number {
    const all = (this.#numbers.get(uid) ?? []).filter(({ until_ms }) => until_ms >= at_ms)
    this.#numbers.set(uid, all)
    return all.reduce((most, { number }) => Math.max(most, number), 0)
  }
}

/** Counts creations without a response, by process and owner. After the process exits, by owner alone. */
class UnderWay {
  /** By process and key: the owner in the latest sync. */
  readonly #owners = new ByActor<string>()
  readonly #sent = new ByActor<number>()
  readonly #late = new Map<string, number>()

  /** Processes a sync event for the key. `isByUid` is true if dependents refer to their owner by uid, not by key. */
  hear({ actor, event }: Line, key: string, isByUid: boolean): void {
    if (event.type === "sync.began") this.#owners.set(actor, key, isByUid ? event.uid : key)
    else if (event.type === "sync.batchStarted") this.#add(actor, key, event.size)
    else if ("verb" in event && event.verb === "create") this.#add(actor, key, -1)
  }
  #add(process: string, key: string, count: number): void {
    const owner = this.#owners.get(process, key) ?? key
    this.#sent.set(process, owner, (this.#sent.get(process, owner) ?? 0) + count)
  }
  ended(process: string): void {
    for (const [owner, count] of this.#sent.of(process)) this.#late.set(owner, (this.#late.get(owner) ?? 0) + count)
    this.#sent.forget(process)
    this.#owners.forget(process)
  }
  /** Consumes one creation that was in flight when its process exited. Returns false if there is none. */
  takeLate(owner: string): boolean {
    const late = this.#late.get(owner) ?? 0
    if (late > 0) this.#late.set(owner, late - 1)
    return late > 0
  }
}

/** The owner's highest desired number in any controller's informer cache. */
const mostShown = <R extends Resource, W extends Resource>(
  { of, ownerOf: byKey, wants }: Controller<R, W>, history: History, owner: string, shown: ByActor<number>
): number => Math.max(0, ...Array.from(shown, ([, , revision]) => {
  const objects = history.at(revision)[of]
  const object = byKey === undefined ? objects.get(owner) : objects.named(owner)
  return object === undefined ? 0 : wants(object as Objects[R])
}))

export const neverOvershoots = <R extends Resource, W extends Resource>(ruled: Controller<R, W>) =>
  (history: History): ((line: Line) => Said) => {
    const { holders } = history
    const census = new Census(ruled)
    /** The revision of each controller's informer cache of owners. */
    const shown = new ByActor<number>()
    const wanted = new Wanted()
    const leading = new Set<string>()
    let allExemptUntil_ms = 0
    const exemptUntil_ms = new Map<string, number>()
    const underWay = new UnderWay()
    return (line) => {
      const { actor, at_ms, entity, event } = line
      switch (event.type) {
        case "process.resumed":
          if (leading.has(event.process)) allExemptUntil_ms = at_ms + takeOver_ms
          return undefined
        case "process.crashed":
        case "process.stopped":
          leading.delete(event.process)
          underWay.ended(event.process)
          shown.forget(event.process)
          return undefined
        case "reflector.listed":
        case "reflector.reported":
          if (entity === ruled.of) shown.set(actor, entity, event.resourceVersion)
          return undefined
        case "controllerManager.led":
          leading.add(actor)
          return undefined
        case "sync.began":
        case "sync.batchStarted":
        case "sync.failed":
        case "sync.wrote":
        case "expectations.expired": {
          const key = keyIn(ruled.queue, entity)
          if (key === undefined) return undefined
          underWay.hear(line, key, ruled.ownerOf === undefined)
          const isExempt = event.type === "expectations.expired"
            || (event.type === "sync.failed" ? event.verb === "create" && event.reason === "unknown"
              : event.type === "sync.wrote" && event.verb === "patch")
          if (isExempt) exemptUntil_ms.set(key, at_ms + settle_ms)
          return undefined
        }
      }
      census.line(line)
      if (event.type !== "object.created" && event.type !== "object.updated" && event.type !== "object.seen") {
        return undefined
      }
      if (event.resource === ruled.of) {
        const identity = identityOf(ruled, event.object as ApiObject)
        const { object } = census.known.get(identity)!
        wanted.note(identity, ruled.wants(object!), at_ms)
      }
      if (event.type !== "object.created" || event.resource !== ruled.owns) return undefined
      const owner = ownerOf(ruled, event.object as never)
      if (owner === undefined || at_ms < allExemptUntil_ms) return undefined
      // The first leader has no predecessor whose writes may still arrive.
      const { predecessors = 0, since_ms = 0 } = holders.of("kube-controller-manager", at_ms) ?? {}
      if (predecessors > 0 && at_ms - since_ms < takeOver_ms) return undefined
      // creationTimestamp is when the API server accepted the request. The client has timed out since then.
      if (at_ms + epoch_ms - createdAt_ms(event.object.metadata) > requestTimeout_ms) return undefined
      const { active, object } = census.known.get(owner)!
      const key = object === undefined ? owner : keyOf(object)
      if (at_ms < (exemptUntil_ms.get(key) ?? 0)) return undefined
      const most = wanted.most(owner, at_ms)
      if (active > most && (underWay.takeLate(owner) || active <= mostShown(ruled, history, owner, shown))) {
        return undefined
      }
      return active <= most ? kept : `${event.key} is dependent ${active} of ${key}, expected at most ${most}`
    }
  }
