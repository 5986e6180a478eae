import { expect, it } from "vitest"
import { computeStatus } from "#impl/controllers/disruption/counts.ts"
import { examplePod } from "#properties/testing/example-objects.ts"
import type { PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"

it("a budget with neither minAvailable nor maxUnavailable allows no disruption", () => {
  const pod = examplePod({}, {}, { conditions: [{ type: "Ready", status: "True" }] })
  const statusOf = (spec: object) =>
    computeStatus({ metadata: { generation: 1 }, spec, status: {} } as PodDisruptionBudget, [pod], 1, 0).status
  expect(statusOf({})).toMatchObject({ currentHealthy: 1, expectedPods: 0, disruptionsAllowed: 0 })
  expect(statusOf({ minAvailable: 0 })).toMatchObject({ currentHealthy: 1, expectedPods: 1, disruptionsAllowed: 1 })
})
