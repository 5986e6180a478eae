/** Repeats the assumptions of the users' properties beside the verdict. */
import type { Assumptions } from "#model/events/assumptions.ts"
import { listed, type Report } from "#harness/report/report.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

type Checked = Pick<Report, "claims">

const textOf = ({ faults, never = [] }: Assumptions = {}): string => {
  const ofFaults = faults?.length === 0 ? "no fault" : `no fault but ${faults?.join(", ")}`
  return [...(faults === undefined ? [] : [ofFaults]), ...never.map((name) => `no ${name}`)].join(" and ")
}

/** The ids of the claims, by the text of their assumptions. */
const assumingIn = ({ claims }: Checked): ReadonlyArray<readonly [text: string, ids: string]> =>
  [...Map.groupBy(claims, ({ assume }) => textOf(assume))]
    .filter(([text]) => text !== "")
    .map(([text, own]) => [text, own.map(({ id }) => id).join(", ")])

export const assumedFacts = (report: Checked): ReadonlyArray<Fact> =>
  listed(
    "Assumed",
    assumingIn(report).map(([text, ids]) => `${ids}: ${text}`)
  )

/** For the last line of a report. */
export const assumedCaveat = (report: Checked): string | undefined => {
  const [first, ...others] = assumingIn(report)
  if (first === undefined) return undefined
  return others.length === 0 ? `assuming ${first[0]}` : "under the assumptions above"
}
