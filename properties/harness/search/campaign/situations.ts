/**
 * Chooses which of the suites' situations a campaign plays, and in which order.
 *
 * Up to 24 situations share a cluster. After the first CPU minute, they get over a third of the work until each has
 * been played once. The seed sets their order. Those that concern --about, or the kinds that a user's properties read,
 * come first. The largest come last.
 *
 * The campaign also varies them: it joins two, sets a field to an extreme that validation accepts, or adds a fault.
 */
import type { Topic } from "#harness/search/campaign/run-sources.ts"
import { areasOf } from "#harness/generate/component-runs.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { requestsGroup } from "#properties/cases/api-server.ts"
import type { Case } from "#properties/cases/case.ts"
import { topicOfSuite } from "#properties/cases/suites.ts"
import { stepsOf } from "#harness/suite/input.ts"
import { runsOf } from "#harness/suite/sharing.ts"
import { allCases, situationInput } from "#harness/suite/situations.ts"
import { isLarge } from "#harness/suite/size.ts"
import { variationGroups, variedInput } from "#harness/suite/variation.ts"
import { situations, variedSituations } from "#harness/search/tally.ts"
import type { Tried } from "#harness/generate/directed/tried.ts"
import type { RunInput } from "#harness/generate/run-input.ts"

export interface Selection {
  readonly seed: number
  readonly topic?: Topic | undefined
  /** What the user's properties read. It is absent if the campaign has only built-in properties. */
  readonly usersNeeds?: ReadonlyArray<string> | undefined
}

type Cases = ReadonlyArray<Case>

const isAbout = ({ component, topic: own }: Case, topic: Topic): boolean => {
  if (own !== undefined) return own === (topic === "elections" ? "leader-election" : topic)
  return topicOfSuite(component) === topic || areasOf(component).some((area) => area === topic)
}

/**
 * Many cases leave components out, or act in their place: they create Nodes without kubelets, and write statuses. A
 * user's property describes a whole cluster, so those cases could violate it without a fault of any component.
 */
const hasWholeCluster = (one: Case): boolean =>
  one.cluster?.controllers === undefined &&
  stepsOf(one).every(({ request }) => {
    const isStatus = "subresource" in request && request.subresource === "status"
    return !isStatus && !(request.verb === "create" && request.resource === "nodes")
  })

const uses = (one: Case, resources: ReadonlyArray<string>): boolean =>
  [...one.given, ...(one.when ?? [])].some(({ request }) => resources.includes(request.resource))

const playable = ({ usersNeeds }: Selection): Cases =>
  allCases().filter((one) => usersNeeds === undefined || hasWholeCluster(one))

/**
 * The cases by rank. First come those that concern the topic, and use what the user's properties read. The large cases
 * come last.
 */
const ranked = (selection: Selection): ReadonlyArray<Cases> => {
  const { topic, usersNeeds } = selection
  const rankOf = (one: Case): number => {
    if (topic !== undefined && !isAbout(one, topic)) return isLarge(one) ? 4 : 3
    return isLarge(one) ? 2 : Number(!uses(one, usersNeeds ?? []))
  }
  return [...Map.groupBy(playable(selection), rankOf)].toSorted(([a], [b]) => a - b).map(([, some]) => some)
}

/** The seed sets the order within a rank. A run with many cases tends to come early, because they share its start. */
export const situationOrder = (selection: Selection): ReadonlyArray<Cases> => {
  const random = new Random(selection.seed, "order of the situations")
  return ranked(selection).flatMap((cases) =>
    runsOf(cases, "virtual")
      .map((run) => ({ run, place: Math.max(...run.map(() => random.id())) }))
      .toSorted((a, b) => b.place - a.place)
      .map(({ run }) => run)
  )
}

export interface SituationRun {
  readonly component: string
  readonly input: RunInput
}

export class Situations {
  readonly #written: ReadonlyArray<Cases>
  readonly #groups: ReadonlyArray<Cases>

  constructor(selection: Selection) {
    const { topic } = selection
    const related = playable(selection).filter((one) => topic === undefined || isAbout(one, topic))
    this.#written = topic !== undefined && related.length === 0 ? [] : situationOrder(selection)
    // A varied policy could refuse the writes of components, and no check expects that.
    this.#groups = variationGroups(related.filter((one) => one.group !== requestsGroup))
  }

  /** Undefined after the last one. */
  writtenAt(place: number, random: Random): SituationRun | undefined {
    const cases = this.#written[place]
    return cases && { component: situations, input: situationInput(cases, random.id()) }
  }

  /** Undefined if the topic has no situation. */
  varied(random: Random, tried: Tried): SituationRun | undefined {
    if (this.#groups.length === 0) return undefined
    return { component: variedSituations, input: variedInput(this.#groups, random, tried) }
  }
}
