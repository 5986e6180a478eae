/**
 * garbage-collector/deeds: what the collector does is lawful in what was committed when it began to, and for what it
 * sees in its informers alone, in what these showed. Invariants 94, 95, 96.
 *
 * It says that a sync began and what it wrote; of everything else nobody takes its word.
 * Source: pkg/controller/garbagecollector/garbagecollector.go attemptToDeleteItem, processDeletingDependentsItem,
 * attemptToOrphanWorker, v1.36.
 */
import { isGoing } from "#model/api-server/life.ts"
import type { Line } from "#model/events.ts"
import { keyOf, resources } from "#model/kinds.ts"
import { releaseTries_max } from "#model/limits/controllers/garbage-collector.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import { foregroundFinalizer, orphanFinalizer } from "#model/objects/metadata-rules.ts"
import { ByActor } from "#properties/by-actor.ts"
import { keyIn } from "#properties/controller/ruled.ts"
import { type Dependent, holds, Owned, ownersOf, type Thing } from "#properties/controllers/garbage-collector/owned.ts"
import type { Version } from "#properties/history/kept.ts"
import type { History } from "#properties/history.ts"
import { kept, type Said } from "#properties/property.ts"

const deletions = "garbage_collector_attempt_to_delete"
const orphanings = "garbage_collector_attempt_to_orphan"
const ends = ["process.crashed", "process.stopped"]

/** The object of that uid, whatever it is. */
const find = ({ now }: History, uid: string): Thing | undefined => {
  for (const resource of resources) {
    const object = now[resource].known(uid)
    if (object !== undefined) return object
  }
  return undefined
}

/** What it was at that revision; undefined: it was not there. */
const asOf = (history: History, uid: string, revision: number): Thing | undefined => {
  const resource = resources.find((one) => history.now[one].known(uid) !== undefined)
  return resource === undefined ? undefined : history.at(revision)[resource].get(uid)
}
const blocks = (object: Thing): boolean => ownersOf(object).some((owner) => owner.blockOwnerDeletion === true)
const names = (object: Thing, { uid }: OwnerReference): boolean => ownersOf(object).some((owner) => owner.uid === uid)

/** It has, or had at some time, that finalizer. */
const hasHeld = ({ now }: History, uid: string, finalizer: string): boolean => resources.some((resource) =>
  (now[resource].versions(uid) as ReadonlyArray<Version<Thing>>).some(({ object }) =>
    object !== undefined && holds(object, finalizer)))

/**
 * "… only what no owner keeps": all are gone or wait for it. An owner that waited a moment ago is being deleted for
 * good.
 */
export const collectsWhatNobodyOwns = (history: History): (line: Line) => Said => {
  const owned = new Owned(history)
  /** Of each sync: the owners that kept its object when it began, and the object. */
  const keepers = new ByActor<{
    readonly object: Thing; readonly owners: ReadonlyArray<OwnerReference>; readonly isInACircle: boolean
  }>()
  /** One that depends on it waits for its own dependents. */
  const isInACircle = (uid: string): boolean =>
    owned.of(uid).some(({ object }) => isGoing(object) && holds(object, foregroundFinalizer))
  return (line) => {
    const { actor, entity, event } = line
    owned.hear(line)
    if (event.type === "process.crashed" || event.type === "process.stopped") keepers.forget(event.process)
    if (event.type === "garbage.deleted") {
      return event.policy !== "Foreground" || hasHeld(history, entity, foregroundFinalizer) ? undefined
        : `${actor} says that ${find(history, entity)?.metadata.name} goes after its dependents, and has not asked so`
    }
    const uid = keyIn(deletions, entity)
    if (uid === undefined) return undefined
    if (event.type === "sync.began") {
      const object = find(history, uid)
      if (object === undefined) return `${actor} collects ${uid}, which never was`
      const owners = ownersOf(object).filter((owner) => {
        const standing = owned.standing(owner, object)
        return standing === "unknown" || (standing === "staying" && !hasHeld(history, owner.uid, foregroundFinalizer))
      })
      keepers.set(actor, entity, { object, owners, isInACircle: isInACircle(uid) })
      return undefined
    }
    const kept_ = keepers.get(actor, entity)
    if (event.type !== "sync.wrote" || kept_ === undefined || event.uid !== uid) return undefined
    const { metadata: { name } } = kept_.object
    if (event.verb === "delete") {
      return kept_.owners.length === 0 ? kept : `${actor} collects ${name}, which ${kept_.owners[0]!.name} owns`
    }
    // Its own write counts, not what others do around it: a user, or an owner that goes without its dependents.
    const { revision } = event
    const before = (revision === undefined ? undefined : asOf(history, uid, revision - 1)) ?? kept_.object
    const after = revision === undefined ? find(history, uid)! : asOf(history, uid, revision) ?? before
    const isUnblocked = blocks(before) && !blocks(after) && kept_.owners.length === 0
    if (isUnblocked && history.calm.isUntouched && !kept_.isInACircle && !isInACircle(uid)) {
      return `${actor} lets the owners of ${name} go before it, and it is in no circle`
    }
    const lost = kept_.owners.find((owner) => names(before, owner) && !names(after, owner)
      && !hasHeld(history, owner.uid, orphanFinalizer))
    return lost === undefined ? kept : `${actor} takes ${name} from ${lost.name}, which is there`
  }
}
export const heardByCollecting = ["run.started", "object.", "sync.began", "sync.wrote", "garbage.deleted", ...ends]

/** Those that stood in the way when the sync began, as far as the informers had shown them. */
interface Release {
  readonly finalizer: string
  readonly began_ms: number
  readonly blocking: ReadonlyArray<Dependent>
}

