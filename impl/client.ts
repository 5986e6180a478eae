/**
 * client: makes requests to the API server as client-go does. Spec: model/client.ts.
 *
 * Deviates: The client abandons a request without a timeout after 60 s; client-go leaves that to the server. The
 * journal has only mutating requests, without Lease renewals and dry runs, and the gets and lists of a sync.
 * (row outage-timing)
 * Deviates: A read whose connection is lost fails at once, and its caller retries. client-go itself retries it after
 * 1 s, up to ten times. A retry after Retry-After does not wait for the client's rate limiter again.
 * (row outage-timing)
 */
import { Context, Effect, Layer } from "effect"
import { type ApiError, OutcomeUnknown, errorFromStatus, Unreachable } from "#impl/client/errors.ts"
import {
  isJournalled, isServerTimeout, kindOf, liveReadRecorder, type Mutation, type Recorder, recorderOf
} from "#impl/client/recorder.ts"
import { type CallResult, Transport, unsent, type WatchMail } from "#impl/client/transport.ts"
import { Journal } from "#impl/journal.ts"
import type {
  FieldSelector, FieldValidation, LabelSelector, PatchType, Preconditions, PropagationPolicy, Request, WatchFrameEvent
} from "#impl/ports/api.ts"
import { Network, Process } from "#impl/ports.ts"
import { clientRetries_max } from "#model/limits/client.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import type { ApiObject, GivenObject, GivenObjects, Objects, Resource } from "#model/kinds.ts"
import type { Binding, GivenContainer } from "#model/objects/pod.ts"
import type { Scale } from "#model/objects/scale.ts"
import { CurrentSync } from "#impl/client/current-sync.ts"
import type { SyncFacts } from "#model/events/client.ts"

export interface ListResult<O> {
  readonly resourceVersion: string
  readonly items: ReadonlyArray<O>
}
export interface ListOptions {
  readonly namespace?: string
  readonly fieldSelector?: FieldSelector
  readonly labelSelector?: LabelSelector
  readonly resourceVersion?: string
  readonly resourceVersionMatch?: "Exact" | "NotOlderThan"
}
export interface WatchOptions {
  readonly namespace?: string
  readonly fieldSelector?: FieldSelector
  readonly labelSelector?: LabelSelector
  readonly resourceVersion?: string
  readonly resourceVersionMatch?: "NotOlderThan"
  readonly sendInitialEvents?: boolean
  readonly allowWatchBookmarks?: boolean
  readonly timeoutSeconds?: number
}
export interface DeleteOptions {
  readonly gracePeriodSeconds?: number
  readonly preconditions?: Preconditions
  readonly propagationPolicy?: PropagationPolicy
}
export interface BodyOptions {
  readonly fieldValidation?: FieldValidation
  /** Receives each warning of the response. */
  readonly onWarning?: (text: string) => void
}
export interface WatchStream {
  /** The next event, or "closed" once the server has ended the stream or the connection is lost. */
  readonly next: Effect.Effect<WatchFrameEvent | "closed">
  readonly cancel: () => void
}

/**
 * One multiplexed connection per process to the load balancer, redialled when it breaks. A request without a response
 * fails with OutcomeUnknown after `requestTimeout_ms` (or `timeout_ms`). As in client-go, 429 and 5xx responses with
 * Retry-After are retried here; nothing else is.
 */
