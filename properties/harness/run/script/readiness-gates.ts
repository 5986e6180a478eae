/**
 * Stands in for the controllers that set readiness gates, such as a cloud's load balancer controller.
 * Deviates: In `check -f` and `run`, every readiness gate becomes True as soon as the pod's containers are ready.
 */
import { Effect } from "effect"
import { Client } from "#impl/client.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import { poll_ms } from "#harness/run/script/stage.ts"

export const setReadinessGates = (state: ApplicationState): Effect.Effect<never, never, Client> =>
  Effect.forever(Effect.gen(function*() {
    const client = yield* Client
    yield* Effect.sleep(poll_ms)
    for (const pod of state.all("pods")) {
      const { metadata: { name, namespace, uid }, spec: { readinessGates = [] }, status } = pod
      const conditions = readinessGates.filter(({ conditionType }) => !hasCondition(status, conditionType))
        .map(({ conditionType }) => ({ type: conditionType, status: "True" }))
      if (conditions.length === 0 || !isActive(pod) || !hasCondition(status, "ContainersReady")) continue
      // A failed request is repeated in the next round.
      yield* Effect.ignore(
        client.patchStatus("pods", namespace, name, { metadata: { uid }, status: { conditions } }, "strategic"))
    }
  }))
