import { expect, it } from "vitest"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

/** The verdict on a controller that repeats a StatefulSet's status at once after each such response. */
const repeated = (updateStrategy, code) => {
  const spec = { replicas: 1, podManagementPolicy: "Parallel", updateStrategy }
  const set = objectOf("StatefulSet", "web", { spec, status: { replicas: 1, currentReplicas: 1 } })
  const actor = "controller-manager/external"
  const outcomes = new Outcomes({ isExternal: true }).put(0, "statefulsets", set)
  const request = { type: "request.sent", verb: "update", resource: "statefulsets", subresource: "status" }
  for (let id = 1; id <= 80; id++) {
    outcomes.event(1_000 + id, actor, { ...request, key: "default/web" }, `1.${id}`)
    outcomes.event(1_000 + id, actor, { type: "request.answered", code }, `1.${id}`)
  }
  return outcomes.check("cluster.no-hot-loop")
}

it("a StatefulSet's hot loop is known only without rollingUpdate, and after its status was invalid", () => {
  expect(repeated({ type: "RollingUpdate" }, 422)).toBe("old-pod-recreated")
  expectNearMiss("old-pod-recreated", repeated({ type: "RollingUpdate" }, 500)).toContain("more than 60 times a minute")
  expect(repeated({ type: "RollingUpdate", rollingUpdate: {} }, 422)).toContain("more than 60 times a minute")
})