export class Client extends Context.Service<Client, {
  readonly get: <R extends Resource>(
    resource: R, namespace: string, name: string,
    options?: { readonly resourceVersion?: string; readonly timeout_ms?: number }
  ) => Effect.Effect<Objects[R], ApiError>
  readonly list: <R extends Resource>(
    resource: R, options?: ListOptions
  ) => Effect.Effect<ListResult<Objects[R]>, ApiError>
  readonly watch: (resource: Resource, options: WatchOptions) => Effect.Effect<WatchStream, ApiError>
  readonly create: <R extends Resource>(
    resource: R, object: GivenObjects[R], options?: { readonly timeout_ms?: number } & BodyOptions
  ) => Effect.Effect<Objects[R], ApiError>
  readonly bind: (binding: Binding) => Effect.Effect<void, ApiError>
  /** Evicts a pod. If a PodDisruptionBudget forbids it, fails with TooManyRequests and the cause DisruptionBudget. */
  readonly evict: (namespace: string, name: string) => Effect.Effect<void, ApiError>
  /** Patches the scale subresource, as `kubectl scale` does, so concurrent changes to other fields are preserved. */
  readonly scale: (
    resource: "deployments" | "replicasets" | "statefulsets", namespace: string, name: string, replicas: number
  ) => Effect.Effect<void, ApiError>
  readonly getScale: (resource: Resource, namespace: string, name: string) => Effect.Effect<Scale, ApiError>
  /** Conditional on the Scale's resourceVersion. */
  readonly updateScale: (resource: Resource, scale: Scale) => Effect.Effect<Scale, ApiError>
  /** Conditional on object.metadata.resourceVersion where that is given. */
  readonly update: <R extends Resource>(
    resource: R, object: GivenObjects[R], options?: { readonly timeout_ms?: number }
  ) => Effect.Effect<Objects[R], ApiError>
  readonly updateStatus: <R extends Resource>(
    resource: R, object: GivenObjects[R]) => Effect.Effect<Objects[R], ApiError>
  /** `type` defaults to a merge patch. */
  readonly patch: <R extends Resource>(
    resource: R, namespace: string, name: string, patch: object, type?: PatchType, options?: BodyOptions
  ) => Effect.Effect<Objects[R], ApiError>
  readonly patchStatus: <R extends Resource>(
    resource: R, namespace: string, name: string, patch: object, type?: PatchType
  ) => Effect.Effect<Objects[R], ApiError>
  /** Adds an ephemeral container to a running pod. */
  readonly debug: (namespace: string, name: string, container: GivenContainer) => Effect.Effect<void, ApiError>
  /** Succeeds when the object is removed or marked for deletion. Fails with NotFound if it does not exist. */
  readonly delete: (
    resource: Resource, namespace: string, name: string, options?: DeleteOptions
  ) => Effect.Effect<void, ApiError>
  /** Removes all matching objects, or marks them for deletion. */
  readonly deleteCollection: (
    resource: Resource, options: DeleteOptions & { readonly namespace: string }
  ) => Effect.Effect<void, ApiError>
  /** Writes the namespace's spec.finalizers through the finalize subresource. */
  readonly finalize: (namespace: Objects["namespaces"]) => Effect.Effect<Objects["namespaces"], ApiError>
  /** Sends any request but a watch. Returns the object or the list of the response, if it has one. */
  readonly send: (request: Exclude<Request, { readonly verb: "watch" }>) => Effect.Effect<unknown, ApiError>
  /** Closes the connection so that the next request may reach a healthier server. In-flight requests fail. */
  readonly disconnect: () => void
}>()("impl/Client") {}

/** The Retry-After of a 429 or 5xx response; client-go rest/with_retry.go checkWait. */
const retryAfter_s = (response: CallResult): number | undefined =>
  response.type === "status" && (response.status.code === 429 || response.status.code >= 500)
    ? response.status.details?.retryAfterSeconds : undefined

/** Created once: an Error costs more than a failed request, and during an outage every request fails. */
const unreachable = Effect.fail(new Unreachable({ address: "api-server" }))
const unknown = {
  timeout: Effect.fail(new OutcomeUnknown({ reason: "timeout" })),
  "connection lost": Effect.fail(new OutcomeUnknown({ reason: "connection lost" }))
}

const fail = (response: CallResult, isMutation: boolean): Effect.Effect<never, ApiError> => {
  if (response.type === "status") {
    return isMutation && isServerTimeout(response) ? unknown.timeout : Effect.fail(errorFromStatus(response.status))
  }
  if (response.type === "unknown") return unknown[response.reason]
  if (response.type === "unsent") return unreachable
  return Effect.die(new Error(`client: an answer of type ${response.type} does not fit its request`))
}

export type Mutate = (
  request: Mutation, timeout_ms?: number, onWarning?: BodyOptions["onWarning"]
) => Effect.Effect<ApiObject | Scale | undefined, ApiError>
/** Returns the function that takes the place of the one which sends a client's writes. */
export type Intercept = (mutate: Mutate) => Mutate
/** The point at which a user's change alters the writes of a process. */
export const Interception = Context.Reference<Intercept>("impl/Interception", { defaultValue: () => (send) => send })

/** Sends a process's requests, retries them on Retry-After, journals them and maps responses to results. */
class Requests {
  readonly #transport: Transport
  readonly #journal: Journal["Service"]
  readonly #process: Process["Service"]
  #nextId = 1
  readonly mutate: Mutate

