/**
 * Properties of the garbage collector: it collects exactly the objects without a live owner. An owner in foreground
 * deletion is removed after its blocking dependents, and an orphaning owner after their references to it.
 *
 * Exemptions: an owner of an unknown kind keeps its dependents forever, as does a namespaced owner of a cluster-scoped
 * object. A dependent that the informers have not observed yet neither blocks nor is orphaned.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Line } from "#model/events.ts"
import { queueBackoff_max_ms } from "#model/limits/client.ts"
import { foregroundFinalizer, orphanFinalizer } from "#model/objects/metadata-rules.ts"
import {
  collectionEvents, deletions, orphanings, respectsLiveOwners, releaseEvents, retryEvents, releasesLast,
  retriesOnConflict
} from "#properties/controllers/garbage-collector/actions.ts"
import { finalization } from "#properties/controllers/garbage-collector/finalization.ts"
import {
  type AnyObject, type Dependent, hasFinalizer, OwnerGraph, ownersOf
} from "#properties/controllers/garbage-collector/graph.ts"
import { caughtUp_ms } from "#properties/history/bounds.ts"
import { type History, isChange } from "#properties/history.ts"
import { always, leadsTo, needing, type Obligation, type Property, sometimes } from "#properties/property.ts"

/** Allows for an outage and then the last backoff, which is as long as all earlier ones together. */
const collects_ms = 2 * caughtUp_ms

/** Of the queue keys of the dependents, their owners and `uid`, the one with the longest backoff. */
const slowestRetry = (
  { backoffs }: History, uid: string, dependents: ReadonlyArray<Dependent>
): NonNullable<Obligation["retry"]> =>
  [{ uid }, ...dependents.flatMap(({ object }) => [object.metadata, ...ownersOf(object)])]
    .map((one) => ({ queue: deletions, key: one.uid }))
    .reduce((a, b) => backoffs.of(b.queue, b.key) > backoffs.of(a.queue, a.key) ? b : a,
      { queue: orphanings, key: uid })

/** What is owed since that event. Each of the dependents may be in a backoff from an owner of an unknown kind. */
const obligation = (
  graph: OwnerGraph, entity: string, { at_ms, seq }: Line, dependents: ReadonlyArray<Dependent>, detail: string
): Obligation => ({
  entity, since_ms: at_ms, seq, detail, within_ms: collects_ms,
  by: "controller-manager", reads: [...new Set(dependents.map(({ resource }) => resource))],
  exempt: [{ exemption: { name: "unknown-owner-backoff", atMost_ms: queueBackoff_max_ms },
    until_ms: Math.max(...dependents.map((one) => graph.backOffUntil_ms(one, at_ms))) }]
})

/**
 * True if the object has owners but none that keeps it. An owner in foreground deletion may keep a non-blocking
 * dependent for as long as it waits for others, because a new leader processes only the blocking ones.
 */
const isOwnerless = (graph: OwnerGraph, { object }: Dependent): boolean => ownersOf(object).every((owner) => {
  const state = graph.stateOf(owner, object)
  return state === "gone"
    || (state === "waiting" && owner.blockOwnerDeletion === true && !graph.isOverlooked(owner, object))
})
/** True if the object has both a deleted and a live owner. An owner of an unknown kind preserves all references. */
const hasDanglingReference = (graph: OwnerGraph, { object }: Dependent): boolean => {
  const states = ownersOf(object).map((owner) => graph.stateOf(owner, object))
  return states.includes("gone") && states.includes("staying") && !states.includes("unknown")
}

/** No object stays for long in a state in which `isDue` requires the collector to act. */
const eventuallyActsOn = (isDue: (graph: OwnerGraph, one: Dependent) => boolean) => (history: History) => {
  const graph = new OwnerGraph(history)
  const isOpen = (one: Dependent): boolean => !hasDeletionTimestamp(one.object) && isDue(graph, one)
  return {
    line: (line: Line): number => {
      graph.onEvent(line)
      const { event } = line
      return event.type === "object.deleted" && graph.of(line.entity).some(isOpen) ? 1 : 0
    },
    open: function*(): Iterable<Obligation> {
      for (const one of graph.all()) {
        if (!isOpen(one)) continue
        const { metadata: { name, uid } } = one.object
        const since = [uid, ...ownersOf(one.object).map((owner) => owner.uid)]
          .map((each) => graph.changed(each)).filter((line) => line !== undefined)
          .reduce((last, line) => line.seq > last.seq ? line : last)
        const owners = ownersOf(one.object).map((owner) => `${owner.name} (${graph.stateOf(owner, one.object)})`)
        yield { ...obligation(graph, `${one.resource} ${name}`, since, [one], `its owners are ${owners.join(", ")}`),
          objects: [one.object], retry: slowestRetry(history, uid, [one]) }
      }
    }
  }
}

