/**
 * The garbage collector in the search of a user's design. It proposes writes for an object, and makes
 * those that its decision chart allows.
 * Source: pkg/controller/garbagecollector/garbagecollector.go attemptToDeleteItem, attemptToOrphanWorker, v1.36.
 * Deviates: It finds the dependents of an owner among the stored objects, and not in a cache. No verdict rests on this,
 * because the exhaustive search claims *held* only of its scopes, and the simulator must repeat its counterexamples.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Cache } from "#model/caches.ts"
import type { Mover, Observed } from "#model/composition/mover.ts"
import { isCustomKind, type PropagationPolicy, type Request } from "#model/composition/requests.ts"
import {
  isDeletedWith,
  type Owner,
  specification,
  type View,
  type Write
} from "#model/controllers/garbage-collector/decision.ts"
import { type ApiObject, keyOf, kinds, resourceOfKind } from "#model/kinds.ts"
import { foregroundFinalizer, orphanFinalizer } from "#model/objects/metadata-rules.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import { unmetBy } from "#model/specification.ts"

interface Candidate {
  readonly write: Write
  readonly request: Request
}

const cacheOf = (objects: Observed, resource: string): Cache<ApiObject> => Reflect.get(objects, resource)

const referencesOf = ({ metadata }: ApiObject): ReadonlyArray<OwnerReference> => metadata.ownerReferences ?? []

/** In the search, objects of different kinds or namespaces may have one uid. */
const refersTo = (reference: OwnerReference, { kind, metadata }: ApiObject): boolean =>
  reference.kind === kind && reference.uid === metadata.uid

const stateOf = (objects: Observed, dependent: ApiObject, reference: OwnerReference): Owner["state"] => {
  const { apiVersion, kind, name } = reference
  const builtIn = resourceOfKind(apiVersion, kind)
  if (builtIn === undefined && !isCustomKind(kind)) return "unknown"
  const { namespace } = dependent.metadata
  const isNamespaced = builtIn === undefined || kinds[builtIn].namespaced
  if (isNamespaced && namespace === undefined) return "unknown"
  const owner = cacheOf(objects, builtIn ?? kind).named(isNamespaced ? `${namespace}/${name}` : name)
  if (owner === undefined || !refersTo(reference, owner)) return "gone"
  return isDeletedWith(owner, foregroundFinalizer) ? "waiting" : "staying"
}

const isFinalized = (object: ApiObject): boolean =>
  isDeletedWith(object, foregroundFinalizer) || isDeletedWith(object, orphanFinalizer)

const isLeaving = (state: Owner["state"]): boolean => state === "gone" || state === "waiting"

/** True if the collector has work for the object. */
export const isCollected = (objects: Observed, object: ApiObject): boolean =>
  hasDeletionTimestamp(object)
    ? isFinalized(object)
    : referencesOf(object).some((reference) => isLeaving(stateOf(objects, object, reference)))

const withReferences = (target: ApiObject, references: ReadonlyArray<OwnerReference>): Request => ({
  verb: "patch",
  target,
  parts: { metadata: { ownerReferences: references.length === 0 ? undefined : references } }
})

function* asOwner(object: ApiObject, dependents: ReadonlyArray<ApiObject>): Generator<Candidate> {
  for (const dependent of dependents) {
    const others = referencesOf(dependent).filter((reference) => !refersTo(reference, object))
    yield {
      write: { type: "dependent.orphaned", uids: [object.metadata.uid] },
      request: withReferences(dependent, others)
    }
  }
  for (const finalizer of [foregroundFinalizer, orphanFinalizer].filter((name) => isDeletedWith(object, name))) {
    const finalizers = object.metadata.finalizers!.filter((other) => other !== finalizer)
    const request = { verb: "patch", target: object, parts: { metadata: { finalizers } } } as const
    yield { write: { type: "finalizers.removed", finalizers: [finalizer] }, request }
  }
}

const policyOf = ({ metadata: { finalizers = [] } }: ApiObject): PropagationPolicy => {
  if (finalizers.includes(orphanFinalizer)) return "Orphan"
  return finalizers.includes(foregroundFinalizer) ? "Foreground" : "Background"
}

const asDependent = ({ dependents, object, owners }: View): Candidate => {
  const references = referencesOf(object)
  if (owners.some(({ state }) => state === "staying")) {
    const kept = references.filter((_, index) => !isLeaving(owners[index]!.state))
    const uids = owners.filter(({ state }) => isLeaving(state)).map(({ uid }) => uid)
    return { write: { type: "owners.removed", uids }, request: withReferences(object, kept) }
  }
  const isInForeground = dependents.length > 0 && owners.some(({ state }) => state === "waiting")
  const mayBeInCycle = isInForeground && dependents.some(({ isWaiting }) => isWaiting)
  if (mayBeInCycle && references.some(({ blockOwnerDeletion }) => blockOwnerDeletion)) {
    const unblocked = references.map((reference) => ({ ...reference, blockOwnerDeletion: false }))
    return { write: { type: "owners.unblocked" }, request: withReferences(object, unblocked) }
  }
  const propagationPolicy = isInForeground ? "Foreground" : policyOf(object)
  return {
    write: { type: "object.deleted", isInForeground },
    request: { verb: "delete", target: object, propagationPolicy }
  }
}

const viewOf = (objects: Observed, object: ApiObject, dependents: ReadonlyArray<ApiObject>): View => ({
  object,
  owners: referencesOf(object).map((reference) => {
    const { kind, name, uid } = reference
    return { uid: `${kind} ${uid}`, name, state: stateOf(objects, object, reference), awaitsObject: false }
  }),
  dependents: dependents.map((dependent) => ({
    name: keyOf(dependent),
    isBlocking: referencesOf(dependent).some(
      (reference) => refersTo(reference, object) && reference.blockOwnerDeletion
    ),
    isWaiting: isDeletedWith(dependent, foregroundFinalizer),
    isHeld: false
  }))
})

/** `resources` has each resource with an object that is a dependent, or that waits for its dependents. */
export const garbageCollectorMovers = (resources: ReadonlyArray<string>): ReadonlyArray<Mover> => {
  const syncs: Mover["syncs"] = (objects, object: ApiObject) => {
    if (!isCollected(objects, object)) return []
    const { namespace } = object.metadata
    const isDependent = (other: ApiObject): boolean =>
      (namespace === undefined || other.metadata.namespace === namespace) &&
      referencesOf(other).some((reference) => refersTo(reference, object))
    const dependents = resources.flatMap((resource) => cacheOf(objects, resource).all().filter(isDependent))
    const view = viewOf(objects, object, dependents)
    const candidates = hasDeletionTimestamp(object) ? [...asOwner(object, dependents)] : [asDependent(view)]
    return candidates
      .filter(({ write }) => unmetBy(specification.chart, view, write).length === 0)
      .map(({ request }) => ({ requests: [request] }))
  }
  return resources.map((resource) => ({ name: "the garbage collector", of: resource as Mover["of"], syncs }))
}
