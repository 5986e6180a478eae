/**
 * controller/custom/requests: the cache and the client of a user's controller. Objects are copied in both directions,
 * because the simulator's processes share them and user code may change them.
 */
import { type ApiError as Failure, messageOf, reasonOf } from "#impl/client/errors.ts"
import type { Informer } from "#impl/informer.ts"
import type { PatchType, Preconditions, PropagationPolicy, Request } from "#impl/ports/api.ts"
import type { Objects, Resource } from "#model/kinds.ts"
import type { OpenObject } from "#model/kinds/catalogue.ts"
import { selects } from "#model/objects/label-selector.ts"
import type { ObjectMeta, OwnerReference } from "#model/objects/metadata.ts"

/** Identifies an object. An object's `metadata` is a key. */
export interface Key {
  readonly namespace?: string | undefined
  readonly name: string
}
export interface ListOptions {
  readonly namespace?: string | undefined
  readonly labels?: Readonly<Record<string, string>>
}
export interface DeleteOptions {
  readonly preconditions?: Preconditions
  readonly propagationPolicy?: PropagationPolicy
  readonly gracePeriodSeconds?: number
}

/** Reads the informer caches of the resources in `for`, `owns` and `watches`, which may be stale. It returns copies. */
export interface Cache {
  get<R extends Resource>(resource: R, key: Key): Objects[R] | undefined
  get<O = OpenObject>(resource: string, key: Key): O | undefined
  list<R extends Resource>(resource: R, options?: ListOptions): Array<Objects[R]>
  list<O = OpenObject>(resource: string, options?: ListOptions): Array<O>
}

/** The result of a generator function that makes requests. `yield*` runs it. */
export type Requests<Result = void> = Generator<unknown, Result, unknown>
type Stored = { readonly metadata: ObjectMeta }

/**
 * Each method sends one request to the API server, and throws an ApiError if it fails. A patch is a merge patch unless
 * its `type` is "json", "strategic" or "apply". A server-side apply takes over conflicting fields.
 */
export interface Client {
  get<R extends Resource>(resource: R, key: Key): Requests<Objects[R]>
  get<O = OpenObject>(resource: string, key: Key): Requests<O>
  list<R extends Resource>(resource: R, options?: ListOptions): Requests<Array<Objects[R]>>
  list<O = OpenObject>(resource: string, options?: ListOptions): Requests<Array<O>>
  create<O extends object>(resource: string, object: O): Requests<O & Stored>
  update<O extends { readonly metadata: Key }>(resource: string, object: O): Requests<O & Stored>
  updateStatus<O extends { readonly metadata: Key }>(resource: string, object: O): Requests<O & Stored>
  patch<O = OpenObject>(resource: string, key: Key, patch: object, type?: PatchType): Requests<O>
  patchStatus<O = OpenObject>(resource: string, key: Key, patch: object, type?: PatchType): Requests<O>
  delete(resource: string, key: Key, options?: DeleteOptions): Requests
  /** Deletes the pod if its PodDisruptionBudget allows it. */
  evict(pod: Key, options?: DeleteOptions): Requests
  /** The pod's `uid`, if it has one, is a precondition. */
  bind(pod: Key & { readonly uid?: string }, node: string): Requests
}

/** A failed request. If `reconcile` does not catch it, the key is retried after a back-off. */
export class ApiError extends Error {
  override readonly name = "ApiError"
  /** The Status reason; "unknown" if the request may have taken effect; "unreachable" if it was not sent. */
  readonly reason: string

  constructor(reason: string, message: string) {
    super(message)
    this.reason = reason
  }
}
export const apiErrorOf = (failure: Failure): ApiError => new ApiError(reasonOf(failure), messageOf(failure))

/** The owner reference that makes `owner` the controller of another object. */
export const controllerReference = (
  { apiVersion, kind, metadata: { name, uid } }: Pick<OpenObject, "apiVersion" | "kind" | "metadata">
): OwnerReference => ({ apiVersion, kind, name, uid, controller: true, blockOwnerDeletion: true })

/** Drops undefined fields too, as the encoding of a request does. */
export const copied = <A>(value: A): A => value === undefined ? value : JSON.parse(JSON.stringify(value))

