/** What a component says of an answer, on lines made by hand. */
import { expect, it } from "vitest"
import { properties } from "#properties/cluster/answers.ts"
import { broken, Commits, type Given, named, podOf } from "#properties/hand-made.ts"

const told = named(properties,
  "What a component says of an answer comes with that answer, and of every success it says so")

it("a deletion may meet the next pod of the name that was meant, and no pod of another name", () => {
  const commits = new Commits()
  const [first, next, other] = [podOf("web", "first"), podOf("web", "next"), podOf("db", "other")]
  const past = [commits.put(0, "pods", first), commits.drop(0, "pods", first), commits.put(0, "pods", next),
    commits.put(0, "pods", other)]
  const actor = "controller-manager/0"
  const deletes = (uid: string): ReadonlyArray<Given> => [...past,
    [1, actor, { type: "request.sent", verb: "delete", resource: "pods", key: "default/web" }, "1.1"],
    [2, actor, { type: "request.answered", code: 200, uid: "next" }, "1.1"],
    [2, actor, { type: "sync.wrote", verb: "delete", resource: "pods", uid }, "replicaset:default/web"]]
  expect(broken(told, deletes("next"))).toBeUndefined()
  expect(broken(told, deletes("first"))).toBeUndefined()
  expect(broken(told, deletes("other"))).toContain("no such request was answered")
})
