/** An exemption of the ReplicaSet controller applies to one ReplicaSet, not to all with that name. */
import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/controllers/replica-set.ts"
import { broken, Commits, type Given, named } from "#properties/testing/history.ts"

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
