/** The flags of `run`. */
import { defaulted, integer, text, type ValuesOf } from "#properties/harness/modes/mode.ts"
import { allProperties, properties, secretValues } from "#properties/harness/modes/shared-flags.ts"

export const scenarioFlags = {
  file: { ...text("A YAML or JSON file; - reads standard input"), argument: { name: "scenario", isRequired: true } },
  seed: integer("Seed of the first run (default: the scenario's, or 1)"),
  seeds: defaulted(integer("Number of runs, each with the next seed and so with another timing", 1), 1),
  properties,
  allProperties,
  secretValues
}
export type ScenarioFlags = ValuesOf<typeof scenarioFlags>