/** True if only the collector's finalizers keep the object. */
const hasOnlyCollectorFinalizers =
  ({ metadata: { deletionGracePeriodSeconds = 0, finalizers = [] } }: AnyObject): boolean =>
  deletionGracePeriodSeconds === 0 && finalizers.every((one) => one === orphanFinalizer || one === foregroundFinalizer)

/**
 * The collector eventually removes its finalizer, unless a blocking dependent is still terminating, however long that
 * takes, or is kept by an owner of an unknown kind.
 */
const ownerFinalized = (history: History) => {
  const graph = new OwnerGraph(history)
  const waiting = new Map<string, AnyObject>()
  /**
   * The owners whose finalizer was already removed once. If it is added again, a collector that missed the state in
   * between sees no change and does nothing (deletionStartsWithFinalizer, graph_builder.go, v1.36).
   */
  const releasedOnce = new Set<string>()
  /** "<uid> <finalizer>" for each finalizer that a deletion with the other policy replaced. It may return likewise. */
  const replaced = new Set<string>()
  /** In an ownership cycle all objects wait for the collector, so none counts as held by another. */
  const isBlocked = (uid: string, owner: AnyObject, visited = new Set<string>()): boolean => {
    if (hasFinalizer(owner, orphanFinalizer)) return false
    visited.add(uid)
    return graph.of(uid).some(({ object }) => {
      const own = object.metadata.uid
      const owners = ownersOf(object)
      if (visited.has(own) || !owners.some((one) => one.uid === uid && one.blockOwnerDeletion === true)) return false
      return owners.some((one) => graph.stateOf(one, object) === "unknown")
        || (hasDeletionTimestamp(object) && (!hasOnlyCollectorFinalizers(object) || isBlocked(own, object, visited)))
    })
  }
  return {
    line: (line: Line): number => {
      graph.onEvent(line)
      const { entity, event } = line
      if (!isChange(event)) return 0
      const object = event.object as unknown as AnyObject
      const waits = event.type !== "object.deleted" && hasDeletionTimestamp(object)
        && (hasFinalizer(object, orphanFinalizer) || hasFinalizer(object, foregroundFinalizer))
      const isNew = waits && !waiting.has(entity)
      const before = waits ? waiting.get(entity) : undefined
      for (const one of before === undefined ? [] : [orphanFinalizer, foregroundFinalizer]) {
        if (!hasFinalizer(object, one) && hasFinalizer(before!, one)) replaced.add(`${entity} ${one}`)
        else if (hasFinalizer(object, one) && replaced.has(`${entity} ${one}`)) releasedOnce.add(entity)
      }
      if (waits) waiting.set(entity, object)
      else if (waiting.delete(entity)) releasedOnce.add(entity)
      return isNew ? 1 : 0
    },
    open: function*(): Iterable<Obligation> {
      for (const [uid, owner] of waiting) {
        if (releasedOnce.has(uid) || isBlocked(uid, owner)) continue
        yield { ...obligation(graph, owner.metadata.name, graph.changed(uid)!, graph.of(uid),
          `it has the finalizers ${owner.metadata.finalizers?.join(", ")}, and no terminating dependent blocks it`),
        objects: [owner], retry: slowestRetry(history, uid, graph.of(uid)) }
      }
    }
  }
}

const isDeletedWith = (finalizer: string) =>
  (set: AnyObject, { previous }: { readonly previous: AnyObject }): boolean =>
  hasDeletionTimestamp(set) && !hasDeletionTimestamp(previous) && hasFinalizer(set, finalizer)

