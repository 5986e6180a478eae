/** An exemption of the ReplicaSet controller applies to one ReplicaSet, not to all with that name. */
import { expect, it } from "vitest"
import { properties } from "#properties/controllers/replica-set.ts"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"

const actor = "controller-manager/0"
const says = (event: object): Given => [1, actor, event, "replicaset:default/web"]
const setOf = (uid: string) => ({ kind: "ReplicaSet", metadata: { name: "web", namespace: "default", uid },
  spec: { replicas: 0, selector: {}, template: { metadata: {} } }, status: {} })

it("expectations are deleted with their ReplicaSet, or initially for its predecessor", () => {
  const promise = named(properties, "replica-set.expectations-kept-until-deletion")
  const commits = new Commits()
  const expects = (uid: string) => [says({ type: "sync.began", uid }), says({ type: "expectations.set", creates: 1 })]
  const forgets = says({ type: "expectations.forgotten" })
  const first = [commits.put(0, "replicasets", setOf("s")), ...expects("s")]
  const gone = [...first, commits.drop(1, "replicasets", setOf("s"))]
  const next = [...gone, commits.put(1, "replicasets", setOf("t")), ...expects("t")]
  expect(broken(promise, [...first, forgets])).toBeDefined()
  expect(broken(promise, [...gone, forgets])).toBeUndefined()
  expect(broken(promise, [...next, forgets])).toBeUndefined()
  expect(broken(promise, [...next, forgets, ...expects("t"), forgets])).toContain("which still exists")
})

it("a creation that outlives its process exempts a surplus pod of that ReplicaSet only", () => {
  const promise = named(properties, "replica-set.no-excess-creations")
  const madeFor = (uid: string) => {
    const commits = new Commits()
    return broken(promise, [commits.put(0, "replicasets", setOf("s")), says({ type: "sync.began", uid: "s" }),
      says({ type: "sync.batchStarted", size: 1 }), [1, "machine/0", { type: "process.crashed", process: actor }],
      ...uid === "s" ? [] : [commits.drop(2, "replicasets", setOf("s")), commits.put(2, "replicasets", setOf(uid))],
      commits.put(3, "pods", podOf("web-1", "u", {}, {}, { creationTimestamp: "2100-01-01T00:00:00Z",
        ownerReferences: [{ kind: "ReplicaSet", name: "web", uid, controller: true }] }))])
  }
  expect(madeFor("s")).toBeUndefined()
  expect(madeFor("t")).toContain("expected at most 0")
})
