/** Gives a campaign its sources of inputs: the generators, the corpus, and the directory of --corpus. */
import type { KeptInput } from "#harness/search/campaign/kept-inputs.ts"
import { areasOf, usesCloud } from "#harness/generate/component-runs.ts"
import { wholeCorpus } from "#harness/generate/corpus.ts"
import { corpusNote, loadCorpus, openCorpus, saveEntry } from "#harness/search/corpus-directory.ts"
import type { Plan } from "#harness/modes/component/campaign.ts"
import { Inputs } from "#harness/modes/component/inputs.ts"
import { warn, writtenIfPossible } from "#harness/report/output-directory.ts"
import { variationGroups } from "#harness/suite/variation.ts"

export interface OpenInputs {
  readonly inputs: Inputs
  /** With --corpus: says how many entries were read, and how many have been added. */
  readonly describeCorpus?: () => string
}

/** Variations and the corpus have runs of many minutes, so real time has none of them. Throws BadInput. */
export const openInputs = ({ cast, code, flags, given, seed, shard, suite }: Plan): OpenInputs => {
  const areas = flags.about === undefined ? areasOf(cast.replaced) : [flags.about]
  const cases = cast.clock === "virtual" ? variationGroups(suite.cases) : []
  const options = { seed, shard, areas, code, cases, allowsCloud: usesCloud(cast.replaced) }
  const hasCorpus = cast.clock === "virtual" && given === undefined && (flags.examples || flags.corpus !== undefined)
  if (!hasCorpus || cast.replaced === "etcd") return { inputs: new Inputs(options) }
  const shipped = flags.examples ? wholeCorpus() : []
  if (flags.corpus === undefined) return { inputs: new Inputs({ ...options, corpus: { shipped } }) }

  const corpus = openCorpus(flags.corpus)
  const loaded = loadCorpus(corpus, warn, cast.replaced)
  const save = (entry: KeptInput): void => void writtenIfPossible(corpus.directory, () => saveEntry(corpus, entry))
  return {
    inputs: new Inputs({ ...options, corpus: { shipped, loaded, save } }),
    describeCorpus: () => corpusNote(corpus, loaded.length)
  }
}
