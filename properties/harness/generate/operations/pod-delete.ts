/** Users delete a pod. */
import * as fc from "fast-check"
import { Effect } from "effect"
import { sendRequest, namespace, resolve } from "#harness/generate/operations/objects.ts"
import { fields, podName, setsPod, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"

export const podDeletion: OperationKinds<"pod.delete"> = {
  "pod.delete": {
    weight: 4,
    generate: () => fields("pod.delete", { name: fc.oneof(podName, setsPod),
      gracePeriodSeconds: fc.constantFrom(undefined, undefined, 0, 1, 5, 30) }),
    act: ({ gracePeriodSeconds, name }) => Effect.flatMap(resolve(name), (own) => sendRequest((client) =>
      client.delete("pods", namespace, own, gracePeriodSeconds === undefined ? {} : { gracePeriodSeconds })))
  }
}
