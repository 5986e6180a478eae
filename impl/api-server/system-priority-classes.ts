/**
 * Creates the two system PriorityClasses when the API server starts.
 *
 * Deviates: Only a cluster whose clients or properties read PriorityClasses stores the two system ones. Admission
 * knows their values in every cluster. No property sees this, because a property that reads them gets them.
 * Source: kubernetes pkg/registry/scheduling/rest/storage_scheduling.go AddSystemPriorityClasses, v1.36.
 */
import { Effect } from "effect"
import type { ServerContext } from "#impl/api-server/context.ts"
import { create } from "#impl/api-server/writes.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { etcdDialBackoff_ms } from "#model/limits/api-server.ts"
import { systemPriorities } from "#model/objects/priority-class.ts"

const descriptions: Readonly<Record<string, string>> = {
  "system-node-critical": "Used for system critical pods that must not be moved from their current node.",
  "system-cluster-critical":
    "Used for system critical pods that must run in the cluster, but can be moved to another node if necessary."
}

/** Returns true if the class exists afterwards. */
const createClass = (context: ServerContext, name: string): Effect.Effect<boolean> => {
  const fields = { metadata: { name }, value: systemPriorities[name], description: descriptions[name] }
  const object = { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", ...fields }
  const deadline_ms = context.process.monotonic_ms() + requestTimeout_ms
  return create(context, { verb: "create", resource: "priorityclasses", namespace: "", object }, deadline_ms).pipe(
    Effect.as(true),
    Effect.catchTag("ApiFailed", ({ status }) => Effect.succeed(status.reason === "AlreadyExists"))
  )
}

export const makeSystemPriorityClasses = (context: ServerContext): Effect.Effect<void> =>
  Effect.gen(function* () {
    for (const name of Object.keys(descriptions)) {
      while (!(yield* createClass(context, name))) yield* Effect.sleep(etcdDialBackoff_ms)
    }
  })
