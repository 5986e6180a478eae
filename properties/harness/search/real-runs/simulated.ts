/** Finds out whether the simulator violates a property in the scenario of a real run that does. */
import type { Property } from "#properties/framework/property.ts"
import { type Broken, run } from "#harness/run.ts"
import { fastest, inputOfScenario } from "#harness/search/guided/scenario-input.ts"
import type { Recording } from "#harness/search/real-runs/recording.ts"

export const simulatorSeeds = 3

export const simulatedViolation = ({ scenario }: Recording, property: Property): Broken | undefined => {
  const input = fastest(inputOfScenario(scenario!)!, [property])
  const options = { properties: [property], waitsFor: [], isGenerated: true }
  for (let offset = 0; offset < simulatorSeeds; offset++) {
    const { broken } = run({ ...input, seed: input.seed + offset }, options)
    if (broken?.id === property.id) return broken
  }
  return undefined
}
