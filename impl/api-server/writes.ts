/**
 * Handles create, bind, update and patch; deletions are in removals.ts. Spec: model/api-server.ts, charts
 * api-server.write and api-server.object.
 *
 * Source: apiserver registry/generic/registry/store.go; endpoints/handlers/{create,update,patch}.go.
 */
import { invalidValue } from "#model/objects/causes.ts"
import { warningsAbout } from "#model/objects/warnings.ts"
import { Effect } from "effect"
import { applyConfiguration } from "#impl/api-server/apply/apply.ts"
import { entriesOf, withEntries, withFinalEntries } from "#impl/api-server/apply/entries.ts"
import { componentManager, isTracked, recordUpdate, type Writer } from "#impl/api-server/apply/updates.ts"
import { withBinding } from "#impl/api-server/binding.ts"
import { bodyOf } from "#impl/api-server/body.ts"
import { keyFor, revisionOf } from "#impl/api-server/codec.ts"
import type { ServerContext } from "#impl/api-server/context.ts"
import { patchObject } from "#impl/api-server/patch.ts"
import { uidMismatch } from "#impl/api-server/preconditions.ts"
import { defaulted, withIdentity, type Part, prepareForCreate, prepareForUpdate, strategyOf, checkNamespace }
  from "#impl/api-server/registry.ts"
import type { Served } from "#impl/api-server/registry/strategy.ts"
import {
  ApiFailed, badRequest, conflict, invalidKind, modified, noStrategicMerge, noSuchPath, notFound, plainError
} from "#impl/api-server/status.ts"
import type { Decide, Decision, Written } from "#impl/api-server/storage.ts"
import { updateWithWebhooks } from "#impl/api-server/webhooks/updates.ts"
import type { Preconditions, Request } from "#impl/ports/api.ts"
import { generateNameAttempts_max } from "#model/limits/api-server.ts"
import { apiVersionOf, type ApiObject, type Kind, type Resource, isKind } from "#model/kinds.ts"
import { isCustom } from "#model/kinds/catalogue.ts"
import type { Binding, Pod } from "#model/objects/pod.ts"
import { isStatus, type Status } from "#model/objects/status.ts"
import { asRead } from "#model/objects/custom-resource-definition.ts"

/** scale.ts handles the scale subresource. */
type RequestOf<V extends Request["verb"]> = Exclude<Extract<Request, { readonly verb: V }>,
{ readonly subresource: "scale" }>
type Create = Extract<Request, { readonly verb: "create" }>
type CreateBinding = Extract<Create, { readonly subresource: "binding" }>
type CreateObject = Exclude<Create, { readonly subresource: string }>
export type Result = Effect.Effect<Written, ApiFailed>

const refuse = (status: Status): Decision => ({ type: "refuse", status })
const fail = (status: Status): Effect.Effect<never, ApiFailed> => Effect.fail(new ApiFailed({ status }))
/** Releases a Service's allocations after it is removed. */
export const releaseAllocations = (context: ServerContext, deadline_ms: number, dryRun: boolean) =>
  (result: Result): Result =>
  Effect.tap(result, (written) => written.outcome === "removed" && isKind(written.object, "Service") && !dryRun
    ? context.services.removed(written, deadline_ms) : Effect.void)
export const warnAll = ({ warn }: ServerContext, warnings: ReadonlyArray<string> = []): void => {
  for (const text of warnings) warn?.(text)
}

interface Authored {
  readonly fieldManager?: string
  readonly subresource?: string
}
export const writerOf = (context: ServerContext, kind: Writer["kind"], request: Authored): Writer => ({
  kind, manager: request.fieldManager ?? componentManager, subresource: request.subresource,
  now_ms: context.process.wall_ms()
})
/** Sets the managedFields of a defaulted object. Admission follows, so what it adds has no owner. */
const managed = (
  context: ServerContext, served: Served, request: Authored, existing: ApiObject | undefined, given: ApiObject
): ApiObject => isTracked(request.fieldManager, existing)
  ? recordUpdate(writerOf(context, served.kind, request), existing, given)
  : given.metadata.managedFields === undefined ? given : withEntries(given, [])

