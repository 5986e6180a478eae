/** Expectations are lowered by failed writes and by observed changes. */
import { describe, expect, it } from "vitest"
import { properties } from "#properties/kubernetes/controllers/replica-set.ts"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"

const property = named(properties,
  "replica-set.expectations-lowered-correctly")
const actor = "controller-manager/0"
const emits = (at_ms: number, event: object): Given => [at_ms, actor, event, "replicaset:default/web"]
const set = { kind: "ReplicaSet", metadata: { name: "web", namespace: "default", uid: "s" }, spec: { replicas: 2 },
  status: {} }
const owned = podOf("web-1", "u", {}, {}, { ownerReferences: [{ kind: "ReplicaSet", name: "web", uid: "s",
  controller: true }] })
const begins = (commits: Commits) => [commits.put(0, "replicasets", set), emits(1, { type: "sync.began", uid: "s" }),
  emits(1, { type: "expectations.set", creates: 2, deletes: 0 })]
const failed = emits(2, { type: "sync.failed", verb: "create", resource: "pods", reason: "Invalid" })
const wrote = (revision: number) =>
  emits(2, { type: "sync.wrote", verb: "create", resource: "pods", uid: "u", revision })
const ended = emits(3, { type: "sync.ended", outcome: "failed" })
const reports = (at_ms: number, resourceVersion: number): Given => [at_ms, actor,
  { type: "reflector.reported", resource: "pods", resourceVersion }, "pods"]
const met = (at_ms: number) => emits(at_ms, { type: "expectations.met" })

describe("an expectation", () => {
  it("is satisfied at once if every write failed", () => {
    expect(broken(property, [...begins(new Commits()), failed, failed, ended, reports(9, 2)])).toContain("still waits")
    expect(broken(property, [...begins(new Commits()), failed, failed, met(2), ended, reports(9, 2)])).toBeUndefined()
  })
  it("is satisfied when the remaining writes are observed", () => {
    const commits = new Commits()
    const lines = [...begins(commits), commits.put(2, "pods", owned), wrote(3), failed, ended]
    expect(broken(property, [...lines, reports(9, 2), reports(20, 2)])).toBeUndefined()
    expect(broken(property, [...lines, reports(9, 3), reports(20, 3)]))
      .toContain("every write was observed or had failed at 9 ms")
    expect(broken(property, [...lines, met(9), reports(9, 3), reports(20, 3)])).toBeUndefined()
  })
  it("of a deletion may remain if the pod was released first, even if the release was not observed separately", () => {
    const deleted = (last: typeof owned) => {
      const commits = new Commits()
      return broken(property, [commits.put(0, "replicasets", set), commits.put(0, "pods", owned), reports(0, 3),
        emits(1, { type: "sync.began", uid: "s" }), emits(1, { type: "expectations.set", creates: 0, deletes: 1 }),
        commits.put(2, "pods", last), commits.drop(2, "pods", last),
        emits(2, { type: "sync.wrote", verb: "delete", resource: "pods", uid: "u" }), ended, reports(9, 5),
        reports(20, 5)])
    }
    expect(deleted(podOf("web-1", "u"))).toBeUndefined()
    expect(deleted(owned)).toContain("still waits")
  })
  it("may remain for a pod that was deleted before it was observed", () => {
    const commits = new Commits()
    const lines = [...begins(commits), commits.put(2, "pods", owned), wrote(3), ended, commits.drop(4, "pods", owned)]
    expect(broken(property, [...lines, reports(9, 4), reports(20, 4)])).toBeUndefined()
  })
})
