/**
 * garbage-collector: deletes objects whose owners are all gone, and handles foreground and orphan deletion of owners.
 * Spec: model/controllers/garbage-collector.ts.
 *
 * Source: pkg/controller/garbagecollector/garbagecollector.go, v1.36.
 * Deviates: The garbage collector writes no Events. (row events-of-controllers)
 * Deviates: The garbage collector's informer handlers update the graph directly instead of through a queue. An owner is
 * read before its dependents are orphaned, and they are left alone if it is gone; Kubernetes removes the references
 * regardless. (row garbage-collector-order)
 */
import { Effect, Result } from "effect"
import { inSync } from "#impl/client/current-sync.ts"
import { reasonOf } from "#impl/client/errors.ts"
import { type Services, services } from "#impl/controller.ts"
import { type DiscoveryParts, Mapper, watchDefinitions } from "#impl/controller/discovery.ts"
import { type Shared, Sync } from "#impl/controller/sync.ts"
import { AbsentOwners } from "#impl/controllers/garbage-collector/absent-owners.ts"
import * as graph from "#impl/controllers/garbage-collector/graph.ts"
import {
  blockingDependents, Graph, type Identity, ownerIdentity, type Node
} from "#impl/controllers/garbage-collector/graph.ts"
import * as requests from "#impl/controllers/garbage-collector/requests.ts"
import { type Failure, Requests } from "#impl/controllers/garbage-collector/requests.ts"
import { type Journal, linesOf } from "#impl/journal.ts"
import type { PropagationPolicy } from "#impl/ports/api.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import { make as makeQueue, run as runQueue, type WorkQueue } from "#impl/work-queue.ts"
import type { SyncFacts } from "#model/events/client.ts"
import { type ApiObject, type Resource, resources } from "#model/kinds.ts"
import { definitions } from "#model/kinds/catalogue.ts"
import * as limits from "#model/limits/controllers/garbage-collector.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import { foregroundFinalizer, orphanFinalizer } from "#model/objects/metadata-rules.ts"

const deletionsName = "garbage_collector_attempt_to_delete"
const orphaningsName = "garbage_collector_attempt_to_orphan"

export interface Parts extends graph.Parts, requests.Parts, DiscoveryParts {
  /** True for the uid of an owner that exists although the store lacks it, as in a cluster from a snapshot. */
  readonly isAssumed: (uid: string) => boolean
  /** Removes the owner's reference from its dependents (`strip`), then its orphan finalizer (`release`). */
  readonly orphan: (
    strip: Effect.Effect<void, Failure>, release: Effect.Effect<void, Failure>
  ) => Effect.Effect<void, Failure>
}
export const defaultParts: Parts = {
  ...graph.defaultParts, ...requests.defaultParts, orphan: (strip, release) => Effect.andThen(strip, release),
  isAssumed: () => false
}

/** Requeues a virtual node although nothing failed: an informer may observe the object in the meantime. */
class StillVirtual {
  readonly _tag = "StillVirtual"
}

/** An object's owners: existing (solid), missing (dangling), or in foreground deletion (waiting). */
interface Owners {
  readonly solid: Array<OwnerReference>
  readonly dangling: Array<OwnerReference>
  readonly waiting: Array<OwnerReference>
}
const isWaiting = ({ metadata: { deletionTimestamp, finalizers = [] } }: ApiObject): boolean =>
  deletionTimestamp !== undefined && finalizers.includes(foregroundFinalizer)

const policyOf = ({ metadata: { finalizers = [] } }: ApiObject): PropagationPolicy =>
  finalizers.includes(orphanFinalizer) ? "Orphan" : finalizers.includes(foregroundFinalizer) ? "Foreground"
    : "Background"
const failureReason = (failure: Failure): string =>
  failure._tag === "UnknownKind" || failure._tag === "NeverResolved" ? failure._tag : reasonOf(failure)

const recorderOf = (journal: Journal["Service"]) => ({
  owner: linesOf(journal, "garbage-collector.owner"),
  dependent: linesOf(journal, "garbage-collector.dependent"),
  release: linesOf(journal, "garbage-collector.release"),
  orphaning: linesOf(journal, "garbage-collector.orphaning")
})

