/**
 * Measures a suite: each generic defect that its component can have is caught, missed or harmless.
 *
 * A generic defect is a mistake that any component can make, such as ignoring deletions or never retrying. It is caught
 * if a case violates a property. It is harmless if, for a reason in harmless.ts, it can change neither a write nor its
 * time. The scheduler and the controller manager are checked from the outside. The other components are also checked by
 * their own events.
 */
import { reasonIfHarmless } from "#harness/dev/strength/suites/harmless.ts"
import { nameOfRun, play, type Played, runsIn, type SuiteRun } from "#harness/dev/strength/suites/play.ts"
import { countingOccasions, type Occasions, withGenericDefect } from "#harness/bugs/generic-defects.ts"
import { defectTypes, type GenericDefect, nameOfDefect } from "#harness/bugs/generic-defects/defect.ts"
import { plural } from "#harness/counts.ts"
import type { Suite } from "#properties/cases/case.ts"

export interface Cell extends GenericDefect {
  readonly outcome: "caught" | "missed" | "harmless"
  /** The property and the case that catch the defect, what the cases lack, or why the defect is harmless. */
  readonly why: string
}

/** A run without a defect. */
interface Baseline extends Played {
  readonly cases: SuiteRun
  /** By the name of the defect. */
  readonly occasions: ReadonlyMap<string, Occasions>
}

/** These controllers have the same handlers for every resource of the cluster, so a few stand for all. */
const sampledResources: Readonly<Record<string, ReadonlyArray<string>>> = {
  "garbage-collector-controller": ["configmaps"],
  "resourcequota-controller": ["resourcequotas", "pods", "configmaps"]
}

/** The simulated controller reads this cache where Kubernetes reads discovery. Neither has a handler for it. */
const inPlaceOfDiscovery: Readonly<Record<string, string>> = { "disruption-controller": "customresourcedefinitions" }

/** True if the suite is measured on the component's handlers for this resource. */
export const isSampled = ({ component }: Suite, resource: string): boolean =>
  sampledResources[component]?.includes(resource) !== false && inPlaceOfDiscovery[component] !== resource

const harmlessRuns_max = 3 // ASSUMED: enough to show that a reason is wrong.

export class SuiteMeasurement {
  readonly #suite: Suite
  readonly #seed: number
  readonly #baselines: ReadonlyArray<Baseline>
  /** The violations without a defect. Their runs catch none. */
  readonly falseAlarms: ReadonlyArray<string>

  constructor(suite: Suite, seed: number, runs: ReadonlyArray<SuiteRun> = runsIn(suite)) {
    const baselines = runs.map((cases) => {
      const occasions = new Map<string, Occasions>()
      const parts = countingOccasions(suite.component, occasions)
      return { ...play(suite, cases, { seed, parts }), cases, occasions }
    })
    this.#suite = suite
    this.#seed = seed
    this.#baselines = baselines.filter(({ violated }) => violated === undefined)
    this.falseAlarms = baselines.flatMap(({ violated }) => violated ?? [])
  }

  /** The defects that the component can have. */
  get defects(): ReadonlyArray<GenericDefect> {
    const byName = new Map(this.#baselines.flatMap(({ occasions }) => [...occasions]))
    return [...byName.values()]
      .map(({ defect }) => defect)
      .filter(({ resource }) => resource === undefined || isSampled(this.#suite, resource))
      .toSorted((a, b) => defectTypes.indexOf(a.type) - defectTypes.indexOf(b.type))
  }

  /** A defect that is listed as harmless is played too, and is a miss if it changes a write or its time. */
  cellOf(defect: GenericDefect): Cell {
    const { component } = this.#suite
    const reason = reasonIfHarmless(component, defect)
    const candidates = this.#withOccasion(defect).slice(0, reason === undefined ? undefined : harmlessRuns_max)
    const parts = withGenericDefect(component, defect)
    const options = { seed: this.#seed, parts, findsHotLoops: defect.type === "needless writes" }
    const changed: Array<string> = []
    const delayed: Array<string> = []
    for (const { cases, events, timedWrites, writes } of candidates) {
      const played = play(this.#suite, cases, { ...options, usualEvents: events })
      if (played.violated !== undefined) return { ...defect, outcome: "caught", why: played.violated }
      if (played.writes !== writes) changed.push(nameOfRun(cases))
      else if (played.timedWrites !== timedWrites) delayed.push(nameOfRun(cases))
    }
    const missed = (why: string): Cell => ({ ...defect, outcome: "missed", why })
    if (changed.length > 0)
      return missed(`it changes writes in ${plural(changed.length, "run")}, first in ${changed[0]}`)
    if (delayed.length > 0)
      return missed(`it changes times in ${plural(delayed.length, "run")}, first in ${delayed[0]}`)
    if (reason !== undefined) return { ...defect, outcome: "harmless", why: reason }
    if (candidates.length === 0) return missed("no case has an occasion for it")
    return missed(`it changes no write in the ${plural(candidates.length, "run")} with an occasion for it`)
  }

  /** The runs with the most occasions for their length come first. */
  #withOccasion(defect: GenericDefect): ReadonlyArray<Baseline> {
    const rateOf = ({ events, occasions }: Baseline): number =>
      (occasions.get(nameOfDefect(defect))?.count ?? 0) / events
    return this.#baselines.filter((baseline) => rateOf(baseline) > 0).toSorted((a, b) => rateOf(b) - rateOf(a))
  }
}
