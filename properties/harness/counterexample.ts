/**
 * Shrinks a violation. That of a user's property also becomes a scenario and a script, and is checked for a failure of
 * the simulator itself.
 */
import type { Line } from "#model/events.ts"
import { counterexampleOf as plainCounterexampleOf, type Shrink, shrinkInput } from "#harness/counterexample/record.ts"
import type { Counterexample } from "#harness/counterexample/finding.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import type { Campaign } from "#harness/search/results.ts"
import type { Failed } from "#harness/search/tally.ts"
import { isBuiltIn } from "#harness/checks/built-in.ts"
import { disturbancesIn, excludingLines } from "#harness/checks/users/assumptions.ts"
import { plural } from "#harness/counts.ts"
import { applyLines, commandLines } from "#harness/explain/commands.ts"
import { flowText } from "#harness/explain/flow-text.ts"
import { stepsIn, timed } from "#harness/explain/steps.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { runYielding } from "#harness/processes/slices.ts"
import { writeText } from "#harness/report/outcome.ts"
import { writtenIfPossible } from "#harness/report/output-directory.ts"
import { type Options, slicedRun } from "#harness/run.ts"
import { narrowed } from "#harness/shrink/counterexample.ts"
import { liftedScenario } from "#harness/counterexample/lift.ts"
import { ownFailureIn } from "#harness/counterexample/own-failure.ts"
import { ScenarioShrinker } from "#harness/counterexample/shrink.ts"
import { appliedBy } from "#harness/counterexample/smaller.ts"
import { shrinkOnKubernetes } from "#harness/counterexample/shrink-on-kubernetes.ts"
import type { Fields } from "#harness/search/recipes/feature.ts"
import type { ScenarioData } from "#harness/search/recipes/recipe.ts"
import type { ScriptObject } from "#model/events/steps.ts"
import { writeReproduction } from "#harness/counterexample/reproduction.ts"
import { documentText, pathFrom } from "#harness/scenario/write.ts"

/** The rest of the time is for shrinking the scenario that is made of a generated run. */
const generatedRunShare = 0.4 // ASSUMED

const linesOf = async (input: RunInput, options: Options, signal: AbortSignal): Promise<ReadonlyArray<Line>> => {
  const lines: Array<Line> = []
  await runYielding(slicedRun(input, { ...options, record: (line) => void lines.push(line) }, signal))
  return lines
}

/** If no scenario shows the violation, the result is the generated run. */
const shrinkToScenario: Shrink = async (failed, options, budget_ms, context) => {
  const { broken } = failed
  const { progress, signal } = context
  const began_ms = performance.now()
  const isOver = (): boolean => {
    progress.update((performance.now() - began_ms) / budget_ms, `shrinking the counterexample to ${broken.id}`)
    return signal.aborted || performance.now() - began_ms >= budget_ms
  }
  const ofProperty = narrowed(options, broken)
  const shrinker = new ScenarioShrinker(broken, { ...ofProperty, patient: false, isGenerated: true }, isOver)
  if (failed.scenario !== undefined) {
    const shrunk = await shrinker.shrink(failed.scenario as ScenarioData)
    return { input: failed.input, isMinimal: false, ...shrunk, repeats: true }
  }
  const small = await shrinkInput(failed, options, generatedRunShare * budget_ms, context)
  if (!small.repeats || isOver()) return small
  const lifted = liftedScenario(small.input, await linesOf(small.input, ofProperty, signal))
  const shrunk = await shrinker.shrink(lifted)
  return shrunk?.scenario === undefined ? small : { ...shrunk, repeats: true }
}

const clusterText = ({ cluster }: ScenarioData): string => {
  const groups = (cluster["nodes"] as ReadonlyArray<Fields>).map(
    ({ count, name, ...settings }) => `${name ?? plural(Number(count), "node")} with ${flowText(settings)}`
  )
  return [...groups, ...(cluster["gracefulNodeShutdown"] === true ? ["graceful node shutdown"] : [])].join("; ")
}

/** The steps that began, numbered as `show` and `replay --omit` number them. A last wait needs no line. */
export const stepTexts = (manifests: ReadonlyArray<object>, lines: ReadonlyArray<Line>): ReadonlyArray<string> => {
  const began = stepsIn(lines)
  return began.flatMap((line) => {
    const { entity, event } = line
    if (event.type !== "step.began" || (event.step.type === "advance" && line === began.at(-1))) return []
    if (entity !== "0") return timed(line, commandLines(event.step, Number(entity)))
    if (manifests.length === 0) return timed(line, ["the cluster starts"])
    return timed(line, applyLines(manifests as ReadonlyArray<ScriptObject>))
  })
}

const withScenario = (found: Counterexample, file: string, command = "run FILE"): Counterexample => {
  const { broken, lines, properties } = found
  const scenario = found.scenario as ScenarioData
  const { manifests, steps: given, ...settings } = scenario
  // The short form of this step would be written on one line.
  const steps = given.map((step) => ("apply" in step ? { apply: { manifests: appliedBy(step) } } : step))
  const fields = {
    properties: properties && pathFrom(file, properties),
    only: [broken.id, ...(given.some((step) => "wait" in step) ? ["app.step-succeeds"] : [])],
    ...settings,
    manifests,
    steps
  }
  const scenarioFile = writtenIfPossible(file, () => writeText(file, documentText(file, broken, command, fields)))
  return { ...found, scenarioFile, cluster: clusterText(scenario), steps: stepTexts(manifests ?? [], lines) }
}

/** Shrinks a violation, and writes its files. */
type CounterexampleOf = (
  failed: Failed,
  campaign: Campaign,
  options: Options,
  budget_ms: number,
  context: ModeContext
) => Promise<Counterexample>

const usersCounterexampleOf: CounterexampleOf = async (failed, campaign, options, budget_ms, context) => {
  if (failed.input.topology.replaced !== undefined) {
    const real = await plainCounterexampleOf(failed, campaign, options, budget_ms, context, shrinkOnKubernetes)
    return real.scenario === undefined ? real : withScenario(real, real.paths.scenario, "run FILE --on-kubernetes")
  }
  const found = await plainCounterexampleOf(failed, campaign, options, budget_ms, context, shrinkToScenario)
  const ownFailure = await runYielding(ownFailureIn(found.input, found.broken.at_ms, context.signal))
  const blamed = { ...found, ownFailure }
  if (found.scenario === undefined) return blamed
  const script = writeReproduction({ ...found, isGenerated: true }, found.paths.trace, context.out)
  return withScenario({ ...blamed, script }, found.paths.scenario)
}

export const counterexampleOf: CounterexampleOf = async (failed, campaign, options, budget_ms, context) => {
  const property = options.properties.find((one) => one.id === failed.broken.id && !isBuiltIn(one))
  // No scenario can express a planted bug or a recorded workload, and such a campaign has no guided search.
  const wasSearched = failed.scenario !== undefined || (campaign.searches ?? []).length > 0
  if (property === undefined || !wasSearched)
    return plainCounterexampleOf(failed, campaign, options, budget_ms, context)
  const found = await usersCounterexampleOf(failed, campaign, options, budget_ms, context)
  return { ...found, excluding: excludingLines(disturbancesIn(found.lines), property.assume) }
}
