/**
 * Checks eventually stable reconciliation: each owner reaches its desired number of dependents, adopts the orphans that
 * it selects, and has a correct status at quiescence. During and after faults it only has to converge eventually. In a
 * fault-free cluster it must converge within seconds, which exposes a lost wake-up, an orphan that enqueues no owner,
 * or a delayed status update even if the next event would have repaired it.
 */
import { isGoing } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import { keyOf, type Objects, type Resource } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { Census, type Known } from "#properties/controller/dependent-counts.ts"
import { rejections } from "#properties/controller/rejections.ts"
import type { Controller } from "#properties/controller/description.ts"
import { Unseen } from "#properties/controller/unseen.ts"
import { Waiting } from "#properties/controller/waiting.ts"
import type { History } from "#properties/history.ts"
import { awaitsAvailability } from "#properties/history/deadlines.ts"
import type { Eventually, LeadsTo, Obligation } from "#properties/property.ts"

/** Allows 17 s for a new leader, 75 s for its informers, and a few seconds for a retry. */
export const converge_ms = 180_000 // ASSUMED
const perOwned_ms = 20 // ASSUMED: slow start, and the API server's share.
/** This long after the last change to a dependent, the status is current and ready pods have become available. */
const settled_ms = 50_000 // ASSUMED: minReadySeconds of at most 30; less than the quiet time of a cluster at rest.
/** Allows for detecting a dead connection (45 s), dialling again (30 s) and a reflector's longest backoff (60 s). */
const well_ms = 150_000 // ASSUMED
/** A sync needs a few requests, and the requests of a burst queue up. */
const acts_ms = 10_000 // ASSUMED

/** Tracks orphans. Any controller whose selector matches may adopt one. */
class Orphans<R extends Resource, W extends Resource> {
  /** By uid: the event since which the object has been an orphan with its current labels. Oldest first. */
  readonly since = new Map<string, Line>()
  readonly #ruled: Controller<R, W>
  readonly #census: Census<R, W>
  readonly #labels = new Map<string, object | undefined>()

  constructor(ruled: Controller<R, W>, census: Census<R, W>) {
    this.#ruled = ruled
    this.#census = census
  }

