/**
 * The sources of a search's runs, and the division of its work among them. Work is counted in events, never measured,
 * so a search is the same on every machine.
 */
import type { Property } from "#properties/framework/property.ts"
import { needsOf } from "#properties/framework/required-events.ts"
import { Accounts } from "#harness/search/campaign/accounts.ts"
import type { Worker } from "#harness/search/workers.ts"
import { sourcesAbout, type Topic } from "#harness/search/campaign/run-sources.ts"
import { Situations } from "#harness/search/campaign/situations.ts"
import { scenarios, situations, variedScenarios, variedSituations } from "#harness/search/tally.ts"
import { isBuiltIn } from "#harness/checks/built-in.ts"
import { sumOf } from "#harness/counts.ts"
import { generateRun } from "#harness/generate.ts"
import type { Director } from "#harness/generate/directed/director.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import { Tried } from "#harness/generate/directed/tried.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import type { Aim } from "#harness/search/guided/aim.ts"
import type { Recipe } from "#harness/search/recipes/recipe.ts"

export type Candidate = { readonly recipe: Recipe } | { readonly input: RunInput; readonly director?: Director }

export interface Source {
  /** Absent for runs of the whole cluster. */
  readonly component: string | undefined
  /** Its share of the work while it makes no progress. */
  readonly share: number
  /** Returns undefined once it has no more runs. */
  readonly next: (aim: Aim, random: Random) => Candidate | undefined
}

export interface SourceOptions extends Pick<Worker, "every" | "first"> {
  readonly seed: number
  readonly about: Topic | undefined
  readonly properties: ReadonlyArray<Property>
}

const scenarioSources: ReadonlyArray<Source> = [
  { component: scenarios, share: 4, next: (aim, random) => ({ recipe: aim.newRecipe(random) }) },
  { component: variedScenarios, share: 5, next: (aim, random) => ({ recipe: aim.variedRecipe(random) }) }
]

/** The sources of an ordinary campaign. Their shares add up to about 1. */
const campaignSources = ({ about, every, first, properties, seed }: SourceOptions): ReadonlyArray<Source> => {
  const ofUser = properties.filter((property) => !isBuiltIn(property))
  const usersNeeds = ofUser.length === 0 ? undefined : ofUser.flatMap(needsOf)
  const tried = new Tried()
  let all: Situations | undefined
  let written = 0
  const allSituations = (): Situations => (all ??= new Situations({ seed, topic: about, usersNeeds }))
  // A rig checks no property of a user's.
  const directed = sourcesAbout(about, ofUser.length === 0)
  const ofWholeCluster: Source = {
    component: undefined,
    share: 0.05,
    next: (_, random) => ({ input: generateRun(seed, random.id(), {}) })
  }
  return [
    ...directed.map(({ component, generate, weight }): Source => ({
      component,
      share: (0.45 * weight) / sumOf(directed, (source) => source.weight),
      next: (_, random) => generate(random, tried)
    })),
    {
      component: situations,
      share: 0.4,
      next: (_, random) => allSituations().writtenAt(first + every * written++, random)
    },
    { component: variedSituations, share: 0.1, next: (_, random) => allSituations().varied(random, tried) },
    ...(about === undefined ? [ofWholeCluster] : [])
  ]
}

/** ASSUMED: the events of a run. A source waits for its first run as if it had made one. */
const usualCost = 4_000
/** ASSUMED: a source whose runs all make progress gets this many times its share. */
const progressFactor_max = 4
const progressMemory = 0.8

export class Sources {
  readonly accounts: Accounts<Source>
  /** By source: the moving average of the runs that made progress. */
  readonly #progress = new Map<Source, number>()

  constructor(options: SourceOptions, random: Random) {
    const hasScenarios = options.about === undefined && !options.properties.every(isBuiltIn)
    // Only the generator of scenarios can follow assumptions.
    const isAssuming = hasScenarios && options.properties.every(({ assume }) => assume !== undefined)
    const sources = [...(hasScenarios ? scenarioSources : []), ...(isAssuming ? [] : campaignSources(options))]
    this.accounts = new Accounts(
      sources,
      ({ share }) => share,
      () => usualCost / 2 + random.below(usualCost)
    )
  }

  charge(source: Source, cost: number, isProgress: boolean): void {
    const progress = progressMemory * (this.#progress.get(source) ?? 0) + (1 - progressMemory) * Number(isProgress)
    this.#progress.set(source, progress)
    this.accounts.charge(source, cost / (1 + (progressFactor_max - 1) * progress))
  }
}
