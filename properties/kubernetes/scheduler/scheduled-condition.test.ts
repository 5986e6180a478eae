import { expect, it } from "vitest"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

const scheduler = "scheduler/0"
const podOf = (name) => objectOf("Pod", name, { spec: { containers: [] }, status: { phase: "Pending" } })
const reasons = { "node(s) were unschedulable": 1 }
const failed = { type: "scheduling.failed", uid: "web", nodes: 1, refused: { NodeUnschedulable: 1 }, reasons }

const afterPlacing = (uid) =>
  new Outcomes()
    .put(0, "pods", podOf("web"), podOf("other"))
    .event(1, scheduler, failed, "cycle")
    .event(2, scheduler, { type: "scheduling.placed", uid, node: "a", feasible: 1, evaluated: 1 }, "cycle")
    .check("scheduler.unschedulable-pod-reported")

it("the reason of a failed attempt stays due until that pod itself is placed", () => {
  expect(afterPlacing("web")).toBe("placed-before-report")
  expectNearMiss("placed-before-report", afterPlacing("other")).toContain("expected PodScheduled=False")
})
