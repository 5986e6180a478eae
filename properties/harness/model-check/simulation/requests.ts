/** Sends a design's requests with the client of the controller framework, and classifies the responses. */
import { ApiError, type Client, type Requests } from "#impl/controller/custom/requests.ts"
import type { Preconditions } from "#impl/ports/api.ts"
import type { ChartRequest, ChartResponse } from "#model/composition/chart-step.ts"
import { isCustomKind, type Parts, type Stored } from "#model/composition/requests.ts"
import { builtInKind, type OpenObject } from "#model/kinds/catalogue.ts"
import { equal } from "#model/objects/equality.ts"
import { resourceOf } from "#properties/harness/engine/search/composition/reads.ts"
import type { Needs } from "#properties/harness/model-check/simulation/needs.ts"
import {
  apiMetadataOf,
  apiObjectOf,
  apiResourceOf,
  asDesigned,
  asNew,
  isOfScope,
  type UidOf
} from "#properties/harness/model-check/simulation/objects.ts"

export type SentRequest = ChartRequest & { readonly isForced?: boolean }

export type Response =
  | ChartResponse
  /** A fault kept the request from being answered. */
  | { readonly type: "failed"; readonly message: string }
  /** The API server does not accept the object, which the search does not validate. */
  | { readonly type: "invalid"; readonly message: string }

export interface Sender {
  readonly client: Client
  readonly needs: Needs
  readonly uidOf: UidOf
  /** True if the committed object of this name is terminating. */
  readonly isTerminating: (target: Stored) => boolean
}

type Of<Type extends SentRequest["type"]> = Extract<SentRequest, { readonly type: Type }>

const refusals = ["AlreadyExists", "Conflict", "NotFound", "TooManyRequests"]
const rejections = ["BadRequest", "Forbidden", "Invalid", "MethodNotAllowed"]

/** With the subresource, a write of the status leaves the generation alone, as an observedGeneration requires. */
const hasStatusSubresource = (needs: Needs, resource: string, { status }: Parts): boolean => {
  if (!isCustomKind(resource)) return builtInKind(resource)!.subresources.includes("status")
  if (status !== undefined && "observedGeneration" in status) needs.require("status", resource)
  return needs.has("status", resource)
}

function* create({ client, needs, uidOf }: Sender, resource: string, { target }: Of<"create">): Requests {
  const { status = {} } = target as Parts
  const isSeparate = hasStatusSubresource(needs, resource, { status })
  const created = yield* client.create(apiResourceOf(resource), asNew(apiObjectOf(target, uidOf)))
  // The API server gives these kinds their first status.
  const isGiven = !["Pod", "PodDisruptionBudget"].includes(target.kind) && Object.keys(status).length > 0
  if (isSeparate && isGiven) yield* client.patchStatus(apiResourceOf(resource), created.metadata, { status })
}

function* update({ client, needs, uidOf }: Sender, resource: string, { object, target }: Of<"update">): Requests {
  const name = apiResourceOf(resource)
  const isSeparate = hasStatusSubresource(needs, resource, object as Parts)
  // A constant has no version.
  const read = "resourceVersion" in target.metadata ? (target as OpenObject) : yield* client.get(name, target.metadata)
  const { resourceVersion, uid } = read.metadata
  const given = apiObjectOf(object, uidOf)
  const body = { ...given, metadata: { ...given.metadata, resourceVersion, uid } }
  const writesStatus = isSeparate && !equal((object as Parts).status, (target as Parts).status)
  const writesRest = !writesStatus || !equal({ ...object, status: {} }, { ...target, status: {} })
  const { metadata } = writesRest ? yield* client.update(name, body) : body
  if (writesStatus) yield* client.updateStatus(name, { ...body, metadata })
}

const pointerTo = (...path: ReadonlyArray<string>): string =>
  path.map((key) => `/${key.replaceAll("~", "~0").replaceAll("/", "~1")}`).join("")

