/** Turns a scenario into the input of a run, as `plimsoll run` does. */
import { builtInKind } from "#model/kinds/catalogue.ts"
import type { Property } from "#properties/framework/property.ts"
import { needsOf } from "#properties/framework/required-events.ts"
import { isBuiltIn } from "#harness/checks/built-in.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import type { ScenarioData } from "#harness/search/recipes/recipe.ts"
import { withReadResources } from "#harness/manifests/application/read-resources.ts"
import { runInputFor } from "#harness/manifests/application/run-input.ts"
import { scenarioAt } from "#harness/scenario.ts"

/** Undefined if `run` would refuse the scenario, as it does when a step names a node that the cluster lacks. */
export const inputOfScenario = (scenario: ScenarioData): RunInput | undefined => {
  try {
    const { application, checks, seed, steps } = scenarioAt({ file: "scenario", value: scenario, lineAt: () => 1 }, ".")
    return runInputFor(application, steps, seed, checks)
  } catch (error) {
    if (error instanceof BadInput) return undefined
    throw error
  }
}

const readsOnlyObjects = (property: Property): boolean =>
  !isBuiltIn(property) &&
  needsOf(property).every((need) => need === "times" || (need !== "leases" && builtInKind(need) !== undefined))

/** Raft and leader election cost half of a run's time. They are left out unless a property may concern them. */
export const fastest = (given: RunInput, properties: ReadonlyArray<Property>): RunInput => {
  const input = withReadResources(given, properties)
  if (input.topology.etcds > 1 || !properties.every(readsOnlyObjects)) return input
  return { ...input, topology: { ...input.topology, store: "abstract", leaderElect: false, addonsElect: false } }
}