export const create = (context: ServerContext, request: CreateObject, deadline_ms: number): Result => {
  const { fieldValidation, namespace, resource } = request
  const served = context.catalogue.of(resource, request.object)
  const body = bodyOf(served.kind, request.object, fieldValidation)
  if (body.type === "refused") return fail(body.status)
  const mismatch = checkNamespace(served, namespace, body.object)
  if (mismatch !== undefined) return fail(mismatch)
  const given = managed(context, served, request, undefined, defaulted(served, body.object))
  warnAll(context, body.warnings)
  return insert(context, served, request, given, deadline_ms)
}

/** A new object as admission sees it. */
const unstored = ({ metadata: { resourceVersion: _version, ...metadata }, ...object }: ApiObject): ApiObject =>
  ({ ...object, metadata }) as ApiObject

/** Admits and stores a new, defaulted object. Tries another generated name when the first is taken. */
const insert = (
  context: ServerContext, served: Served, request: CreateObject | RequestOf<"patch">, given: ApiObject,
  deadline_ms: number
): Result => {
  const { dryRun = false, namespace, resource } = request
  const { metadata } = given
  const { webhooks } = context
  const isVersioned = (metadata.resourceVersion ?? "") !== "" && !dryRun
  const put = (object: ApiObject): Result => {
    const admitted = context.admission.charge({ resource, object, existing: undefined, deadline_ms, dryRun })
    const stored = context.storage.create(resource, object, deadline_ms, dryRun)
    return admitted === undefined ? stored : Effect.andThen(admitted, stored)
  }
  /** Mutating webhooks get the object before it has a uid or a generated name. */
  const mutate = (object: ApiObject): Effect.Effect<ApiObject, ApiFailed> => {
    const { creationTimestamp: _created, generation: _generation, name, uid: _uid, ...rest } = unstored(object).metadata
    const unnamed = { ...object, metadata: { ...rest, ...metadata.name && { name } } } as ApiObject
    return Effect.flatMap(webhooks!.mutate(unnamed, undefined), (mutated) => {
      const named = withIdentity(served, namespace, mutated, context.process.wall_ms(), context.draws)
      return mutated === unnamed ? Effect.succeed(named) : context.admission.create(resource, named, deadline_ms)
    })
  }
  const attempts_max = (metadata.name ?? "") === "" ? generateNameAttempts_max : 1
  const attempt = (number: number): Result => Effect.suspend(() => {
    const now_ms = context.process.wall_ms()
    const object = withIdentity(served, namespace, given, now_ms, context.draws)
    const store = (candidate: ApiObject): Result => {
      const prepared = prepareForCreate(served, candidate, now_ms)
      if (prepared.type === "refused") return fail(prepared.status)
      warnAll(context, warningsAbout(served.resource, prepared.object))
      const rejection = context.admission.validate(resource, prepared.object, undefined, context.warn)
      if (rejection !== undefined) return fail(rejection)
      // Upstream's storage layer rejects this, so every other error comes first.
      if (isVersioned) return fail(plainError("resourceVersion should not be set on objects to be created"))
      return webhooks === undefined ? put(prepared.object)
        : webhooks.check({ object: unstored(prepared.object), old: undefined }, ["validating"]).pipe(
          Effect.andThen(() => webhooks.inStorageVersion(prepared.object)), Effect.flatMap(put))
    }
    const byPlugins = context.admission.create(resource, context.parts.mutated(object), deadline_ms)
    const mutated = webhooks === undefined ? byPlugins : Effect.flatMap(byPlugins, mutate)
    const created = mutated.pipe(Effect.flatMap((admitted) =>
      isKind(admitted, "Service") ? context.services.writing(admitted, undefined, { deadline_ms, dryRun }, store)
        : store(admitted)))
    return number >= attempts_max ? created : created.pipe(Effect.catchTag("ApiFailed", (failure) =>
      failure.status.reason === "AlreadyExists" ? attempt(number + 1) : Effect.fail(failure)))
  })
  return attempt(1)
}

/**
 * Deviates: The API server accepts a Binding whose name differs from that in the URL; Kubernetes rejects it.
 * (row lenient-validation)
 */
