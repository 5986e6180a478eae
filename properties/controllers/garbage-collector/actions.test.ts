/** Checks on synthetic events which writer is held responsible when an object loses an owner. */
import { expect, it } from "vitest"
import { properties } from "#properties/controllers/garbage-collector.ts"
import { broken, Commits, type Given, named, nodeOf, podOf } from "#properties/testing/history.ts"

const keeps = named(properties,
  "garbage-collector.live-owner-respected")

it("the loss of a live owner is attributed to the write that removed it, not to the next write", () => {
  const ownerReferences = [{ apiVersion: "v1", kind: "Node", name: "n", uid: "node-n" }]
  const [actor, key] = ["controller-manager/0", "garbage_collector_attempt_to_delete:u"]
  const patches = (othersBefore: number): ReadonlyArray<Given> => {
    const commits = new Commits()
    return [commits.put(0, "nodes", nodeOf("n")),
      commits.put(0, "pods", podOf("web", "u", {}, {}, { ownerReferences })),
      [1, actor, { type: "sync.began", uid: "u" }, key],
      ...Array.from({ length: othersBefore + 1 }, () => commits.put(2, "pods", podOf("web", "u"))),
      [3, actor, { type: "sync.wrote", verb: "patch", resource: "pods", uid: "u", revision: commits.revision }, key]]
  }
  expect(broken(keeps, patches(0))).toContain("removed the live owner n from web")
  expect(broken(keeps, patches(1))).toBeUndefined()
})

it("unblocking an owner is attributed to that write, not to the collector's concurrent finalizer removal", () => {
  const ownerReferences = [{ apiVersion: "v1", kind: "Node", name: "n", uid: "node-n", blockOwnerDeletion: true }]
  const [actor, key] = ["controller-manager/0", "garbage_collector_attempt_to_delete:u"]
  const patches = (isOrphanedFirst: boolean): ReadonlyArray<Given> => {
    const commits = new Commits()
    return [commits.put(0, "nodes", nodeOf("n")),
      commits.put(0, "pods", podOf("web", "u", {}, {}, { ownerReferences })), commits.drop(0, "nodes", nodeOf("n")),
      [1, actor, { type: "sync.began", uid: "u" }, key],
      ...isOrphanedFirst ? [commits.put(2, "pods", podOf("web", "u"))] : [],
      commits.put(2, "pods", podOf("web", "u", {}, {}, { labels: { written: "by-it" } })),
      [3, actor, { type: "sync.wrote", verb: "patch", resource: "pods", uid: "u", revision: commits.revision }, key]]
  }
  expect(broken(keeps, patches(false))).toContain("cleared blockOwnerDeletion on web")
  expect(broken(keeps, patches(true))).toBeUndefined()
})

it("abandoning a finalizer removal at a conflict counts as a conflict, whatever reason is reported", () => {
  const property = named(properties, "garbage-collector.finalizer-removal-retried")
  const actor = "controller-manager/0"
  const givesUpAt = (at_ms: number) => broken(property, [new Commits().put(0, "pods", podOf("web", "u")),
    [1, actor, { type: "garbageRelease.began", dependents: 0 }, "u"],
    [1, actor, { type: "request.sent", verb: "patch", resource: "pods", key: "default/web" }, "1.1"],
    [2, actor, { type: "sync.failed", verb: "patch", resource: "pods", uid: "u", reason: "Conflict" },
      "garbage_collector_attempt_to_delete:u"],
    [at_ms, actor, { type: "garbageRelease.failed", reason: "unreachable" }, "u"]])
  expect(givesUpAt(2)).toContain("after 1 conflicts")
  expect(givesUpAt(50)).toBeUndefined()
})
