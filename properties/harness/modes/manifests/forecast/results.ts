/** Merges the harms of all runs of a forecast, and decides which of them violate a claim. */
import { type ForecastClaim, requirableClaims, upgradeClaims } from "#properties/application/forecast/claims.ts"
import { type Harm, harmKinds } from "#properties/application/forecast/harms.ts"
import type { Remedy } from "#properties/framework/diagnosis.ts"
import { refOfText } from "#properties/framework/object-ref.ts"
import { changedId } from "#harness/run/script/left-alone.ts"
import type { Disruption } from "#harness/modes/manifests/forecast/plan.ts"
import type { Played } from "#harness/modes/manifests/forecast/play.ts"
import type { Requirements } from "#harness/manifests/application/flags.ts"
import type { LoadedSnapshot } from "#harness/manifests/snapshot.ts"
import { withBothProcedures } from "#harness/manifests/snapshot/assumptions.ts"

export interface PlayedDisruption {
  readonly disruption: Disruption
  readonly played: Played
}

/** A harm of one disruption. For the upgrade, it is that of the first order of the nodes that has it. */
export interface Result {
  readonly harm: Harm
  readonly disruption: Disruption
  /** The number of runs that have it, and of the runs of that disruption. */
  readonly runs: readonly [having: number, all: number]
  /** The claim that it violates, or may violate if the harm depends on something. */
  readonly claim: ForecastClaim | undefined
  /** The user's reason for accepting it. */
  readonly waiver?: string | undefined
  /** Present if a run has verified a remedy. */
  readonly remedy?: Remedy | undefined
}

export const isViolation = ({ claim, harm }: Result): boolean => claim !== undefined && harm.dependsOn === undefined

export const isDependency = ({ claim, harm }: Result): boolean => claim !== undefined && harm.dependsOn !== undefined

export const claimsUnder = (
  { conditions, isUpgrade }: Disruption,
  requirements: Requirements
): Array<ForecastClaim> => [
  ...(isUpgrade ? upgradeClaims : []),
  ...requirableClaims.filter(({ id }) =>
    requirements.some(({ name, under }) => id === `app.${name}` && conditions.includes(under))
  )
]

/** By subject: why the runs say nothing about it. */
export const undecidedSubjects = (
  { unmodelled }: LoadedSnapshot,
  ran: ReadonlyArray<PlayedDisruption>
): ReadonlyMap<string, string> => {
  const changed = ran.flatMap(({ played }) => played.warnings).filter(({ id }) => id === changedId)
  const unexplained = ran.flatMap(({ played }) => played.harms).filter(({ isUnexplained }) => isUnexplained)
  return new Map([
    ...unexplained.map(({ pod, subject }) => [subject, `the simulated cluster cannot replace pod ${pod}`] as const),
    ...changed.toReversed().map(({ message, subject }) => [subject, message] as const),
    ...unmodelled
  ])
}

/** True if the input does not show the budgets of the harm's namespace. */
const lacksBudgets = ({ workload }: Harm, { gaps }: LoadedSnapshot): boolean =>
  gaps.some(({ about, namespaces }) => about === "budgets" && namespaces!.includes(refOfText(workload).namespace ?? ""))

/** A budget that the input does not show could keep a replica up. */
const mayBeGuarded = (harm: Harm, { isUpgrade }: Disruption, loaded: LoadedSnapshot): boolean =>
  isUpgrade && harm.kind === "down" && harm.replicas > 1 && lacksBudgets(harm, loaded)

const worseKinds: Partial<Record<Harm["kind"], ReadonlyArray<Harm["kind"]>>> = {
  "at-risk": ["down"],
  unprotected: ["down", "at-risk"],
  waited: ["no-node", "blocked"],
  fewer: ["down", "no-node", "missing", "blocked"]
}

