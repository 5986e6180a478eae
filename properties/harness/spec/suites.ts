/** The cases of the components' suites as data. */
import { Struct } from "effect"
import { specifiedName } from "#model/controllers/names.ts"
import { stepsWith } from "#model/steps/requirements.ts"
import { casesIn, suites } from "#properties/cases/suites.ts"
import { type Case, caseId } from "#properties/cases/case.ts"
import { requirementsOfCase } from "#properties/cases/requirements.ts"
import { stepsOf, topologyOf, usualLength_ms } from "#harness/suite/input.ts"
import type { CaseSpec } from "#harness/spec/shape.ts"

const caseSpec = (suiteCase: Case): CaseSpec => {
  const { change_ms, ends = [], faults = [], given, group, id, name, operations = [], writes = [] } = suiteCase
  const { isAlone = false, lasts_ms = usualLength_ms, needsNoWork = false, timeline = [], workers = [] } = suiteCase
  const steps = stepsOf(suiteCase)
  const parts = {
    given: steps.slice(0, given.length),
    when: steps.slice(given.length),
    faults,
    operations,
    writes,
    cluster: Struct.omit(topologyOf([{ ...suiteCase, workers: [] }]), ["resources"]),
    workers,
    isAlone,
    lasts_ms,
    needsNoWork,
    ...Struct.pick(suiteCase, ["since", "before"]),
    ends,
    timeline
  }
  const played = JSON.parse(JSON.stringify(parts).replaceAll(caseId, id))
  const requirements = requirementsOfCase(suiteCase)
  return { id, name, group, steps: stepsWith(requirements), requirements, change_ms, ...played } as CaseSpec
}

/** By the name of a component. */
export const suiteSpecs = (): Readonly<Record<string, ReadonlyArray<CaseSpec>>> => {
  const byComponent: Record<string, ReadonlyArray<CaseSpec>> = {}
  for (const suite of suites) {
    const name = specifiedName(suite.component)
    byComponent[name] = [...(byComponent[name] ?? []), ...casesIn(suite).map(caseSpec)]
  }
  return byComponent
}
