import { expect, it } from "vitest"
import { checksFromOutside, playCases } from "#harness/dev/strength/simulated-suite.ts"
import { casesIn, suites, writtenCasesIn } from "#properties/cases/suites.ts"
import { runsOf } from "#harness/suite/sharing.ts"
import { isSampled } from "#harness/dev/strength/suites/generic-defects.ts"
import { countingOccasions } from "#harness/bugs/generic-defects.ts"
import { missingChanges } from "#properties/testing/watched-changes.ts"
import { casesThatCannotFail, casesWithUndeclaredWork } from "#harness/dev/strength/suites/stopped.ts"
import { PlayedFields } from "#properties/testing/played-fields.ts"
import { sampleOf } from "#properties/testing/sample.ts"

/** All written cases, and a sample of the runs of the derived ones. */
const playedCases = (suite) => {
  const written = new Set(writtenCasesIn(suite).map(({ id }) => id))
  const cases = casesIn(suite)
  const derived = cases.filter(({ id }) => !written.has(id))
  const sample = new Set(sampleOf(runsOf(derived, "virtual"), 5).flat())
  return cases.filter((one) => written.has(one.id) || sample.has(one))
}

it.each(suites)("the simulated $component passes its suite, which has its fields and its watches", (suite) => {
  const fields = new PlayedFields()
  const problems = []
  const occasions = new Map()
  let passed = 0
  for (const [one, result] of playCases(playedCases(suite), 1, {
    ...checksFromOutside(suite.component),
    parts: countingOccasions(suite.component, occasions),
    listen: fields.listen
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
  expect(fields.missingFor(suite.component)).toEqual([])
  expect(passed).toBeGreaterThan(5)
})

it.each(suites)("each case that needs work fails by its outcome if $component stops at the change", (suite) => {
  expect(casesThatCannotFail(suite, casesIn(suite)).map(({ name }) => name)).toEqual([])
})

/** In these cases the simulator does work that the outcome leaves open. */
const optionalWork = {
  // A namesake may stay charged twice until the resync.
  quota: /^A (pod|ConfigMap) is replaced by a namesake$/,
  // The volume of the former PVC may stay attached.
  attach: /^A pod's PVC is replaced by a namesake/,
  // The pod may have got the condition DisruptionTarget before its deletion failed.
  node: /^A taint is removed while the request that evicts a pod fails$/
}

it.each(suites)("each case that needs no work ends the same if $component stops at the change", (suite) => {
  const names = casesWithUndeclaredWork(suite, casesIn(suite)).map(({ name }) => name)
  expect(names.filter((name) => !optionalWork[suite.prefix]?.test(name))).toEqual([])
})

it("a wrong claim to need no work is noticed, even if the outcome does not show the work", () => {
  const [suite] = suites
  const wrong = { ...casesIn(suite)[0], needsNoWork: true, ends: [{ resource: "services", count: 1 }] }
  expect(casesWithUndeclaredWork(suite, [wrong])).toHaveLength(1)
})

it("an outcome that needs no work of the component, and a field in no case, are noticed", () => {
  const [suite] = suites
  const weak = { ...casesIn(suite)[0], ends: [{ resource: "services", count: 1 }] }
  expect(casesThatCannotFail(suite, [weak])).toHaveLength(1)
  expect(new PlayedFields().missingFor(suite.component)).toContain("ServicePort.protocol=SCTP")
})
