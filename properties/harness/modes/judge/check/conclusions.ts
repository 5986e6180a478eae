/** Decides the verdict of each chart and property, from what was found and from what the input lacked. */
import type { AnyStateMachine } from "xstate"
import { obstacleUnknown } from "#properties/framework/obstacles/coverage.ts"
import type { Property } from "#properties/framework/property.ts"
import { isSource, type Need, needsOf, sourceOf } from "#properties/framework/required-events.ts"
import type { CaseCounts } from "#harness/checks/cases.ts"
import { endsInGap, simulatorOnly, type Skip, skipFor, skipForIncomplete } from "#harness/checks/needs.ts"
import { conformsTo } from "#harness/checks/violation.ts"
import type { Findings } from "#harness/modes/judge/check/findings.ts"
import { lacksNamespaces } from "#harness/checks/namespaces.ts"
import type { Verdict } from "#harness/modes/judge/check/verdict.ts"

export interface PropertyCheck {
  readonly property: Property
  readonly needs: ReadonlyArray<Need>
  readonly findings: Findings
  /** False once the current segment lacks one of its needs: what its monitor says after that is ignored. */
  isActive: boolean
  /** A need that some segment lacked. */
  lacked: Need | undefined
  /** True if it was active when the input ended, which is when liveness is checked. */
  wasActiveAtEnd: boolean
  isUndecided: boolean
  /** True if it needs all namespaces, and some segment covered only a part of them. */
  lacksNamespaces: boolean
}

export interface Evidence {
  readonly metNeeds: ReadonlySet<Need>
  /** The resources of which the input has only some objects. */
  readonly partial: ReadonlySet<string>
  readonly checks: ReadonlyMap<Property, PropertyCheck>
  readonly leftOut: ReadonlyMap<Property, Skip>
  /** By resource: a field that some of its objects lack. */
  readonly missingFields: ReadonlyMap<string, string>
  readonly cases: CaseCounts
}

/** A safety property of a single resource, without times, compares the versions of one object at a time. */
export const isLocal = (property: Property): boolean => {
  const [need, other] = [...needsOf(property), ...(property.optional ?? [])]
  return property.kind === "always" && need !== undefined && other === undefined && !isSource(need)
}

const needsOfChart = ({ events }: AnyStateMachine): ReadonlyArray<Need> => [
  ...new Set((events as ReadonlyArray<string>).filter((event) => !event.startsWith("xstate.")).map(sourceOf))
]

export const chartVerdict = (
  name: string,
  chart: AnyStateMachine,
  findings: Findings,
  metNeeds: ReadonlySet<Need>
): Verdict => {
  const about = { id: name, says: conformsTo(name), kind: "chart", invariants: [] } as const
  if (findings.times > 0 || !findings.isEmpty) return { ...about, ...findings.result }
  const unmet = needsOfChart(chart).filter((need) => !metNeeds.has(need))
  return { ...about, times: 0, verdict: "not judged", ...skipFor(unmet) }
}

/** A property can do without an optional resource, but a part of one would mislead it. */
const unmetNeedsOf = (property: Property, { metNeeds, partial }: Evidence): ReadonlyArray<Need> => [
  ...needsOf(property).filter((need) => !metNeeds.has(need) && !(partial.has(need) && isLocal(property))),
  ...(property.optional ?? []).filter((need) => partial.has(need))
]

const lacksObstacles: Skip = {
  reason: "an object is not at its goal, and the input does not cover the objects that can prevent that"
}

/** Why a property without a violation is not *held*, if it is not. */
const doubtOf = (
  check: PropertyCheck,
  { cases, missingFields }: Evidence
): Pick<Verdict, "unmetNeed" | "reason" | "whyUnexercised"> | undefined => {
  const { findings, isUndecided, lacked, property, wasActiveAtEnd } = check
  const field = missingFields.get(lacked ?? "")
  if (field !== undefined) return { ...skipFor([lacked!]), reason: `some ${lacked} lack ${field}` }
  if (isUndecided) return { reason: "the check was inconclusive" }
  const counted = cases[property.id]
  if (counted?.isUndecided === true) return { reason: counted.whyUnexercised! }
  if (check.lacksNamespaces && findings.times === 0) return lacksNamespaces
  if (cases[property.id]?.exempted[obstacleUnknown.name] !== undefined) return lacksObstacles
  if (property.kind === "sometimes") {
    const reason = "no event reached its condition"
    return findings.times > 0 ? undefined : { reason, whyUnexercised: reason }
  }
  if (wasActiveAtEnd || (property.kind === "always" && findings.times > 0)) return undefined
  if (lacked !== undefined) return skipForIncomplete(lacked)
  return property.kind === "always" ? undefined : endsInGap
}

export const propertyVerdict = (property: Property, evidence: Evidence): Verdict => {
  const { id, invariants, kind, says } = property
  const skipped = { id, says, kind, invariants, times: 0, verdict: "not judged" } as const
  const unmet = unmetNeedsOf(property, evidence)
  if (unmet.length > 0) return { ...skipped, ...skipFor(unmet) }

  const check = evidence.checks.get(property)
  if (check === undefined) return { ...skipped, ...(evidence.leftOut.get(property) ?? simulatorOnly) }
  const { findings } = check
  const doubt = findings.isEmpty ? doubtOf(check, evidence) : undefined
  if (doubt !== undefined) return { ...skipped, ...doubt }

  const whyUnexercised = findings.times === 0 ? evidence.cases[id]?.whyUnexercised : undefined
  const paused = evidence.cases[id]?.paused
  return {
    ...skipped,
    ...findings.result,
    ...(whyUnexercised !== undefined && { whyUnexercised }),
    ...(paused && { paused })
  }
}
