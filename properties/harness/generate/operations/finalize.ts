/** Users add or remove a finalizer of their own. */
import * as fc from "fast-check"
import { Effect } from "effect"
import { sendRequest, change, finalized, namespace, resolve } from "#harness/generate/operations/objects.ts"
import { fields, podName, setName, type Act, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"

/** Removes all finalizers with an unconditional patch, like kubectl patch. */
const removeFinalizers = (resource: "pods" | "replicasets", name: string): Act =>
  sendRequest((client) => client.patch(resource, namespace, name, { metadata: { finalizers: null } }))

export const finalization: OperationKinds<"replicaSet.finalize" | "pod.finalize"> = {
  "replicaSet.finalize": {
    weight: 2, needs: "spec:finalizers",
    generate: () => fields("replicaSet.finalize", { name: setName, present: fc.boolean() }),
    act: ({ name, present }) => present ? change("replicasets", name, (set) => finalized(set, true))
      : removeFinalizers("replicasets", name)
  },
  "pod.finalize": {
    weight: 6, needs: "spec:finalizers",
    generate: () => fields("pod.finalize", { name: podName, present: fc.boolean() }),
    act: ({ name, present }) => Effect.flatMap(resolve(name), (own) =>
      present ? change("pods", own, (one) => finalized(one, true)) : removeFinalizers("pods", own))
  }
}