/** A JSON patch replaces a field whole. It can remove only what exists, so it adds the field first. */
const operationsFor = (target: Stored, parts: Parts): ReadonlyArray<object> =>
  Object.entries(parts).flatMap(([part, fields]): ReadonlyArray<object> => {
    if (equal(Reflect.get(target, part) ?? {}, {}) && !isCustomKind(target.kind)) {
      return [{ op: "add", path: pointerTo(part), value: fields }]
    }
    return Object.entries(fields).flatMap(([field, value]: [string, unknown]) => {
      const path = pointerTo(part, field)
      const addition = { op: "add", path, value: value ?? null }
      return value === undefined ? [addition, { op: "remove", path }] : [addition]
    })
  })

function* patch({ client, needs, uidOf }: Sender, resource: string, { parts: given, target }: Of<"patch">): Requests {
  const name = apiResourceOf(resource)
  const parts = { ...given, ...(given.metadata && { metadata: apiMetadataOf(given.metadata, uidOf) }) }
  const { status, ...rest } = parts
  if (status === undefined || !hasStatusSubresource(needs, resource, parts)) {
    return void (yield* client.patch(name, target.metadata, operationsFor(target, parts), "json"))
  }
  if (Object.keys(rest).length > 0) yield* client.patch(name, target.metadata, operationsFor(target, rest), "json")
  // The API server stores no status for a custom object until the first write of it.
  if (!equal((target as Parts).status, {})) {
    yield* client.patchStatus(name, target.metadata, operationsFor(target, { status }), "json")
  } else yield* client.patchStatus(name, target.metadata, { status })
}

function* remove({ client }: Sender, resource: string, request: Of<"delete" | "evict">): Requests {
  const { isForced, target, type } = request
  const options = { preconditions: (request.preconditions ?? {}) as Preconditions }
  if (type === "evict") return yield* client.evict(target.metadata, options)
  const grace = isForced === true ? { gracePeriodSeconds: 0 } : {}
  yield* client.delete(apiResourceOf(resource), target.metadata, {
    ...options,
    ...grace,
    propagationPolicy: "Background"
  })
}

function* perform(sender: Sender, resource: string, request: SentRequest): Requests<ChartResponse> {
  const { client, needs } = sender
  const designed = (object: OpenObject): Stored => asDesigned(object, needs.of("served"))
  switch (request.type) {
    case "get":
      return { type: "got", object: designed(yield* client.get(apiResourceOf(resource), request.target.metadata)) }
    case "list": {
      const objects = (yield* client.list(apiResourceOf(resource))).filter(isOfScope).map(designed)
      return { type: "listed", objects }
    }
    case "create":
      yield* create(sender, resource, request)
      break
    case "update":
      yield* update(sender, resource, request)
      break
    case "patch":
      yield* patch(sender, resource, request)
      break
    case "bind":
      yield* client.bind(request.target.metadata, request.node)
      break
    case "delete":
    case "evict":
      yield* remove(sender, resource, request)
  }
  return { type: "accepted" }
}

/** The search refuses a new finalizer for a terminating object too. */
const addsFinalizer = (request: SentRequest): boolean => {
  if (request.type !== "update" && request.type !== "patch") return false
  const written = request.type === "update" ? request.object : request.parts
  const { finalizers = [] } = (written.metadata ?? {}) as OpenObject["metadata"]
  return finalizers.length > 0
}

export function* send(sender: Sender, request: SentRequest): Requests<Response> {
  const resource = request.type === "list" ? request.of : resourceOf(request.target)
  sender.needs.require("served", resource)
  try {
    return yield* perform(sender, resource, request)
  } catch (error) {
    if (!(error instanceof ApiError)) throw error
    const { message, reason } = error
    if (reason === "NotFound" && request.type === "get") return { type: "got", object: undefined }
    if (reason === "NotFound" && (request.type === "delete" || request.type === "evict")) return { type: "accepted" }
    if (refusals.includes(reason)) return { type: "refused" }
    if (!rejections.includes(reason)) return { type: "failed", message }
    const isLate = addsFinalizer(request) && request.type !== "list" && sender.isTerminating(request.target)
    return isLate ? { type: "refused" } : { type: "invalid", message }
  }
}
