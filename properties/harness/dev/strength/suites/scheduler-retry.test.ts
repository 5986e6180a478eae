import { expect, it } from "vitest"
import { SuiteMeasurement } from "#harness/dev/strength/suites/generic-defects.ts"
import { casesIn } from "#properties/cases/suites.ts"
import { schedulerSuite } from "#properties/cases/components/scheduler.ts"

it("a scheduler must repeat the report of an unschedulable pod after one error", () => {
  const cases = casesIn(schedulerSuite).filter(({ name }) => name.startsWith("The only report"))
  const measurement = new SuiteMeasurement(schedulerSuite, 1, [cases])
  expect(measurement.falseAlarms).toEqual([])
  expect(measurement.cellOf({ type: "no retry" }).why).toContain("scheduler.pending-pod-reported")
})
