/**
 * Translates between a client's requests and the writes that a user's change sees.
 * Deviates: A patch that the change has altered is sent as an update of the cached version, so it can conflict.
 * (row changed-patches)
 */
import { Effect } from "effect"
import { patchObject } from "#impl/api-server/patch.ts"
import type { Mutate } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { Mutation } from "#impl/client/recorder.ts"
import type { Write } from "#model/change.ts"
import { type ApiObject, apiVersionOf, isResource, kinds, type Resource, resourceOfKind } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"

type Cached = (resource: Resource, key: string) => ApiObject | undefined

/** Undefined for a request that a change does not see: one for an Event, a subresource or an uncached object. */
export const writeOf = (request: Mutation, cached: Cached): Write | undefined => {
  const { resource } = request
  const subresource = "subresource" in request ? request.subresource : undefined
  if (!isResource(resource) || (subresource ?? "status") !== "status") return undefined
  if (request.verb === "deletecollection") return undefined
  const kind = kinds[resource]
  const typed = (object: object): ApiObject => ({ apiVersion: apiVersionOf(kind), kind: kind.kind, ...object }) as never
  if (request.verb === "create") return { verb: "create", target: typed(request.object) }
  const { name, namespace } = request
  const target = cached(resource, namespace === "" ? name : `${namespace}/${name}`)
  if (target === undefined) return undefined
  if (request.verb === "update") return { verb: "update", target, object: typed(request.object) }
  if (request.verb === "delete") {
    const { gracePeriodSeconds, preconditions, propagationPolicy } = request
    return {
      verb: "delete",
      target,
      ...(gracePeriodSeconds === 0 && { isForced: true }),
      ...(preconditions && { preconditions }),
      ...(propagationPolicy && { propagationPolicy })
    }
  }
  const patched = request.type === "apply" ? undefined : patchObject(kind, target, request.patch, request.type)
  return patched?.type === "patched" ? { verb: "update", target, object: patched.object } : undefined
}

export const resourceOf = ({ target }: Write): Resource => resourceOfKind(target.apiVersion, target.kind)!

const statusOf = (object: ApiObject): unknown => ("status" in object ? object.status : undefined)

/** A change of the status and of another part takes two requests. */
const update = Effect.fnUntraced(function* (write: Write & { readonly verb: "update" }, mutate: Mutate) {
  const { object, target } = write
  const { name, namespace = "" } = target.metadata
  const request = { verb: "update", resource: resourceOf(write), namespace, name } as const
  const changesRest = !equal({ ...target, status: undefined }, { ...object, status: undefined })
  const updated = changesRest ? ((yield* mutate({ ...request, object })) as ApiObject) : object
  if (equal(statusOf(target), statusOf(object))) return changesRest ? updated : target
  return yield* mutate({ ...request, subresource: "status", object: { ...updated, status: statusOf(object) } as never })
})

/** Returns the object in the last response. The scheduler makes its bindings itself. */
export const send = (write: Write, mutate: Mutate): Effect.Effect<ApiObject | undefined, ApiError> => {
  const { name, namespace = "" } = write.target.metadata
  const resource = resourceOf(write)
  if (write.verb === "update") return update(write, mutate) as never
  if (write.verb !== "delete") return mutate({ verb: "create", resource, namespace, object: write.target }) as never
  const { isForced = false, preconditions, propagationPolicy } = write
  const options = {
    ...(isForced && { gracePeriodSeconds: 0 }),
    ...(preconditions && { preconditions }),
    ...(propagationPolicy && { propagationPolicy })
  }
  const deletion = mutate({ verb: "delete", resource, namespace, name, ...options } as Mutation)
  return Effect.catchTag(deletion, "NotFound", () => Effect.succeed(undefined)) as never
}

/** The response that the component gets for a write which was not sent. Any cache has its revision already. */
export const responseWithout = ({ target, verb }: Write): ApiObject =>
  verb === "create"
    ? ({ ...target, metadata: { ...target.metadata, uid: "", resourceVersion: "0" } } as ApiObject)
    : target
