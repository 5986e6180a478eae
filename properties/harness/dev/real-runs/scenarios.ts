/** Chooses the scenarios that are recorded on Kubernetes. */
import { globSync, readFileSync } from "node:fs"
import { basename } from "node:path"
import { Struct } from "effect"
import { parse } from "yaml"
import { always } from "#properties/framework/property.ts"
import { crossedRecipes } from "#harness/dev/real-runs/moments.ts"
import { whyNotPlayable } from "#harness/external/on-kubernetes/input.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { packageFile } from "#harness/package-files.ts"
import { inputOfScenario } from "#harness/search/guided/scenario-input.ts"
import { RecipeGenerator } from "#harness/search/recipes/generator.ts"
import { Interests } from "#harness/search/recipes/interests.ts"
import { type Recipe, type ScenarioData, scenarioOf } from "#harness/search/recipes/recipe.ts"
import { StoredRuns } from "#harness/search/stored/runs.ts"

export interface Named {
  readonly name: string
  readonly scenario: ScenarioData
}

/** The real components need time for each simulated minute, and for each object. ASSUMED. */
const steps_max_ms = 5 * 60_000
const events_max = 8_000

const caseExtension = ".scenario.yaml"

const playable = (name: string, recipe: Recipe): ReadonlyArray<Named> => {
  const scenario = scenarioOf(recipe)
  const input = inputOfScenario(scenario)
  return input === undefined || whyNotPlayable(input) !== undefined ? [] : [{ name, scenario }]
}

/** Each action at each moment of a pod's life. */
export const crossedScenarios = (seed: number): ReadonlyArray<Named> =>
  crossedRecipes(new Random(seed, "moments")).flatMap(([name, recipe]) => playable(name, recipe))

/** The scenarios of the short stored runs, the most varied ones first. */
export function* variedScenarios(): Generator<Named> {
  const runs = new StoredRuns()
  for (let number = 0; number < runs.index.runs; number++) {
    const run = runs.at(number)
    if (run.events > events_max || run.extra === "elections") continue
    const phases = runs.linesOf(run, new Set(["phase"]))
    if (phases.at(-1)!.at_ms > steps_max_ms) continue
    const recipe = runs.recipeOf(number)
    yield* playable(`${recipe.kind.toLowerCase()}-${number}`, recipe)
  }
}

/** The scenarios in which a difference of the simulator has given a wrong verdict. */
export const caseScenarios = (): ReadonlyArray<Named> =>
  globSync(packageFile(`traces/fixtures/cases/real-runs/*${caseExtension}`))
    .sort()
    .map((file) => ({
      name: `case-${basename(file, caseExtension)}`,
      scenario: { seed: 1, ...Struct.omit(parse(readFileSync(file, "utf8")), ["only"]) } as ScenarioData
    }))

/** Half of them are crossed. The others are generated as in the search for a property that reads nothing. */
export const newScenarios = (seed: number, count: number): ReadonlyArray<Named> => {
  const anything = always({ id: "anything", says: "anything", each: "pods", check: () => true })
  const generator = new RecipeGenerator(new Interests(anything))
  const scenarios = [...new Random(seed, "choice").several(crossedScenarios(seed), Math.floor(count / 2))]
  for (let index = 0; scenarios.length < count; index++) {
    scenarios.push(...playable(`generated-${index}`, generator.generate(new Random(seed, `scenario ${index}`))))
  }
  return scenarios
}
