/** Checks that each requirement of --expect was exercised under the conditions that it names. */
import type { Condition, Requirements } from "#harness/manifests/application/flags.ts"
import { type CaseCounts, checkedOf, unexercisedReason } from "#harness/checks/cases.ts"
import { addedCases } from "#harness/report/claims.ts"
import type { Claim } from "#harness/report/report.ts"

export interface ConditionedRun {
  readonly conditions: ReadonlyArray<Condition>
  readonly cases: CaseCounts
}

/**
 * A claim such as "app.available:zone" for each condition under which its requirement was not exercised. It is
 * requested if the user named the condition. `whyAbsent` says why no run had a condition.
 */
export const unexercisedConditions = (
  requirements: Requirements,
  runs: ReadonlyArray<ConditionedRun>,
  whyAbsent: (condition: Condition) => string
): ReadonlyArray<Claim> =>
  requirements.flatMap(({ isNamed, name, under }): ReadonlyArray<Claim> => {
    const matching = runs.filter(({ conditions }) => conditions.includes(under))
    const counted = addedCases(matching.map(({ cases }) => cases))[`app.${name}`]
    if (counted !== undefined && checkedOf(counted) > 0) return []
    const reason = matching.length === 0 ? whyAbsent(under) : unexercisedReason(counted)
    const says = `app.${name} holds under the condition "${under}"`
    return [
      { id: `app.${name}:${under}`, says, kind: "always", isRequested: isNamed, premises: 0, exempted: {}, reason }
    ]
  })

/** Adds those claims. A requirement that was not exercised at all takes the reason of its first condition instead. */
export const withConditions = (claims: ReadonlyArray<Claim>, conditional: ReadonlyArray<Claim>): ReadonlyArray<Claim> =>
  claims.flatMap((claim) => {
    const own = conditional.filter(({ id }) => id.startsWith(`${claim.id}:`))
    return claim.premises === 0 ? [{ ...claim, reason: own[0]?.reason ?? claim.reason }] : [claim, ...own]
  })
