/** A pod that bypasses the scheduler exempts it only until the scheduler has observed that pod. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, named, nodeOf, podOf } from "#properties/testing/history.ts"
import { properties } from "#properties/scheduler.ts"

const property = named(properties,
  "scheduler.no-overcommit")
const on = { nodeName: "n" }
const ways = {
  "created with its node": (commits: Commits, name: string): ReadonlyArray<Given> =>
    [commits.put(1, "pods", podOf(name, name, on))],
  "bound by a user": (commits: Commits, name: string): ReadonlyArray<Given> => [
    commits.put(1, "pods", podOf(name, name)),
    [1, "users", { type: "operation.invoked", operation: { type: "pods.bind", node: "n", count: 1 } }],
    [1, "users", { type: "request.sent", subresource: "binding", key: `default/${name}` }, "1.1"],
    commits.put(1, "pods", podOf(name, name, on))]
}

describe.each(Object.entries(ways))("a node for one pod, with one that was %s", (_, come) => {
  const begin = (commits: Commits): ReadonlyArray<Given> => [
    commits.put(0, "nodes", nodeOf("n", "True", {}, { allocatable: { pods: "1", cpu: "0", memory: "0" } })),
    commits.put(0, "pods", podOf("p", "p")), ...come(commits, "other")]
  const filled = (behind: number): string | undefined => {
    const commits = new Commits()
    return broken(property, [...begin(commits),
      [2, "scheduler/0", { type: "scheduling.began", uid: "p", revision: commits.revision - behind }],
      [2, "scheduler/0", { type: "podBinding.began", node: "n" }, "p"], commits.put(3, "pods", podOf("p", "p", on))])
  }
  it("may get another from a scheduler that has not observed it", () => expect(filled(1)).toBeUndefined())
  it("gets none from one that has", () => expect(filled(0)).toContain("requests to 2 pods of 1"))
  it("may get more in that way", () => {
    const commits = new Commits()
    expect(broken(property, [...begin(commits), ...come(commits, "third")])).toBeUndefined()
  })
})