export const bind = (context: ServerContext, request: CreateBinding, deadline_ms: number): Result => {
  const { dryRun = false, name, namespace, object } = request
  const binding = context.admission.bind(object)
  const { kind = "Node", name: node = "" } = binding.target
  if (node === "") return fail(plainError("target.name: Required value"))
  if (kind !== "Node") {
    return fail(plainError(`target.kind: Unsupported value: "${kind}": supported values: "Node", "<empty>"`))
  }
  const key = keyFor("pods", namespace, name)
  const decide: Decide = (existing) => {
    if (existing === undefined) return refuse(notFound("pods", name))
    const refusal = context.parts.checkPreconditions("pods", existing, { ...binding.metadata } as Preconditions, key)
      ?? context.parts.checkBinding(existing as Pod, binding as Binding)
    if (refusal !== undefined) return refuse(refusal)
    return { type: "write",
      object: withBinding(existing as Pod, binding as Binding, Math.floor(context.process.wall_ms())) }
  }
  const cached = context.cachers.pods.cache.get(key)
  return context.storage.change("pods", namespace, name, cached, decide, deadline_ms, dryRun)
}

/** True if a terminating object has grace period 0 and no finalizers left, in its metadata or its spec. */
const isReleased = (existing: ApiObject, next: ApiObject): boolean => {
  const { deletionGracePeriodSeconds = 0, deletionTimestamp } = existing.metadata
  if (deletionTimestamp === undefined || deletionGracePeriodSeconds !== 0) return false
  if ((next.metadata.finalizers ?? []).length > 0) return false
  return !isKind(next, "Namespace") || (next.spec.finalizers ?? []).length === 0
}

/** A terminating object with grace period 0 that loses its last finalizer is removed instead of written. */
const writeOrRemove = (context: ServerContext, existing: ApiObject, next: ApiObject): Decision => {
  if (!isReleased(existing, next)) return { type: "write", object: next }
  const hadFinalizers = (existing.metadata.finalizers ?? []).length > 0
  if (hadFinalizers) {
    context.journal.wrote("api-server.finalization", next.metadata.uid,
      { type: "finalizers.emptied", revision: revisionOf(existing) }, "emptied")
  }
  return { type: "remove", last: next }
}

const missingVersionError = (resource: Resource, { group }: Kind, name: string): Status =>
  invalidKind(resource, group, name,
  [invalidValue("metadata.resourceVersion", 0, "must be specified for an update")])

interface Target {
  readonly resource: Resource
  readonly namespace: string
  readonly name: string
  readonly part: Part
  /** Whether the write came through the scale subresource. */
  readonly isScale?: boolean
  readonly dryRun: boolean
  readonly deadline_ms: number
}
/** Returns the object that should replace the existing one, or a rejection. */
type Make = (existing: ApiObject | undefined) => ApiObject | Status

/** Decides the replacement of `existing` by the complete object `given`. */
const decideReplacement = (
  context: ServerContext, { isScale, name, part, resource }: Target, existing: ApiObject | undefined, given: ApiObject
): Decision => {
  const served = context.catalogue.of(resource, given)
  if (existing === undefined) {
    const prepared = prepareForCreate(served, given, context.process.wall_ms())
    return prepared.type === "refused" ? refuse(prepared.status) : { type: "write", object: prepared.object }
  }
  const { resourceVersion = "" } = given.metadata
  if (resourceVersion === "" && !strategyOf(served).allowsUnconditionalUpdate) {
    return refuse(missingVersionError(resource, served.kind, name))
  }
  const refusal = context.parts.checkPreconditions(resource, existing, { resourceVersion })
  if (refusal !== undefined) return refuse(refusal)
  const admitted = part === undefined ? context.admission.update(given, existing) : given
  const prepared = prepareForUpdate(served, existing, admitted, part, context.process.wall_ms())
  if (prepared.type === "refused") return refuse(prepared.status)
  if (part === undefined) warnAll(context, warningsAbout(resource, prepared.object, existing))
  const resizeRefusal = part === "resize"
    ? context.admission.validateResize(prepared.object as Pod, existing as Pod, served.kind.release) : undefined
  if (resizeRefusal !== undefined) return refuse(resizeRefusal)
  const rejection = part === "status" || part === "resize" || isScale ? undefined
    : context.admission.validate(resource, prepared.object, existing, context.warn)
  if (rejection !== undefined) return refuse(rejection)
  const hasEntries = (existing.metadata.managedFields ?? given.metadata.managedFields) !== undefined
  return writeOrRemove(context, existing,
    hasEntries ? withFinalEntries(existing, prepared.object, entriesOf(given)) : prepared.object)
}

