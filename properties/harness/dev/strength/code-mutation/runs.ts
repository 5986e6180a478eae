/** The runs that judge a mutant: those of a campaign, and then those of the suites with their outcomes. */
import type { Line } from "#model/events.ts"
import {
  allowedShareAt,
  type Examiner,
  type HealthyRun,
  type Played
} from "#harness/dev/strength/campaign/healthy-campaign.ts"
import { type Hits, takeHits, withMutants } from "#harness/dev/strength/code-mutation/switches.ts"
import { suiteSeed } from "#harness/modes/component/suite-campaign.ts"
import { judging } from "#harness/options/checks.ts"
import { type Options, Run } from "#harness/run.ts"
import { casesIn, suites } from "#properties/cases/suites.ts"
import { inputOf } from "#harness/suite/input.ts"
import { runsOf } from "#harness/suite/sharing.ts"
import { casesWithoutSuite } from "#harness/suite/situations.ts"
import { outcomeProperties } from "#properties/outcome.ts"
import { stopwatch } from "#harness/dev/strength/stopwatch.ts"

const ordinary = judging().options
const checks: Options = { ...ordinary, properties: [...ordinary.properties, ...outcomeProperties] }
const ofSuites = "suites"
/** A mutant that adds this many events keeps the cluster busy without end. */
const extraEvents_max = 200_000 // ASSUMED: the heartbeats of a whole healed phase are fewer.

const abortsCase = ({ event }: Line): boolean =>
  event.type === "operation.completed" && event.operation.type === "api.session" && event.outcome !== "ok"

/** Returns the id of the first violated property. */
const play = (again: HealthyRun["again"], listen: (line: Line) => void, events_max = Infinity): string | undefined => {
  const { input, ...director } = again()
  let events = 0
  let isAborted = false
  const run = new Run(input, {
    ...(input.isSuite === true ? checks : ordinary),
    ...director,
    listen: (line) => {
      events++
      isAborted ||= input.isSuite === true && abortsCase(line)
      listen(line)
    }
  })
  while (run.step()) {
    if (events > events_max) return "endless events"
    if (isAborted) return "a case's request got another answer than the case states"
    // A suite's run would go on after a violation.
    if (input.isSuite === true && run.violations().length > 0) break
  }
  return run.result().broken?.id
}

/** Returns the id of the first property that the run violates with these mutants. */
export const repeatWith = (
  ids: ReadonlyArray<string>,
  { again, events }: HealthyRun,
  hits: Hits,
  listen: (line: Line) => void = () => {}
): string | undefined =>
  withMutants(
    ids,
    hits,
    () => play(again, listen, events + extraEvents_max),
    (failure) => failure
  )

/**
 * The hits of the run when it is played again. They lack the code whose result the process keeps, such as the compiler
 * of a decoder. A mutant there must not be activated: a result that it has changed would spoil all later runs.
 */
export const lastingHitsOf = ({ again }: HealthyRun): Hits => {
  takeHits()
  play(again, () => {})
  return takeHits()
}

/** The campaign and the suites each get half of the time that a mutant's repetitions may use. */
export const allowanceAt = (run: HealthyRun, limit_s: number): number =>
  (limit_s * (Number(run.part === ofSuites) + allowedShareAt(run))) / 2

export const playSuites = ({ examine, observer }: Examiner): Played => {
  const played: Played = { parts: {}, alarms: [] }
  const runs = [...suites.map(casesIn), casesWithoutSuite()].flatMap((cases) => runsOf(cases, "virtual"))
  const total = (played.parts[ofSuites] = { runs: runs.length, used_s: 0 })
  for (const [index, cases] of runs.entries()) {
    const seconds = stopwatch()
    const again: HealthyRun["again"] = () => ({ input: inputOf(cases, suiteSeed) })
    let events = 0
    const violated = play(again, (line) => {
      events++
      observer.listen?.(line)
    })
    total.used_s += seconds()
    const name = `the run of the case ${cases[0]!.id}`
    if (violated !== undefined) played.alarms.push({ name, violated, input: again().input })
    examine({ name, part: ofSuites, events, violated, used_s: total.used_s, progress: index / runs.length, again })
  }
  return played
}