class Collector {
  readonly #on: Services
  readonly #parts: Parts
  /** The watched resources. Custom ones are added as they are discovered. */
  readonly #served: Array<Resource>
  readonly #mapper = new Mapper()
  readonly #requests: Requests
  readonly #graph: Graph
  readonly #absent: AbsentOwners
  readonly #deletions: WorkQueue
  readonly #shared: Shared
  readonly #record: ReturnType<typeof recorderOf>

  constructor(on: Services, parts: Parts, served: ReadonlyArray<string>, deletions: WorkQueue, orphanings: WorkQueue) {
    this.#served = [...served] as Array<Resource>
    this.#on = on
    this.#record = recorderOf(on.journal)
    this.#parts = parts
    this.#deletions = deletions
    this.#requests = new Requests(on, parts, this.#mapper)
    this.#absent = new AbsentOwners(parts.identify)
    this.#shared = {
      client: on.client, journal: on.journal, expectations: undefined, tell: () => {}, noteWrite: () => {}
    }
    this.#graph = new Graph({
      attemptToDelete: ({ identity }) => deletions.add(identity.uid),
      attemptToOrphan: ({ identity }) => orphanings.add(identity.uid),
      supposed: ({ identity: { kind, name, uid } }) =>
        this.#record.owner(uid, { type: "garbageOwner.supposed", kind, name }, "virtual"),
      observed: ({ identity: { uid } }) => this.#record.owner(uid, { type: "garbageOwner.observed" }, "unasked"),
      missed: ({ identity: { uid } }) => this.#record.owner(uid, { type: "garbageOwner.missed" }, "unasked"),
      absent: (identity) => this.#absent.add(identity)
    }, parts, this.#mapper)
  }

  /** Watches every resource that can be deleted, and waits for the caches to sync. */
  watch(): Effect.Effect<unknown> {
    const graph = this.#graph
    const monitor = (resource: Resource) => {
      const informer = this.#on.informers.of(resource)
      // Kubernetes stops a resource's monitor in the same sync that gives its kind to another resource (Sync).
      const changed = (before: ApiObject | undefined, object: ApiObject): void => {
        if (!this.#mapper.hasMoved(object, resource)) graph.changed(before, object)
      }
      informer.addHandlers({
        added: (object) => changed(undefined, object), updated: changed, deleted: (object) => graph.deleted(object)
      })
      return informer
    }
    const informers = this.#served.map(monitor)
    const synced = Effect.suspend(() => Effect.forEach([...informers], (one) => one.synced, { discard: true }))
    if (!this.#served.includes(definitions)) return synced
    watchDefinitions(this.#on, this.#parts, (mapping, isNew, definition) => {
      const hasMoved = this.#mapper.add(mapping, definition)
      if (hasMoved && !isNew) {
        for (const object of this.#on.informers.of(mapping.resource).values()) graph.changed(undefined, object)
      }
      if (!isNew) return
      this.#served.push(mapping.resource)
      informers.push(monitor(mapping.resource))
    })
    // The second wait is for the custom resources that the first one has discovered.
    return Effect.andThen(synced, synced)
  }

  readonly attemptToDelete = (uid: string): Effect.Effect<void, Failure | StillVirtual> => Effect.suspend(() => {
    const node = this.#graph.get(uid)
    if (node === undefined || (node.isBeingDeleted && !node.isDeletingDependents)) return Effect.void
    if (this.#parts.isAssumed(uid)) return Effect.void
    return inSync(this.#factsOf(deletionsName, uid), Effect.gen({ self: this }, function*() {
      const { identity } = node
      const latest = yield* this.#requests.live(identity)
      if (latest === undefined) return yield* this.#miss(identity)
      if (node.isDeletingDependents) return yield* this.#releaseAfterDependents(node, latest)
      if ((latest.metadata.ownerReferences ?? []).length > 0) yield* this.#checkOwners(node, latest)
      // Requeue, or an object created and deleted during a watch gap would stay in the graph forever.
      if (node.isVirtual) return yield* Effect.fail(new StillVirtual())
    }).pipe(Effect.catchTag("NeverResolved", () => Effect.void)))
  })

  #factsOf(queue: string, uid: string): SyncFacts {
    return this.#on.informers.syncOf(`${queue}:${uid}`, this.#served)
  }

  #miss(identity: Identity): Effect.Effect<void, StillVirtual> {
    return this.#graph.missed(identity) ? Effect.fail(new StillVirtual()) : Effect.void
  }

  /** Runs `act` in a `Sync` of the controller framework, so that each write is recorded in the journal. */
  #inSync<A, E>(
    queue: string, node: Node, object: ApiObject, act: (sync: Sync<Resource>) => Effect.Effect<A, E>
  ): Effect.Effect<A, E> {
    const { identity } = node
    const sync = new Sync(this.#shared, queue, this.#mapper.of(identity)!.resource, identity.uid, object)
    sync.plan([], false, true)
    return act(sync).pipe(
      Effect.tap(() => Effect.sync(() => sync.ended("done"))),
      Effect.tapError(() => Effect.sync(() => sync.ended("failed"))))
  }

  #checkOwners(node: Node, latest: ApiObject): Effect.Effect<void, Failure> {
    const { identity } = node
    return Effect.flatMap(this.#classify(identity, latest.metadata.ownerReferences!), (owners) => {
      const { dangling, solid, waiting } = owners
      const dependents = node.dependents.size
      const isKept = solid.length > 0 && dangling.length + waiting.length === 0
      const deletesInForeground = solid.length === 0 && waiting.length > 0 && dependents > 0
      this.#record.dependent(identity.uid, { type: "garbage.judged", solid: solid.length, dangling: dangling.length,
        waiting: waiting.length, dependents },
      isKept ? "kept" : solid.length > 0 ? "losingOwners" : deletesInForeground ? "following" : "condemned")
      if (isKept) return Effect.void
      return this.#inSync(deletionsName, node, latest, (sync) => Effect.catchTag(
        this.#carryOut(sync, node, latest, owners, deletesInForeground), "NotFound",
        () => Effect.ignore(this.#miss(identity))))
    })
  }

  #carryOut(sync: Sync<Resource>, node: Node, latest: ApiObject, owners: Owners, deletesInForeground: boolean) {
    return Effect.gen({ self: this }, function*() {
      const { identity } = node
      const { uid } = identity
      if (owners.solid.length > 0) {
        yield* this.#requests.detach(sync, identity, [...owners.dangling, ...owners.waiting].map((owner) => owner.uid))
        return this.#record.dependent(uid, { type: "garbage.detached" }, "kept")
      }
      if (deletesInForeground && [...node.dependents].some(({ isDeletingDependents }) => isDeletingDependents)) {
        // Owner and dependents may block each other in a cycle.
        yield* this.#requests.unblock(sync, identity, node.owners)
        this.#record.dependent(uid, { type: "garbage.unblocked" }, "following")
      }
      const policy = deletesInForeground ? "Foreground" : policyOf(latest)
      yield* this.#requests.delete(sync, latest, identity, policy)
      this.#record.dependent(uid, { type: "garbage.deleted", policy }, "kept")
    }).pipe(Effect.tapError((failure) => Effect.sync(() =>
      this.#record.dependent(node.identity.uid, { type: "garbage.failed", reason: reasonOf(failure) }, "kept"))))
  }

  #classify({ namespace }: Identity, references: ReadonlyArray<OwnerReference>): Effect.Effect<Owners, Failure> {
    return Effect.gen({ self: this }, function*() {
      const owners: Owners = { solid: [], dangling: [], waiting: [] }
      for (const reference of references) {
        if (this.#parts.isAssumed(reference.uid)) {
          owners.solid.push(reference)
          continue
        }
        const identity = ownerIdentity(this.#mapper, reference, namespace)
        const owner = this.#absent.has(identity) ? undefined : yield* this.#requests.live(identity)
        if (owner === undefined) this.#absent.add(identity)
        owners[owner === undefined ? "dangling" : isWaiting(owner) ? "waiting" : "solid"].push(reference)
      }
      return owners
    })
  }

  /** Foreground deletion: enqueues the blocking dependents, or removes the finalizer if none is left. */
  #releaseAfterDependents(node: Node, latest: ApiObject): Effect.Effect<void, Failure> {
    const blocking = blockingDependents(node)
    const { identity } = node
    this.#record.release(identity.uid, { type: "garbageRelease.began", dependents: blocking.length },
      blocking.length === 0 ? "releasing" : "held")
    for (const one of blocking) if (!one.isDeletingDependents) this.#deletions.add(one.identity.uid)
    const { uid } = identity
    return blocking.length > 0 ? Effect.void : this.#releasing(deletionsName, node, latest, (sync) =>
      this.#requests.release(sync, identity, foregroundFinalizer)).pipe(
      Effect.tap(() => Effect.sync(() => this.#record.release(uid, { type: "garbageRelease.ended" }, "held"))),
      Effect.tapError((failure) => Effect.sync(() =>
        this.#record.release(uid, { type: "garbageRelease.failed", reason: failureReason(failure) }, "held"))))
  }

  readonly attemptToOrphan = (uid: string): Effect.Effect<void, Failure> => Effect.suspend(() => {
    const node = this.#graph.get(uid)
    if (node === undefined) return Effect.void
    const { identity } = node
    return inSync(this.#factsOf(orphaningsName, uid), Effect.flatMap(this.#requests.live(identity), (latest) => {
      if (latest === undefined) return Effect.void
      const dependents = [...node.dependents]
      this.#record.orphaning(uid, { type: "garbageOrphaning.began", dependents: dependents.length }, "orphaning")
      return this.#releasing(orphaningsName, node, latest, (sync) => this.#parts.orphan(
        this.#strip(sync, uid, dependents), this.#requests.release(sync, identity, orphanFinalizer))).pipe(
        Effect.tap(() => Effect.sync(() => this.#record.orphaning(uid, { type: "garbageOrphaning.ended" }, "held"))),
        Effect.tapError((failure) => Effect.sync(() =>
          this.#record.orphaning(uid, { type: "garbageOrphaning.failed", reason: failureReason(failure) }, "held"))))
    }))
  })

  /** Removes the owner reference from every dependent, even if some patches fail. */
  #strip(sync: Sync<Resource>, owner: string, dependents: ReadonlyArray<Node>): Effect.Effect<void, Failure> {
    const patches = dependents.map(({ identity }) =>
      Effect.result(Effect.catchTag(this.#requests.detach(sync, identity, [owner]), "NotFound", () => Effect.void)))
    return Effect.flatMap(Effect.all(patches, { concurrency: "unbounded" }), (all) => {
      const failed = all.find(Result.isFailure)
      return failed === undefined ? Effect.void : Effect.fail(failed.failure)
    })
  }

  #releasing(
    queue: string, node: Node, latest: ApiObject, release: (sync: Sync<Resource>) => Effect.Effect<void, Failure>
  ): Effect.Effect<void, Failure> {
    // Record the informers' revisions: the dependents come from the caches, while all other reads are live.
    for (const resource of this.#served) this.#on.informers.of(resource).tell()
    return this.#inSync(queue, node, latest, release)
  }
}

export const controller = (parts: Partial<Parts> = {}, served: ReadonlyArray<string> = resources): Controller => ({
  name: "garbage-collector-controller",
  run: Effect.gen(function*() {
    const deletions = yield* makeQueue(deletionsName)
    const orphanings = yield* makeQueue(orphaningsName)
    const collector = new Collector(yield* services, { ...defaultParts, ...parts }, served, deletions, orphanings)
    // A resource that cannot be listed must not block the collection of the others.
    yield* Effect.timeoutOption(collector.watch(), limits.initialSync_ms)
    yield* runQueue(deletions, limits.workers, collector.attemptToDelete)
    yield* runQueue(orphanings, limits.workers, collector.attemptToOrphan)
    return yield* Effect.never
  })
})