const withCaches = ["faults", "objects", "controllers", "informers", "processes"] as const

export const properties: ReadonlyArray<Property> = [
  always("garbage-collector.live-owner-respected",
    "the garbage collector neither deletes an object that has a live owner nor removes a reference to one", [94],
    respectsLiveOwners, collectionEvents, {
      renewals: "none",
      trust: { witnessed: "that it wrote: no request names its controller, so a Node patch or the deletion of a "
        + "finished pod may be another controller's",
        by: ["cluster.deletion-justified"] }
    }),
  needing(withCaches, always("garbage-collector.foreground-waits-for-dependents",
    "an owner in foreground deletion is finalized only after its observed blocking dependents are removed", [95],
    releasesLast("foreground"), releaseEvents, {
      renewals: "none",
      trust: { taken: "that it synced and patched: its chart requires the sync, and every response must be "
        + "reported, except for Nodes" }
    })),
  needing(withCaches, always("garbage-collector.orphans-before-finalizing",
    "an owner deleted with the Orphan policy is finalized only after no observed dependent refers to it",
    [96], releasesLast("orphan"), releaseEvents, {
      renewals: "none",
      trust: { taken: "that it synced and patched: its chart requires the sync, and every response must be "
        + "reported, except for Nodes" }
    })),
  finalization,
  always("garbage-collector.finalizer-removal-retried",
    "the garbage collector retries the removal of an owner's finalizer at least three times on conflict",
    [95], retriesOnConflict, retryEvents, {
      trust: { unchecked: "that a finalizer removal began, or that a read failed between attempts: reads emit no "
        + "events; the owner must eventually be finalized" }
    }),
  needing(["objects", "times"], leadsTo("garbage-collector.ownerless-object-collected",
    "an object whose owners are all gone is eventually deleted", [94], eventuallyActsOn(isOwnerless),
    ["run.started", "object."])),
  needing(["objects", "times"], leadsTo("garbage-collector.dangling-reference-removed",
    "an object that still has an owner eventually loses its references to deleted owners", [94],
    eventuallyActsOn(hasDanglingReference),
    ["run.started", "object."])),
  needing(["objects", "times"], leadsTo("garbage-collector.owner-finalized",
    "the garbage collector eventually removes its finalizer from a terminating owner", [95, 96], ownerFinalized,
    ["run.started", "object."], { renewals: "none" })),
  leadsTo({
    id: "garbage-collector.finalizer-removal-reported",
    says: "the garbage collector eventually reports the outcome of every finalizer removal that it begins",
    trust: { unchecked: "that it began: its chart allows no end without a start, but no other event shows an "
      + "unreported removal" },
    each: ["garbageRelease.began", "garbageOrphaning.began"],
    while: ({ dependents, type }) => type === "garbageOrphaning.began" || dependents === 0,
    until: ["garbageRelease.ended", "garbageRelease.failed", "garbageOrphaning.ended", "garbageOrphaning.failed"],
    within_ms: collects_ms
  }),
  sometimes({ id: "garbage-collector.foreground-deletion", says: "a ReplicaSet is deleted in the foreground",
    each: "replicasets.updated", while: isDeletedWith(foregroundFinalizer) }),
  sometimes({ id: "garbage-collector.orphan-deletion", says: "a ReplicaSet is deleted with the Orphan policy",
    each: "replicasets.updated", while: isDeletedWith(orphanFinalizer) }),
  sometimes({ id: "garbage-collector.one-of-several-owners-removed",
    says: "the garbage collector finds an object with both a live owner and a deleted or terminating one",
    each: "garbage.judged", while: ({ dangling, solid, waiting }) => solid > 0 && dangling + waiting > 0 }),
  sometimes({ id: "garbage-collector.dependent-collected",
    says: "the garbage collector finds an object whose owners were all deleted",
    each: "garbage.judged", while: ({ dangling, solid, waiting }) => solid + waiting === 0 && dangling > 0 }),
  sometimes({ id: "garbage-collector.blocking-dependent-collected",
    says: "the garbage collector finds an object with an owner in foreground deletion and no live owner",
    each: "garbage.judged", while: ({ solid, waiting }) => solid === 0 && waiting > 0 })
]