export const textOfKey = ({ name, namespace }: Key): string => {
  if (typeof name !== "string") throw new TypeError(`a key must be { namespace, name }, found the name ${name}`)
  return namespace ? `${namespace}/${name}` : name
}
export const keyOfText = (text: string): Key => {
  const slash = text.indexOf("/")
  return slash < 0 ? { name: text } : { namespace: text.slice(0, slash), name: text.slice(slash + 1) }
}

export const cacheOf = (informers: ReadonlyMap<string, Informer<OpenObject>>): Cache => {
  const informerOf = (resource: string): Informer<OpenObject> => {
    const informer = informers.get(resource)
    if (informer !== undefined) return informer
    throw new TypeError(`the cache has no "${resource}": name the resource in "owns" or "watches", or use the client`)
  }
  return {
    get: (resource: string, key: Key) => copied(informerOf(resource).get(textOfKey(key))),
    list: (resource: string, { labels = {}, namespace }: ListOptions = {}) =>
      copied([...informerOf(resource).values()].filter(({ metadata }) =>
        (!namespace || metadata.namespace === namespace) && selects({ matchLabels: labels }, metadata.labels ?? {})))
  } as Cache
}

type Unary = Exclude<Request, { readonly verb: "watch" }>

/** What the client's generators yield. */
export class Call {
  readonly request: Unary

  constructor(request: Unary) {
    this.request = request
  }
}

/** With a user, a request counts as external, so a write to a part that a component owns is no violation. */
const user = { name: "system:admin", groups: ["system:masters"] }

const target = ({ name, namespace }: Key): Key => {
  textOfKey({ name })
  return { namespace: namespace ?? "", name }
}

/** The client of one reconcile. `unsent` holds the calls that `yield*` has not run. */
export const clientOf = (manager: string, unsent: Set<Call>): Client => {
  function* run(call: Call): Requests<unknown> {
    unsent.delete(call)
    const response = copied(yield call)
    return call.request.verb === "list" ? (response as { readonly items: unknown }).items
      : call.request.verb === "delete" ? undefined : response
  }
  const send = (verb: Unary["verb"], resource: string, fields: object): Requests<unknown> => {
    if (typeof resource !== "string") throw new TypeError(`the first argument of ${verb} must be a resource's name`)
    const call = new Call(copied({ ...fields, verb, resource, user }) as Unary)
    unsent.add(call)
    return run(call)
  }
  const update = (subresource?: string) => (resource: string, object: OpenObject) =>
    send("update", resource, { subresource, ...target(object.metadata), object })
  const patch = (subresource?: string) => (resource: string, key: Key, given: object, type?: PatchType) => {
    if (typeof given !== "object" || given === null) throw new TypeError(`a patch must be an object, found ${given}`)
    return send("patch", resource, { subresource, ...target(key), patch: given, type,
      ...type === "apply" ? { fieldManager: manager, force: true } : {} })
  }
  return {
    get: (resource: string, key: Key) => send("get", resource, target(key)),
    list: (resource: string, { labels = {}, namespace }: ListOptions = {}) => send("list", resource, {
      namespace: namespace || undefined,
      labelSelector: Object.entries(labels).map(([key, value]) => `${key}=${value}`).join() || undefined }),
    create: (resource: string, object: Partial<OpenObject>) =>
      send("create", resource, { namespace: object.metadata?.namespace ?? "", object }),
    update: update(), updateStatus: update("status"), patch: patch(), patchStatus: patch("status"),
    delete: (resource: string, key: Key, options?: DeleteOptions) =>
      send("delete", resource, { ...options, ...target(key) }),
    evict: (pod: Key, deleteOptions?: DeleteOptions) => send("create", "pods", { subresource: "eviction",
      ...target(pod), object: { apiVersion: "policy/v1", kind: "Eviction", metadata: target(pod), deleteOptions } }),
    bind: (pod: Key & { readonly uid?: string }, name: string) => send("create", "pods", { subresource: "binding",
      ...target(pod), object: { apiVersion: "v1", kind: "Binding", metadata: { ...target(pod), uid: pod.uid },
        target: { kind: "Node", name } } })
  } as Client
}
