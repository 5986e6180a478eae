/**
 * Creates the system namespaces, and recreates them if they are deleted. Spec: model/controllers/namespace.ts.
 *
 * Deviates: The system namespaces exist before the API server accepts requests. Kubernetes creates them concurrently,
 * so a new cluster briefly has none. No property sees this, because a run stands for a cluster that has finished its
 * first start.
 * Source: kubernetes pkg/controlplane/controller/systemnamespaces/system_namespaces_controller.go, v1.36.
 */
import { Effect } from "effect"
import { keyFor } from "#impl/api-server/codec.ts"
import type { ServerContext } from "#impl/api-server/context.ts"
import { create } from "#impl/api-server/writes.ts"
import { etcdDialBackoff_ms, systemNamespaces_ms } from "#model/limits/api-server.ts"
import { requestTimeout_ms } from "#model/limits.ts"

const systemNamespaces = ["kube-system", "kube-public", "kube-node-lease", "default"] as const

/** Creates those that the cache lacks. Returns true if all exist now. */
const makeMissing = (context: ServerContext): Effect.Effect<boolean> => Effect.gen(function* () {
  let isComplete = true
  for (const name of systemNamespaces) {
    if (context.cachers.namespaces.cache.get(keyFor("namespaces", "", name)) !== undefined) continue
    const object = { apiVersion: "v1", kind: "Namespace", metadata: { name } }
    const deadline_ms = context.process.monotonic_ms() + requestTimeout_ms
    const request = { verb: "create", resource: "namespaces", namespace: "", object } as const
    const made = yield* create(context, request, deadline_ms).pipe(
      Effect.as(true),
      Effect.catchTag("ApiFailed", ({ status }) => Effect.succeed(status.reason === "AlreadyExists")))
    isComplete &&= made
  }
  return isComplete
})

export const makeSystemNamespaces = (context: ServerContext): Effect.Effect<void> => Effect.gen(function* () {
  while (!(yield* makeMissing(context))) yield* Effect.sleep(etcdDialBackoff_ms)
})

/** Periodically recreates a deleted system namespace. */
export const keepSystemNamespaces = (context: ServerContext): Effect.Effect<never> => Effect.gen(function* () {
  while (true) {
    yield* Effect.sleep(systemNamespaces_ms)
    yield* makeMissing(context)
  }
})
