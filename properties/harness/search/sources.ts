/** The sources that a plan asks for, in their order: the search for the selected properties, and then the campaign. */
import { wholeCorpus } from "#harness/generate/corpus.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import type { Options } from "#harness/run.ts"
import { CampaignRuns, type CampaignOptions } from "#harness/search/campaign.ts"
import { loadCorpus, saveEntry } from "#harness/search/corpus-directory.ts"
import { search } from "#harness/search/loop.ts"
import type { Plan } from "#harness/search/plan.ts"
import type { Session } from "#harness/search/session.ts"
import { writtenIfPossible } from "#harness/report/output-directory.ts"

export const searchSelected = async (plan: Plan, sought: Options, session: Session): Promise<void> => {
  if (plan.search === undefined) return
  // These take a moment to load, and most campaigns have no search.
  const { guidedSearch } = await import("#harness/search/guided.ts")
  const { generatedSources } = await import("#harness/search/guided/sources.ts")
  const { real, seed, shard } = plan
  const { aroundScenariosOf } = await import("#harness/search/around.ts")
  const sources = generatedSources(plan, sought, aroundScenariosOf(sought.properties, plan))
  await guidedSearch({ ...plan.search, real, seed, shard, sources, properties: sought.properties }, session)
}

/** `inputs` take the place of generated ones. */
export const playCampaign = async (
  plan: Plan,
  { properties }: Options,
  session: Session,
  inputs: Iterable<RunInput> | undefined
): Promise<void> => {
  const { corpus, runs } = plan
  // After a search with --only, only the corpus is left to play, and only if the search has not had all the time.
  const isSearchAlone = plan.search?.isAlone === true
  if (isSearchAlone && (runs === undefined || properties.every(({ id }) => session.refuted.has(id)))) return
  const options: CampaignOptions = {
    ...plan,
    properties,
    inputs,
    runs: isSearchAlone ? 0 : runs,
    hasComponentRuns: true,
    // A planted bug's runs depend on their index alone, so any number of shards finds it in the same run.
    followsEarlierRuns: plan.bug === undefined,
    examples: plan.examples ? wholeCorpus(runs) : [],
    kept: corpus && {
      loaded: loadCorpus(corpus),
      save: (entry) => void writtenIfPossible(corpus.directory, () => saveEntry(corpus, entry))
    }
  }
  await search(new CampaignRuns(options, session), session)
}
