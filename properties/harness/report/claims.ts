/** Builds the claims of a report from counted cases, and says what became of each. */
import { type CaseCounts, Cases, unexercisedReason } from "#harness/checks/cases.ts"
import { total } from "#harness/counts.ts"
import type { Claim, Finding } from "#harness/report/report.ts"
import type { Property } from "#properties/framework/property.ts"
import type { Script } from "#model/events/steps.ts"
import type { Choice } from "#harness/checks/selection.ts"

export const claimStatuses = ["held", "violated", "waived", "not exercised", "inconclusive"] as const
export type ClaimStatus = (typeof claimStatuses)[number]

export const statusOf = (claim: Claim, findings: ReadonlyArray<Finding>): ClaimStatus => {
  const own = findings.filter((finding) => finding.property === claim.id)
  if (own.some((finding) => finding.waiver === undefined)) return "violated"
  if (own.length > 0) return "waived"
  if (claim.premises !== undefined && claim.premises <= total(claim.exempted)) return "not exercised"
  return claim.undecided === undefined ? "held" : "inconclusive"
}

/** Why a claim was not exercised. */
export const reasonOf = ({ exempted, isRequested, kind, premises = 0, reason }: Claim): string => {
  if (reason !== undefined) return reason
  if (kind === "sometimes") return "no run reached it"
  if (kind === "chart") return "no event belonged to the statechart"
  if (premises > 0) return "an exemption covered every case"
  return isRequested ? unexercisedReason({ premises, exempted }) : "the premise was never true"
}

export const idsOf = (properties: ReadonlyArray<Property> = []): ReadonlySet<string> =>
  new Set(properties.map((property) => property.id))

/** `requested` has the ids of the properties that the user wrote or named. */
export const claimsOf = (
  properties: ReadonlyArray<Property>,
  cases: CaseCounts,
  requested: ReadonlySet<string>
): ReadonlyArray<Claim> =>
  properties.map(({ assume, exemptions = [], id, isOptional, kind, says, source }) => {
    const counted = Object.hasOwn(cases, id) ? cases[id] : undefined
    const declared = Object.fromEntries(exemptions.map(({ name }) => [name, 0]))
    return {
      id,
      says,
      kind,
      source,
      assume,
      isRequested: requested.has(id) && isOptional !== true,
      premises: counted?.premises ?? 0,
      exempted: { ...declared, ...counted?.exempted },
      clock: counted?.clock,
      paused: counted?.paused,
      reason: counted?.whyUnexercised
    }
  })

/** The ids of the user's properties, and of a script's expectations and requirements. */
export const requestedIn = (
  { expectations = [], requires = [] }: Pick<Script, "expectations" | "requires">,
  choice: Choice
): ReadonlySet<string> =>
  new Set([
    ...idsOf(choice.properties),
    ...expectations.map(({ expectation }) => `expect.${expectation.name}`),
    ...requires.map((name) => `app.${name}`)
  ])

export const unexercisedIds = (
  claims: ReadonlyArray<Claim>,
  findings: ReadonlyArray<Finding>,
  among: ReadonlySet<string>
): ReadonlyArray<string> =>
  claims.filter((claim) => among.has(claim.id) && statusOf(claim, findings) === "not exercised").map(({ id }) => id)

export const addedCases = (all: ReadonlyArray<CaseCounts>): CaseCounts => {
  const cases = new Cases()
  for (const counts of all) cases.add(counts)
  return cases.counts()
}

/** Adds one case for each `sometimes` property that a run reached. */
export const withReached = (cases: CaseCounts, reached: ReadonlySet<string>): CaseCounts => ({
  ...cases,
  ...Object.fromEntries([...reached].map((id) => [id, { premises: 1, exempted: {} }]))
})