  constructor(transport: Transport, journal: Journal["Service"], process: Process["Service"], intercept: Intercept) {
    this.mutate = intercept((request, timeout_ms, onWarning) => this.#mutate(request, timeout_ms, onWarning))
    this.#transport = transport
    this.#journal = journal
    this.#process = process
  }

  /**
   * All attempts must start within `timeout_ms`, and the last one has `timeout_ms` again for its response. All calls
   * share one generator function, because V8 gives each its own hidden class, which lives until the next full garbage
   * collection.
   */
  static readonly #call = Effect.fnUntraced(function*(
    self: Requests, id: number, request: Request, timeout_ms: number
  ) {
    const kind = kindOf(request)
    const recorder = self.#recorderOf(id, request, timeout_ms, yield* CurrentSync)
    const options = { timeout_ms, onSent: recorder?.sent }
    const deadline_ms = self.#process.monotonic_ms() + timeout_ms
    for (let retries = 0; ; retries++) {
      const response = yield* self.#transport.call(id, request, kind, options)
      const wait_s = retryAfter_s(response)
      if (wait_s === undefined || retries >= clientRetries_max || response.type !== "status") {
        recorder?.ended?.(response)
        return response
      }
      recorder?.postponed?.(response.status.code, wait_s)
      const timeoutRemaining_ms = deadline_ms - self.#process.monotonic_ms()
      yield* Effect.sleep(Math.max(0, Math.min(wait_s * 1000, timeoutRemaining_ms)))
      if (wait_s * 1000 >= timeoutRemaining_ms) {
        recorder?.ended?.(unsent)
        return unsent
      }
    }
  })

  #recorderOf(id: number, request: Request, timeout_ms: number, sync?: SyncFacts): Partial<Recorder> | undefined {
    const { verb } = request
    if (verb === "watch") return undefined
    if (verb === "get" || verb === "list") {
      return sync && liveReadRecorder(this.#journal, this.#entityOf(id), request, sync)
    }
    return isJournalled(request) ? recorderOf(this.#journal, this.#entityOf(id), request, timeout_ms, sync) : undefined
  }

  #entityOf(id: number): string {
    return `${this.#process.incarnation}.${id}`
  }

  read<A extends CallResult["type"]>(request: Request, type: A, timeout_ms = requestTimeout_ms) {
    return Effect.flatMap(Requests.#call(this, this.#nextId++, request, timeout_ms), (response) =>
      response.type === type
      ? Effect.succeed(response as Extract<CallResult, { readonly type: A }>) : fail(response, false))
  }

  #mutate(request: Mutation, timeout_ms = requestTimeout_ms, onWarning?: BodyOptions["onWarning"]): ReturnType<Mutate> {
    return Effect.flatMap(Requests.#call(this, this.#nextId++, request, timeout_ms), (response) => {
      if (response.type === "object" && onWarning !== undefined) response.warnings?.forEach((text) => onWarning(text))
      if (response.type === "object") return Effect.succeed(response.object)
      const isSuccess = response.type === "list" || (response.type === "status" && response.status.status === "Success")
      return isSuccess ? Effect.succeed(undefined) : fail(response, true)
    })
  }

  written<R extends Resource>(
    request: Mutation, timeout_ms?: number, onWarning?: BodyOptions["onWarning"]
  ): Effect.Effect<Objects[R], ApiError> {
    return this.mutate(request, timeout_ms, onWarning) as Effect.Effect<Objects[R], ApiError>
  }

  watch(resource: Resource, options: WatchOptions): Effect.Effect<WatchStream, ApiError> {
    return Effect.suspend(() => {
      const id = this.#nextId++
      const next: Effect.Effect<WatchMail> = this.#transport.openWatch(id).take
      const cancel = (): void => this.#transport.cancelWatch(id)
      const call = Requests.#call(this, id, { verb: "watch", resource, ...options }, requestTimeout_ms)
      return Effect.flatMap(call, (response) => {
        if (response.type === "watching") return Effect.succeed({ next, cancel })
        cancel()
        return fail(response, false)
      })
    })
  }
}

