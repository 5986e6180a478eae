/** Builds a campaign's index page, and the parts of its data that all commands compute alike. */
import { ownCharts } from "#model/cluster.ts"
import type { CaseCounts } from "#properties/harness/check/cases.ts"
import { type Coverage, isSimulated } from "#properties/harness/check/conformance/coverage.ts"
import { chartDrawing } from "#properties/harness/pages/chart-drawing.ts"
import { encodeBlock, pageHtml } from "#properties/harness/pages/html.ts"
import type { Property } from "#properties/property.ts"
import type { CampaignData, CountedProperty, CoveredChart, PropertyStatus } from "#traces/page-data/campaign.ts"

export const campaignPage = (data: CampaignData): string => pageHtml({
  application: "campaign", title: `${data.verdict.word}: ${data.command}`, blocks: { campaign: encodeBlock(data) }
})

export const coveredCharts = (coverage: Coverage): ReadonlyArray<CoveredChart> => {
  const counted = coverage.counts()
  return Object.entries(ownCharts).map(([name, machine]) => {
    const drawing = chartDrawing(name, machine)
    return { drawing, counts: drawing.transitions.map(({ event }, index) =>
      isSimulated({ descriptor: event }) ? counted[name]!.transitions[index]! : null) }
  })
}

export interface PropertyCounts {
  readonly checked: ReadonlyArray<Property>
  readonly skipped?: ReadonlyArray<Property>
  /** Empty for results of a release that did not count premises. */
  readonly cases: CaseCounts
  /** The ids of the violated properties. */
  readonly violated: ReadonlyArray<string>
  /** For each `sometimes` property, the runs that reached it; and the ids of those that the campaign had to reach. */
  readonly sometimes?: ReadonlyMap<string, number>
  readonly missed?: ReadonlyArray<string>
}

const statusOf = ({ id, kind }: Property, count: number | undefined, of: PropertyCounts): PropertyStatus => {
  if (of.violated.includes(id)) return "violated"
  // Results of another release may lack a property of this one.
  if (count === undefined && (kind === "sometimes" || Object.keys(of.cases).length > 0)) return "skipped"
  if (kind !== "sometimes") return count === 0 ? "premise never true" : "no violation"
  return count !== 0 ? "reached" : of.missed?.includes(id) === true ? "missed" : "not reached"
}

export const countedProperties = (of: PropertyCounts): ReadonlyArray<CountedProperty> => [
  ...of.checked.map((property): CountedProperty => {
    const { exemptions = [], id, kind, says } = property
    const cases = Object.hasOwn(of.cases, id) ? of.cases[id] : undefined
    const count = kind === "sometimes" ? of.sometimes?.get(id) : cases?.premises
    return { id, says, kind, count, status: statusOf(property, count, of), exempted: cases === undefined ? {}
      : { ...Object.fromEntries(exemptions.map(({ name }) => [name, 0])), ...cases.exempted } }
  }),
  ...(of.skipped ?? []).map(({ id, kind, says }) => ({ id, says, kind, status: "skipped", exempted: {} } as const))
]