/** Stores what `decide` returns. The growth of a claim or a pod is charged to its quotas first. */
const commit = (context: ServerContext, target: Target, suggestion: ApiObject | undefined, decide: Decide): Result => {
  const { deadline_ms, dryRun, name, namespace, part, resource } = target
  const { admission, storage } = context
  const store = (decideNow: Decide): Result =>
    storage.change(resource, namespace, name, suggestion, decideNow, deadline_ms, dryRun).pipe(
      releaseAllocations(context, deadline_ms, dryRun))
  const mayGrow = part === "resize" || (resource === "persistentvolumeclaims" && part === undefined)
  if (!mayGrow) return store(decide)
  let charge: ReturnType<typeof admission.charge>
  const unlessCharged = store((existing) => {
    charge = undefined
    const decision = decide(existing)
    if (decision.type !== "write") return decision
    const entry = { resource, object: decision.object, existing, deadline_ms, dryRun }
    if (!admission.needsCharge(entry)) return decision
    charge = admission.charge(entry)
    return { type: "keep" }
  })
  return Effect.flatMap(unlessCharged, (written) =>
    charge === undefined ? Effect.succeed(written) : Effect.andThen(charge, store(decide)))
}

/** Updates an object. A Service's allocations are made first. */
export const change = (context: ServerContext, target: Target, makeFromRead: Make): Result => {
  const { deadline_ms, dryRun, name, namespace, part, resource } = target
  const definition = context.catalogue.definitionOf(resource)
  const make: Make = (stored) => makeFromRead(stored && definition ? asRead(definition, stored) : stored)
  const replace = (existing: ApiObject | undefined, given: ApiObject): Decision =>
    decideReplacement(context, target, existing, given)
  const isOfService = resource === "services" && part === undefined
  const { webhooks, storage } = context
  if (webhooks !== undefined) {
    return updateWithWebhooks(context, webhooks, { ...target, make, replace: isOfService ? undefined : replace,
      write: (given, decision, check) => decision === undefined
        ? change({ ...context, webhooks: undefined }, target, (current) => check(current) ?? given)
        : commit(context, target, undefined, (current) => {
          const status = check(current)
          return status === undefined ? decision : refuse(status)
        }) })
  }
  if (isOfService) {
    // A change of a Service's type may increase its quota usage.
    return context.services.changing({ ...target, storage }, make, replace, (decide, existing) => {
      const next = context.admission.hasQuota(namespace) ? decide() : undefined
      return next?.type !== "write" ? undefined
        : context.admission.charge({ resource, object: next.object, existing, deadline_ms, dryRun })
    })
  }
  const decide: Decide = (existing) => {
    const made = make(existing)
    return isStatus(made) ? refuse(made) : replace(existing, made)
  }
  const suggestion = context.cachers[resource].cache.get(keyFor(resource, namespace, name))
  return commit(context, target, suggestion, decide)
}

/** Whether the kind has the requested subresource. */
const hasPart = (served: Served, part: Part): boolean => {
  return part === undefined || strategyOf(served)[part === "finalize" ? "validateFinalize" : part] !== undefined
}

const nameMismatch = (given: string, name: string): Status =>
  badRequest(`the name of the object (${given}) does not match the name on the URL (${name})`)

