/** Shrinks a scenario that violates a property on the real components. Each candidate costs seconds. */
import { stepsIn } from "#harness/explain/steps.ts"
import type { Shrink } from "#harness/counterexample/record.ts"
import { keyOf } from "#harness/checks/violation.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { withTimeLimit } from "#harness/processes/signals.ts"
import { narrowed } from "#harness/shrink/counterexample.ts"
import { kubernetesFor } from "#harness/external/confirm/confirm.ts"
import type { RealRun } from "#harness/external/confirm/play.ts"
import { smallestScenario } from "#harness/counterexample/smallest.ts"
import { realRunOf } from "#harness/search/on-kubernetes/real-run.ts"
import { inputOfScenario } from "#harness/search/guided/scenario-input.ts"
import type { ScenarioData } from "#harness/search/recipes/recipe.ts"

/**
 * ASSUMED: this many seeds are enough to repeat a violation. The search may have run without leader election, which
 * `plimsoll run` has. That changes the timing, so a race may need another seed.
 */
const seeds_max = 3

/** Drops all steps that had not begun at the violation, which saves a run for each of them. */
const withoutLaterSteps = (scenario: ScenarioData, { lines, result }: RealRun): ScenarioData => {
  const began = stepsIn(lines).filter(
    ({ at_ms, event }) => event.type === "step.began" && at_ms <= result.broken!.at_ms
  )
  const lastStepNumber = Number(began.at(-1)?.entity ?? 0)
  return { ...scenario, steps: scenario.steps.slice(0, lastStepNumber) }
}

/**
 * Each candidate is played as `plimsoll run --on-kubernetes` plays it. Returns the failed run's input unchanged if the
 * real components cannot be built, as without a Go toolchain, or if no seed repeats the violation.
 */
export const shrinkOnKubernetes: Shrink = async (failed, options, budget_ms, context) => {
  const { broken } = failed
  const unshrunk = { input: failed.input, isMinimal: false, repeats: true }
  const kubernetes = await kubernetesFor(context).catch((error: unknown) => {
    if (error instanceof BadInput) return undefined
    throw error
  })
  if (kubernetes === undefined) return unshrunk
  const { properties } = narrowed(options, broken)
  const began_ms = performance.now()
  const limited = withTimeLimit(context.signal, budget_ms)
  const tried = new Set<string>()
  const violatingRun = async (scenario: ScenarioData, signal: AbortSignal): Promise<RealRun | undefined> => {
    const input: RunInput | undefined = inputOfScenario(scenario)
    if (input === undefined || signal.aborted || tried.has(JSON.stringify(scenario))) return undefined
    tried.add(JSON.stringify(scenario))
    const text = `shrinking the counterexample to ${broken.id} on ${kubernetes.label}: run ${tried.size}`
    const onProgress = (): void => context.progress.update((performance.now() - began_ms) / budget_ms, text)
    const run = await realRunOf(kubernetes, input, properties, { onProgress, signal })
    return run?.result.broken !== undefined && keyOf(run.result.broken) === keyOf(broken) ? run : undefined
  }

  let best: { readonly scenario: ScenarioData; readonly run: RealRun } | undefined
  const improves = async (scenario: ScenarioData, signal = limited): Promise<boolean> => {
    const run = await violatingRun(scenario, signal)
    if (run !== undefined) best = { scenario, run }
    return run !== undefined
  }
  const found = failed.scenario as ScenarioData
  // The whole scenario is played even if the time is up, because otherwise the user gets no scenario.
  for (let offset = 0; offset < seeds_max && best === undefined; offset++) {
    await improves({ ...found, seed: found.seed + offset }, context.signal)
  }
  if (best === undefined) return unshrunk
  await improves(withoutLaterSteps(best.scenario, best.run))
  await smallestScenario(best.scenario, improves, () => limited.aborted)
  return { scenario: best.scenario, input: best.run.input, isMinimal: !limited.aborted, repeats: true }
}
