/** Makes a scenario smaller for as long as it fails. The caller plays it, in the simulator or on real components. */
import { minimized } from "#harness/shrink/delta-debugging.ts"
import { isWait, simplerForms, withJoinedWaits } from "#harness/counterexample/smaller.ts"
import type { Fields } from "#harness/search/recipes/feature.ts"
import type { ScenarioData } from "#harness/search/recipes/recipe.ts"

type Test = (scenario: ScenarioData) => Promise<boolean>

/** The waits stay, because a violation that needs one would otherwise be lost with the action before it. */
const withFewerActions = async (given: ScenarioData, fails: Test, isOver: () => boolean): Promise<ScenarioData> => {
  type Actions = ReadonlyArray<number>
  const keeping = (actions: Actions): ScenarioData => {
    const isKept = (step: Fields, index: number): boolean => isWait(step) || actions.includes(index)
    return withJoinedWaits({ ...given, steps: given.steps.filter(isKept) })
  }
  const firstFailure = async (candidates: ReadonlyArray<Actions>): Promise<Actions | undefined> => {
    for (const actions of candidates.toReversed()) if (!isOver() && (await fails(keeping(actions)))) return actions
    return undefined
  }
  const all = [...given.steps.keys()].filter((index) => !isWait(given.steps[index]))
  const { failure } = await minimized<number, Actions>(all, { itemsOf: (actions) => actions, firstFailure, isOver })
  return failure === all ? given : keeping(failure)
}

/** Returns the last scenario for which `test` was true, or else the given one. No scenario is tested twice. */
export const smallestScenario = async (
  given: ScenarioData,
  test: Test,
  isOver: () => boolean
): Promise<ScenarioData> => {
  const tried = new Set<string>()
  const fails: Test = async (scenario) => tried.size < tried.add(JSON.stringify(scenario)).size && test(scenario)
  let best = given
  for (let before: ScenarioData | undefined; before !== best;) {
    before = best
    best = await withFewerActions(best, fails, isOver)
    for (const formsOf of simplerForms) {
      let forms = formsOf(best)
      // After a success, the next form at the same position is tried, because the earlier ones have just failed.
      for (let index = 0; index < forms.length && !isOver();) {
        if (await fails(forms[index]!)) forms = formsOf((best = forms[index]!))
        else index++
      }
    }
  }
  return best
}
