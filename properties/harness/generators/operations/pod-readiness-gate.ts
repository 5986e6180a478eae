/** Somebody else than its kubelet has a say in whether a pod is ready, as a load balancer has. */
import * as fc from "fast-check"
import { Effect } from "effect"
import { ask, namespace, resolve } from "#properties/harness/generators/operations/objects.ts"
import { fields, ownPodName, type OperationKinds } from "#properties/harness/generators/operations/operation-kind.ts"

/** The condition that drawn pods ask for. */
export const readinessGate = "plimsoll.test/in-rotation"

export const podVouching: OperationKinds<"pod.vouch"> = {
  "pod.vouch": {
    weight: 3, needs: "spec:readinessGates",
    draw: () => fields("pod.vouch", { name: ownPodName, isReady: fc.constantFrom(true, true, false) }),
    act: ({ isReady, name }) => Effect.flatMap(resolve(name), (own) => ask((client) =>
      client.patchStatus("pods", namespace, own,
        { status: { conditions: [{ type: readinessGate, status: isReady ? "True" : "False" }] } }, "strategic")))
  }
}
