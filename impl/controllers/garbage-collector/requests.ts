/**
 * garbage-collector/requests: the collector's API requests for one object, addressed by identity.
 * Source: pkg/controller/garbagecollector/operations.go, patch.go, v1.36.
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { Services } from "#impl/controller.ts"
import type { Mapper } from "#impl/controller/discovery.ts"
import type { Sync } from "#impl/controller/sync.ts"
import type { Identity } from "#impl/controllers/garbage-collector/graph.ts"
import type { PatchType, PropagationPolicy } from "#impl/ports/api.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { isCustom } from "#model/kinds/catalogue.ts"
import { releaseBackoff_ms, releaseTries_max } from "#model/limits/controllers/garbage-collector.ts"
import { equal } from "#model/objects/equality.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"

/** Retryable error: the kind is unknown, but may be registered later. */
export class UnknownKind {
  readonly _tag = "UnknownKind"
}
/** Permanent error: a cluster-scoped object references a namespaced owner, which can never be resolved. */
export class NeverResolved {
  readonly _tag = "NeverResolved"
}
export type Failure = ApiError | UnknownKind | NeverResolved

type Get = (on: Services, resource: Resource, namespace: string, name: string) => Effect.Effect<ApiObject, ApiError>
export interface Parts {
  /** A consistent read from the API server, never from a cache. */
  readonly get: Get
}
export const defaultParts: Parts = {
  get: ({ client }, resource, namespace, name) => client.get(resource, namespace, name)
}

/** Performs a write and records it in the journal. */
export type Writing = Pick<Sync<Resource>, "write">

export class Requests {
  readonly #client: Client["Service"]
  readonly #get: (...args: [resource: Resource, namespace: string, name: string]) => Effect.Effect<ApiObject, ApiError>
  readonly #mapper: Mapper

  constructor(on: Services, { get }: Parts, mapper: Mapper) {
    this.#mapper = mapper
    this.#client = on.client
    this.#get = (...args) => get(on, ...args)
  }

  /** Reads the live object. Returns undefined if it does not exist or has another UID. */
  live(identity: Identity): Effect.Effect<ApiObject | undefined, Failure> {
    const mapping = this.#mapper.of(identity)
    if (mapping === undefined) return Effect.fail(new UnknownKind())
    const { name, namespace, uid } = identity
    if (mapping.namespaced && namespace === "") return Effect.fail(new NeverResolved())
    return this.#get(mapping.resource, mapping.namespaced ? namespace : "", name).pipe(
      Effect.map((object) => object.metadata.uid === uid ? object : undefined),
      Effect.catchTag("NotFound", () => Effect.succeed(undefined)))
  }

  /** Deletes the object. After a conflict, retries only if its UID and owner references are unchanged. */
  delete(writer: Writing, { metadata }: ApiObject, identity: Identity, propagationPolicy: PropagationPolicy) {
    const { resource } = this.#mapper.of(identity)!
    const { name, namespace = "", ownerReferences, resourceVersion, uid } = metadata
    const remove = (preconditions: { readonly uid: string; readonly resourceVersion?: string }) =>
      writer.write({ verb: "delete", resource, uid },
        this.#client.delete(resource, namespace, name, { preconditions, propagationPolicy }))
    return Effect.catchTag(remove({ uid, resourceVersion }), "Conflict", (conflict) =>
      Effect.flatMap(this.#client.get(resource, namespace, name), (current) =>
        current.metadata.uid === uid && equal(current.metadata.ownerReferences, ownerReferences)
          ? remove({ uid }) : Effect.fail(conflict)))
  }

  /** Removes the references to these owner UIDs, if present. */
  detach(writer: Writing, identity: Identity, owners: ReadonlyArray<string>): Effect.Effect<void, ApiError> {
    const ownerReferences = owners.map((uid) => ({ $patch: "delete", uid }))
    return this.#patchOwners(writer, identity, ownerReferences, (all) => all.filter(({ uid }) => !owners.includes(uid)))
  }

  /** Sets blockOwnerDeletion to false on the object's blocking owner references. */
  unblock(writer: Writing, identity: Identity, owners: ReadonlyArray<OwnerReference>): Effect.Effect<void, ApiError> {
    const ownerReferences = owners.filter(({ blockOwnerDeletion }) => blockOwnerDeletion === true)
      .map((owner) => ({ ...owner, blockOwnerDeletion: false }))
    return this.#patchOwners(writer, identity, ownerReferences, (all) =>
      all.map((owner) => owner.blockOwnerDeletion === true ? { ...owner, blockOwnerDeletion: false } : owner))
  }

  /** A custom resource takes no strategic merge patch, so its references are read, edited and written conditionally. */
  #patchOwners(
    writer: Writing, identity: Identity, ownerReferences: ReadonlyArray<object>,
    edit: (all: ReadonlyArray<OwnerReference>) => ReadonlyArray<OwnerReference>
  ): Effect.Effect<void, ApiError> {
    const { name, namespace, uid } = identity
    const { resource } = this.#mapper.of(identity)!
    if (!isCustom(resource)) return this.#patch(writer, identity, { uid, ownerReferences }, "strategic")
    return Effect.flatMap(this.#client.get(resource, namespace, name), ({ metadata }) => metadata.uid !== uid
      ? Effect.void : this.#patch(writer, identity,
        { resourceVersion: metadata.resourceVersion, ownerReferences: edit(metadata.ownerReferences ?? []) }, "merge"))
  }

  /** Removes the finalizer, retrying on conflicts. Succeeds if the object is already gone. */
  release(writer: Writing, identity: Identity, finalizer: string): Effect.Effect<void, Failure> {
    return Effect.gen({ self: this }, function*() {
      for (let tries = 1, wait_ms = releaseBackoff_ms; ; tries++, wait_ms *= 5) {
        const owner = yield* this.live(identity)
        const { finalizers = [], resourceVersion } = owner?.metadata ?? {}
        if (!finalizers.includes(finalizer)) return
        const others = finalizers.filter((one) => one !== finalizer)
        const result = yield* Effect.result(
          this.#patch(writer, identity, { resourceVersion, finalizers: others }, "merge"))
        if (result._tag === "Success" || result.failure._tag === "NotFound") return
        if (result.failure._tag !== "Conflict" || tries >= releaseTries_max) return yield* Effect.fail(result.failure)
        yield* Effect.sleep(wait_ms)
      }
    })
  }

  #patch(writer: Writing, identity: Identity, metadata: object, type: PatchType): Effect.Effect<void, ApiError> {
    const { name, namespace, uid } = identity
    const { resource } = this.#mapper.of(identity)!
    return Effect.asVoid(writer.write({ verb: "patch", resource, uid },
      this.#client.patch(resource, namespace, name, { metadata }, type)))
  }
}
