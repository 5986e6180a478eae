/** The library's `scenario()`: plays a scenario inside a user's test, and throws unless it holds. */
import { dirname } from "node:path"
import { fileURLToPath } from "node:url"
import { loadScenario } from "#properties/harness/manifests/run-scenario/load.ts"
import { playScenario } from "#properties/harness/manifests/run-scenario/play.ts"
import { type Located, parseDocuments } from "#properties/harness/engine/files/documents.ts"
import { scenarioDocument } from "#properties/harness/manifests/scenario.ts"
import type { ScenarioObject } from "#properties/harness/manifests/scenario/schema.ts"
import type { UserProperty } from "#properties/framework/property.ts"
import { scenarioReport } from "#properties/harness/manifests/run-scenario/report.ts"
import { unexercisedIds } from "#properties/harness/engine/report/claims.ts"
import { OutputDirectory } from "#properties/harness/engine/report/output-directory.ts"
import { withStandIns } from "#properties/harness/manifests/application/secrets.ts"
import { heldIds } from "#properties/harness/cli/library/test-result.ts"

export interface ScenarioOptions {
  /** The seed of the first run (default: the scenario's, or 1). */
  readonly seed?: number
  /** The number of runs, each with the next seed (default: 1). */
  readonly seeds?: number
  /** Checked beside the scenario's own. */
  readonly properties?: ReadonlyArray<UserProperty>
  /** Also check Kubernetes' own properties and the charts. */
  readonly allProperties?: boolean
  /** Keep the values of Secrets instead of stand-ins (default: true with `properties`). */
  readonly secretValues?: boolean
  /** The directory for the trace of a violation (default: "plimsoll-out"). */
  readonly out?: string
}
export interface ScenarioResult {
  readonly runs: number
  /** The ids of the properties that held. */
  readonly checked: ReadonlyArray<string>
  /** The ids of the user's optional claims that were not exercised. */
  readonly unchecked: ReadonlyArray<string>
}

/** An object has no lines, so a message gives the number of the step in their place, as "scenario:3". */
const fromObject = (given: ScenarioObject): Located => {
  const [document] = parseDocuments(JSON.stringify(given), "scenario")
  return { file: "scenario", value: document?.value,
    lineAt: ([key, index]) => key === "steps" && typeof index === "number" ? index + 2 : 1 }
}

export const testScenario = async (
  given: string | URL | ScenarioObject, options: ScenarioOptions
): Promise<ScenarioResult> => {
  const { allProperties = false, out = "plimsoll-out", properties: own, seed, seeds = 1 } = options
  if (!Number.isInteger(seeds) || seeds < 1) throw new RangeError(`seeds must be a whole number from 1, found ${seeds}`)
  if (!Number.isInteger(seed ?? 0)) throw new RangeError(`seed must be a whole number, found ${seed}`)
  const source = given instanceof URL ? fileURLToPath(given) : given
  const written = typeof source === "string"
    ? await loadScenario(scenarioDocument(source), dirname(source), { allProperties })
    : await loadScenario(fromObject(source), ".", { allProperties })
  // Nothing says what the code of a property reads.
  const keepsValues = options.secretValues ?? (own ?? []).length > 0
  const scenario = withStandIns(written, { keepsValues, files: written.modules })
  const directory = new OutputDirectory(out, "scenario()")
  const played = await playScenario(scenario, { seed, seeds, out: directory, properties: own })
  directory.close()
  const report = scenarioReport(played, scenario)
  const { claims, findings } = report
  return {
    runs: played.outcomes.length,
    checked: heldIds(report),
    unchecked: unexercisedIds(claims, findings, played.requested)
  }
}
