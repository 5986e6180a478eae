/** An exemption of the ReplicaSet controller applies to one ReplicaSet, not to all with that name. */
import { expect, it } from "vitest"
import { properties } from "#properties/controllers/replica-set.ts"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"

const actor = "controller-manager/0"
const emits = (event: object): Given => [1, actor, event, "replicaset:default/web"]
const setOf = (uid: string) => ({ kind: "ReplicaSet", metadata: { name: "web", namespace: "default", uid },
  spec: { replicas: 0, selector: {}, template: { metadata: {} } }, status: {} })

it("expectations are deleted with their ReplicaSet, or initially for its predecessor", () => {
  const property = named(properties, "replica-set.expectations-kept-until-deletion")
  const commits = new Commits()
  const expects = (uid: string) => [emits({ type: "sync.began", uid }), emits({ type: "expectations.set", creates: 1 })]
  const forgets = emits({ type: "expectations.forgotten" })
  const first = [commits.put(0, "replicasets", setOf("s")), ...expects("s")]
  const gone = [...first, commits.drop(1, "replicasets", setOf("s"))]
  const next = [...gone, commits.put(1, "replicasets", setOf("t")), ...expects("t")]
  expect(broken(property, [...first, forgets])).toBeDefined()
  expect(broken(property, [...gone, forgets])).toBeUndefined()
  expect(broken(property, [...next, forgets])).toBeUndefined()
  expect(broken(property, [...next, forgets, ...expects("t"), forgets])).toContain("which still exists")
})

it("a creation that outlives its process exempts a surplus pod of that ReplicaSet only", () => {
  const property = named(properties, "replica-set.no-excess-creations")
  const createdFor = (uid: string) => {
    const commits = new Commits()
    return broken(property, [commits.put(0, "replicasets", setOf("s")), emits({ type: "sync.began", uid: "s" }),
      emits({ type: "sync.batchStarted", size: 1 }), [1, "machine/0", { type: "process.crashed", process: actor }],
      ...uid === "s" ? [] : [commits.drop(2, "replicasets", setOf("s")), commits.put(2, "replicasets", setOf(uid))],
      commits.put(3, "pods", podOf("web-1", "u", {}, {}, { creationTimestamp: "2100-01-01T00:00:00Z",
        ownerReferences: [{ kind: "ReplicaSet", name: "web", uid, controller: true }] }))])
  }
  expect(createdFor("s")).toBeUndefined()
  expect(createdFor("t")).toContain("expected at most 0")
})
