/** The situations of the suites, as ordinary runs: every check judges them, and no outcome does. */
import { phasesOf } from "#harness/generate.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { casesIn, suites, writtenCasesIn } from "#properties/cases/suites.ts"
import { apiServerCases } from "#properties/cases/api-server.ts"
import type { Case } from "#properties/cases/case.ts"
import { controlPlaneCases } from "#properties/cases/control-plane.ts"
import { eventCases } from "#properties/cases/events.ts"
import { afterRestarts } from "#harness/suite/histories.ts"
import { inputOf, withoutOutcomes } from "#harness/suite/input.ts"

export const casesWithoutSuite = (): ReadonlyArray<Case> => [
  ...controlPlaneCases(),
  ...apiServerCases(),
  ...eventCases()
]

export const writtenCases = (): ReadonlyArray<Case> => [...suites.flatMap(writtenCasesIn), ...casesWithoutSuite()]

/** The written cases, and those that are derived from them, mostly by adding a fault. */
export const allCases = (): ReadonlyArray<Case> => {
  const ofSuites = suites.flatMap(casesIn)
  return [...ofSuites, ...afterRestarts(ofSuites), ...casesWithoutSuite()]
}

export const situationInput = (cases: ReadonlyArray<Case>, seed: number): RunInput => {
  const input = withoutOutcomes(inputOf(cases, seed))
  return { ...input, ...phasesOf(input.topology), endsEarly: true }
}
