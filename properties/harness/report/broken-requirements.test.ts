import { expect, it } from "vitest"
import { serviceAccountSuite } from "#properties/cases/components/service-account.ts"
import { writtenCasesIn } from "#properties/cases/suites.ts"
import { citingBy } from "#harness/report/broken-requirements.ts"
import { violationText } from "#harness/report/violation.ts"
import { unmatchedPaths } from "#properties/outcome/pattern.ts"

const cases = writtenCasesIn(serviceAccountSuite)
const deleted = cases.find(({ name }) => name === "The default ServiceAccount is deleted")
const noCreation = { id: "service-account.work-prompt", mismatches: [{ work: "creation" }] }

const citedIfFailing = (requirement) => {
  const fails = ({ checks }) => checks.includes(requirement)
  const failed = new Map(cases.filter(fails).map((one) => [one, noCreation]))
  return citingBy({ failed, passed: cases.filter((one) => !fails(one)) })(noCreation, deleted)
}

it.each(["sa.sync/account", "sa.create/missing"])("tells %s from another cause by the other cases", (requirement) => {
  const { cites, requirements } = citedIfFailing(requirement)
  expect(requirements[0]).toBe(requirement)
  expect(cites[0]).toBe(requirement.split("/")[0])
})

it("prefers the requirement that names the differing field", () => {
  const one = { ...deleted, checks: ["sa.sync/account", "sa.create/keep"] }
  const firstFor = (differing) => citingBy()({ id: "case.end-state-reached", differing }, one).requirements[0]
  expect(firstFor([])).toBe("sa.sync/account")
  expect(firstFor(["automountServiceAccountToken"])).toBe("sa.create/keep")
})

it("finds the differing field in the closest item of a list", () => {
  const conditions = [
    { type: "Ready", status: "True", reason: "Other" },
    { type: "Failed", status: "False" }
  ]
  const pattern = { replicas: 1, conditions: [{ type: "Ready", status: "True", reason: "Done" }], ready: { $min: 1 } }
  expect(unmatchedPaths({ replicas: 1, conditions }, pattern)).toEqual([["conditions", "reason"], ["ready"]])
})

it("begins a violation with the requirement and its text", () => {
  const violation = {
    ...noCreation,
    ...citingBy()(noCreation),
    kind: "liveness",
    invariants: [],
    says: "",
    message: ""
  }
  expect(violationText(violation).slice(1, 3)).toEqual([
    expect.stringMatching(/^ {2}Required +sa\.create\/missing: If the namespace has no ServiceAccount/),
    "  Read       components/service-account.html#sa.create/missing, in the output of plimsoll spec"
  ])
})
