/** Reads the scenario of a known defect. */
import type { RunInput } from "#harness/generate/run-input.ts"
import { readSavedInput, runInputOf } from "#harness/saved/stored.ts"
import { runInputFor, withSimpleControlPlane } from "#harness/manifests/application/run-input.ts"
import { readScenario } from "#harness/scenario.ts"

/** The input of a scenario or of a saved input. */
export const inputOfFile = (file: string): RunInput => {
  if (file.endsWith(".json")) return runInputOf(readSavedInput(file).input, file)
  const { application, checks, seed, steps } = readScenario(file)
  return withSimpleControlPlane(runInputFor(application, steps, seed, checks), {})
}
