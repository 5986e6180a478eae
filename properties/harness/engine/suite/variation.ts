/** Varies cases for a campaign: their steps race, and their objects take other forms that mean the same. */
import { Struct } from "effect"
import type { Operation } from "#model/events/operations.ts"
import { phasesOf } from "#properties/harness/engine/generators.ts"
import type { Random } from "#properties/harness/engine/generators/directed/random.ts"
import { inForms, someForms } from "#properties/harness/engine/generators/equivalent-forms.ts"
import type { RunInput } from "#properties/harness/engine/generators/run-input.ts"
import type { Case } from "#properties/harness/engine/suite/case.ts"
import { inputOf, withoutOutcomes } from "#properties/harness/engine/suite/input.ts"

/** ASSUMED: more cases make a run slow to shrink. */
const cases_max = 8
/** ASSUMED: the share of pauses that end while the cluster is still reacting. */
const racingShare = 0.5

const varied = (operation: Operation, random: Random): Operation => {
  if (operation.type !== "api.session") return operation
  const steps = inForms(operation.steps, someForms(random)).map((step) => {
    const { after_ms } = step
    if (after_ms === undefined || after_ms <= 1 || !random.chance(racingShare)) return step
    return { ...step, after_ms: random.logUniform(1, after_ms) }
  })
  return { ...Struct.omit(operation, ["isStrict"]), steps }
}

/** An ordinary run with some of these cases, which must be able to share a cluster. */
export const variedInput = (cases: ReadonlyArray<Case>, random: Random): RunInput => {
  const chosen = new Set(Array.from({ length: cases_max }, () => random.pick(cases)))
  const input = withoutOutcomes(inputOf([...chosen], random.id()))
  const operations = input.operations.map((operation) => varied(operation, random))
  return { ...input, operations, ...phasesOf(input.topology), endsEarly: true }
}
