/** One client's connection: its requests, each in its own fiber, and its watches. Spec: model/api-server.ts. */
import { Effect } from "effect"
import type { Authorization } from "#impl/api-server/authorization.ts"
import { keyFor } from "#impl/api-server/codec.ts"
import { type Incoming, type ServerContext, statusFrame, storageFor } from "#impl/api-server/context.ts"
import { evict } from "#impl/api-server/eviction.ts"
import { get, list } from "#impl/api-server/reads.ts"
import type { Served } from "#impl/api-server/registry/strategy.ts"
import { remove, removeCollection } from "#impl/api-server/removals.ts"
import { rescale } from "#impl/api-server/scale.ts"
import { ApiFailed, deleted, noSuchPath, shuttingDown, success } from "#impl/api-server/status.ts"
import type { Written } from "#impl/api-server/storage.ts"
import type { CloseReason, ServerWatch } from "#impl/api-server/watch.ts"
import { type Client, watch } from "#impl/api-server/watches.ts"
import { Webhooks } from "#impl/api-server/webhooks.ts"
import { bind, create, patch, update } from "#impl/api-server/writes.ts"
import type { StateOf } from "#impl/journal.ts"
import type { ClientFrame, Preconditions, Request, ServerFrame } from "#impl/ports/api.ts"
import type { Connection } from "#impl/ports.ts"
import type { charts } from "#model/api-server.ts"
import type { EventOf } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { spaced } from "#model/objects/string-interning.ts"
import { type Scale, scaleOf } from "#model/objects/scale.ts"

type State = StateOf<(typeof charts)["api-server.write"]>
type Mutation = Extract<Request, { readonly verb: "update" | "patch" | "delete" }>
type Mutated = Effect.Effect<Written<ApiObject | Scale>, ApiFailed>

/** Webhooks get these objects with their types, which a client may leave out. */
export const actionTypes = {
  binding: { apiVersion: "v1", kind: "Binding" },
  eviction: { apiVersion: "policy/v1", kind: "Eviction" },
  token: { apiVersion: "authentication.k8s.io/v1", kind: "TokenRequest" }
}

export class Session implements Client {
  readonly connection: Connection
  readonly #context: ServerContext
  readonly #name: string
  readonly #watches = new Map<number, ServerWatch>()
  /** The watches that are being opened and have not been cancelled. */
  readonly #openingWatches = new Set<number>()
  readonly #closed: (session: Session) => void
  /** Undefined if every request is allowed. */
  readonly #authorization: Authorization | undefined

