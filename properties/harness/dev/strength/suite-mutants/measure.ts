/** Plays the cases of an area's suites with its mutants. A process can do that for one area only. */
import { loadAsSwitches } from "#harness/dev/strength/code-mutation/sample.ts"
import { isStatic, withMutants } from "#harness/dev/strength/code-mutation/switches.ts"
import { type Area, sourcesOf } from "#harness/dev/strength/suite-mutants/areas.ts"
import { named, type NamedMutant } from "#harness/dev/strength/suite-mutants/listing.ts"
import { takeReach, withProbes } from "#harness/dev/strength/suite-mutants/probes.ts"
import { reloaderOf } from "#harness/dev/strength/suite-mutants/reload.ts"
import { type Failure, type Healthy, Search, type Trial } from "#harness/dev/strength/suite-mutants/search.ts"
import type * as Player from "#harness/dev/strength/suites/play.ts"
import type { Case, Suite } from "#properties/cases/case.ts"

/** "unreached": no case executes the mutant. "same value": no case gives its expression another value. */
export type Fate = "killed" | "same value" | "survived" | "unreached"

export interface Result {
  readonly name: string
  readonly line: number
  readonly fate: Fate
  /** The violated property, and its case. */
  readonly evidence?: string
}

export interface Selection {
  readonly hasMutant: (name: string) => boolean
  readonly hasCase: (id: string) => boolean
}

interface HealthyRun extends Healthy {
  readonly suite: Suite
  readonly cases: ReadonlyArray<Case>
}

/** ASSUMED: a run that waits for its last deadline has fewer further events. */
const extraEvents = 10_000
const player = "#harness/dev/strength/suites/play.ts"
const options = { seed: 1, findsHotLoops: true, stopsAtViolation: true, extraEvents }

/** The simulator is imported here, because the mutants must have been loaded before. */
export const measureArea = async (area: Area, selection: Selection): Promise<ReadonlyArray<Result>> => {
  const sources = sourcesOf(area)
  const mutants = named(await loadAsSwitches(sources, withProbes), sources).filter(({ name }) =>
    selection.hasMutant(name)
  )
  const reload = reloaderOf(sources.map(({ name }) => name))
  const { nameOfRun, play }: typeof Player = await import(player)
  const { casesIn, suites } = await import("#properties/cases/suites.ts")
  const { runsOf } = await import("#harness/suite/sharing.ts")
  const statics = mutants.map(({ id }) => id).filter(isStatic)

  const playHealthy = ({ cases, suite }: Pick<HealthyRun, "cases" | "suite">): HealthyRun => {
    takeReach()
    const { events, isDecided, violated } = play(suite, cases, options)
    if (!isDecided) throw new Error(`without a mutant, ${nameOfRun(cases)} has no verdict`)
    if (violated !== undefined) throw new Error(`without a mutant, the suite violates ${violated}`)
    const { hits, infected } = takeReach()
    return { suite, cases, events, hits, infected: new Set([...infected, ...statics]) }
  }
  const chosen = suites
    .filter(({ component }) => area.components.includes(component))
    .map((suite) => ({ suite, cases: casesIn(suite).filter(({ id }) => selection.hasCase(id)) }))
  const alone = new Map(
    chosen.flatMap(({ cases, suite }) => cases.map((one) => [one, playHealthy({ suite, cases: [one] })] as const))
  )
  if (alone.size === 0) throw new Error("the area has no such case")
  const shared = chosen.flatMap(({ cases: all, suite }) =>
    runsOf(all, "virtual").map((cases) => (cases.length === 1 ? alone.get(cases[0]!)! : playHealthy({ suite, cases })))
  )

  const trial: Trial<HealthyRun> = async (ids, { cases, events: usualEvents, hits, suite }) => {
    const thrown = (failure: string): Failure<HealthyRun> => ({ violated: `${failure} in ${nameOfRun(cases)}` })
    const failureWith = (copy: Pick<typeof Player, "play">): Failure<HealthyRun> | undefined => {
      const { blamed, isDecided, violated } = copy.play(suite, cases, { ...options, usualEvents })
      if (violated === undefined && isDecided) return undefined
      return { violated, blamed: blamed && alone.get(blamed) }
    }
    const loaded = ids.some(isStatic) ? reload<typeof Player>(player, ids.filter(isStatic)) : Promise.resolve({ play })
    return loaded.then(
      (copy) => withMutants(ids, hits, () => failureWith(copy), thrown),
      (error) => thrown(`exception ${String(error)}`)
    )
  }
  // A copy that fails without a mutant would kill every static one.
  const [first] = alone.values()
  const { violated } = (await reload<typeof Player>(player, [])).play(first!.suite, first!.cases, options)
  if (violated !== undefined) throw new Error(`without a mutant, a copy of the simulator violates ${violated}`)

  // A failing group is cut from its end, so few of its parts need a new copy.
  const staticLast = mutants.toSorted((a, b) => Number(isStatic(a.id)) - Number(isStatic(b.id)))
  const search = new Search(staticLast, trial)
  await search.tryAlone([...alone.values()])
  for (const run of shared) await search.tryInGroups(run)
  // A mutant that has changed the state of a module would make later runs fail for no reason of their own.
  for (const killer of new Set(Array.from(search.kills.values(), ({ by }) => by))) playHealthy(killer)

  const fateOf = ({ id }: NamedMutant): Fate => {
    if (search.kills.has(id)) return "killed"
    if (shared.some(({ infected }) => infected.has(id))) return "survived"
    return shared.some(({ hits }) => id in hits) ? "same value" : "unreached"
  }
  return mutants.map((mutant) => {
    const evidence = search.kills.get(mutant.id)?.violated
    return { name: mutant.name, line: mutant.lines[0], fate: fateOf(mutant), ...(evidence && { evidence }) }
  })
}
