/** The index page of `check` and `merge`. */
import type { Coverage } from "#properties/harness/check/conformance/coverage.ts"
import type { Selection } from "#properties/harness/check/selection.ts"
import { violationHeadings } from "#properties/harness/check/violation.ts"
import { knownDefectsIn, premisesText } from "#properties/harness/modes/campaign/cases-report.ts"
import {
  coverageText, type Found, foundFacts, inconclusiveReasons, replayCommand, runFacts, stepsOf, verdictSentence
} from "#properties/harness/modes/campaign/summary.ts"
import type { Campaign } from "#properties/harness/modes/campaign/results.ts"
import { count, plural } from "#properties/harness/report/terminal.ts"
import { type Index, traceLink } from "#properties/harness/report/write-pages.ts"
import { namesIn } from "#properties/harness/report/explanation.ts"
import { countedProperties, coveredCharts } from "#properties/harness/pages/campaign-page.ts"
import { bugs } from "#properties/harness/strength/bugs/catalogue.ts"
import type { Property } from "#properties/property.ts"
import type { Fact, Failure } from "#traces/page-data/campaign.ts"

const steps_max = 50

export const failureOf = (found: Found, out: string): Failure => {
  const { broken: { id, kind, message, says }, count: runs, file, lines, page } = found
  const steps = stepsOf(lines)
  return {
    id, heading: violationHeadings[kind], says, message: namesIn(lines).beside(message), runs,
    facts: foundFacts(found),
    steps: [...steps.slice(0, steps_max),
      ...steps.length > steps_max ? [`and ${count(steps.length - steps_max)} more`] : []],
    trace: traceLink(out, file, page), replayCommand: replayCommand(found)
  }
}

export interface Concluded {
  readonly command: string
  readonly failures: ReadonlyArray<Failure>
  readonly coverage: Coverage
  readonly checked: ReadonlyArray<Property>
  readonly selection: Selection
  /** A first row for the summary. */
  readonly note: Fact | undefined
}

export const campaignIndex = (campaign: Campaign, concluded: Concluded): Index => {
  const { cases = {}, isOfOtherSimulator = false, summary } = campaign
  const { checked, command, coverage, failures, note, selection } = concluded
  const { examples, faults, missed, never, operations, runs, sometimes, undecided, variations, verdict } = summary
  const bug = bugs.find(({ id }) => id === campaign.bug)
  const skipped = selection.all.filter(({ id }) => !selection.ids.has(id))
  const skippedCharts = Object.keys(coverage.counts()).filter((name) => !selection.ids.has(name))
  const doubts = [...inconclusiveReasons(summary), ...undecided.first]
  const facts: ReadonlyArray<Fact | false> = [
    bug !== undefined && ["Planted bug", `${bug.id} (${bug.source})`, bug.mechanism], note ?? false,
    ...runFacts(summary, checked),
    selection.isNarrowed && ["Skipped", `${plural(skipped.length, "property", "properties")} and ` +
      `${plural(skippedCharts.length, "chart")}, by --only or --skip`],
    Object.keys(cases).length > 0 && ["Premises", premisesText(cases)],
    ["Coverage", isOfOtherSimulator ? "not drawn: another version of the simulator counted it, on its own charts"
      : coverageText(coverage)],
    never.length > 0 && ["Not reached", `${never.length} of ${sometimes.size} "sometimes" properties, ` +
      `${missed.length === 0 ? "none" : missed.length} of them expected in ${plural(runs, "generated run")}`],
    doubts.length > 0 && ["Inconclusive", ...doubts]
  ]
  return {
    command, verdict, sentence: verdictSentence(summary, selection.isNarrowed), runs: runs + examples + variations,
    facts: facts.filter((fact) => fact !== false), failures, faults, operations, knownDefects: knownDefectsIn(cases),
    charts: isOfOtherSimulator ? undefined : coveredCharts(coverage),
    properties: countedProperties({ checked, skipped, cases, sometimes, missed,
      violated: failures.map(({ id }) => id) })
  }
}
