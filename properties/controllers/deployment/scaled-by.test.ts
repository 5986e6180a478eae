/** Checks whether only the controller manager has scaled a ReplicaSet. */
import { expect, it } from "vitest"
import { ScaledBy } from "#properties/controllers/deployment/scaled-by.ts"
import { Commits, type Given, lined } from "#properties/testing/history.ts"
import { History } from "#properties/history.ts"

const setOf = (uid: string) => ({ kind: "ReplicaSet", spec: {}, status: {}, metadata: { name: "web",
  namespace: "default", uid, annotations: { "deployment.kubernetes.io/desired-replicas": "1" } } })
const byUser: Given = [1, "api-server/0", { type: "write.requested", agent: "kubectl", verb: "update",
  resource: "replicasets", key: "/registry/replicasets/default/web", expected: 2, uid: "" }]
const isTheirs = (uid: string, given: ReadonlyArray<Given>): boolean => {
  const history = new History()
  const scaledBy = history.part(ScaledBy)
  for (const line of lined(given)) history.onEvent(line)
  return scaledBy.controllers(setOf(uid) as never)
}

it("a user's write to a ReplicaSet does not affect a later one with the same name", () => {
  const commits = new Commits()
  const first = [commits.put(0, "replicasets", setOf("s")), byUser]
  const next = [...first, commits.drop(1, "replicasets", setOf("s")), commits.put(1, "replicasets", setOf("t"))]
  expect(isTheirs("s", first)).toBe(false)
  expect(isTheirs("t", next)).toBe(true)
  expect(isTheirs("t", [...next, byUser])).toBe(false)
})
