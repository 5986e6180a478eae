/**
 * Properties of the garbage collector: it collects exactly the objects without a live owner. An owner in foreground
 * deletion is removed after its blocking dependents, and an orphaning owner after their references to it.
 *
 * Exemptions: an owner of an unknown kind keeps its dependents forever, as does a namespaced owner of a cluster-scoped
 * object. A dependent that the informers have not observed yet neither blocks nor is orphaned.
 */
import { isGoing } from "#model/api-server/life.ts"
import type { Line } from "#model/events.ts"
import { foregroundFinalizer, orphanFinalizer } from "#model/objects/metadata-rules.ts"
import {
  collectsWhatNobodyOwns, heardByCollecting, heardByLettingGo, heardByTrying, letsGoInTime, triesAgain
} from "#properties/controllers/garbage-collector/actions.ts"
import { type Dependent, holds, Owned, ownersOf, type Thing } from "#properties/controllers/garbage-collector/graph.ts"
import { committed, type History, isChange } from "#properties/history.ts"
import { always, leadsTo, needing, type Obligation, type Property, sometimes } from "#properties/property.ts"

/** Allows for a new leader, its informers, and the last backoff, which is as long as all earlier ones together. */
const collects_ms = 300_000 // ASSUMED

/**
 * True if the object has owners but none that keeps it. An owner in foreground deletion may keep a non-blocking
 * dependent for as long as it waits for others, because a new leader processes only the blocking ones.
 */
const isOwnerless = (owned: Owned, { object }: Dependent): boolean => ownersOf(object).every((owner) => {
  const standing = owned.standing(owner, object)
  return standing === "gone"
    || (standing === "waiting" && owner.blockOwnerDeletion === true && !owned.isOverlooked(owner, object))
})
/** True if the object has both a deleted and a live owner. An owner of an unknown kind preserves all references. */
const isHalfOwned = (owned: Owned, { object }: Dependent): boolean => {
  const standings = ownersOf(object).map((owner) => owned.standing(owner, object))
  return standings.includes("gone") && standings.includes("staying") && !standings.includes("unknown")
}

/** No object stays for long in a state in which `isDue` requires the collector to act. */
const tidies = (isDue: (owned: Owned, one: Dependent) => boolean) => (history: History) => {
  const owned = new Owned(history)
  const isOpen = (one: Dependent): boolean => !isGoing(one.object) && isDue(owned, one)
  return {
    line: (line: Line): number => {
      owned.hear(line)
      const { event } = line
      return event.type === "object.deleted" && owned.of(line.entity).some(isOpen) ? 1 : 0
    },
    open: function*(): Iterable<Obligation> {
      for (const one of owned.all()) {
        if (!isOpen(one)) continue
        const { metadata: { name, uid } } = one.object
        const since = [uid, ...ownersOf(one.object).map((owner) => owner.uid)]
          .map((each) => owned.changed(each)).filter((line) => line !== undefined)
          .reduce((last, line) => line.seq > last.seq ? line : last)
        const within_ms = collects_ms + owned.backOff_ms(one, since.at_ms)
        yield { entity: `${one.resource} ${name}`, since_ms: since.at_ms, seq: since.seq, within_ms }
      }
    }
  }
}

/** True if only the collector's finalizers keep the object. */
const isFree = ({ metadata: { deletionGracePeriodSeconds = 0, finalizers = [] } }: Thing): boolean =>
  deletionGracePeriodSeconds === 0 && finalizers.every((one) => one === orphanFinalizer || one === foregroundFinalizer)

/**
 * The collector eventually removes its finalizer, unless a blocking dependent is still terminating, however long that
 * takes, or is kept by an owner of an unknown kind.
 */
const letsGo = () => (history: History) => {
  const owned = new Owned(history)
  const waiting = new Map<string, Thing>()
  /**
   * The owners whose finalizer was already removed once. If it is added again, a collector that missed the state in
   * between sees no change and does nothing (deletionStartsWithFinalizer, graph_builder.go, v1.36).
   */
  const letGoOnce = new Set<string>()
  /** In an ownership cycle all objects wait for the collector, so none counts as held by another. */
  const isHeld = (uid: string, owner: Thing, asked = new Set<string>()): boolean => {
    if (holds(owner, orphanFinalizer)) return false
    asked.add(uid)
    return owned.of(uid).some(({ object }) => {
      const own = object.metadata.uid
      const owners = ownersOf(object)
      if (asked.has(own) || !owners.some((one) => one.uid === uid && one.blockOwnerDeletion === true)) return false
      return owners.some((one) => owned.standing(one, object) === "unknown")
        || (isGoing(object) && (!isFree(object) || isHeld(own, object, asked)))
    })
  }
  return {
    line: (line: Line): number => {
      owned.hear(line)
      const { entity, event } = line
      if (!isChange(event)) return 0
      const object = event.object as unknown as Thing
      const waits = event.type !== "object.deleted" && isGoing(object)
        && (holds(object, orphanFinalizer) || holds(object, foregroundFinalizer))
      const isNew = waits && !waiting.has(entity)
      if (waits) waiting.set(entity, object)
      else if (waiting.delete(entity)) letGoOnce.add(entity)
      return isNew ? 1 : 0
    },
    open: function*(): Iterable<Obligation> {
      for (const [uid, owner] of waiting) {
        if (letGoOnce.has(uid) || isHeld(uid, owner)) continue
        const { at_ms: since_ms, seq } = owned.changed(uid)!
        const within_ms = collects_ms + Math.max(0, ...owned.of(uid).map((one) => owned.backOff_ms(one, since_ms)))
        yield { entity: owner.metadata.name, since_ms, seq, within_ms }
      }
    }
  }
}

