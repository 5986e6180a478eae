/** Users create or recreate a pod. */
import { Effect } from "effect"
import { Client } from "#impl/client.ts"
import { reasonOf } from "#impl/client/errors.ts"
import type { OperationOf } from "#model/events/operations.ts"
import type { GivenPodSpec } from "#model/objects/pod.ts"
import { ownPodSpec, plainer } from "#harness/generate/pod-spec.ts"
import { sendRequest, finalized, namespace, pod, deleteAndWait } from "#harness/generate/operations/objects.ts"
import { fields, held, ownPodName, type Act, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"

/** Deletes the pod and creates one of the same name, as a StatefulSet does. */
export const recreate = (name: string, spec: GivenPodSpec): Act => Effect.gen(function*() {
  const client = yield* Client
  const before = yield* Effect.result(client.get("pods", namespace, name))
  if (before._tag === "Success") yield* deleteAndWait("pods", before.success)
  else if (reasonOf(before.failure) !== "NotFound") return yield* Effect.fail(before.failure)
  yield* client.create("pods", pod(name, spec))
})

const withPlainer = <O extends OperationOf<"pod.create" | "pod.recreate">>(operation: O): ReadonlyArray<O> =>
  plainer(operation.spec).map((spec) => ({ ...operation, spec }))

export const podCreation: OperationKinds<"pod.create" | "pod.recreate"> = {
  "pod.create": {
    weight: 6,
    generate: (scene) => fields("pod.create",
      { name: ownPodName, spec: ownPodSpec(scene.on, scene.topology), held: held(scene) }),
    act: ({ held: isHeld, name, spec }) =>
      sendRequest((client) => client.create("pods", finalized(pod(name, spec), isHeld === true))),
    simpler: withPlainer
  },
  "pod.recreate": {
    weight: 3,
    generate: ({ on, topology }) => fields("pod.recreate", { name: ownPodName, spec: ownPodSpec(on, topology) }),
    act: ({ name, spec }) => recreate(name, spec),
    simpler: (operation) => [...withPlainer(operation), { ...operation, type: "pod.create" }]
  }
}
