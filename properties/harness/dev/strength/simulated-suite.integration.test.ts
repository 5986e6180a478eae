import { expect, it } from "vitest"
import { checksFromOutside, playCases } from "#properties/harness/dev/strength/simulated-suite.ts"
import { casesIn, suites } from "#properties/harness/engine/suite.ts"
import { EndStates } from "#properties/testing/end-states.ts"

it.each(suites)("the simulated $component passes its suite, and each case ends as it claims", (suite) => {
  const ends = new EndStates()
  const problems = []
  let passed = 0
  for (const [one, result] of playCases(casesIn(suite), 1, {
    ...checksFromOutside(suite.component),
    listen: ends.listen
  })) {
    // A write without a precondition cannot meet a conflict.
    const cannotApply = result.status === "skipped" && one.faults?.[0].outcome === "conflict" && !result.isOpen
    if (result.status === "passed") passed++
    const unmet = result.status === "passed" ? ends.unmetBy(one) : [result.broken?.message ?? result.reason]
    if (unmet.length > 0 && !cannotApply) problems.push(`${one.id} ${one.name}: ${unmet}`)
  }
  expect(problems).toEqual([])
  expect(passed).toBeGreaterThan(5)
})