/** Each request completes or times out within a minute, and there are a few attempts. */
const released_ms = 300_000 // ASSUMED

/** The collector reports the outcome of each finalizer removal, unless its process exits. */
const saysHowItWent = () => {
  const open = new Map<string, Obligation>()
  return {
    line: ({ actor, at_ms, entity, event, seq }: Line): number | undefined => {
      switch (event.type) {
        case "garbageRelease.began":
          if (event.dependents > 0) return undefined
          break
        case "garbageOrphaning.began":
          break
        case "process.crashed":
        case "process.stopped":
          for (const [key, { by }] of open) if (by === event.process) open.delete(key)
          return undefined
        default:
          return open.delete(`${entity} ${event.type.split(".")[0]}`) ? 1 : undefined
      }
      open.set(`${entity} ${event.type.split(".")[0]}`,
        { entity, since_ms: at_ms, within_ms: released_ms, seq, by: actor })
      return undefined
    },
    open: () => open.values()
  }
}

const marked = (finalizer: string) => () => (line: Line): boolean => {
  const set = committed(line, "replicasets")
  return set?.type === "object.updated" && isGoing(set.object) && !isGoing(set.previous) && holds(set.object, finalizer)
}
const judged = (is: (event: Extract<Line["event"], { readonly type: "garbage.judged" }>) => boolean) => () =>
  ({ event }: Line): boolean => event.type === "garbage.judged" && is(event)

export const properties: ReadonlyArray<Property> = [
  always("garbage-collector.live-owner-respected",
    "the garbage collector neither deletes an object that has a live owner nor removes a reference to one", [94],
    collectsWhatNobodyOwns, heardByCollecting),
  always("garbage-collector.foreground-waits-for-dependents",
    "an owner in foreground deletion is finalized only after its blocking dependents are removed", [95],
    letsGoInTime("foreground"), heardByLettingGo),
  always("garbage-collector.orphans-before-finalizing",
    "an owner deleted with the Orphan policy is finalized only after its dependents' references to it are removed",
    [96], letsGoInTime("orphan"), heardByLettingGo),
  always("garbage-collector.finalizer-removal-retried",
    "the garbage collector retries the removal of an owner's finalizer at least three times on conflict",
    [95], triesAgain, heardByTrying),
  needing(["objects", "times"], leadsTo("garbage-collector.ownerless-object-collected",
    "an object whose owners are all gone is eventually deleted", [94], tidies(isOwnerless),
    ["run.started", "object."])),
  needing(["objects", "times"], leadsTo("garbage-collector.dangling-reference-removed",
    "an object that still has an owner eventually loses its references to deleted owners", [94], tidies(isHalfOwned),
    ["run.started", "object."])),
  needing(["objects", "times"], leadsTo("garbage-collector.owner-finalized",
    "the garbage collector eventually removes its finalizer from a terminating owner", [95, 96], letsGo(),
    ["run.started", "object."])),
  leadsTo("garbage-collector.finalizer-removal-reported",
    "the garbage collector eventually reports the outcome of every finalizer removal that it begins", [], saysHowItWent,
    ["garbageRelease.", "garbageOrphaning.", "process.crashed", "process.stopped"]),
  sometimes("garbage-collector.foreground-deletion", "a ReplicaSet is deleted in the foreground",
    marked(foregroundFinalizer), ["replicasets.updated"]),
  sometimes("garbage-collector.orphan-deletion", "a deleted ReplicaSet orphans its pods",
    marked(orphanFinalizer), ["replicasets.updated"]),
  sometimes("garbage-collector.one-of-several-owners-removed",
    "an object loses its reference to a deleted owner and keeps another owner",
    judged(({ dangling, solid, waiting }) => solid > 0 && dangling + waiting > 0), ["garbage.judged"]),
  sometimes("garbage-collector.dependent-collected", "an object whose owner was deleted is garbage-collected",
    judged(({ dangling, solid, waiting }) =>
      solid + waiting === 0 && dangling > 0), ["garbage.judged"]),
  sometimes("garbage-collector.blocking-dependent-collected",
    "a dependent that blocks its owner's foreground deletion is garbage-collected", judged(({ solid, waiting }) =>
      solid === 0 && waiting > 0), ["garbage.judged"])
]
