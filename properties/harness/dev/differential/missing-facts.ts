/** Finds the facts of real runs that the simulator does not show. */
import type { Parts } from "#impl/cluster/options.ts"
import { Facts, isPair } from "#harness/dev/differential/facts.ts"
import type { RealFacts } from "#harness/dev/differential/real-facts.ts"
import { Run } from "#harness/run.ts"
import { inputOfScenario } from "#harness/search/guided/scenario-input.ts"

const seeds_max = 10

/** Simulates each scenario once, and on further seeds for as long as one of its facts is missing. */
export const missingFacts = ({ scenarios, shownBy }: RealFacts, parts: Parts = {}): ReadonlyArray<string> => {
  const facts = new Facts()
  let missing = Object.keys(shownBy).toSorted()
  for (let offset = 0; offset < seeds_max; offset++) {
    const indexes = offset === 0 ? scenarios.keys() : new Set(missing.flatMap((fact) => shownBy[fact]!))
    for (const index of indexes) {
      const input = inputOfScenario(scenarios[index]!)
      if (input === undefined) throw new Error(`the stored scenario ${index} is no longer valid`)
      const options = { properties: [], waitsFor: [], parts, listen: facts.onEvent }
      const run = new Run({ ...input, seed: input.seed + offset }, options)
      facts.beginRun()
      while (run.step());
    }
    missing = missing.filter((fact) => !facts.seen.has(fact))
  }
  return missing
}

/** One line for single fields, and one for pairs. */
export const summaryOf = ({ shownBy }: RealFacts, missing: ReadonlyArray<string>): ReadonlyArray<string> =>
  [false, true].map((ofPairs) => {
    const count = (facts: ReadonlyArray<string>): number => facts.filter((fact) => isPair(fact) === ofPairs).length
    const all = count(Object.keys(shownBy))
    const shown = all - count(missing)
    const share = ((100 * shown) / all).toFixed(2)
    return `${ofPairs ? "Pairs of fields" : "Single fields"}: the simulator shows ${shown} of ${all} facts (${share} %)`
  })
