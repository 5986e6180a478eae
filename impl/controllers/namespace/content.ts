/**
 * namespace/content: deletes the content of a namespace, pods first, and reports what remains.
 * Source: pkg/controller/namespace/deletion/namespaced_resources_deleter.go, status_condition_utils.go, v1.36.
 * Deviates: A namespace's resources are deleted in a fixed order. Discovery never fails, and every kind supports
 * `deletecollection`.
 */
import { Effect } from "effect"
import { type ApiError, reasonOf } from "#impl/client/errors.ts"
import type { Services } from "#impl/controller.ts"
import { StillThere, type Sync } from "#impl/controller/sync.ts"
import { kinds, type Resource, resources } from "#model/kinds.ts"
import { finalizerEstimate_s } from "#model/limits/controllers/namespace.ts"
import { withCondition } from "#model/objects/conditions.ts"
import type { Namespace, NamespaceCondition } from "#model/objects/namespace.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/objects/pod/phase.ts"
import { millisOf, timeOf } from "#model/objects/time.ts"

interface Left {
  /** The estimated remaining time; 0 if there is nothing known to wait for. */
  estimate_s: number
  /** Remaining objects by resource and by finalizer. Other resources are not counted while pods remain. */
  readonly remaining: Map<Resource, number>
  readonly finalizers: Map<string, number>
  readonly failures: Array<ApiError | StillThere>
}

/** The longest grace period of the unfinished pods, or 0 if it has elapsed since the namespace was deleted. */
const graceOf = (pods: ReadonlyArray<Pod>, since_ms: number): number => {
  const grace_s = Math.max(0, ...pods.map((pod) => isOver(pod) ? 0 : pod.spec.terminationGracePeriodSeconds ?? 0))
  return since_ms >= grace_s * 1000 ? 0 : grace_s
}

export const deleteContent = (
  { client, process }: Services, sync: Sync<"namespaces">, { metadata }: Namespace, waitsForPods: boolean
): Effect.Effect<Left> => Effect.gen(function*() {
  const { deletionTimestamp, name: namespace, uid } = metadata
  const left: Left = { estimate_s: 0, remaining: new Map(), finalizers: new Map(), failures: [] }
  const empty = (resource: Resource) => Effect.gen(function*() {
    const grace_s = resource !== "pods" ? 0
      : graceOf((yield* client.list("pods", { namespace })).items, process.wall_ms() - millisOf(deletionTimestamp!))
    yield* sync.write({ verb: "deletecollection", resource, uid },
      client.deleteCollection(resource, { namespace, propagationPolicy: "Background" }))
    const { items } = yield* client.list(resource, { namespace })
    if (items.length === 0) return
    left.remaining.set(resource, items.length)
    const held = items.flatMap(({ metadata: { finalizers = [] } }) => finalizers)
    for (const finalizer of held) left.finalizers.set(finalizer, (left.finalizers.get(finalizer) ?? 0) + 1)
    if (grace_s === 0 && held.length === 0) return yield* Effect.fail(new StillThere(`${resource} in ${namespace}`))
    left.estimate_s = Math.max(left.estimate_s, grace_s === 0 ? finalizerEstimate_s : grace_s)
  }).pipe(Effect.catch((failure) => Effect.sync(() => void left.failures.push(failure))))
  yield* empty("pods")
  if (waitsForPods && left.remaining.has("pods")) return left
  const others = resources.filter((one) => kinds[one].namespaced && one !== "pods")
  return yield* Effect.as(Effect.forEach(others, empty), left)
})

/** The condition is False (healthy) if `details` is empty. */
const condition = (
  type: string, okReason: string, okMessage: string, reason = "", message = "", details: ReadonlyArray<string> = []
): Omit<NamespaceCondition, "lastTransitionTime"> => details.length === 0
  ? { type, status: "False", reason: okReason, message: okMessage }
  : { type, status: "True", reason, message: `${message}: ${[...details].sort().join(", ")}` }

const conditionsFor = ({ failures, finalizers, remaining }: Left) => {
  const counts = <K>(of: ReadonlyMap<K, number>, words: (key: K, count: number) => string): ReadonlyArray<string> =>
    remaining.has("pods") ? [] : [...of].map(([key, count]) => `${words(key, count)} resource instances`)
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
      counts(remaining, (resource, count) => `${resource}.${kinds[resource].group} has ${count}`)),
    condition("NamespaceFinalizersRemaining", "ContentHasNoFinalizers", "All content-preserving finalizers finished",
      "SomeFinalizersRemain", "Some content in the namespace has finalizers remaining",
      counts(finalizers, (finalizer, count) => `${finalizer} in ${count}`))
  ]
}

/** Returns the updated conditions; the same array if nothing changes. */
export const conditionsAfter = (before: ReadonlyArray<NamespaceCondition>, left: Left, now_ms: number) =>
  conditionsFor(left).reduce((now, one) => now.some(({ message, reason, status, type }) => type === one.type
    && status === one.status && reason === one.reason && message === one.message) ? now
    : withCondition(now, { ...one, lastTransitionTime: timeOf(now_ms) }), before)
