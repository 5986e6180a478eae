/** The stages before the guided search. Their runs have generated workloads, and no planted bug. */
import { isBuiltIn } from "#harness/checks/built-in.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import type { Opening } from "#harness/search/guided.ts"
import type { Aim } from "#harness/search/guided/aim.ts"
import type { Recipes } from "#harness/search/guided/recipes.ts"
import type { Plan } from "#harness/search/plan.ts"
import { retryStage } from "#harness/search/retry.ts"
import { storedStage } from "#harness/search/stored.ts"
import { StoredRuns } from "#harness/search/stored/runs.ts"

const isSought = ({ property }: Aim): boolean => !isBuiltIn(property) && property.around === undefined

export const openingsOf = (
  { about, bug, examples, runs, shard }: Plan,
  recipes: Recipes,
  context: ModeContext
): ReadonlyArray<Opening> => {
  if (about !== undefined || bug !== undefined) return []
  const retry = retryStage({ files: context.out.retiredScenarios, isSought, candidateOf: recipes.candidateOfScenario })
  // With --runs 0, the stored runs are all that the command checks.
  if (!examples && runs !== 0) return [retry]
  const { candidateOf } = recipes
  const progress = (done: number, text: string): void => context.progress.update(done, text)
  return [retry, storedStage({ runs: new StoredRuns(), shard, isGuided: runs !== 0, isSought, candidateOf, progress })]
}
