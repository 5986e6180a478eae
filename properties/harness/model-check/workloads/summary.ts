/** What the searches of a user's workloads have found, as the parts of a report. */
import { abstractions as ofEveryScope } from "#model/composition/scope.ts"
import type { Warning } from "#model/events/steps.ts"
import { plural } from "#harness/counts.ts"
import type { RuleResult } from "#harness/model-check/explore/composition.ts"
import type { Searched, WorkloadSearches } from "#harness/model-check/workloads.ts"
import type { Replay } from "#harness/model-check/workloads/replay.ts"

export const abstractions: ReadonlyArray<string> = [
  ...ofEveryScope,
  "each workload runs alone, or with those that its constraints, its PDBs or a lack of capacity concern",
  "in the scheduler's scores, any node may have the load of all other pods that may run there",
  "an HPA changes the size only in the search of scaling; a replay deletes it, in place of a steady load",
  "a volume only keeps its pod in one zone, and takes an attach slot"
]

const endings: Readonly<Record<RuleResult["end"], string>> = {
  complete: "complete",
  violation: "stopped at a violation",
  cap: "stopped at the cap",
  signal: "interrupted"
}

const titleOf = ({ change, subject }: Searched): string => `${subject}, ${change}`

export const searchLine = (searched: Searched): string => {
  const { end, isCoarse, states } = searched.result
  return `${titleOf(searched)}: ${plural(states, isCoarse ? "coarse state" : "state")}, ${endings[end]}`
}

export const cappedLines = ({ searched }: WorkloadSearches): ReadonlyArray<string> =>
  searched
    .filter(({ result }) => result.end === "cap")
    .map((capped) => `${titleOf(capped)}: the search met its cap after ${plural(capped.result.states, "state")}`)

export interface Found {
  readonly searched: Searched
  readonly verdict: RuleResult["verdicts"][number]
  readonly replay: Replay
}

const foundIn = ({ searched: all }: WorkloadSearches): ReadonlyArray<Found> =>
  all.flatMap((searched) =>
    searched.result.verdicts.flatMap((verdict) => {
      const replay = searched.replays.get(verdict.property.id)
      return replay === undefined ? [] : [{ searched, verdict, replay }]
    })
  )

/** Two paths of one workload may give the run the same violation, which counts once. */
export const confirmedIn = (searches: WorkloadSearches): ReadonlyArray<Found> => {
  const confirmed = foundIn(searches).filter(
    ({ replay, verdict }) => replay.violation !== undefined && verdict.property.isWarning !== true
  )
  const alike = Map.groupBy(confirmed, ({ replay, searched }) => `${searched.subject} ${replay.violation!.broken.id}`)
  return Array.from(alike.values(), ([first]) => first!)
}

/** The paths to a violation that the simulator does not follow. */
export const unreplayedLines = (searches: WorkloadSearches): ReadonlyArray<string> =>
  foundIn(searches)
    .filter(({ replay, verdict }) => replay.difference !== undefined && verdict.property.isWarning !== true)
    .map(({ replay, searched, verdict }) => {
      const path = `a path of the search violates ${verdict.property.id}`
      return `${titleOf(searched)}: ${path}, but it does not replay: ${replay.difference}`
    })

export const warningsIn = (searches: WorkloadSearches): ReadonlyArray<Warning> =>
  foundIn(searches)
    .filter(({ replay, verdict }) => replay.difference === undefined && verdict.property.isWarning === true)
    .map(({ searched, verdict: { property, violation } }) => {
      const change = violation!.path.find((step) => step.change !== undefined) ? searched.change : "installation"
      const message = `its ${change} can end with a skew: ${violation!.problem}`
      return {
        id: property.id,
        subject: searched.subject,
        field: "spec.template.spec.topologySpreadConstraints",
        message
      }
    })
