/** Users create, patch or delete an object of any kind, including those that controllers create. */
import { Effect } from "effect"
import * as fc from "fast-check"
import { Client } from "#impl/client.ts"
import { type ApiError, reasonOf } from "#impl/client/errors.ts"
import type { OperationOf } from "#model/events/operations.ts"
import type { GivenObject, Resource } from "#model/kinds.ts"
import { isNamespaced } from "#model/kinds/catalogue.ts"
import { watchedIn } from "#harness/generate/focus-areas.ts"
import { defined, logUniform } from "#harness/generate/numbers.ts"
import { namespace as usual, sendRequest } from "#harness/generate/operations/objects.ts"
import type { Act, OperationKinds } from "#harness/generate/operations/operation-kind.ts"
import { specEdit } from "#harness/generate/spec-edits.ts"

type Deletion = OperationOf<"any.delete">
type Target = Pick<Deletion, "name" | "namespace" | "resource">
type Fields = OperationOf<"any.patch">["patch"]

const finalizer = "plimsoll.test/delayed"
const retry_ms = 5_000 // ASSUMED

/** Calls `act` with the target's name. Does nothing if no name is given and the resource has no object. */
const withName = ({ name, namespace, resource }: Target, act: (name: string) => Act): Act =>
  name !== undefined ? act(name) : Effect.gen(function*() {
    const { items } = yield* (yield* Client).list(resource as Resource, namespace === "" ? {} : { namespace })
    const last = items.map(({ metadata }) => metadata)
      .sort((a, b) => Number(a.resourceVersion) - Number(b.resourceVersion)).at(-1)
    if (last !== undefined) yield* act(last.name)
  })

const apply = ({ namespace, resource }: Target, name: string, patch: object): Act =>
  sendRequest((client) => client.patch(resource as Resource, namespace, name, patch))
const note = (text: string): Fields => ({ metadata: { annotations: { "plimsoll.test/note": text } } })

/** Custom resources have no strategic merge patch, so the whole list is written, conditionally. */
const setFinalizer = ({ namespace, resource }: Target, name: string, isPresent: boolean): Act =>
  Effect.gen(function*() {
    const client = yield* Client
    const { metadata: { finalizers = [], resourceVersion } } = yield* client.get(resource as Resource, namespace, name)
    if (finalizers.includes(finalizer) === isPresent) return
    yield* client.patch(resource as Resource, namespace, name, { metadata: { resourceVersion,
      finalizers: isPresent ? [...finalizers, finalizer] : finalizers.filter((one) => one !== finalizer) } })
  })

const isFinal = (error: ApiError): boolean => ["NotFound", "Invalid", "Forbidden"].includes(reasonOf(error))
/** Retries like the controller of a finalizer, because the object would otherwise stay forever. */
const release = (target: Target, name: string): Act => Effect.gen(function*() {
  for (;;) {
    const result = yield* Effect.result(setFinalizer(target, name, false))
    if (result._tag === "Success" || isFinal(result.failure)) return
    yield* Effect.sleep(retry_ms)
  }
})

const remove = (deletion: Deletion): Act => withName(deletion, (name) => Effect.gen(function*() {
  const { gracePeriodSeconds, held_ms, namespace, policy, resource } = deletion
  const request = (yield* Client).delete(resource as Resource, namespace, name,
    defined({ gracePeriodSeconds, propagationPolicy: policy }))
  if (held_ms === undefined) return yield* request
  yield* Effect.result(setFinalizer(deletion, name, true))
  const deleted = yield* Effect.result(request)
  yield* Effect.sleep(held_ms)
  yield* Effect.result(apply(deletion, name, note("terminating")))
  yield* release(deletion, name)
  if (deleted._tag === "Failure") return yield* Effect.fail(deleted.failure)
}))

const sometimes = <A>(value: fc.Arbitrary<A>, oneIn: number): fc.Arbitrary<A | undefined> =>
  fc.oneof({ weight: oneIn - 1, arbitrary: fc.constant(undefined) }, { weight: 1, arbitrary: value })

/** How an object is deleted: gracefully, by force, with any propagation policy, or behind a finalizer. */
export const manner = (
  resource: string
): fc.Arbitrary<Pick<Deletion, "gracePeriodSeconds" | "held_ms" | "policy">> => fc.record({
  policy: sometimes(fc.constantFrom("Background", "Foreground", "Foreground", "Orphan", "Orphan"),
    resource === "pods" ? 6 : 2),
  gracePeriodSeconds: resource === "pods" ? fc.constantFrom(undefined, 0, 0, 1) : fc.constant(undefined),
  held_ms: sometimes(logUniform(10, 10_000), 5)
}).map(defined)

export const scopeOf = (resource: string): string => isNamespaced(resource) ? usual : ""

/**
 * The last written object of these may be one on which the cluster's own guarantees rest, such as a leader's Lease, the
 * attachment of a mounted volume or the `kubernetes` Service. Nodes have operations of their own.
 */
const notDeleted: ReadonlySet<string> =
  new Set(["leases", "volumeattachments", "namespaces", "nodes", "services", "ipaddresses", "servicecidrs"])
export const isDeletable = (resource: string): boolean => !notDeleted.has(resource)

export const patchOf = (resource: string): fc.Arbitrary<Fields> => {
  const noted = fc.nat(9).map((n) => note(String(n)))
  const edited = specEdit(resource)?.map((spec): Fields => ({ spec }))
  return edited === undefined ? noted : fc.oneof(noted, edited, edited, edited)
}

/** A volume that an administrator adds, of a class that no generated claim asks for. */
const spareVolume = (name: string): Fields => ({ metadata: { name }, spec: {
  storageClassName: "spare", accessModes: ["ReadWriteOnce"], capacity: { storage: "1Gi" }, hostPath: { path: "/spare" }
} })

export const anyObjectOperation: OperationKinds<"any.create" | "any.delete" | "any.patch"> = {
  "any.delete": {
    weight: 1, likelihood: 0.4, act: remove,
    generate: ({ on }) => watchedIn(on).map((resource) => isDeletable(resource) ? resource : "pods")
      .chain((resource) => manner(resource)
        .map((how) => ({ type: "any.delete" as const, resource, namespace: scopeOf(resource), ...how }))),
    simpler: (deletion) => (["held_ms", "policy", "gracePeriodSeconds"] as const)
      .filter((field) => deletion[field] !== undefined).map((field) => defined({ ...deletion, [field]: undefined }))
  },
  "any.patch": {
    weight: 3, likelihood: 0.4,
    act: (operation) => withName(operation, (name) => apply(operation, name, operation.patch)),
    generate: ({ on }) => watchedIn(on).chain((resource) => patchOf(resource)
      .map((patch) => ({ type: "any.patch" as const, resource, namespace: scopeOf(resource), patch })))
  },
  "any.create": {
    weight: 2, needs: "run:storage",
    act: ({ object, resource }) => sendRequest((client) => client.create(resource as Resource, object as GivenObject)),
    generate: () => fc.constantFrom("spare-0", "spare-1").map((name) =>
      ({ type: "any.create" as const, resource: "persistentvolumes", object: spareVolume(name) }))
  }
}
