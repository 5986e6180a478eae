import { expect, it } from "vitest"
import { Random } from "#harness/generate/directed/random.ts"
import { createPod, patch } from "#harness/generate/sessions/steps.ts"
import { caseId } from "#properties/cases/case.ts"
import { afterRestarts, withOvertakenWrite, withRecreation } from "#harness/suite/histories.ts"

it("deletes an object only after its creation, and mostly creates it again", () => {
  const steps = [createPod("web"), patch("pods", "web", {})]
  const verbsWith = (seed) => withRecreation(steps, new Random(seed, "test")).map(({ request }) => request.verb)
  const histories = new Set(Array.from({ length: 50 }, (_, seed) => verbsWith(seed).join(" ")))
  expect([...histories].toSorted()).toEqual([
    "create delete create patch",
    "create delete patch",
    "create patch delete",
    "create patch delete create"
  ])
})

it("restarts the component between the steps and the change of a case about watches", () => {
  const one = { id: "job-123456", name: "A pod ends", component: "job-controller", group: "watches", change_ms: 8_000 }
  const derived = afterRestarts([one, { ...one, group: "other" }, { ...one, change_ms: 0 }])
  expect(derived).toMatchObject([
    { name: "A pod ends after a restart", faults: [{ type: "process.crash", process: "controller-manager/0" }] }
  ])
  expect(derived[0].faults[0].at_ms + derived[0].faults[0].restart_ms).toBeLessThan(0)
})

it("delays a write from the first step until after the change, and only the first case's in any namespace", () => {
  const one = { component: "job-controller", change_ms: 8_000, when: [patch("jobs", "web", {})] }
  const faultOf = (isFirst) => withOvertakenWrite(one, isFirst, new Random(1, "test")).faults[0]
  expect(faultOf(false)).toMatchObject({ outcome: "stall", at_ms: -8_000, namespace: caseId })
  expect(faultOf(false).duration_ms).toBeGreaterThan(8_000)
  expect(faultOf(true)).not.toHaveProperty("namespace")
})
