/**
 * namespace: deletes the content of a terminating namespace and then finalizes it. Spec:
 * model/controllers/namespace.ts.
 *
 * Source: pkg/controller/namespace/namespace_controller.go; deletion/namespaced_resources_deleter.go Delete, v1.36.
 * Deviates: The API server sets the phase Terminating in the write that marks the namespace, so the namespace
 * controller never sets it. Waiting for an estimated time resets the key's back-off. (row namespace-deletion-pace)
 */
import { Effect } from "effect"
import type { ApiError } from "#impl/client/errors.ts"
import { controller as make, type Parts as FrameworkParts, type Seen, type Services } from "#impl/controller.ts"
import type { StillThere, Sync } from "#impl/controller/sync.ts"
import { conditionsAfter, deleteContent } from "#impl/controllers/namespace/content.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import { resources } from "#model/kinds.ts"
import { queueBackoff_ms, slowestRetry_ms } from "#model/limits/client.ts"
import { syncDelay_ms, workers } from "#model/limits/controllers/namespace.ts"
import { contentFinalizer, type Namespace } from "#model/objects/namespace.ts"

interface OwnParts {
  /** Reads the live namespace, since the cached one may be an earlier one of that name. Undefined if it is gone. */
  readonly live: (on: Services, cached: Namespace) => Effect.Effect<Namespace | undefined, ApiError>
  /** Whether other resources are kept until all pods are gone, since they may protect or serve the pods. */
  readonly waitsForPods: boolean
}
export type Parts = FrameworkParts & OwnParts

const live = ({ client }: Services, { metadata: { name } }: Namespace) =>
  Effect.catchTag(client.get("namespaces", "", name), "NotFound", () => Effect.succeed(undefined))

/** Removes the content finalizer. Retries on a conflict unless the namespace has been re-created. */
const finalize = (sync: Sync<"namespaces">, on: Services, namespace: Namespace): Effect.Effect<void, ApiError> => {
  const { metadata: { uid }, spec } = namespace
  const finalizers = spec.finalizers?.filter((one) => one !== contentFinalizer) ?? []
  return sync.write({ verb: "update", resource: "namespaces", subresource: "finalize", uid },
    on.client.finalize({ ...namespace, spec: { ...spec, finalizers } })).pipe(
    Effect.asVoid, Effect.catchTag("NotFound", () => Effect.void),
    Effect.catchTag("Conflict", (conflict) => Effect.flatMap(live(on, namespace), (current) => current === undefined
      ? Effect.void : current.metadata.uid === uid ? finalize(sync, on, current) : Effect.fail(conflict))))
}

const act = (served: ReadonlyArray<string>) => (
  sync: Sync<"namespaces">, { parts }: Seen<"namespaces", never, OwnParts>, on: Services
): Effect.Effect<number | undefined, ApiError | StillThere> => Effect.gen(function*() {
  sync.begin()
  const namespace = yield* parts.live(on, sync.object)
  if (namespace?.metadata.deletionTimestamp === undefined || (namespace.spec.finalizers ?? []).length === 0) return
  sync.plan([], false, true)
  const remainder = yield* deleteContent(on, sync, namespace, parts.waitsForPods, served)
  const { conditions: before = [] } = namespace.status
  const conditions = conditionsAfter(before, remainder, on.process.wall_ms())
  // The conditions are only informational, so a failed status update does not stop the deletion.
  const current = conditions === before ? namespace
    : yield* Effect.orElseSucceed(sync.put({ ...namespace.status, conditions }, namespace), () => namespace)
  if (remainder.failures.length > 0) return yield* Effect.fail(remainder.failures[0]!)
  if (remainder.estimate_s > 0) return (Math.floor(remainder.estimate_s / 2) + 1) * 1000
  return yield* Effect.as(finalize(sync, on, current), undefined)
})

export const controller = (
  parts: Partial<Parts> = {}, served: ReadonlyArray<string> = resources
): Controller => make<"namespaces", never, OwnParts>("namespace-controller", {
  queue: "namespace", of: "namespaces", workers, delay_ms: syncDelay_ms, parts: { waitsForPods: true, live },
  limiter: { first_ms: queueBackoff_ms, max_ms: slowestRetry_ms["namespace"]! },
  wakes: ({ metadata }) => metadata.deletionTimestamp !== undefined, act: act(served)
})(parts)
