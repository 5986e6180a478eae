/** The library's `scenario()`: plays a scenario inside a user's test, and throws unless it holds. */
import { fileURLToPath } from "node:url"
import { playScenario } from "#properties/harness/modes/scenario/play.ts"
import { splitColoured } from "#properties/harness/report/terminal.ts"
import { parseDocuments } from "#properties/harness/read/files/documents.ts"
import { readScenario, scenarioAt } from "#properties/harness/scenario.ts"
import type { ScenarioObject } from "#properties/harness/scenario/schema.ts"
import type { UserProperty } from "#properties/property.ts"

export interface ScenarioOptions {
  /** The seed of the first run (default: the scenario's, or 1). */
  readonly seed?: number
  /** The number of runs, each with the next seed (default: 1). */
  readonly seeds?: number
  /** Checked beside the scenario's own. */
  readonly properties?: ReadonlyArray<UserProperty>
  /** Also check Kubernetes' own properties and the charts. */
  readonly allProperties?: boolean
  /** The directory for the trace of a violation (default: "plimsoll-out"). */
  readonly out?: string
}
export interface ScenarioResult {
  readonly runs: number
  /** The ids of the properties that held. */
  readonly checked: ReadonlyArray<string>
  /** The ids of the user's properties that selected nothing. */
  readonly unchecked: ReadonlyArray<string>
}

/** An object has no lines, so a message gives the number of the step in their place, as "scenario:3". */
const fromObject = (given: ScenarioObject, additions: { readonly allProperties: boolean }) => {
  const [document] = parseDocuments(JSON.stringify(given), "scenario")
  return scenarioAt({ file: "scenario", value: document?.value,
    lineAt: ([key, index]) => key === "steps" && typeof index === "number" ? index + 2 : 1 }, ".", additions)
}

export const testScenario = async (
  given: string | URL | ScenarioObject, options: ScenarioOptions
): Promise<ScenarioResult> => {
  const { allProperties = false, out = "plimsoll-out", properties: own, seed, seeds = 1 } = options
  if (!Number.isInteger(seeds) || seeds < 1) throw new RangeError(`seeds must be a whole number from 1, found ${seeds}`)
  if (!Number.isInteger(seed ?? 0)) throw new RangeError(`seed must be a whole number, found ${seed}`)
  const scenario = typeof given === "string" || given instanceof URL
    ? readScenario(given instanceof URL ? fileURLToPath(given) : given, { allProperties })
    : fromObject(given, { allProperties })
  const { finding, outcomes, properties, unchecked, undecided } =
    await playScenario(scenario, { seed, seeds, out, properties: own })
  if (finding !== undefined) {
    throw new Error(splitColoured(finding.text).map(({ isColour, part }) => isColour ? "" : part).join(""))
  }
  if (undecided.length > 0) throw new Error(`Inconclusive: ${undecided.join("\n")}`)
  return { runs: outcomes.length, unchecked,
    checked: properties.map(({ id }) => id).filter((id) => !unchecked.includes(id)) }
}
