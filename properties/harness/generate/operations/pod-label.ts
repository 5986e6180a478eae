/** Users change a pod's label or annotation. */
import * as fc from "fast-check"
import { Effect } from "effect"
import type { Pod } from "#model/objects/pod.ts"
import { sendRequest, change, namespace, resolve, selectorLabel } from "#harness/generate/operations/objects.ts"
import {
  fields, podName, replicaSetNames, setsPod, type Act, type OperationKinds
} from "#harness/generate/operations/operation-kind.ts"

const deletionCost = "controller.kubernetes.io/pod-deletion-cost"

const patch = (name: string, metadata: object): Act => Effect.flatMap(resolve(name), (own) =>
  sendRequest((client) => client.patch("pods", namespace, own, { metadata })))

/** Adds a toleration, the only field that affects scheduling and may change in any pod. */
const tolerating = (pod: Pod): Pod => ({ ...pod, spec: { ...pod.spec,
  tolerations: [...pod.spec.tolerations ?? [], { operator: "Exists" }] } })

export const podLabelling: OperationKinds<"pod.update" | "pod.price"> = {
  "pod.update": {
    weight: 2,
    generate: () => fields("pod.update", { name: podName, label: fc.constantFrom(...replicaSetNames, "other") }),
    act: ({ label, name, tolerates }) => tolerates === true ? change("pods", name, tolerating)
      : patch(name, { labels: { [selectorLabel]: label } })
  },
  "pod.price": {
    weight: 1,
    generate: () => fields("pod.price", { name: setsPod, cost: fc.integer({ min: -1, max: 2 }) }),
    act: ({ cost, name }) => patch(name, { annotations: { [deletionCost]: String(cost) } })
  }
}
