import { expect, it } from "vitest"
import { checksFromOutside, playCases } from "#properties/harness/dev/strength/simulated-suite.ts"
import { casesIn, suites } from "#properties/harness/engine/suite.ts"
import { isSampled } from "#properties/harness/dev/strength/suites/generic-defects.ts"
import { countingOccasions } from "#properties/harness/engine/bugs/generic-defects.ts"
import { missingChanges } from "#properties/testing/watched-changes.ts"

it.each(suites)("the simulated $component passes its suite, which changes each kind that it watches", (suite) => {
  const problems = []
  const occasions = new Map()
  let passed = 0
  for (const [one, result] of playCases(casesIn(suite), 1, {
    ...checksFromOutside(suite.component),
    parts: countingOccasions(suite.component, occasions)
  })) {
    // A write without a precondition cannot meet a conflict.
    const cannotApply = result.status === "skipped" && one.faults?.[0].outcome === "conflict" && !result.isOpen
    if (result.status === "passed") passed++
    else if (!cannotApply) problems.push(`${one.id} ${one.name}: ${result.broken?.message ?? result.reason}`)
  }
  const watched = new Set([...occasions.values()].flatMap(({ defect }) => defect.resource ?? []))
  for (const resource of [...watched].filter((one) => isSampled(suite, one))) {
    problems.push(...missingChanges(casesIn(suite), resource).map((change) => `${resource} have no ${change}`))
  }
  expect(watched.size).toBeGreaterThan(0)
  expect(problems).toEqual([])
  expect(passed).toBeGreaterThan(5)
})
