/**
 * controller/sync: one sync of one key. Performs the controller's writes and records them in the journal.
 * Source: pkg/controller/controller_utils.go, controller_ref_manager.go ClaimPods, AdoptPod, ReleasePod;
 * replicaset/replica_set.go slowStartBatch and manageReplicas, replica_set_utils.go updateReplicaSetStatus, v1.36.
 * Deviates: After a conflict, a status is not written to a new object of the same name. Adoption and release require
 * the object to be unchanged since it was observed; Kubernetes checks only its UID. (row adoption-of-changed-object)
 */
import { Effect, Result } from "effect"
import type { Client } from "#impl/client.ts"
import { type ApiError, hasCause, messageOf, reasonOf } from "#impl/client/errors.ts"
import type { Expectations } from "#impl/controller/expectations.ts"
import { ownerReference, withOwners } from "#impl/controller/references.ts"
import type { Journal, StateOf } from "#impl/journal.ts"
import type { charts } from "#model/controller.ts"
import type { EventOf } from "#model/events.ts"
import type { ApiObject, GivenObjects, Objects, Resource } from "#model/kinds.ts"
import * as limits from "#model/limits/controller.ts"
import type { Scale } from "#model/objects/scale.ts"

type State = StateOf<(typeof charts)["controller.sync"]>
type Wrote = Extract<EventOf<"sync">, { readonly type: "sync.wrote" }>
/** Describes a write. `uid` is set if the target is known before the request is sent. */
type Writing = Pick<Wrote, "verb" | "resource" | "subresource"> & { readonly uid?: string }

export interface Creation {
  readonly verb: "create"
  readonly resource: Resource
  readonly object: GivenObjects[Resource]
  /** Whether AlreadyExists counts as success. */
  readonly mayExist?: boolean
}
export interface Deletion {
  readonly verb: "delete"
  readonly resource: Resource
  readonly object: ApiObject
  /** A strategic merge patch to apply before the deletion. */
  readonly first?: object
}
export type Write = Creation | Deletion

/** The result of a sync's creations and deletions. */
export interface Outcome {
  readonly created: number
  /** The UIDs of the deleted objects, including those of objects that were already gone. */
  readonly deleted: ReadonlySet<string>
  readonly failure?: ApiError
}

export interface Shared {
  readonly client: Client["Service"]
  readonly journal: Journal["Service"]
  readonly expectations: Expectations | undefined
  readonly lowersExpectations?: (error: ApiError) => boolean
  /** Makes each of the controller's informers record its current revision in the journal. */
  readonly tell: () => void
  /** Records that the sync of this key and UID wrote at this revision. */
  readonly noteWrite: (key: string, uid: string, resource: Resource, revision: number) => void
}

export class Sync<R extends Resource> {
  readonly key: string
  readonly object: Objects[R]
  readonly resource: R
  readonly #shared: Shared
  readonly #entity: string
  #state: State = "idle"

  constructor(shared: Shared, queue: string, resource: R, key: string, object: Objects[R]) {
    this.#shared = shared
    this.#entity = `${queue}:${key}`
    this.key = key
    this.resource = resource
    this.object = object
  }

  get hasBegun(): boolean {
    return this.#state !== "idle"
  }

