/** kubectl drain --ignore-daemonsets: cordons a node and evicts its pods, except those of DaemonSets. */
import { Clock, Effect } from "effect"
import { Client } from "#impl/client.ts"
import { reasonOf } from "#impl/client/errors.ts"
import { controllerOf } from "#model/controller.ts"
import type { Pod } from "#model/objects/pod.ts"
import { namespace } from "#harness/generate/operations/objects.ts"
import { type Act, fields, nodeName, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"

const timeout_ms = 60_000 // --timeout; without it a drain may never end. ASSUMED
const retry_ms = 5_000 // after a 429; evictPods in kubectl pkg/drain/drain.go, v1.36
const poll_ms = 1_000 // waitForDelete; same

/** Evicts the pod, and waits until it is gone or another pod has its name. */
const evict = ({ metadata: { name, uid } }: Pod, until_ms: number): Act => Effect.gen(function*() {
  const client = yield* Client
  const isGone = Effect.map(Effect.result(client.get("pods", namespace, name)), (found) =>
    found._tag === "Success" ? found.success.metadata.uid !== uid : reasonOf(found.failure) === "NotFound")
  let isAccepted = false
  while ((yield* Clock.currentTimeMillis) < until_ms) {
    if (!isAccepted) {
      const eviction = yield* Effect.result(client.evict(namespace, name))
      const reason = eviction._tag === "Success" ? undefined : reasonOf(eviction.failure)
      if (reason === "NotFound") return
      if (eviction._tag === "Failure" && reason !== "TooManyRequests") return yield* Effect.fail(eviction.failure)
      isAccepted = reason === undefined
    } else if (yield* isGone) return
    yield* Effect.sleep(isAccepted ? poll_ms : retry_ms)
  }
})

const drain = (node: string): Act => Effect.gen(function*() {
  const client = yield* Client
  yield* client.patch("nodes", "", node, { spec: { unschedulable: true } })
  const { items } = yield* client.list("pods", { namespace, fieldSelector: `spec.nodeName=${node}` })
  const until_ms = (yield* Clock.currentTimeMillis) + timeout_ms
  const pods = items.filter((pod) => controllerOf(pod)?.kind !== "DaemonSet")
  // One failed eviction does not stop the others.
  const results = yield* Effect.forEach(pods, (pod) => Effect.result(evict(pod, until_ms)),
    { concurrency: "unbounded" })
  const failed = results.find((result) => result._tag === "Failure")
  if (failed !== undefined) return yield* Effect.fail(failed.failure)
})

export const draining: OperationKinds<"node.drain"> = {
  "node.drain": {
    weight: 1,
    generate: (scene) => fields("node.drain", { node: nodeName(scene) }),
    act: ({ node }) => drain(node),
    simpler: (operation) => [{ ...operation, type: "node.cordon" }]
  }
}