/** A lasting harm stands for the passing one that leads to it. */
const isImplied = ({ kind, workload }: Harm, all: ReadonlyArray<Harm>): boolean =>
  all.some((other) => other.workload === workload && worseKinds[kind]?.includes(other.kind))

const ofRuns = (
  loaded: LoadedSnapshot,
  runs: ReadonlyArray<PlayedDisruption>,
  requirements: Requirements
): ReadonlyArray<Result> => {
  const all = runs.flatMap(({ played }) => played.harms)
  const seen = runs.flatMap(({ disruption, played: { harms } }) =>
    harms
      .filter((harm) => harm.kind !== "unprotected" || !lacksBudgets(harm, loaded))
      .map((harm) => {
        const claims = mayBeGuarded(harm, disruption, loaded) ? [] : claimsUnder(disruption, requirements)
        return { harm, disruption, claim: claims.find((claim) => claim.harms.includes(harm.kind)) }
      })
      .filter(({ claim, harm }) => {
        if (harm.kind === "unprotected" || harm.kind === "at-risk") return !isImplied(harm, all)
        return claim !== undefined || !isImplied(harm, harms)
      })
  )
  return [...Map.groupBy(seen, ({ harm }) => `${harm.kind} ${harm.subject}`).values()].map((group): Result => {
    const certain = group.find(({ harm }) => harm.dependsOn === undefined)
    return { ...(certain ?? group[0]!), runs: [group.length, runs.length] }
  })
}

/** The hazards that no run has shown already. */
const ofHazards = ({ disruption, played }: PlayedDisruption, shown: ReadonlyArray<Result>): ReadonlyArray<Result> =>
  (played.inspection?.hazards ?? [])
    .filter(({ reason, subject }) =>
      shown.every(({ harm }) => harm.reason !== reason || (harm.subject !== subject && harm.blames !== subject))
    )
    .map(({ claim, ...hazard }) => ({
      harm: { ...hazard, kind: "hazard", workload: hazard.subject, pod: "", nodes: [], at_ms: 0, replicas: 0 },
      disruption,
      runs: [1, 1],
      claim: upgradeClaims.find(({ id }) => id === claim)
    }))

/** The worst first. */
export const resultsOf = (
  loaded: LoadedSnapshot,
  ran: ReadonlyArray<PlayedDisruption>,
  requirements: Requirements
): ReadonlyArray<Result> => {
  const undecided = undecidedSubjects(loaded, ran)
  const all = [...Map.groupBy(ran, ({ disruption }) => disruption.title).values()]
    .flatMap((runs) => ofRuns(loaded, runs, requirements))
    .filter(({ harm }) => !undecided.has(harm.subject) && !undecided.has(harm.workload))
  const played = all.filter(({ disruption }) => !disruption.isAlternative)
  const inPlace = all.filter(({ disruption }) => disruption.isAlternative)
  const hazards = ran.slice(0, 1).flatMap((first) => ofHazards(first, played))
  const isOfUpgrade = ({ disruption }: Result): boolean => disruption.isUpgrade || disruption.isAlternative === true
  const duration_ms = ({ harm }: Result): number => harm.lasted_ms ?? Number.MAX_SAFE_INTEGER
  const assumedFor = ran.find(({ disruption }) => disruption.isAlternative)?.disruption.assumedFor
  const compared = assumedFor === undefined ? played : withBothProcedures(played, inPlace, assumedFor)
  // Outputs of two moments add up to a cluster that may never have existed, so its harms violate no claim.
  const joinsMoments = loaded.gaps.some(({ about }) => about === "moment")
  const results = [...compared, ...hazards].map((result) => (joinsMoments ? { ...result, claim: undefined } : result))
  return results.toSorted(
    (a, b) =>
      Number(isOfUpgrade(b)) - Number(isOfUpgrade(a)) ||
      harmKinds.indexOf(a.harm.kind) - harmKinds.indexOf(b.harm.kind) ||
      duration_ms(b) - duration_ms(a)
  )
}
