/** Users get a pod or list pods, also at an earlier resourceVersion. */
import * as fc from "fast-check"
import { Effect } from "effect"
import { Client } from "#impl/client.ts"
import { sendRequest, namespace } from "#harness/generate/operations/objects.ts"
import { fields, ownPodName, type Act, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"

const anyAge = { resourceVersion: "0" }

/** Lists the pods, and after `again_ms` lists them again at the first list's resourceVersion. */
const listTwice = (age: { readonly resourceVersion?: string }, again_ms: number): Act => Effect.gen(function*() {
  const client = yield* Client
  const { resourceVersion } = yield* client.list("pods", age)
  yield* Effect.sleep(again_ms)
  yield* client.list("pods", { resourceVersion, resourceVersionMatch: "Exact" })
})

export const reading: OperationKinds<"pod.read" | "pods.list"> = {
  "pod.read": {
    weight: 2,
    generate: () => fields("pod.read", { name: ownPodName, consistent: fc.boolean() }),
    act: ({ consistent, name }) =>
      sendRequest((client) => client.get("pods", namespace, name, consistent ? {} : anyAge))
  },
  "pods.list": {
    weight: 3,
    generate: () => fields("pods.list", { consistent: fc.boolean(),
      again_ms: fc.constantFrom(undefined, undefined, 100, 10_000, 100_000, 400_000) }),
    act: ({ again_ms, consistent }) => {
      const age = consistent ? {} : anyAge
      return again_ms === undefined ? sendRequest((client) => client.list("pods", { namespace, ...age }))
        : listTwice(age, again_ms)
    }
  }
}
