/** A rolling update of 4 replicas in which an old ReplicaSet reports more available pods than it has replicas. */
import { expect, it } from "vitest"
import { sizesOf } from "#properties/controllers/deployment/sizes.ts"

const templateOf = (image: string) => ({ metadata: {}, spec: { containers: [{ name: "main", image }] } })
const deployment = { spec: { replicas: 4, template: templateOf("new"),
  strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 2, maxUnavailable: 0 } } } }
const set = (uid: string, replicas: number, availableReplicas: number) =>
  ({ metadata: { name: uid, uid }, spec: { replicas, template: templateOf(uid) }, status: { availableReplicas } })

it.each([
  ["it is the oldest", [set("a", 1, 3), set("b", 3, 1)], [1, 3]],
  ["an older one leaves some of the allowance", [set("a", 3, 2), set("b", 1, 3)], [2, 1]],
  ["an older one uses up the allowance", [set("a", 3, 1), set("b", 1, 3)], [0, 0]]
])("the final sizes follow cleanupUnhealthyReplicas if %s", (_case, old, expected) => {
  const sizes = sizesOf(deployment as never, [...old, set("new", 2, 2)] as never)
  expect(["a", "b"].map((uid) => sizes.get(uid)?.at(-1))).toEqual(expected)
})