  constructor(
    context: ServerContext, connection: Connection, name: string, closed: (session: Session) => void,
    authorization?: Authorization
  ) {
    this.#context = context
    this.connection = connection
    this.#name = name
    this.#closed = closed
    this.#authorization = authorization
    connection.handle({
      frame: (frame: ClientFrame) => {
        if (frame.type === "cancel") this.#cancelled(frame.id)
        else this.#requested({
          id: frame.id, entity: `${this.#name}/${frame.id}`, agent: frame.userAgent, request: frame.request,
          sender: frame.sender, deadline_ms: context.process.monotonic_ms() + requestTimeout_ms, warnings: []
        })
      },
      closed: () => {
        this.closeWatches("connection")
        this.#openingWatches.clear()
        this.#closed(this)
      }
    })
  }

  isOpening(id: number): boolean {
    return this.#openingWatches.has(id) && this.connection.isOpen
  }
  opened(id: number, watchOfId: ServerWatch): void {
    this.#openingWatches.delete(id)
    this.#watches.set(id, watchOfId)
  }
  ended(id: number): void {
    this.#watches.delete(id)
  }

  closeWatches(reason: CloseReason): void {
    for (const one of this.#watches.values()) this.#close(one, reason)
  }

  #close(one: ServerWatch, reason: CloseReason): void {
    one.close(this.#context.cachers[one.options.selection.resource].cache.revision, reason)
  }

  #cancelled(id: number): void {
    this.#openingWatches.delete(id)
    const one = this.#watches.get(id)
    if (one !== undefined) this.#close(one, "cancelled")
  }

  #send(frame: ServerFrame, { request, warnings = [] }: Incoming): void {
    const sent = warnings.length === 0 ? frame : { ...frame, warnings: [...new Set(warnings)] }
    this.connection.send(sent, spaced(request.verb, request.resource))
  }

  #requested(incoming: Incoming): void {
    const { id, request } = incoming
    const { gate, process } = this.#context
    if (gate.isClosed) return this.#send(statusFrame(id, new ApiFailed({ status: shuttingDown })), incoming)
    const isCounted = request.verb !== "watch"
    if (isCounted) gate.entered()
    const routed = this.#authorization?.guard(incoming, (allowed) => this.#route(allowed)) ?? this.#route(incoming)
    const handling = Effect.match(routed, {
      onSuccess: (frame) => {
        if (frame !== undefined) this.#send(frame, incoming)
      },
      onFailure: (failure) => {
        this.#openingWatches.delete(id)
        this.#send(statusFrame(id, failure), incoming)
      }
    })
    process.fork(isCounted ? Effect.ensuring(handling, Effect.sync(() => gate.left())) : handling)
  }

  #route(incoming: Incoming): Effect.Effect<ServerFrame | undefined, ApiFailed> {
    const { catalogue } = this.#context
    const respond = (): Effect.Effect<ServerFrame | undefined, ApiFailed> => {
      incoming.warnings?.push(...catalogue.warningsFor(incoming.request))
      return this.#respond(incoming)
    }
    const opened = catalogue.open(incoming.request, incoming.deadline_ms)
    return opened === undefined ? respond() : Effect.flatMap(opened, respond)
  }

  #respond(incoming: Incoming): Effect.Effect<ServerFrame | undefined, ApiFailed> {
    const { request } = incoming
    const isRead = request.verb === "get" || request.verb === "list" || request.verb === "watch"
    if (isRead) return this.#handle(this.#context, incoming)
    const warn = (text: string): void => void incoming.warnings?.push(text)
    const context = { ...this.#context, storage: storageFor(this.#context, incoming), warn,
      rbac: this.#authorization?.policy }
    const webhooks = Webhooks.of(context, incoming)
    if (webhooks === undefined) return this.#handle(context, incoming)
    if (request.verb === "create" && "subresource" in request) {
      const object = { ...request.object, ...actionTypes[request.subresource] } as unknown as ApiObject
      return Effect.andThen(webhooks.check({ object, old: undefined }), () => this.#handle(context, incoming))
    }
    return this.#handle({ ...context, webhooks }, incoming)
  }

  #handle(context: ServerContext, incoming: Incoming): Effect.Effect<ServerFrame | undefined, ApiFailed> {
    const { deadline_ms, id, request } = incoming
    switch (request.verb) {
      case "get": {
        const paths = request.subresource === "scale" ? context.catalogue.of(request.resource).scale : undefined
        if (request.subresource === "scale" && paths === undefined) {
          return Effect.fail(new ApiFailed({ status: noSuchPath }))
        }
        return get(context, incoming as Incoming<typeof request>).pipe(Effect.map((object) =>
          ({ type: "object", id, code: 200, object: paths === undefined ? object : scaleOf(object, paths) })))
      }
      case "list":
        return list(context, incoming as Incoming<typeof request>).pipe(Effect.map(({ items, revision }) =>
          ({ type: "list", id, resourceVersion: String(revision), items })))
      case "watch":
        this.#openingWatches.add(id)
        return watch(context, this, incoming as Incoming<typeof request>).pipe(Effect.map(() => {
          this.#openingWatches.delete(id)
          return undefined
        }))
      case "create":
        if ("subresource" in request) {
          if (request.subresource === "token") return Effect.succeed({ type: "status", id, status: success(201) })
          const made = request.subresource === "binding" ? bind(context, request, deadline_ms)
            : evict(context, request, deadline_ms)
          return (made as Effect.Effect<unknown, ApiFailed>).pipe(
            Effect.map(() => ({ type: "status", id, status: success(201) })))
        }
        return create(context, request, deadline_ms).pipe(Effect.map((written) => objectFrame(id, written)))
      case "deletecollection":
        return removeCollection(context, incoming as Incoming<typeof request>).pipe(Effect.map(({ items, revision }) =>
          ({ type: "list", id, resourceVersion: String(revision), items })))
      case "delete":
        return this.#mutateAndRecord(context, incoming as Incoming<typeof request>).pipe(
          Effect.map((written) => removalFrame(id, context.catalogue.of(request.resource), written)))
      default:
        return this.#mutateAndRecord(context, incoming as Incoming<typeof request>).pipe(Effect.map((written) =>
          objectFrame(id, written)))
    }
  }

  #mutate(context: ServerContext, { deadline_ms, request }: Incoming<Mutation>): Mutated {
    if (request.verb !== "delete" && request.subresource === "scale") return rescale(context, request, deadline_ms)
    if (request.verb === "update") return update(context, request, deadline_ms)
    return request.verb === "patch" ? patch(context, request, deadline_ms)
      : remove(context, request, deadline_ms)
  }

  /** Records a deletion, or a write with a precondition, in the journal. Lease updates appear only as kv.* events. */
  #mutateAndRecord(context: ServerContext, incoming: Incoming<Mutation>): Mutated {
    const { agent, entity, request } = incoming
    if (request.dryRun === true) return this.#mutate(context, incoming)
    const { expected, uid } = conditionsOf(request)
    if (request.verb !== "delete" && (request.resource === "leases" || expected === 0)) {
      return this.#mutate(context, incoming)
    }
    const { name, namespace, resource, verb } = request
    const grace = request.verb === "delete" ? request.gracePeriodSeconds : undefined
    const wrote = (event: EventOf<"write">, state: State): void =>
      this.#context.journal.wrote("api-server.write", entity, event, state)
    return Effect.suspend(() => {
      wrote({
        type: "write.requested", agent, verb, resource, key: keyFor(resource, namespace, name), expected, uid,
        ...(grace === undefined ? {} : { grace })
      }, "requested")
      return this.#mutate(context, incoming).pipe(
        Effect.tap(({ object, outcome, revision }) => Effect.sync(() =>
          wrote({ type: "write.done", uid: object.metadata.uid, revision, removed: outcome === "removed" }, "done"))),
        Effect.tapError(({ status }) => Effect.sync(() => status.code === 504
          ? wrote({ type: "write.outcomeUnknown" }, "unknown")
          : wrote({ type: "write.refused", code: status.code, reason: status.reason ?? "" }, "refused")))
      )
    })
  }
}

const objectFrame = (id: number, { object, outcome }: Written<ApiObject | Scale>): ServerFrame =>
  ({ type: "object", id, code: outcome === "created" ? 201 : 200, object })

/** A removal returns a Status, except for kinds whose strategy returns the object. */
const removalFrame = (id: number, { resource, strategy }: Served, written: Written<ApiObject | Scale>): ServerFrame => {
  const { name, uid } = written.object.metadata
  return written.outcome !== "removed" || strategy.returnsDeleted ? objectFrame(id, written)
    : { type: "status", id, status: deleted(resource, name, uid) }
}

export const conditionsOf = (request: Mutation): { readonly expected: number; readonly uid: string } => {
  const given = request.verb === "update" ? request.object.metadata
    : request.verb === "delete" ? request.preconditions ?? {}
    : (request.patch as { readonly metadata?: Preconditions }).metadata ?? {}
  return { expected: Number(given?.resourceVersion ?? "0"), uid: given?.uid ?? "" }
}
