/**
 * Handles delete and deletecollection. Spec: model/api-server.ts, charts api-server.write and api-server.object.
 *
 * Source: apiserver registry/generic/registry/store.go Delete, DeleteCollection; registry/rest/delete.go.
 * Deviates: DeleteCollection deletes each listed object with a UID precondition. Kubernetes deletes by name, so it can
 * also delete an object that was re-created after the list. (row collection-deletion)
 */
import { Effect } from "effect"
import { keyFor } from "#impl/api-server/codec.ts"
import type { Incoming, ServerContext } from "#impl/api-server/context.ts"
import { list } from "#impl/api-server/reads.ts"
import { ApiFailed, conflict, invalidKind, methodNotAllowed, notFound } from "#impl/api-server/status.ts"
import type { Decide, Decision } from "#impl/api-server/storage.ts"
import { releaseAllocations, type Result } from "#impl/api-server/writes.ts"
import type { Preconditions, Request } from "#impl/ports/api.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { notSupported } from "#model/objects/causes.ts"
import type { Status } from "#model/objects/status.ts"

type Delete = Extract<Request, { readonly verb: "delete" }>
type DeleteCollection = Extract<Request, { readonly verb: "deletecollection" }>

const refuse = (status: Status): Decision => ({ type: "refuse", status })
const fail = (status: Status): Effect.Effect<never, ApiFailed> => Effect.fail(new ApiFailed({ status }))

const policies = ["Background", "Foreground", "Orphan"]

/** Checks a deletion's preconditions, with the messages that Kubernetes uses for deletions. */
export const checkDeletePreconditions = (
  context: ServerContext, resource: Resource, existing: ApiObject, expected: Preconditions
): Status | undefined => {
  const rejection = context.parts.checkPreconditions(resource, existing, expected)
  if (rejection === undefined) return undefined
  const { name, resourceVersion, uid } = existing.metadata
  const isUidMismatch = (expected.uid ?? "") !== "" && expected.uid !== uid
  if (resource === "namespaces") {
    const [field, expectedValue, found] = isUidMismatch ? ["UID", expected.uid, uid]
      : ["ResourceVersion", expected.resourceVersion, resourceVersion]
    return conflict(resource, name,
      `Precondition failed: ${field} in precondition: ${expectedValue}, ${field} in object meta: ${found}`)
  }
  const { group, kind } = context.catalogue.of(resource).kind
  return conflict(kind, name, isUidMismatch
    ? `the UID in the precondition (${expected.uid}) does not match the UID in record (${uid}). The object might have `
      + "been deleted and then recreated"
    : `the ResourceVersion in the precondition (${expected.resourceVersion}) does not match the ResourceVersion in `
      + `record (${resourceVersion}). The object might have been modified`, group)
}

/**
 * Marks the object, removes it, or does both in two writes. A server that crashes between them leaves an object with
 * grace period 0, which the next DELETE removes.
 */
export const remove = (context: ServerContext, request: Delete, deadline_ms: number): Result => {
  const { dryRun = false, gracePeriodSeconds, name, namespace, preconditions = {}, propagationPolicy, resource } =
    request
  if (propagationPolicy !== undefined && !policies.includes(propagationPolicy)) {
    return fail(invalidKind("DeleteOptions", "meta.k8s.io", "",
      [notSupported("propagationPolicy", propagationPolicy, [...policies, "nil"])]))
  }
  let uid: string | undefined
  let removeNext = false
  const decide: Decide = (existing) => {
    if (existing === undefined) return refuse(notFound(resource, name))
    const rejection = checkDeletePreconditions(context, resource, existing, uid === undefined ? preconditions : { uid })
    if (rejection !== undefined) return refuse(rejection)
    const decision = context.parts.decideDeletion(existing, gracePeriodSeconds, Math.floor(context.process.wall_ms()),
      propagationPolicy)
    removeNext = decision.type === "mark" && decision.thenRemove
    if (decision.type === "remove") return { type: "remove" }
    return decision.type === "pending" ? { type: "keep" } : { type: "write", object: decision.object }
  }
  return Effect.gen(function* () {
    yield* context.admission.remove(resource, name)
    if (context.webhooks !== undefined) {
      const stored = yield* context.storage.get(resource, namespace, name, deadline_ms)
      yield* context.webhooks.check({ object: undefined, old: yield* context.webhooks.inRequestVersion(stored) })
    }
    const suggestion = context.cachers[resource].cache.get(keyFor(resource, namespace, name))
    const marked = yield* context.storage.change(resource, namespace, name, suggestion, decide, deadline_ms, dryRun)
    if (marked.outcome !== "written" || !removeNext || dryRun) return marked
    uid = marked.object.metadata.uid
    // If another request removed the object first, the deletion still succeeds.
    return yield* context.storage.change(resource, namespace, name, marked.object, decide, deadline_ms).pipe(
      Effect.catchTag("ApiFailed", (failure) =>
        failure.status.code === 404 || failure.status.code === 409
          ? Effect.succeed({ ...marked, outcome: "removed" as const }) : Effect.fail(failure)))
  }).pipe(releaseAllocations(context, deadline_ms, dryRun))
}

/** Returns the listed objects. It skips an object that another request deleted first. */
export const removeCollection = (
  context: ServerContext, { agent, deadline_ms, entity, id, request }: Incoming<DeleteCollection>
): Effect.Effect<{ readonly items: ReadonlyArray<ApiObject>; readonly revision: number }, ApiFailed> => {
  const { fieldSelector, labelSelector, namespace, resource, verb: _verb, ...options } = request
  if (resource === "namespaces") return fail(methodNotAllowed)
  return Effect.gen(function* () {
    const found = yield* list(context, { agent, deadline_ms, entity, id, request: {
      ...request.apiVersion && { apiVersion: request.apiVersion },
      verb: "list", resource, ...(namespace === undefined ? {} : { namespace }),
      ...(fieldSelector === undefined ? {} : { fieldSelector }),
      ...(labelSelector === undefined ? {} : { labelSelector })
    } })
    for (const { metadata } of found.items) {
      const { name, uid } = metadata
      const one: Delete = { ...options, verb: "delete", resource, namespace: metadata.namespace ?? "", name,
        preconditions: { ...options.preconditions, uid } }
      yield* remove(context, one, deadline_ms).pipe(Effect.catchTag("ApiFailed", (failure) =>
        failure.status.code === 404 || failure.status.code === 409 ? Effect.void : Effect.fail(failure)))
    }
    return found
  })
}
