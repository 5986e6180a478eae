/**
 * The scale subresource. Spec: model/api-server.ts, chart api-server.write.
 *
 * A write to the Scale becomes an update of the object, under the object's rules. A patch is applied to the current
 * Scale, and retried on conflict.
 * Source: registry/apps/deployment/storage/storage.go ScaleREST and scaleUpdatedObjectInfo, v1.36.
 */
import { Effect } from "effect"
import { applyConfiguration } from "#impl/api-server/apply/apply.ts"
import { withEntries } from "#impl/api-server/apply/entries.ts"
import { entriesAfterScaling, managedScaleOf } from "#impl/api-server/apply/scale.ts"
import { isTracked, recordUpdate } from "#impl/api-server/apply/updates.ts"
import { bodyOf } from "#impl/api-server/body.ts"
import type { ServerContext } from "#impl/api-server/context.ts"
import { patchObject } from "#impl/api-server/patch.ts"
import { checkNamespace } from "#impl/api-server/registry.ts"
import type { Served } from "#impl/api-server/registry/strategy.ts"
import { ApiFailed, badRequest, conflict, invalidKind, noSuchPath, notFound } from "#impl/api-server/status.ts"
import type { Written } from "#impl/api-server/storage.ts"
import { change, warnAll, writerOf } from "#impl/api-server/writes.ts"
import type { Request } from "#impl/ports/api.ts"
import type { ApiObject } from "#model/kinds.ts"
import { type GivenScale, type Scale, scaledTo, scaleKind, scaleOf, validateScale } from "#model/objects/scale.ts"
import { isStatus, type Status } from "#model/objects/status.ts"

export type Rescaling = Extract<Request, { readonly verb: "update" | "patch"; readonly subresource?: "scale" }>

const fail = (status: Status): Effect.Effect<never, ApiFailed> => Effect.fail(new ApiFailed({ status }))

const checkScale = (served: Served, existing: ApiObject, scale: GivenScale): Status | undefined => {
  const { name, namespace = "", uid } = existing.metadata
  const { name: givenName = "", uid: expectedUid = "" } = scale.metadata ?? {}
  const mismatch = checkNamespace(served, namespace, scale)
  if (mismatch !== undefined) return mismatch
  if (givenName !== name) {
    return badRequest(`the name of the object (${givenName}) does not match the name on the URL (${name})`)
  }
  const causes = validateScale({ ...scale, metadata: { ...scale.metadata, namespace } })
  if (causes.length > 0) return invalidKind(scaleKind.kind, scaleKind.group, name, causes)
  return expectedUid === "" || expectedUid === uid ? undefined : conflict(`${served.resource}/scale`, name,
    `Precondition failed: UID in precondition: ${expectedUid}, UID in object meta: ${uid}`)
}

/** Returns the Scale after the write. */
export const rescale = (
  context: ServerContext, request: Rescaling, deadline_ms: number
): Effect.Effect<Written<Scale>, ApiFailed> => {
  const { dryRun = false, fieldValidation, name, namespace, resource } = request
  const served = context.catalogue.of(resource)
  const paths = served.scale
  if (paths === undefined) return fail(noSuchPath)
  const body = request.verb === "update" ? bodyOf<GivenScale>(scaleKind, request.object, fieldValidation) : undefined
  if (body?.type === "refused") return fail(body.status)
  warnAll(context, body?.warnings)
  const requestedScale = (scale: Scale): GivenScale | Status => {
    if (request.verb === "update") return body!.object
    const result = request.type === "apply"
      ? applyConfiguration<GivenScale>(writerOf(context, scaleKind, request), scale, request.patch, !!request.force)
      : patchObject<GivenScale>(scaleKind, scale, request.patch, request.type, fieldValidation)
    if (result.type === "refused") return result.status
    warnAll(context, result.warnings)
    return result.object
  }
  const target = { resource, namespace, name, part: undefined, isScale: true, dryRun, deadline_ms }
  const written = change(context, target, (existing) => {
    if (existing === undefined) return notFound(`${resource}/scale`, name)
    const tracks = isTracked(request.fieldManager, existing)
    const before = tracks ? managedScaleOf(existing, paths) : scaleOf(existing, paths)
    const scale = requestedScale(before)
    if (isStatus(scale)) return scale
    // A Scale without a resourceVersion is written unconditionally, also where the object itself cannot be.
    const resourceVersion = scale.metadata?.resourceVersion || existing.metadata.resourceVersion
    const refusal = checkScale(served, existing, scale)
    if (refusal !== undefined) return refusal
    const scaled = scaledTo(existing, { ...scale, metadata: { resourceVersion } }, paths)
    if (!tracks) return scaled
    // Go omits 0 replicas, so an update to 0 leaves them without an owner.
    const encoded = scale.spec?.replicas ? scale : { ...scale, spec: {} }
    const after = request.verb === "patch" && request.type === "apply" ? scale
      : recordUpdate(writerOf(context, scaleKind, request), before, encoded)
    return withEntries(scaled, entriesAfterScaling(existing, after, paths))
  })
  return Effect.map(written, ({ object, ...rest }) => ({ ...rest, object: scaleOf(object, paths) }))
}