  /** Records the informers' revisions and the start of the sync. Call it before the first action. */
  begin(): void {
    if (this.#state !== "idle") return
    this.#shared.tell()
    this.#record({ type: "sync.began", uid: this.object.metadata.uid }, "looking")
  }

  /** Records the informers' revisions and the scale that a decision rests on. Call it before the first action. */
  readScale(resource: Resource, { metadata: { resourceVersion, uid } }: Scale, wall_ms: number): void {
    const { metadata } = this.object
    this.#shared.tell()
    this.#record({ type: "sync.readScale", uid: metadata.uid, revision: Number(metadata.resourceVersion),
      target: { resource, uid, revision: Number(resourceVersion) }, wall_ms }, "idle")
  }

  plan(writes: ReadonlyArray<Write>, reports: boolean, acts: boolean): void {
    this.begin()
    const deletes = writes.flatMap(({ object, verb }) => verb === "delete" ? [object.metadata!.uid!] : [])
    this.#record({ type: "sync.planned", creates: writes.length - deletes.length, deletes, reports, acts },
      acts ? "acting" : { working: reports ? "reporting" : "plain" })
  }

  /** Records that the sync performs controller-specific writes. Call it before the first of them. */
  acts(): void {
    if (this.#state !== "acting") this.plan([], false, true)
  }

  ended(outcome: "done" | "failed"): void {
    if (this.#state !== "idle") this.#record({ type: "sync.ended", outcome }, "idle")
  }

  /** Performs a write and records its outcome. `enters`: the states after success and after failure. */
  write<A extends ApiObject | Scale | void>(
    { uid, ...writing }: Writing, effect: Effect.Effect<A, ApiError>,
    enters: readonly [State, State] = [this.#state, this.#state]
  ): Effect.Effect<A, ApiError> {
    return Effect.tapError(Effect.tap(effect, (response) => Effect.sync(() => {
      const meta = (response as ApiObject | undefined)?.metadata
      const revision = meta === undefined ? {} : { revision: Number(meta.resourceVersion) }
      this.#record({ type: "sync.wrote", ...writing, uid: meta?.uid ?? uid!, ...revision }, enters[0])
    })), (error) => Effect.sync(() => {
      const reason = isTerminating(error) ? "NamespaceTerminating" : reasonOf(error)
      const isRejected = writing.verb === "create" && (reason === "Forbidden" || reason === "Invalid")
      const details = { ...uid !== undefined && { uid }, reason, ...isRejected && { message: messageOf(error) } }
      this.#record({ type: "sync.failed", ...writing, ...details }, enters[1])
    }))
  }

  /** Releases and adopts the given objects, removing or adding the finalizer. Returns the adopted objects. */
  claim(releases: ReadonlyArray<ApiObject>, adopts: ReadonlyArray<ApiObject>, kind: Resource, finalizer?: string) {
    const finalizersAfter = ({ metadata }: ApiObject, isOwn: boolean): ReadonlyArray<string> | undefined =>
      finalizer === undefined ? undefined
        : [...(metadata.finalizers ?? []).filter((one) => one !== finalizer), ...isOwn ? [finalizer] : []]
    return Effect.gen({ self: this }, function*() {
      const { uid } = this.object.metadata
      let failure: ApiError | undefined
      for (const object of releases) {
        const owners = (object.metadata.ownerReferences ?? []).filter((owner) => owner.uid !== uid)
        const release = yield* Effect.result(this.#patchOwners(kind, object, owners, finalizersAfter(object, false)))
        if (Result.isFailure(release) && !isGone(release.failure)) failure ??= release.failure
      }
      const adopted: Array<ApiObject> = []
      if (adopts.length > 0) {
        yield* this.#mayAdopt
        const reference = ownerReference(this.resource, this.object)
        for (const object of adopts) {
          const owners = [...object.metadata.ownerReferences ?? [], reference]
          const adoption = yield* Effect.result(this.#patchOwners(kind, object, owners, finalizersAfter(object, true)))
          if (Result.isSuccess(adoption)) {
            this.#noteWrite(kind, adoption.success)
            adopted.push(adoption.success)
          } else if (!isGone(adoption.failure)) failure ??= adoption.failure
        }
      }
      if (failure !== undefined) return yield* Effect.fail(failure)
      return adopted
    })
  }

  /** Fails unless the owner still exists with its UID and is not terminating. Uses a live read, never the cache. */
  get #mayAdopt(): Effect.Effect<void, ApiError | MayNotAdopt> {
    const { uid } = this.object.metadata
    return Effect.flatMap(this.#shared.client.get(this.resource, ...namespaceAndName(this.object)), ({ metadata }) =>
      metadata.uid === uid && metadata.deletionTimestamp === undefined ? Effect.void : Effect.fail(new MayNotAdopt()))
  }

  #patchOwners(
    kind: Resource, object: ApiObject, owners: NonNullable<ApiObject["metadata"]["ownerReferences"]>,
    finalizers?: ReadonlyArray<string>
  ) {
    return this.write({ verb: "patch", resource: kind, uid: object.metadata.uid }, Effect.suspend(() =>
      this.#shared.client.patch(kind, ...namespaceAndName(object), withOwners(object, owners, finalizers))))
  }

  /** Performs the deletions and then, if none failed, the creations. `areExpected`: set expectations for them. */
  carryOut(writes: ReadonlyArray<Write>, areExpected = true): Effect.Effect<Outcome> {
    return Effect.gen({ self: this }, function*() {
      const deletions = writes.filter((write) => write.verb === "delete")
      const creations = writes.filter((write) => write.verb === "create")
      const uids = deletions.map(({ object }) => object.metadata.uid)
      if (areExpected) this.#shared.expectations?.set(this.key, creations.length, uids)
      const errors = yield* this.#deleteAll(deletions)
      const deleted = new Set(deletions.flatMap(({ object }, i) =>
        errors[i] === undefined ? [object.metadata.uid] : []))
      const failure = errors.find((error) => error !== undefined)
      if (failure === undefined) return { deleted, ...yield* this.#createAll(creations) }
      if (areExpected) for (const _ of creations) this.#shared.expectations?.creationObserved(this.key)
      return { created: 0, deleted, failure }
    })
  }

  /** Like `carryOut`, but fails with the first error. */
  perform(writes: ReadonlyArray<Write>): Effect.Effect<void, ApiError> {
    return Effect.flatMap(this.carryOut(writes), ({ failure }) =>
      failure === undefined ? Effect.void : Effect.fail(failure))
  }

  #deleteAll(deletions: ReadonlyArray<Deletion>): Effect.Effect<ReadonlyArray<ApiError | undefined>> {
    const { client, expectations } = this.#shared
    return Effect.all(deletions.map(({ first, object, resource }) => {
      const { uid } = object.metadata
      const removal = this.write({ verb: "delete", resource, uid },
        Effect.suspend(() => client.delete(resource, ...namespaceAndName(object))))
      const deletion = first === undefined ? removal : Effect.andThen(this.patch(resource, object, first), removal)
      return Effect.match(deletion, {
        onSuccess: () => undefined,
        onFailure: (error) => {
          if (this.#shared.lowersExpectations?.(error) !== false) expectations?.deletionObserved(this.key, uid)
          return isGone(error) ? undefined : error
        }
      })
    }), { concurrency: "unbounded" })
  }

  /** Applies a strategic merge patch. It is unconditional unless `change` contains a resourceVersion. */
  patch(resource: Resource, object: ApiObject, change: object) {
    return Effect.tap(this.write({ verb: "patch", resource, uid: object.metadata.uid }, Effect.suspend(() =>
      this.#shared.client.patch(resource, ...namespaceAndName(object), change, "strategic"))),
    (patched) => Effect.sync(() => this.#noteWrite(resource, patched)))
  }

  /** Slow start: batches of 1, 2, 4, … until one fails, so that doomed creations do not flood the API server. */
  #createAll(creations: ReadonlyArray<Creation>): Effect.Effect<Omit<Outcome, "deleted">> {
    return Effect.gen({ self: this }, function*() {
      let done = 0
      let failure: ApiError | undefined
      for (let from = 0, size = limits.slowStartInitialBatch; from < creations.length && failure === undefined;) {
        const batch = creations.slice(from, from + size)
        this.#record({ type: "sync.batchStarted", size: batch.length }, this.#state)
        const errors = yield* Effect.all(batch.map((one) => this.#create(one)), { concurrency: "unbounded" })
        for (const error of errors) {
          if (error === undefined) done++
          else failure ??= error
        }
        from += batch.length
        size = batch.length * 2
      }
      // Stop expecting skipped and failed creations. One with an unknown outcome may still be observed.
      for (let i = done; i < creations.length; i++) this.#shared.expectations?.creationObserved(this.key)
      return failure === undefined ? { created: done } : { created: done, failure }
    })
  }

  /** NamespaceTerminating is not a failure: a terminating namespace needs no new objects. */
  #create({ mayExist = false, object, resource }: Creation): Effect.Effect<ApiError | undefined> {
    return Effect.match(this.write({ verb: "create", resource },
      Effect.suspend(() => this.#shared.client.create(resource, object))), {
      onSuccess: (created): ApiError | undefined => {
        this.#noteWrite(resource, created)
        return undefined
      },
      onFailure: (error): ApiError | undefined =>
        isTerminating(error) || (mayExist && error._tag === "AlreadyExists") ? undefined : error
    })
  }

  /** Creates an object outside the plan, without expectations. */
  make<K extends Resource>(resource: K, object: GivenObjects[K]): Effect.Effect<Objects[K], ApiError> {
    return Effect.tap(this.write({ verb: "create", resource },
      Effect.suspend(() => this.#shared.client.create(resource, object))),
    (created) => Effect.sync(() => this.#noteWrite(resource, created)))
  }

  /** Deletes an object outside the plan, without expectations. It may be gone already. */
  remove(resource: Resource, object: ApiObject): Effect.Effect<void, ApiError> {
    this.acts()
    return Effect.catchTag(this.write({ verb: "delete", resource, uid: object.metadata.uid },
      this.#shared.client.delete(resource, ...namespaceAndName(object))), "NotFound", () => Effect.void)
  }

  /** Like `report`, for a sync that performs its own writes. */
  reportActing(status: object): Effect.Effect<void, ApiError> {
    this.acts()
    return this.report(status)
  }

  /** Updates the status. After a failure, reads the live object and retries, at most `retries` times. */
  report(
    status: object, on: Objects[R] = this.object, retries = limits.statusUpdateRetries
  ): Effect.Effect<void, ApiError> {
    const { client } = this.#shared
    const { uid } = on.metadata
    const written = this.write({ verb: "update", resource: this.resource, subresource: "status", uid },
      client.updateStatus(this.resource, { ...on, status } as Objects[R]),
      this.#state === "acting" ? ["acting", "acting"] : ["reported", "retrying"])
    return Effect.matchEffect(written, {
      onSuccess: (response) => Effect.sync(() => this.#noteWrite(this.resource, response)),
      onFailure: (error) => retries === 0 ? Effect.fail(error)
        : Effect.flatMap(client.get(this.resource, ...namespaceAndName(on)), (live) =>
          live.metadata.uid === uid ? this.report(status, live, retries - 1) : Effect.fail(error))
    })
  }

  /** Updates the status once, conditional on the resourceVersion of `on`. Returns the updated object. */
  put(status: object, on: Objects[R] = this.object): Effect.Effect<Objects[R], ApiError> {
    return Effect.tap(
      this.write({ verb: "update", resource: this.resource, subresource: "status", uid: on.metadata.uid },
        this.#shared.client.updateStatus(this.resource, { ...on, status } as Objects[R])),
      (response) => Effect.sync(() => this.#noteWrite(this.resource, response)))
  }

  #noteWrite(resource: Resource, { metadata: { resourceVersion } }: ApiObject): void {
    this.#shared.noteWrite(this.key, this.object.metadata.uid, resource, Number(resourceVersion))
  }

  #record(event: EventOf<"sync">, state: State): void {
    this.#state = state
    this.#shared.journal.wrote("controller.sync", this.#entity, event, state)
  }
}

/** Sync error: a deleted object still exists. */
export class StillThere {
  readonly _tag = "StillThere"
  readonly what: string
  constructor(what: string) {
    this.what = what
  }
}
/** Sync error: a prerequisite is missing, so the key is retried. */
export class NotYet {
  readonly _tag = "NotYet"
  readonly what: string
  constructor(what: string) {
    this.what = what
  }
}
/** Sync error: the live owner has another UID or is terminating. */
export class MayNotAdopt { readonly _tag = "MayNotAdopt" }

/** The namespace is "" for cluster-scoped objects. */
const namespaceAndName = (
  { metadata: { name, namespace = "" } }: ApiObject
): readonly [namespace: string, name: string] => [namespace, name]
const isGone = (error: ApiError): boolean => error._tag === "NotFound"
const isTerminating = (error: ApiError): boolean => hasCause(error, "NamespaceTerminating")