  /** Call after the census has processed the event. */
  line(line: Line, concerned: ReadonlyArray<string>): void {
    if (this.#ruled.selects === undefined) return
    const { entity, event } = line
    const orphan = this.#census.orphans.get(entity)
    if (orphan === undefined) {
      this.since.delete(entity)
      this.#labels.delete(entity)
    } else if (!this.#labels.has(entity) || this.#labels.get(entity) !== orphan.metadata.labels) {
      this.#labels.set(entity, orphan.metadata.labels)
      this.#begin(entity, line)
    }
    // A new owner restarts the deadline of each orphan that it selects.
    if (event.type !== "object.created" || event.resource !== this.#ruled.of) return
    for (const uid of concerned) {
      const object = this.#census.known.get(uid)?.object
      if (object === undefined) continue
      for (const [orphan, owned] of this.#census.orphans) {
        if (this.#ruled.selects(object, owned)) this.#begin(orphan, line)
      }
    }
  }

  adopterOf(orphan: string): Objects[R] | undefined {
    const owned = this.#census.orphans.get(orphan)
    if (owned === undefined) return undefined
    for (const { object } of this.#census.known.values()) {
      if (object !== undefined && !isGoing(object) && this.#ruled.selects?.(object, owned) === true) return object
    }
    return undefined
  }

  nameOf(orphan: string): string {
    return this.#census.orphans.get(orphan)?.metadata.name ?? orphan
  }

  #begin(orphan: string, line: Line): void {
    this.since.delete(orphan)
    this.since.set(orphan, line)
  }
}

/**
 * An orphan is adopted at the next sync of an owner that selects it. If that owner's creations were rejected for a long
 * time and its first adoption fails, the retry waits for the accumulated backoff.
 */
export const adoptsOrphans = <R extends Resource, W extends Resource>(
  ruled: Controller<R, W>
): LeadsTo["make"] => (history) => {
  const census = new Census(ruled)
  const { longer_ms } = rejections(history, ruled.queue)
  const orphans = new Orphans(ruled, census)
  const waiting = new Waiting(ruled.queue)
  return {
    line: (line) => {
      waiting.line(line)
      const before = orphans.since.size
      orphans.line(line, census.line(line))
      return Math.max(0, orphans.since.size - before)
    },
    open: function*() {
      for (const [orphan, { at_ms: since_ms, seq }] of orphans.since) {
        const adopter = orphans.adopterOf(orphan)
        if (adopter === undefined) continue
        yield { entity: `${orphans.nameOf(orphan)} for ${keyOf(adopter)}`, since_ms, seq,
          within_ms: converge_ms + waiting.backOff_ms(keyOf(adopter)) + longer_ms(adopter) }
      }
    }
  }
}

/** A pod that tolerates its node's memory or disk pressure is evicted at once, and so is its replacement. */
const ownerOfEvicted = ({ event }: Line): string | undefined =>
  event.type === "object.updated" && event.resource === "pods" && (event.object as Pod).status.reason === "Evicted"
    ? controllerOf(event.object)?.uid : undefined
const eviction_ms = 60_000 // ASSUMED

/**
 * An owner eventually has its desired number of dependents. A controller may first have to wait for its expectations to
 * expire, because its informer never observes an object that was created and deleted before a relist.
 */
export const comesToItsNumber = <R extends Resource, W extends Resource>(
  ruled: Controller<R, W>
): LeadsTo["make"] => (history) => {
  const census = new Census(ruled)
  const since = new Map<string, Line>()
  const waiting = new Waiting(ruled.queue)
  const { mayBeRejected, longer_ms } = rejections(history, ruled.queue)
  const unseen = new Unseen(ruled, history)
  /** By owner uid: when one of its pods was last evicted. */
  const evictedAt_ms = new Map<string, number>()
  /** The owners that were exempt at the last poll. Their deadline restarts when the exemption ends. */
  const exempt = new Set<string>()
  let now_ms = 0
  let last: Line | undefined
  return {
    line: (line) => {
      waiting.line(line)
      unseen.line(line)
      now_ms = line.at_ms
      last = line
      const owner = ownerOfEvicted(line)
      if (owner !== undefined) evictedAt_ms.set(owner, now_ms)
      let opened = 0
      for (const uid of census.line(line)) {
        const known = census.known.get(uid)
        const { active = 0, object } = known ?? {}
        if (object === undefined || isGoing(object) || ruled.wants(object) === active) since.delete(uid)
        else if (!since.has(uid)) {
          since.set(uid, line)
          opened++
        }
      }
      return opened
    },
    open: function*(): Iterable<Obligation> {
      for (const uid of since.keys()) {
        const { active, object } = census.known.get(uid)!
        const wanted = ruled.wants(object!)
        const isLacking = active < wanted
        const wasEvicted = now_ms - (evictedAt_ms.get(uid) ?? -Infinity) < eviction_ms
        if (isLacking && (unseen.has(uid) || mayBeRejected(object!) || wasEvicted)) {
          exempt.add(uid)
          continue
        }
        if (exempt.delete(uid)) since.set(uid, last!)
        const { at_ms: since_ms, seq } = since.get(uid)!
        yield {
          entity: `${keyOf(object!)} wants ${wanted} and has ${active}`, since_ms, seq,
          within_ms: converge_ms + waiting.longer_ms(keyOf(object!)) + longer_ms(object!)
            + perOwned_ms * Math.abs(wanted - active)
        }
      }
    }
  }
}

/** At quiescence an owner has its desired number of dependents and a correct status. */
export const isTrueAtRest = <R extends Resource, W extends Resource>(
  ruled: Controller<R, W>
): Eventually["make"] => (history) => {
  const census = new Census(ruled)
  const changed_ms = new Map<string, number>()
  const { mayBeRejected } = rejections(history)
  const unseen = new Unseen(ruled, history)
  let now_ms = 0
  return {
    line: (line) => {
      now_ms = line.at_ms
      unseen.line(line)
      for (const uid of census.line(line)) changed_ms.set(uid, line.at_ms)
    },
    holds: () => {
      let count = 0
      for (const [uid, known] of census.known) {
        const { object } = known
        if (object === undefined) continue
        count++
        const isSettled = history.calm.doClocksAgree && now_ms - (changed_ms.get(uid) ?? 0) > settled_ms
          && !awaitsAvailability(history, uid, ruled.minReadySeconds?.(object))
        const what = census.wrong(known, isSettled, mayBeRejected(object) || unseen.has(uid))
        if (what !== undefined) return `${keyOf(object)}: ${what}`
      }
      return count
    }
  }
}

/** In a fault-free cluster an owner converges within 10 s. Consecutive mismatches share one deadline. */
export const actsSoon = <R extends Resource, W extends Resource>(ruled: Controller<R, W>) => (history: History) => {
  const { calm } = history
  const { mayBeRejected, longer_ms } = rejections(history, ruled.queue)
  /** After a rejected creation the controller may still be in backoff. */
  const mayWait = (object: Objects[R]): boolean => mayBeRejected(object) || longer_ms(object) > 0
  const census = new Census(ruled)
  const orphans = new Orphans(ruled, census)
  const within_ms = acts_ms + (ruled.delay_ms ?? 0)
  /** By uid: since when the owner has not been converged. Oldest first. */
  const wrong = new Map<string, number>()
  const allowed_ms = ({ active, object }: Known<R, W>): number =>
    within_ms + perOwned_ms * Math.abs(active - ruled.wants(object!))
  const overdue = (at_ms: number): string | undefined => {
    for (const [uid, since_ms] of wrong) {
      if (at_ms - since_ms <= within_ms) break
      const known = census.known.get(uid)!
      if (at_ms - since_ms <= allowed_ms(known) || !calm.wasWellFor(well_ms, since_ms)) continue
      const what = census.wrong(known, false, mayWait(known.object!))
      if (what !== undefined) return `${keyOf(known.object!)} ${what} since ${Math.round(since_ms)} ms`
    }
    for (const [orphan, { at_ms: since_ms }] of orphans.since) {
      if (at_ms - since_ms <= within_ms) break
      orphans.since.delete(orphan)
      if (!calm.wasWellFor(well_ms, since_ms)) continue
      const adopter = orphans.adopterOf(orphan)
      if (adopter === undefined) continue
      return `${orphans.nameOf(orphan)} was not adopted within ${within_ms} ms, ` +
        `although ${keyOf(adopter)} has selected it since ${Math.round(since_ms)} ms`
    }
    return undefined
  }
  return (line: Line): string | undefined => {
    const late = overdue(line.at_ms)
    const concerned = census.line(line)
    orphans.line(line, concerned)
    for (const uid of concerned) {
      const known = census.known.get(uid)
      const isWrong = known?.object !== undefined
        && census.wrong(known, false, mayWait(known.object)) !== undefined
      if (!isWrong) wrong.delete(uid)
      else if (!wrong.has(uid)) wrong.set(uid, line.at_ms)
    }
    return late
  }
}