const clientOf = (requests: Requests, disconnect: () => void): Client["Service"] => Client.of({
  get: (resource, namespace, name, options) =>
    Effect.map(
      requests.read({ verb: "get", resource, namespace, name,
        ...(options?.resourceVersion === undefined ? {} : { resourceVersion: options.resourceVersion }) },
      "object", options?.timeout_ms),
      (response) => response.object as never),
  list: (resource, options) =>
    Effect.map(requests.read({ verb: "list", resource, ...options }, "list"), (response) =>
      ({ resourceVersion: response.resourceVersion, items: response.items as never })),
  watch: (resource, options) => requests.watch(resource, options),
  create: (resource, object, options) =>
    requests.written({ verb: "create", resource, namespace: object.metadata?.namespace ?? "", object,
      ...options?.fieldValidation && { fieldValidation: options.fieldValidation } },
    options?.timeout_ms, options?.onWarning),
  bind: (binding) => Effect.asVoid(requests.mutate({ verb: "create", resource: "pods", subresource: "binding",
    ...namespaceAndName(binding), object: binding })),
  evict: (namespace, name) => Effect.asVoid(requests.mutate({ verb: "create", resource: "pods", subresource: "eviction",
    namespace, name, object: { apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace } } })),
  scale: (resource, namespace, name, replicas) => Effect.asVoid(requests.mutate({ verb: "patch", resource,
    subresource: "scale", namespace, name, patch: { spec: { replicas } } })),
  getScale: (resource, namespace, name) => Effect.map(
    requests.read({ verb: "get", resource, subresource: "scale", namespace, name }, "object"),
    (response) => response.object as Scale),
  updateScale: (resource, object) => requests.mutate({ verb: "update", resource, subresource: "scale",
    namespace: object.metadata.namespace, name: object.metadata.name, object }) as Effect.Effect<Scale, ApiError>,
  update: (resource, object, options) =>
    requests.written({ verb: "update", resource, ...namespaceAndName(object), object }, options?.timeout_ms),
  updateStatus: (resource, object) =>
    requests.written({ verb: "update", resource, subresource: "status", ...namespaceAndName(object), object }),
  patch: (resource, namespace, name, patch, type, { onWarning, ...options } = {}) => requests.written({ verb: "patch",
    resource, namespace, name, patch, ...(type === undefined ? {} : { type }), ...options }, undefined, onWarning),
  patchStatus: (resource, namespace, name, patch, type) => requests.written({ verb: "patch", resource,
    subresource: "status", namespace, name, patch, ...(type === undefined ? {} : { type }) }),
  debug: (namespace, name, container) => Effect.asVoid(requests.mutate({ verb: "patch", resource: "pods",
    subresource: "ephemeralcontainers", namespace, name, type: "strategic",
    patch: { spec: { ephemeralContainers: [container] } } })),
  delete: (resource, namespace, name, options) =>
    Effect.asVoid(requests.mutate({ verb: "delete", resource, namespace, name, ...options })),
  deleteCollection: (resource, options) =>
    Effect.asVoid(requests.mutate({ verb: "deletecollection", resource, ...options })),
  finalize: (namespace) =>
    requests.written<"namespaces">({
      verb: "update", resource: "namespaces", subresource: "finalize", ...namespaceAndName(namespace), object: namespace
    }),
  send: (request) => request.verb === "get" ? Effect.map(requests.read(request, "object"), ({ object }) => object)
    : request.verb === "list" ? requests.read(request, "list") : requests.mutate(request),
  disconnect
})

/** An override point for planted defects: it replaces each client that the process makes. */
export const ClientOverride = Context.Reference<(client: Client["Service"]) => Client["Service"]>(
  "impl/ClientOverride", { defaultValue: () => (client) => client })

/** The client of the calling process. `userAgent` names the component, e.g. "kubelet". */
export const make = Effect.fnUntraced(function*(userAgent: string) {
  const process = yield* Process
  const transport = new Transport(process, yield* Network, "api-server", userAgent)
  const override = yield* ClientOverride
  const requests = new Requests(transport, yield* Journal, process, yield* Interception)
  return override(clientOf(requests, () => transport.disconnect()))
})

const namespaceAndName = ({ metadata }: GivenObject | Binding): { readonly namespace: string; readonly name: string } =>
  ({ namespace: metadata?.namespace ?? "", name: metadata?.name ?? "" })

export const layer = (userAgent: string): Layer.Layer<Client, never, Process | Network | Journal> =>
  Layer.effect(Client, make(userAgent))
