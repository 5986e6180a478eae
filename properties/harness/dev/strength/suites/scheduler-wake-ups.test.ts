import { expect, it } from "vitest"
import { checksFromOutside, playTogether } from "#harness/dev/strength/simulated-suite.ts"
import { withGenericDefect } from "#harness/bugs/generic-defects.ts"
import { casesIn } from "#properties/cases/suites.ts"
import { schedulerSuite } from "#properties/cases/components/scheduler.ts"
import { runsOf } from "#harness/suite/sharing.ts"

const runs = runsOf(casesIn(schedulerSuite), "virtual")

it.each([
  ["ignores adds", "csinodes", "the CSINode is replaced by a namesake with a higher limit"],
  ["ignores updates", "csinodes", "the CSINode's limit is raised"],
  ["ignores adds", "storageclasses", "the StorageClass is created"],
  ["ignores updates", "storageclasses", "the StorageClass allows the node's zone"]
])("a scheduler that %s of %s misses the deadline when %s", (type, resource, remedy) => {
  const cases = runs.find((run) => run.some(({ name }) => name.endsWith(remedy)))
  const violated = (parts) =>
    playTogether(cases, 1, { ...checksFromOutside("scheduler"), collect: true, parts }).violations.map(({ id }) => id)
  expect(violated({})).toEqual([])
  expect(violated(withGenericDefect("scheduler", { type, resource }))).toContain("case.timeline-followed")
})
