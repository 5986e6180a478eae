import { expect, it } from "vitest"
import { newReplicaSet, revisionOf } from "#impl/controllers/deployment/sets.ts"
import type { Deployment } from "#model/objects/deployment.ts"

it("a Deployment's name is truncated so that its ReplicaSet's name stays valid", () => {
  const nameFor = (name: string) => newReplicaSet({
    metadata: { name }, spec: { replicas: 1, selector: {}, strategy: { type: "Recreate" }, template: { metadata: {} } }
  } as Deployment, "5d4f8b6c7", 1, 1n).metadata!.name
  expect(nameFor("shop")).toBe("shop-5d4f8b6c7")
  expect(nameFor("a".repeat(253))).toBe(`${"a".repeat(243)}-5d4f8b6c7`)
})

it("a revision is not rounded", () => {
  const annotations = { "deployment.kubernetes.io/revision": "9007199254740993" }
  expect(revisionOf({ metadata: { annotations } })).toBe(9_007_199_254_740_993n)
})
