/** `npm run mutate -- --suites`: how many of a sample of mutants each component's suite kills from the outside. */
import { parseArgs } from "node:util"
import { controllerFiles } from "#model/controllers/names.ts"
import { classify, type Outcome, scoreOf, type Trial } from "#properties/harness/dev/strength/code-mutation/outcomes.ts"
import { loadSample, type SampledMutant } from "#properties/harness/dev/strength/code-mutation/sample.ts"
import { spare } from "#properties/harness/dev/strength/code-mutation/search.ts"
import type { PlayOptions, SuiteRun } from "#properties/harness/dev/strength/suites/play.ts"

/** Only these components can be judged from the outside. Their charts would kill mutants that change no write. */
const modulesByComponent: ReadonlyMap<string, string> = new Map([
  ["scheduler", "scheduler"],
  ...Object.entries(controllerFiles).map(([name, file]) => [name, file.replace(/\.ts$/, "")] as const)
])

export const suitesUsage = `npm run mutate -- --suites COMPONENT… [--seed N] [--mutants N]
  --seed N     draws the mutants (default: 1)
  --mutants N  for each component (default: 30)
COMPONENT is scheduler, or a controller with a suite, such as job-controller`

interface SuitesPlan {
  readonly components: ReadonlyArray<string>
  readonly seed: number
  readonly mutants: number
}

/** Throws an error that names the wrong argument. */
export const parseSuites = (args: Array<string>): SuitesPlan => {
  const { positionals, values } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      suites: { type: "boolean" },
      seed: { type: "string", default: "1" },
      mutants: { type: "string", default: "30" }
    }
  })
  const numberOf = (flag: "seed" | "mutants"): number => {
    if (!/^[1-9]\d*$/.test(values[flag])) throw new Error(`--${flag} takes a whole number of at least 1`)
    return Number(values[flag])
  }
  if (positionals.length === 0) throw new Error("--suites needs a component")
  const unknown = positionals.find((name) => !modulesByComponent.has(name))
  if (unknown !== undefined) throw new Error(`there is no component "${unknown}"`)
  return { components: [...new Set(positionals)], seed: numberOf("seed"), mutants: numberOf("mutants") }
}

/** The seed of the cases. */
const seed = 1

/** The simulator is imported here, because the sample must have been loaded before. */
async function* outcomesOf(
  component: string,
  sample: ReadonlyArray<SampledMutant>,
  count: number
): AsyncGenerator<SampledMutant & Outcome> {
  const { isStatic, withHits, withMutant } = await import("#properties/harness/dev/strength/code-mutation/trials.ts")
  const { play, runsIn } = await import("#properties/harness/dev/strength/suites/play.ts")
  const { suites } = await import("#properties/harness/engine/suite.ts")
  const suite = suites.find((candidate) => candidate.component === component)
  if (suite === undefined) return
  const trialOf = (cases: SuiteRun, options: PlayOptions = { seed }): Trial => {
    const { events, isEndless, violated, writes } = play(suite, cases, options)
    return { events, digest: writes, failure: violated ?? (isEndless ? "endless events" : undefined) }
  }
  const baselines = runsIn(suite).map((cases, index) =>
    withHits(`${component} ${index}`, () => ({ ...trialOf(cases), cases, index }))
  )
  const own = sample.filter((mutant) => mutant.component === component && !isStatic(mutant.id))
  for (const mutant of own.slice(0, count)) {
    const outcome = classify(mutant.id, baselines, {
      mutated: (baseline) =>
        withMutant(mutant.id, baseline, (events_max) => trialOf(baseline.cases, { seed, events_max })),
      original: ({ cases }) => trialOf(cases)
    })
    yield { ...mutant, ...outcome }
  }
}

export const measureSuites = async (plan: SuitesPlan, print: (text: string) => void): Promise<void> => {
  const modules = new Map(plan.components.map((component) => [component, modulesByComponent.get(component)!]))
  const sample = await loadSample(modules, plan.seed, plan.mutants + spare)
  const all: Array<Outcome> = []
  for (const component of plan.components) {
    const outcomes: Array<Outcome> = []
    for await (const outcome of outcomesOf(component, sample, plan.mutants)) {
      outcomes.push(outcome)
      if (outcome.class !== "killed") print(`  ${outcome.class} ${outcome.description}`)
    }
    print(`${component}: ${outcomes.length === 0 ? "it has no suite" : scoreOf(outcomes, "a write")}`)
    all.push(...outcomes)
  }
  print(`all: ${scoreOf(all, "a write")}`)
}