export const update = (context: ServerContext, request: RequestOf<"update">, deadline_ms: number): Result => {
  const { dryRun = false, fieldValidation, name, namespace, resource, subresource: part } = request
  const served = context.catalogue.of(resource, request.object)
  const { strategy } = served
  if (!hasPart(served, part)) return fail(noSuchPath)
  const key = keyFor(resource, namespace, name)
  // A renewal keeps the metadata. Only a Lease is known to be canonical as stored, since the server adds nothing to it.
  const stored = resource === "leases" ? context.cachers.leases.cache.get(key) : undefined
  const body = bodyOf(served.kind, request.object, fieldValidation, stored)
  if (body.type === "refused") return fail(body.status)
  const { name: bodyName = "", uid = "" } = body.object.metadata
  if (bodyName !== name) return fail(nameMismatch(bodyName, name))
  const mismatch = checkNamespace(served, namespace, body.object)
  if (mismatch !== undefined) return fail(mismatch)
  const object = defaulted(served, body.object)
  const make: Make = (existing) => {
    const given = managed(context, served, request, existing, object)
    if (existing !== undefined) return context.parts.checkPreconditions(resource, existing, { uid }, key) ?? given
    if (!strategy.allowsCreateOnUpdate) return notFound(resource, name)
    if (uid !== "") return uidMismatch(resource, key, name, uid, "")
    return withIdentity(served, namespace, given, context.process.wall_ms(), context.draws)
  }
  warnAll(context, body.warnings)
  return change(context, { resource, namespace, name, part, dryRun, deadline_ms }, make)
}

/** Updates the object, or else creates it. Starts again if another request creates it first. */
const apply = (context: ServerContext, request: RequestOf<"patch">, deadline_ms: number): Result => {
  const { dryRun = false, force = false, name, namespace, resource, subresource: part } = request
  const served = context.catalogue.of(resource, request.patch)
  const applied: Make = (existing) => {
    const made = applyConfiguration<ApiObject>(writerOf(context, served.kind, request), existing, request.patch, force)
    if (made.type === "refused") return made.status
    const { name: bodyName = "" } = made.object.metadata
    if (bodyName === "") {
      return badRequest(`the name of the object (${name} based on URL) was undeterminable: name must be provided`)
    }
    return checkNamespace(served, namespace, made.object)
      ?? (bodyName === name ? defaulted(served, made.object) : nameMismatch(bodyName, name))
  }
  const missing = notFound(resource, name)
  const created: Result = Effect.suspend(() => {
    const given = applied(undefined)
    if (isStatus(given)) return fail(given)
    const { resourceVersion = "", uid = "" } = given.metadata
    if (uid !== "") {
      return fail(conflict(resource, name,
        `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`))
    }
    // Deviates: An apply that would create an object fails if it has a resourceVersion; Kubernetes ignores that field.
    // (row client-requests)
    if (resourceVersion !== "") return fail(modified(resource, name))
    const opened = context.catalogue.open({ verb: "create", resource, namespace, object: given }, deadline_ms)
    return Effect.andThen(opened ?? Effect.void, insert(context, served, request, given, deadline_ms))
  }).pipe(Effect.catchTag("ApiFailed", ({ status }) =>
    status.reason === "AlreadyExists" ? apply(context, request, deadline_ms) : fail(status)))
  const target = { resource, namespace, name, part, dryRun, deadline_ms }
  return change(context, target, (existing) => existing === undefined ? missing : applied(existing)).pipe(
    Effect.catchTag("ApiFailed", ({ status }) => status === missing && part === undefined ? created : fail(status)))
}

/** Without a resourceVersion the patch is applied to the current object, and retried on conflict. */
export const patch = (context: ServerContext, request: RequestOf<"patch">, deadline_ms: number): Result => {
  const { dryRun = false, fieldValidation, name, namespace, resource, subresource: part, type } = request
  if (!hasPart(context.catalogue.of(resource), part)) return fail(noSuchPath)
  if (type === "apply") {
    warnAll(context, context.catalogue.of(resource, request.patch).kind.warnings)
    return apply(context, request, deadline_ms)
  }
  if (type === "strategic" && isCustom(resource)) return fail(noStrategicMerge)
  const make: Make = (existing) => {
    if (existing === undefined) return notFound(resource, name)
    const served = context.catalogue.of(resource, { apiVersion: existing.apiVersion, ...request.patch })
    const base = isCustom(resource) ? { ...existing, apiVersion: apiVersionOf(served.kind) } : existing
    const made = patchObject(served.kind, base, request.patch, type, fieldValidation)
    if (made.type === "refused") return made.status
    warnAll(context, made.warnings)
    const bodyName = made.object.metadata.name
    return bodyName === name ? managed(context, served, request, existing, defaulted(served, made.object))
      : nameMismatch(bodyName, name)
  }
  return change(context, { resource, namespace, name, part, dryRun, deadline_ms }, make)
}
