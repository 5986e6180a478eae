/** Users set the condition of a pod's readiness gate, as a load balancer controller does. */
import * as fc from "fast-check"
import { Effect } from "effect"
import { sendRequest, namespace, resolve } from "#harness/generate/operations/objects.ts"
import { fields, ownPodName, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"

/** The condition type of the readiness gate in generated pods. */
export const readinessGate = "plimsoll.test/in-rotation"

export const readinessGateOperation: OperationKinds<"pod.vouch"> = {
  "pod.vouch": {
    weight: 3, needs: "spec:readinessGates",
    generate: () => fields("pod.vouch", { name: ownPodName, isReady: fc.constantFrom(true, true, false) }),
    act: ({ isReady, name }) => Effect.flatMap(resolve(name), (own) => sendRequest((client) =>
      client.patchStatus("pods", namespace, own,
        { status: { conditions: [{ type: readinessGate, status: isReady ? "True" : "False" }] } }, "strategic")))
  }
}
