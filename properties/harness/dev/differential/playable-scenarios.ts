/** Chooses the generated scenarios whose facts are compared. Together they use every row of the search's tables. */
import { always } from "#properties/framework/property.ts"
import { whyNotPlayable } from "#harness/external/on-kubernetes/input.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { inputOfScenario } from "#harness/search/guided/scenario-input.ts"
import { actions } from "#harness/search/recipes/actions.ts"
import { RecipeGenerator } from "#harness/search/recipes/generator.ts"
import { features, Interests } from "#harness/search/recipes/interests.ts"
import { type Recipe, type ScenarioData, scenarioOf } from "#harness/search/recipes/recipe.ts"

export interface Chosen {
  readonly scenarios: ReadonlyArray<ScenarioData>
  /** The features and actions that none of them has. */
  readonly unused: ReadonlyArray<string>
}

/** ASSUMED: so many recipes for each scenario have even the rarest rows. */
const recipesPerScenario = 150

/**
 * A last step that always fails. Only the success of steps is checked, and a run ends at its first violation. Without
 * this step, a run would go on until the application has recovered.
 */
const failingStep = { expect: { select: { kind: "Namespace" }, that: "false" } }

const rowsOf = (recipe: Recipe): ReadonlyArray<string> => [
  ...Object.keys(recipe.features),
  ...recipe.happenings.flatMap((happening) => (happening.type === "action" ? happening.name : []))
]

const playable = (recipe: Recipe): ScenarioData | undefined => {
  const { steps, ...fields } = scenarioOf(recipe)
  const scenario = { ...fields, only: ["app.step-succeeds"], steps: [...steps, failingStep] }
  const input = inputOfScenario(scenario)
  return input !== undefined && whyNotPlayable(input) === undefined ? scenario : undefined
}

/**
 * Generates recipes as the search does for a property that reads nothing. It always takes the first of those with the
 * most unused rows.
 */
export const playableScenarios = (seed: number, count: number): Chosen => {
  const anything = always({ id: "anything", says: "anything", each: "pods", check: () => true })
  const generator = new RecipeGenerator(new Interests(anything))
  const recipes = Array.from({ length: recipesPerScenario * count }, (_, index) =>
    generator.generate(new Random(seed, `scenario ${index}`))
  )
  const unused = new Set([...Object.keys(features), ...Object.keys(actions)])
  const scenarios: Array<ScenarioData> = []
  while (scenarios.length < count && recipes.length > 0) {
    const gains = recipes.map((recipe) => rowsOf(recipe).filter((row) => unused.has(row)).length)
    const [recipe] = recipes.splice(gains.indexOf(gains.reduce((a, b) => Math.max(a, b))), 1)
    const scenario = playable(recipe!)
    if (scenario === undefined) continue
    scenarios.push(scenario)
    for (const row of rowsOf(recipe!)) unused.delete(row)
  }
  return { scenarios, unused: [...unused] }
}
