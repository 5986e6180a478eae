/**
 * Stores objects under etcd's keys. Every write is conditional on the revision that was read. Spec:
 * model/api-server.ts, chart api-server.object.
 *
 * Source: apiserver storage/etcd3/store.go Create, GuaranteedUpdate, conditionalDelete.
 */
import { Effect } from "effect"
import { decode, decodeValue, encode, keyFor, prefixOf, revisionOf, type Stored } from "#impl/api-server/codec.ts"
import type { SuccessResponse, EtcdClient, EtcdFailed } from "#impl/api-server/etcd-client.ts"
import type { Parts } from "#impl/api-server/parts.ts"
import { alreadyExists, ApiFailed, internalError, notFound, outcomeUnknown } from "#impl/api-server/status.ts"
import type { Journal, StateOf } from "#impl/journal.ts"
import type { KeyValue, Operation, Request } from "#impl/ports/etcd.ts"
import type { charts } from "#model/etcd.ts"
import type { EventOf } from "#model/events.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { spaced } from "#model/objects/string-interning.ts"
import type { Status } from "#model/objects/status.ts"

/** What to do with the current object. It is decided synchronously, once per attempt. */
export type Decision =
  | { readonly type: "write"; readonly object: ApiObject }
  /** `last` is the object's final state, if that was never written. */
  | { readonly type: "remove"; readonly last?: ApiObject }
  | { readonly type: "keep" }
  | { readonly type: "refuse"; readonly status: Status }
/** `existing` is undefined when there is no object. */
export type Decide = (existing: ApiObject | undefined) => Decision

export interface Written<O = ApiObject> {
  /** The resulting object. For a removal it is the last state, with the removal's revision. */
  readonly object: O
  readonly revision: number
  readonly outcome: "created" | "written" | "removed" | "kept"
}

type KvEvent = EventOf<"kv">
type State = StateOf<(typeof charts)["etcd.request"]>

const toApiFailure = (failure: EtcdFailed): ApiFailed => new ApiFailed({
  status: failure.effect === "unknown" ? outcomeUnknown(`etcdserver: ${failure.code}`)
    : internalError(`etcdserver: ${failure.code}`)
})

export class Storage {
  readonly #client: EtcdClient
  readonly #journal: Journal["Service"]
  readonly #parts: Parts
  readonly #idPrefix: string
  #operations = { count: 0 }
  #writer: string | undefined
  #request: string | undefined

  constructor(client: EtcdClient, journal: Journal["Service"], parts: Parts, idPrefix: string) {
    this.#client = client
    this.#journal = journal
    this.#parts = parts
    this.#idPrefix = idPrefix
  }

