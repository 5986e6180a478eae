import { expect, it } from "vitest"
import { specification } from "#model/controllers/disruption/decision.ts"
import { withWaivers } from "#properties/framework/specification/waived-work.ts"

const conditions = [{ type: "DisruptionAllowed", reason: "InsufficientPods" }]
const right = { observedGeneration: 1, desiredHealthy: 1, disruptionsAllowed: 0, conditions }

/** The wrong field of each piece of work, and its exemption. */
const owed = (waived, status) => {
  const budget = { metadata: { generation: 1 }, spec: { minAvailable: 1 }, status: { ...right, ...status } }
  const due = () => specification.due({ budget, pods: [], scale: 0, hasFailedRequest: false, now_ms: 0 })
  return withWaivers(waived, due).map(({ difference, obstacle }) => [difference.field, obstacle?.name])
}

it("a waiver exempts the work on its field, its condition or its name", () => {
  expect(owed(["status.observedGeneration"], {})).toEqual([])
  expect(owed(["status.observedGeneration"], { observedGeneration: 0 })).toEqual([
    ["status.observedGeneration", "waived-status.observedGeneration"]
  ])
  expect(owed(["status.conditions[DisruptionAllowed]"], { conditions: [] })[0][1]).toMatch(/^waived-/)
  expect(owed(["status"], { desiredHealthy: 0 })[0][1]).toBe("waived-status")
})

it("a waived field does not hide a wrong one that the rule compares after it", () => {
  expect(owed(["status.observedGeneration"], { observedGeneration: 0, desiredHealthy: 0 })).toEqual([
    ["status.desiredHealthy", undefined]
  ])
  expect(owed(["status.desired"], { desiredHealthy: 0 })).toEqual([["status.desiredHealthy", undefined]])
})
