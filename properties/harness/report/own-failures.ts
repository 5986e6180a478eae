/** The violations that are Plimsoll's own. A report lists them apart from those of the user's program or properties. */
import { refText } from "#properties/framework/object-ref.ts"
import { type Claim, type Finding, listed, type OwnFailure, type Report } from "#harness/report/report.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

const whyOwn: Readonly<Record<OwnFailure["why"], string>> = {
  "without-program": "it also fails without your program",
  "simulated-component": "a simulated component breaks its own specification"
}

export const ownFailureOf = (finding: Finding, why: OwnFailure["why"]): OwnFailure => {
  const { kind, message, objects, property, runs, trace } = finding
  return { property, kind, message, objects, runs, why, input: trace }
}

/** A property that has failed for Plimsoll's own reasons has not held either. */
export const claimsBeside = (failures: ReadonlyArray<OwnFailure>, claims: ReadonlyArray<Claim>): ReadonlyArray<Claim> =>
  claims.map((claim) => {
    const failure = failures.find(({ property }) => property === claim.id)
    return failure === undefined ? claim : { ...claim, undecided: `Plimsoll's own failure: ${whyOwn[failure.why]}` }
  })

const linesOf = ({ input, objects: [object], property, why }: OwnFailure): ReadonlyArray<string> => [
  `${property}${object === undefined ? "" : ` on ${refText(object)}`}: ${whyOwn[why]}`,
  ...(input === undefined ? [] : [`  input: ${input}`])
]

export const ownFailureFacts = ({ ownFailures = [] }: Pick<Report, "ownFailures">): ReadonlyArray<Fact> => {
  const heading = "these violations are Plimsoll's own, and do not count; please send in their inputs:"
  return listed("Own failure", ownFailures.length === 0 ? [] : [heading, ...ownFailures.flatMap(linesOf)])
}
