/** Checks evictions under a PodDisruptionBudget, on synthetic events. */
import { expect, it } from "vitest"
import { epoch_ms } from "#model/limits.ts"
import { timeOf } from "#model/objects/time.ts"
import { properties } from "#properties/kubernetes/controllers/disruption.ts"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"

const property = named(properties, "disruption.eviction-consumes-budget")
const budgetOf = (status: object) => ({ kind: "PodDisruptionBudget",
  metadata: { name: "web", namespace: "default", uid: "b" }, spec: { selector: {} }, status })
const pod = (...more: ReadonlyArray<object>) =>
  podOf("web", "u", {}, { phase: "Running", conditions: [{ type: "Ready", status: "True" }, ...more] })
const target = { type: "DisruptionTarget", status: "True", reason: "EvictionByEvictionAPI" }

it("an eviction needs a disruptedPods entry, however long ago the controller synced", () => {
  const evicted = (status: object) => {
    const commits = new Commits()
    return broken(property, [commits.put(0, "poddisruptionbudgets", budgetOf({})), commits.put(0, "pods", pod()),
      [1, "controller-manager/0", { type: "sync.began", uid: "b" }, "disruption:default/web"],
      commits.put(60_000, "poddisruptionbudgets", budgetOf(status)), commits.put(60_000, "pods", pod(target))])
  }
  expect(evicted({ disruptedPods: { web: "1970-01-01T00:01:00Z" } })).toBeUndefined()
  expect(evicted({})).toContain("without an entry in the disruptedPods")
})

it("an unanswered eviction that predates the budget needs no entry until the exemption expires", () => {
  const asked: Given = [0, "user",
    { type: "request.sent", verb: "create", resource: "pods", subresource: "eviction", key: "default/web" }, "1.1"]
  const evicted = (at_ms: number) => {
    const commits = new Commits()
    return broken(property, [[0, "world", { type: "run.started" }], commits.put(0, "pods", pod()), asked,
      commits.put(1_000, "poddisruptionbudgets", budgetOf({})), commits.put(at_ms, "pods", pod(target))])
  }
  expect(evicted(60_000)).toBeUndefined()
  expect(evicted(600_000)).toContain("without an entry in the disruptedPods")
})

it("a terminating pod's entry is removed only by a sync that has observed the termination", () => {
  const says = named(properties,
    "disruption.status-matches-recent-pods")
  const conditions = [{ type: "DisruptionAllowed", status: "False", reason: "InsufficientPods" }]
  const counts = { observedGeneration: 1, desiredHealthy: 1, disruptionsAllowed: 0, conditions }
  const budget = (status: object) => ({ ...budgetOf({ ...counts, ...status }),
    metadata: { ...budgetOf({}).metadata, generation: 1 }, spec: { selector: {}, minAvailable: 1 } })
  const going = (...more: ReadonlyArray<object>) =>
    ({ ...pod(...more), metadata: { ...pod().metadata, deletionTimestamp: timeOf(epoch_ms + 90_000) } })
  const counted = (expectedPods: number) => {
    const commits = new Commits()
    const at_ms = 60_000
    return broken(says, [commits.put(0, "poddisruptionbudgets", budget({})), commits.put(0, "pods", pod()),
      commits.put(at_ms, "pods", podOf("b", "v")), commits.put(at_ms, "pods", going()),
      commits.put(at_ms, "poddisruptionbudgets", budget({ disruptedPods: { web: timeOf(epoch_ms + at_ms) } })),
      commits.put(at_ms, "pods", podOf("c", "w")), commits.put(at_ms, "pods", going(target)),
      commits.put(at_ms, "poddisruptionbudgets", budget({ currentHealthy: 0, expectedPods }))])
  }
  expect([counted(3), counted(2)]).toEqual([undefined, undefined])
  expect(counted(1)).toContain("No view that it could have had")
})
