/**
 * namespace/content: deletes the content of a namespace, pods first, and reports what remains.
 * Source: pkg/controller/namespace/deletion/namespaced_resources_deleter.go, status_condition_utils.go, v1.36.
 * Deviates: A namespace's resources are deleted in a fixed order. Discovery never fails, and every kind supports
 * `deletecollection`. (row namespace-deletion-pace)
 */
import { Effect } from "effect"
import { type ApiError, reasonOf } from "#impl/client/errors.ts"
import type { Services } from "#impl/controller.ts"
import { StillThere, type Sync } from "#impl/controller/sync.ts"
import type { Resource } from "#model/kinds.ts"
import { builtInKind, definitions, isCustom, isNamespaced } from "#model/kinds/catalogue.ts"
import { asDefinition, isEstablished } from "#model/objects/custom-resource-definition.ts"
import { finalizerEstimate_s } from "#model/limits/controllers/namespace.ts"
import { withCondition } from "#model/objects/conditions.ts"
import type { Namespace, NamespaceCondition } from "#model/objects/namespace.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/objects/pod/phase.ts"
import { millisOf, timeOf } from "#model/objects/time.ts"

interface Remainder {
  /** The estimated remaining time; 0 if there is nothing known to wait for. */
  estimate_s: number
  /** Remaining objects by resource and by finalizer. Other resources are not counted while pods remain. */
  readonly remaining: Map<Resource, number>
  readonly finalizers: Map<string, number>
  readonly failures: Array<ApiError | StillThere>
}

/** The longest grace period of the unfinished pods, or 0 if it has elapsed since the namespace was deleted. */
const gracePeriodOf_s = (pods: ReadonlyArray<Pod>, elapsed_ms: number): number => {
  const grace_s = Math.max(0, ...pods.map((pod) => isOver(pod) ? 0 : pod.spec.terminationGracePeriodSeconds ?? 0))
  return elapsed_ms >= grace_s * 1000 ? 0 : grace_s
}

export const deleteContent = (
  { client, process }: Services, sync: Sync<"namespaces">, { metadata }: Namespace, waitsForPods: boolean,
  served: ReadonlyArray<string>
): Effect.Effect<Remainder> => Effect.gen(function*() {
  const { deletionTimestamp, name: namespace, uid } = metadata
  const remainder: Remainder = { estimate_s: 0, remaining: new Map(), finalizers: new Map(), failures: [] }
  const deleteAllOf = (resource: Resource) => Effect.gen(function*() {
    const grace_s = resource !== "pods" ? 0
      : gracePeriodOf_s((yield* client.list("pods", { namespace })).items,
        process.wall_ms() - millisOf(deletionTimestamp!))
    yield* sync.write({ verb: "deletecollection", resource, uid },
      client.deleteCollection(resource, { namespace, propagationPolicy: "Background" }))
    const { items } = yield* client.list(resource, { namespace })
    if (items.length === 0) return
    remainder.remaining.set(resource, items.length)
    const itemFinalizers = items.flatMap(({ metadata: { finalizers = [] } }) => finalizers)
    for (const finalizer of itemFinalizers) remainder.finalizers.set(finalizer,
      (remainder.finalizers.get(finalizer) ?? 0) + 1)
    if (grace_s === 0
      && itemFinalizers.length === 0) return yield* Effect.fail(new StillThere(`${resource} in ${namespace}`))
    remainder.estimate_s = Math.max(remainder.estimate_s, grace_s === 0 ? finalizerEstimate_s : grace_s)
  }).pipe(Effect.catch((failure) => Effect.sync(() => void remainder.failures.push(failure))))
  yield* deleteAllOf("pods")
  if (waitsForPods && remainder.remaining.has("pods")) return remainder
  const custom = !served.includes(definitions) ? [] : yield* client.list(definitions).pipe(
    Effect.map(({ items }) => items.map(asDefinition)
      .filter((one) => one.spec.scope === "Namespaced" && isEstablished(one)).map(({ metadata: { name } }) => name)),
    Effect.catch((failure) => Effect.as(Effect.sync(() => remainder.failures.push(failure)), [])))
  const others = [...served.filter((one) => isNamespaced(one) && one !== "pods"), ...custom] as Array<Resource>
  return yield* Effect.as(Effect.forEach(others, deleteAllOf), remainder)
})

/** The condition is False (healthy) if `details` is empty. */
const condition = (
  type: string, okReason: string, okMessage: string, reason = "", message = "", details: ReadonlyArray<string> = []
): Omit<NamespaceCondition, "lastTransitionTime"> => details.length === 0
  ? { type, status: "False", reason: okReason, message: okMessage }
  : { type, status: "True", reason, message: `${message}: ${[...details].sort().join(", ")}` }

const conditionsFor = ({ failures, finalizers, remaining }: Remainder) => {
  const counts =
    <K>(countByKey: ReadonlyMap<K, number>, describe: (key: K, count: number) => string): ReadonlyArray<string> =>
    remaining.has("pods") ? [] : [...countByKey].map(([key, count]) => `${describe(key, count)} resource instances`)
  return [
    condition("NamespaceDeletionDiscoveryFailure", "ResourcesDiscovered", "All resources successfully discovered"),
    condition("NamespaceDeletionGroupVersionParsingFailure", "ParsedGroupVersions",
      "All legacy kube types successfully parsed"),
    condition("NamespaceDeletionContentFailure", "ContentDeleted",
      "All content successfully deleted, may be waiting on finalization", "ContentDeletionFailed",
      `Failed to delete all resource types, ${failures.length} remaining`, failures.map((failure) =>
        failure._tag === "StillThere" ? `unexpected items still remain: ${failure.what}` : reasonOf(failure))),
    condition("NamespaceContentRemaining", "ContentRemoved", "All content successfully removed",
      "SomeResourcesRemain", "Some resources are remaining",
      counts(remaining, (resource, count) =>
        `${isCustom(resource) ? resource : `${resource}.${builtInKind(resource)!.group}`} has ${count}`)),
    condition("NamespaceFinalizersRemaining", "ContentHasNoFinalizers", "All content-preserving finalizers finished",
      "SomeFinalizersRemain", "Some content in the namespace has finalizers remaining",
      counts(finalizers, (finalizer, count) => `${finalizer} in ${count}`))
  ]
}

/** Returns the updated conditions; the same array if nothing changes. */
export const conditionsAfter = (before: ReadonlyArray<NamespaceCondition>, remainder: Remainder, now_ms: number) =>
  conditionsFor(remainder).reduce((conditions, one) =>
    conditions.some(({ message, reason, status, type }) => type === one.type
    && status === one.status && reason === one.reason && message === one.message) ? conditions
    : withCondition(conditions, { ...one, lastTransitionTime: timeOf(now_ms) }), before)