  /** The same storage, whose commits are attributed to this client and its request. */
  writtenBy(writer: string, request?: string): Storage {
    const storage = new Storage(this.#client, this.#journal, this.#parts, this.#idPrefix)
    storage.#operations = this.#operations
    storage.#writer = writer
    storage.#request = request
    return storage
  }

  /** The object at etcd's latest revision. */
  get(resource: Resource, namespace: string, name: string, deadline_ms: number): Effect.Effect<ApiObject, ApiFailed> {
    const key = keyFor(resource, namespace, name)
    return this.#read(key, deadline_ms).pipe(Effect.flatMap((kv) =>
      kv === undefined ? Effect.fail(new ApiFailed({ status: notFound(resource, name) })) : Effect.succeed(decode(kv))))
  }

  /** The same, but returns undefined if the object does not exist. */
  find(
    resource: Stored, namespace: string, name: string, deadline_ms: number
  ): Effect.Effect<ApiObject | undefined, ApiFailed> {
    return Effect.map(this.#read(keyFor(resource, namespace, name), deadline_ms),
      (kv) => kv === undefined ? undefined : decode(kv))
  }

  /** All objects of a resource at etcd's latest revision. */
  list(resource: Resource, deadline_ms: number): Effect.Effect<ReadonlyArray<ApiObject>, ApiFailed> {
    const key = prefixOf(resource)
    return this.#client.request({ type: "range", key, prefix: true }, spaced("range", key), deadline_ms).pipe(
      Effect.mapError(toApiFailure),
      Effect.map((response) => response.type === "range" ? response.kvs.map(decode) : []))
  }

  /** A dry run only checks that the name is free. */
  create(
    resource: Resource, object: ApiObject, deadline_ms: number, dryRun = false
  ): Effect.Effect<Written, ApiFailed> {
    const { namespace, name } = object.metadata
    const key = keyFor(resource, namespace, name)
    if (dryRun) {
      return this.#read(key, deadline_ms).pipe(Effect.flatMap((found) => found === undefined
        ? Effect.succeed({ object, revision: 0, outcome: "created" } satisfies Written)
        : Effect.fail(new ApiFailed({ status: alreadyExists(resource, name) }))))
    }
    return this.#put(key, 0, object, deadline_ms).pipe(Effect.flatMap((result) =>
      result.type === "done" ? Effect.succeed(result.written)
        : Effect.fail(new ApiFailed({ status: alreadyExists(resource, name) }))))
  }

  /**
   * Reads, decides and writes conditionally, and retries on conflict (GuaranteedUpdate). `suggestion` is a cached
   * version that saves the read. A rejection or a no-op that was decided on it is decided again on etcd's version.
   */
  change(
    resource: Stored, namespace: string, name: string, suggestion: ApiObject | undefined, decide: Decide,
    deadline_ms: number, dryRun = false
  ): Effect.Effect<Written, ApiFailed> {
    return Storage.#change(this, keyFor(resource, namespace, name), suggestion, decide, deadline_ms, dryRun)
  }
  /** One shared generator function, as in client.ts. */
  static readonly #change = Effect.fnUntraced(function*(
    self: Storage, key: string, suggestion: ApiObject | undefined, decide: Decide, deadline_ms: number, dryRun: boolean
  ) {
    let existing = suggestion
    let isCurrent = false
    while (true) {
      if (existing === undefined && !isCurrent) {
        const kv = yield* self.#read(key, deadline_ms)
        existing = kv === undefined ? undefined : decode(kv)
        isCurrent = true
      }
      const decision = decide(existing)
      const isNoOp = decision.type === "keep"
        || (decision.type === "write" && existing !== undefined && self.#parts.isUnchanged(existing, decision.object))
      if (decision.type === "refuse" || isNoOp) {
        if (!isCurrent) {
          existing = undefined
          continue
        }
        if (decision.type === "refuse") return yield* new ApiFailed({ status: decision.status })
        return { object: existing!, revision: revisionOf(existing!), outcome: "kept" } satisfies Written
      }
      if (dryRun) return dryRunResult(existing, decision)
      const result: Attempt = decision.type === "write"
        ? yield* self.#put(key, existing === undefined ? 0 : revisionOf(existing), decision.object, deadline_ms)
        : yield* self.#remove(key, existing!, decision.last ?? existing!, deadline_ms)
      if (result.type === "done") return result.written
      existing = result.current
      isCurrent = true
    }
  })

  #read(key: string, deadline_ms: number): Effect.Effect<KeyValue | undefined, ApiFailed> {
    return Effect.suspend(() => {
      const id = this.#nextId()
      this.#wrote(id, { type: "kv.invoked", id, kind: "get", key, linearizable: true }, "pending")
      return this.#send(id, { type: "range", key }, spaced("range", key), deadline_ms, (response) => {
        const kv = response.type === "range" ? response.kvs[0] : undefined
        this.#returned(id, "ok", response.revision, kv?.modRevision ?? 0)
        return kv
      })
    })
  }

  #put(key: string, expected: number, object: ApiObject, deadline_ms: number): Effect.Effect<Attempt, ApiFailed> {
    const value = encode(object)
    return this.#txn(key, expected, "put", { type: "put", key, value },
      `${object.metadata.uid}#${object.metadata.generation}`, deadline_ms, (revision) => ({
        object: decodeValue(value, revision), revision, outcome: expected === 0 ? "created" : "written"
      }))
  }

  #remove(key: string, existing: ApiObject, last: ApiObject, deadline_ms: number): Effect.Effect<Attempt, ApiFailed> {
    return this.#txn(key, revisionOf(existing), "delete", { type: "delete", key }, undefined, deadline_ms,
      (revision) => ({
        object: { ...last, metadata: { ...last.metadata, resourceVersion: String(revision) } } as ApiObject,
        revision, outcome: "removed"
      }))
  }

  #txn(
    key: string, expected: number, kind: "put" | "delete", operation: Operation, value: string | undefined,
    deadline_ms: number, done: (revision: number) => Written
  ): Effect.Effect<Attempt, ApiFailed> {
    return Effect.suspend(() => {
      const id = this.#nextId()
      this.#wrote(id, value === undefined ? { type: "kv.invoked", id, kind, key, expected, linearizable: true }
        : { type: "kv.invoked", id, kind, key, expected, linearizable: true, value }, "pending")
      return this.#send(id, {
        type: "txn", compare: this.#parts.compareRevision(key, expected), success: [operation],
        failure: [{ type: "range", key }], writer: this.#writer, request: this.#request
      }, spaced("txn", key), deadline_ms, (response) => this.#attempted(id, kind, response, done))
    })
  }

  #send<A>(
    id: string, request: Request, kind: string, deadline_ms: number, onResponse: (response: SuccessResponse) => A
  ): Effect.Effect<A, ApiFailed> {
    return Effect.matchEffect(this.#client.request(request, kind, deadline_ms), {
      onSuccess: (response) => Effect.succeed(onResponse(response)),
      onFailure: (failure) => {
        // A request without effect is recorded as unknown too, because it reveals nothing about the key.
        this.#wrote(id, { type: "kv.returned", id, outcome: "unknown", revision: 0 }, "unknown")
        return Effect.fail(toApiFailure(failure))
      }
    })
  }

  #attempted(id: string, kind: "put" | "delete", response: SuccessResponse, done: (revision: number) =>
    Written): Attempt {
    if (response.type === "txn" && response.succeeded) {
      this.#returned(id, "ok", response.revision, kind === "put" ? response.revision : 0)
      return { type: "done", written: done(response.revision) }
    }
    const found = response.type === "txn" ? response.results[0] : undefined
    const kv = found?.type === "range" ? found.kvs[0] : undefined
    this.#returned(id, "failed", response.revision, kv?.modRevision ?? 0)
    return { type: "changed", current: kv === undefined ? undefined : decode(kv) }
  }

  #nextId(): string {
    return `${this.#idPrefix}.${++this.#operations.count}`
  }
  #returned(id: string, outcome: "ok" | "failed", revision: number, modRevision: number): void {
    this.#wrote(id, { type: "kv.returned", id, outcome, revision, modRevision }, outcome)
  }
  #wrote(id: string, event: KvEvent, state: State): void {
    this.#journal.wrote("etcd.request", id, event, state)
  }
}

/** The response for a change that is not written. */
const dryRunResult = (existing: ApiObject | undefined, decision: Decision): Written => {
  const isWrite = decision.type === "write"
  return {
    object: isWrite ? decision.object : existing!, revision: existing === undefined ? 0 : revisionOf(existing),
    outcome: existing === undefined ? "created" : isWrite ? "written" : "removed"
  }
}

type Attempt =
  | { readonly type: "done"; readonly written: Written }
  /** Another request wrote in between. `current` is the object now. */
  | { readonly type: "changed"; readonly current: ApiObject | undefined }
