/** Builds a campaign's index page, and the drawings of its chart coverage. */
import { charts } from "#model/cluster.ts"
import { type Coverage, isSimulated } from "#harness/checks/conformance/coverage.ts"
import { chartDrawing } from "#harness/report/pages/chart-drawing.ts"
import { encodeBlock, pageHtml } from "#harness/report/pages/html.ts"
import type { CampaignData, CoveredChart } from "#traces/page-data/campaign.ts"

export const campaignPage = (data: CampaignData): string => pageHtml({
  application: "campaign", title: `${data.verdict.word}: ${data.command}`, blocks: { campaign: encodeBlock(data) }
})

export const coveredCharts = (coverage: Coverage): ReadonlyArray<CoveredChart> => {
  const counted = coverage.counts()
  return Object.entries(charts).map(([name, machine]) => {
    const drawing = chartDrawing(name, machine)
    return { drawing, counts: drawing.transitions.map(({ event }, index) =>
      isSimulated({ descriptor: event }) ? counted[name]!.transitions[index]! : null) }
  })
}
