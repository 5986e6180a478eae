/** Sends a design's requests with the client of the controller framework, and classifies the responses. */
import { ApiError, type Client, type Requests } from "#impl/controller/custom/requests.ts"
import type { Preconditions, PropagationPolicy } from "#impl/ports/api.ts"
import type { ChartRequest, ChartResponse } from "#model/composition/chart-step.ts"
import { isCustomKind, type Parts, type Stored } from "#model/composition/requests.ts"
import { builtInKind, type OpenObject } from "#model/kinds/catalogue.ts"
import { equal } from "#model/objects/equality.ts"
import { resourceOf } from "#harness/model-check/explore/composition/reads.ts"
import type { Needs } from "#harness/modes/model-check/simulation/needs.ts"
import {
  apiMetadataOf,
  apiObjectOf,
  apiResourceOf,
  asDesigned,
  asNew,
  isOfScope,
  type UidOf
} from "#harness/modes/model-check/simulation/objects.ts"

export type SentRequest = ChartRequest & {
  readonly isForced?: boolean
  readonly propagationPolicy?: PropagationPolicy
}

export type Response =
  | ChartResponse
  /** Admission or the validation of a change has refused it. */
  | { readonly type: "refused"; readonly message: string }
  /** A fault kept the request from being answered. */
  | { readonly type: "failed"; readonly message: string }
  /** The new object is invalid, which is a mistake in the design. */
  | { readonly type: "invalid"; readonly message: string }

export interface Sender {
  readonly client: Client
  readonly needs: Needs
  readonly uidOf: UidOf
  /** False until the objects of the first state exist. */
  readonly hasBegun: boolean
}

type Of<Type extends SentRequest["type"]> = Extract<SentRequest, { readonly type: Type }>

const refusals = ["AlreadyExists", "Conflict", "NotFound", "TooManyRequests"]
const rejections = ["BadRequest", "Forbidden", "Invalid", "MethodNotAllowed"]

/** With the subresource, a write of the status leaves the generation alone, but needs a request of its own. */
const hasStatusSubresource = (
  needs: Needs,
  resource: string,
  status: object | undefined,
  writesBoth: boolean
): boolean => {
  if (!isCustomKind(resource)) return builtInKind(resource)!.subresources.includes("status")
  if (status !== undefined && "observedGeneration" in status && needs.has("atomic", resource)) {
    needs.require("status", resource)
  }
  if (writesBoth && !needs.has("status", resource)) needs.require("atomic", resource)
  return needs.hasStatusSubresource(resource)
}

function* create(sender: Sender, resource: string, { target }: Of<"create">): Requests<OpenObject> {
  const { client, hasBegun, needs, uidOf } = sender
  const { status = {} } = target as Parts
  // The API server gives these kinds their first status.
  const isGiven = !["Pod", "PodDisruptionBudget"].includes(target.kind) && Object.keys(status).length > 0
  const isSeparate = hasStatusSubresource(needs, resource, status, isGiven && hasBegun)
  const created = yield* client.create(apiResourceOf(resource), asNew(apiObjectOf(target, uidOf)))
  if (!isSeparate || !isGiven || target.kind === "Node") return created
  return yield* client.patchStatus(apiResourceOf(resource), created.metadata, { status })
}

function* update({ client, needs, uidOf }: Sender, resource: string, request: Of<"update">): Requests<OpenObject> {
  const { object, target } = request
  const name = apiResourceOf(resource)
  const changesStatus = !equal((object as Parts).status, (target as Parts).status)
  const changesRest = !equal({ ...object, status: {} }, { ...target, status: {} })
  const isSeparate = hasStatusSubresource(needs, resource, (object as Parts).status, changesStatus && changesRest)
  // A constant has no version.
  const read = "resourceVersion" in target.metadata ? (target as OpenObject) : yield* client.get(name, target.metadata)
  const { creationTimestamp, resourceVersion, uid } = read.metadata
  const given = apiObjectOf(object, uidOf)
  const body = { ...given, metadata: { ...given.metadata, creationTimestamp, resourceVersion, uid } }
  if (!isSeparate || !changesStatus) return yield* client.update(name, body)
  const { metadata } = changesRest ? yield* client.update(name, body) : body
  return yield* client.updateStatus(name, { ...body, metadata })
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

function* patch({ client, needs, uidOf }: Sender, resource: string, request: Of<"patch">): Requests<OpenObject> {
  const { parts: given, target } = request
  const name = apiResourceOf(resource)
  const { resourceVersion, uid: givenUid, ...metadata } = apiMetadataOf(given.metadata ?? {}, uidOf) as Preconditions
  // A constant has its name as its uid.
  const uid = givenUid === target.metadata.name ? uidOf(target.kind, givenUid) : givenUid
  const preconditions = { ...(resourceVersion && { resourceVersion }), ...(uid && { uid }) }
  const { metadata: _, status, ...others } = given
  const writesRest = Object.keys({ ...metadata, ...others }).length > 0
  const rest = { ...others, metadata: { ...metadata, ...preconditions } }
  if (status === undefined || !hasStatusSubresource(needs, resource, status, writesRest)) {
    return yield* client.patch(
      name,
      target.metadata,
      operationsFor(target, { ...rest, ...(status && { status }) }),
      "json"
    )
  }
  if (writesRest) yield* client.patch(name, target.metadata, operationsFor(target, rest), "json")
  const parts = { metadata: writesRest ? {} : preconditions, status }
  if (!equal((target as Parts).status, {})) {
    return yield* client.patchStatus(name, target.metadata, operationsFor(target, parts), "json")
  }
  // The API server stores no status for a custom object until the first write of it.
  const fields = Object.entries(status).map(([field, value]: [string, unknown]) => [field, value ?? null])
  return yield* client.patchStatus(name, target.metadata, { ...parts, status: Object.fromEntries(fields) })
}

function* remove({ client }: Sender, resource: string, request: Of<"delete" | "evict">): Requests {
  const { isForced, propagationPolicy = "Background", target, type } = request
  const options = { preconditions: (request.preconditions ?? {}) as Preconditions }
  if (type === "evict") return yield* client.evict(target.metadata, options)
  const grace = isForced === true ? { gracePeriodSeconds: 0 } : {}
  yield* client.delete(apiResourceOf(resource), target.metadata, {
    ...options,
    ...grace,
    propagationPolicy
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
      return { type: "accepted", object: designed(yield* create(sender, resource, request)) }
    case "update":
      return { type: "accepted", object: designed(yield* update(sender, resource, request)) }
    case "patch":
      return { type: "accepted", object: designed(yield* patch(sender, resource, request)) }
    case "bind":
      yield* client.bind(request.target.metadata, request.node)
      break
    case "delete":
    case "evict":
      yield* remove(sender, resource, request)
  }
  return { type: "accepted" }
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
    const isRefused = reason === "Forbidden" || (reason === "Invalid" && request.type !== "create")
    return { type: isRefused ? "refused" : "invalid", message }
  }
}