/** Whose finalizer went with the collector's own: its write removed the object, which somebody else still held. */
const takenFromOthers = (
  { now }: History, uid: string, finalizer: string, revision: number | undefined
): string | undefined => {
  for (const resource of resources) {
    const versions = now[resource].versions(uid) as ReadonlyArray<Version<Thing>>
    if (versions.at(-1)?.object !== undefined || versions.length === 0) continue
    const written = versions.find((version) => version.revision === revision)?.object
    // It was there after that write: somebody else removed it then.
    if (written !== undefined && !holds(written, finalizer)) return undefined
    return versions.at(-2)?.object?.metadata.finalizers?.find((one) => one !== finalizer)
  }
  return undefined
}

/** "an owner is let go only when …": in what the informers showed at the beginning. */
export const letsGoInTime = (queue: "foreground" | "orphan") => (history: History): (line: Line) => Said => {
  const [name, finalizer] = queue === "foreground" ? [deletions, foregroundFinalizer] : [orphanings, orphanFinalizer]
  const owned = new Owned(history)
  const shown = new ByActor<number>()
  const releases = new ByActor<Release>()
  const isInTheWay = (uid: string) => (owner: OwnerReference): boolean =>
    owner.uid === uid && (queue === "orphan" || owner.blockOwnerDeletion === true)
  return (line) => {
    const { actor, entity, event } = line
    owned.hear(line)
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        for (const all of [shown, releases]) all.forget(event.process)
        return undefined
      case "reflector.listed":
      case "reflector.reported":
        shown.set(actor, entity, event.resourceVersion)
        return undefined
      case "sync.began": {
        const uid = keyIn(name, entity)
        const owner = uid === undefined ? undefined : find(history, uid)
        if (owner === undefined || !isGoing(owner) || !holds(owner, finalizer)) return undefined
        const blocking = owned.of(uid!).filter(({ object, resource }) => {
          const then = history.at(shown.get(actor, resource) ?? 0)[resource].get(object.metadata.uid)
          return then !== undefined && ownersOf(then as Thing).some(isInTheWay(uid!))
        })
        releases.set(actor, entity, { finalizer, began_ms: line.at_ms, blocking })
        return undefined
      }
      case "sync.wrote": {
        const release = releases.get(actor, entity)
        const uid = keyIn(name, entity)
        if (release === undefined || event.verb !== "patch" || event.uid !== uid) return undefined
        const resource = resources.find((one) => history.now[one].get(uid!) !== undefined)
        // In a circle it takes itself out of the way of others, and stays. Who has lost its last finalizer is gone.
        if (resource !== undefined && holds(history.now[resource].get(uid!) as Thing, finalizer)) return undefined
        releases.take(actor, entity)
        const holder = takenFromOthers(history, uid!, finalizer, event.revision)
        if (holder !== undefined) return `${actor} lets go what ${holder} holds`
        // Its own controller, which has not seen the deletion, may give back what was taken.
        const left = release.blocking.find(({ object, resource }) => {
          const versions = history.now[resource].versions(object.metadata.uid) as ReadonlyArray<Version<Thing>>
          // Also the one that stood when it began: what had been taken before is taken once more, and changes nothing.
          return versions.filter((_, i) => (versions[i + 1]?.at_ms ?? Infinity) >= release.began_ms)
            .every((version) => version.object !== undefined && ownersOf(version.object).some(isInTheWay(uid!)))
        })
        return left === undefined ? kept
          : `${actor} lets ${find(history, uid!)!.metadata.name} go before ${left.object.metadata.name}`
      }
      default:
        return undefined
    }
  }
}
export const heardByLettingGo = ["run.started", "object.", "sync.began", "sync.wrote", "reflector.listed",
  "reflector.reported", ...ends]

/**
 * "… is tried again": only the finalizer is taken, so who wrote meanwhile is no reason to give up.
 * Source: pkg/controller/garbagecollector/operations.go removeFinalizer; client-go util/retry DefaultBackoff, v1.36.
 */
export const triesAgain = (history: History): (line: Line) => Said => {
  const releases = new ByActor<{ readonly key: string; tries: number; refusedAt_ms?: number }>()
  return ({ actor, at_ms, entity, event }) => {
    if (event.type === "process.crashed" || event.type === "process.stopped") releases.forget(event.process)
    else if (event.type === "garbageRelease.began") {
      const owner = find(history, entity)
      if (owner !== undefined) releases.set(actor, entity, { key: keyOf(owner), tries: 0 })
    } else if (event.type === "request.sent" && event.verb === "patch") {
      for (const [, release] of releases.of(actor)) if (release.key === event.key) release.tries++
    } else if (event.type === "sync.failed" && event.reason === "Conflict") {
      const release = releases.get(actor, keyIn(deletions, entity) ?? "")
      if (release !== undefined) release.refusedAt_ms = at_ms
    } else if (event.type === "garbageRelease.ended") {
      const release = releases.take(actor, entity)
      return release !== undefined && release.tries > 1 ? kept : undefined
    } else if (event.type === "garbageRelease.failed") {
      const release = releases.take(actor, entity)
      // Whatever it calls it: who tries again waits first, and what it reads may fail only then.
      const isForConflict = event.reason === "Conflict" || release?.refusedAt_ms === at_ms
      if (!isForConflict || release === undefined || release.tries >= releaseTries_max) return undefined
      return `${actor} gives ${release.key} up after ${release.tries} conflicts`
    }
    return undefined
  }
}
export const heardByTrying = ["garbageRelease.", "request.sent", "sync.failed", ...ends]
