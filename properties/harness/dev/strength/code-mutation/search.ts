/** `npm run mutate -- --search`: how many of a sample of mutants each component's generated runs kill. */
import { mkdirSync, writeFileSync } from "node:fs"
import { parseArgs } from "node:util"
import { type Outcome, scoreOf } from "#properties/harness/dev/strength/code-mutation/outcomes.ts"
import {
  loadSample,
  type MutatedComponent,
  mutatedModules,
  type SampledMutant
} from "#properties/harness/dev/strength/code-mutation/sample.ts"

export const searchUsage = `npm run mutate -- --search [COMPONENT…] [--seed N] [--mutants N] [--events N]
  --seed N     draws the mutants and generates the runs (default: 1)
  --mutants N  for each component (default: 30)
  --events N   the events of each component's runs (default: 500000)
COMPONENT is one of ${Object.keys(mutatedModules).join(", ")} (default: all)`

interface SearchPlan {
  readonly components: ReadonlyArray<MutatedComponent>
  readonly seed: number
  readonly mutants: number
  readonly events: number
}

/** Throws an error that names the wrong argument. */
export const parseSearch = (args: Array<string>): SearchPlan => {
  const { positionals, values } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      search: { type: "boolean" },
      seed: { type: "string", default: "1" },
      mutants: { type: "string", default: "30" },
      events: { type: "string", default: "500000" }
    }
  })
  const numberOf = (flag: "seed" | "mutants" | "events"): number => {
    if (!/^[1-9]\d*$/.test(values[flag])) throw new Error(`--${flag} takes a whole number of at least 1`)
    return Number(values[flag])
  }
  const unknown = positionals.find((name) => !Object.hasOwn(mutatedModules, name))
  if (unknown !== undefined) throw new Error(`there is no component "${unknown}"`)
  const components = (
    positionals.length > 0 ? [...new Set(positionals)] : Object.keys(mutatedModules)
  ) as Array<MutatedComponent>
  return { components, seed: numberOf("seed"), mutants: numberOf("mutants"), events: numberOf("events") }
}

/** The sample has this many spare mutants, to replace those that turn out to be static. */
export const spare = 20 // ASSUMED

export const measureSearch = async (plan: SearchPlan, print: (text: string) => void): Promise<void> => {
  const modules = new Map(plan.components.map((component) => [component, mutatedModules[component]]))
  const sample = await loadSample(modules, plan.seed, plan.mutants + spare)
  const { baselinesOf, isStatic, testMutant } = await import("#properties/harness/dev/strength/code-mutation/trials.ts")
  const file = `reports/mutation-search-${plan.seed}.json`
  const results: Array<SampledMutant & Outcome> = []
  mkdirSync("reports", { recursive: true })
  for (const component of plan.components) {
    const baselines = baselinesOf(component, plan.seed, plan.events)
    for (const { failure, index, input } of baselines.filter((baseline) => baseline.failure !== undefined)) {
      const saved = `reports/failing-${component}-${plan.seed}-${index}.json`
      writeFileSync(saved, JSON.stringify(input))
      print(`${saved} fails without a mutant, and is left out: ${failure}`)
    }
    const isOwn = (mutant: SampledMutant): boolean => mutant.component === component
    for (const mutant of sample
      .filter(isOwn)
      .filter(({ id }) => !isStatic(id))
      .slice(0, plan.mutants)) {
      const outcome = testMutant(mutant.id, baselines)
      results.push({ ...mutant, ...outcome })
      writeFileSync(file, JSON.stringify({ plan, results }, undefined, 2))
      if (outcome.class !== "killed") print(`  ${outcome.class} ${mutant.description}`)
    }
    print(`${component}, ${baselines.length} runs: ${scoreOf(results.filter(isOwn))}`)
  }
  print(`all: ${scoreOf(results)}\nresults: ${file}`)
}
