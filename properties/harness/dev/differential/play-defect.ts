/** Plays the scenario of a known defect on Kubernetes. */
import { scriptChecks } from "#properties/harness/engine/mode/script-checks.ts"
import { runInputFor, withSimpleControlPlane } from "#properties/harness/manifests/application/run-input.ts"
import type { RunInput } from "#properties/harness/engine/generators/run-input.ts"
import { judging } from "#properties/harness/engine/mode/checks.ts"
import { playOnKubernetes } from "#properties/harness/external/confirm/play.ts"
import { readSavedInput, runInputOf } from "#properties/harness/engine/mode/stored.ts"
import type { Kubernetes } from "#properties/harness/external/on-kubernetes/commands.ts"
import { whyNotPlayable } from "#properties/harness/external/on-kubernetes/input.ts"
import { packageFile } from "#properties/harness/engine/package-files.ts"
import { readScenario } from "#properties/harness/manifests/scenario.ts"
import type { KnownDefect } from "#properties/framework/property/known-defect.ts"

/** ASSUMED: as for --confirm. */
const seeds_max = 3

/** The input of a scenario or of a saved input. */
export const inputOfFile = (file: string): RunInput => {
  if (file.endsWith(".json")) return runInputOf(readSavedInput(file).input, file)
  const { application, checks, seed, steps } = readScenario(file)
  return withSimpleControlPlane(runInputFor(application, steps, seed, checks), {})
}

/**
 * Returns the cell for the table of known defects. A scenario shows its defect if its assertions hold. Any other input
 * does if a property is exempted for the defect. `onMiss` receives what happened instead.
 */
export const playDefect = async (
  { name, scenario }: KnownDefect,
  kubernetes: Kubernetes,
  onMiss: (text: string) => void
): Promise<string> => {
  const input = inputOfFile(packageFile(scenario))
  const why = whyNotPlayable(input)
  if (why !== undefined) return `Not playable: ${why}`
  const { script } = input
  const assertsSymptom = script?.checksCluster !== true && script?.steps.some((step) => "select" in step) === true
  const checks = script === undefined ? judging().options : scriptChecks(script)
  for (let tries = 1; tries <= seeds_max; tries++) {
    const seed = input.seed + tries - 1
    const options = { checks, signal: new AbortController().signal, endsAt: () => assertsSymptom }
    const { cases, result } = await playOnKubernetes(kubernetes, { ...input, seed }, options)
    const isExempted = Object.values(cases).some(({ exempted }) => name in exempted)
    if (assertsSymptom ? result.verdict === "held" : isExempted) return tries === 1 ? "Yes" : `Yes, with seed ${seed}`
    onMiss(`seed ${seed}: ${result.broken?.message ?? result.undecided[0] ?? "no property was exempted for it"}`)
  }
  return "No"
}
