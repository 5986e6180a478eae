/** Adds the result of --suggest to a finding. */
import type { Row } from "#harness/modes/manifests/resilience.ts"
import type { Suggestion } from "#harness/modes/manifests/suggest.ts"
import { plural } from "#harness/counts.ts"
import { resilienceChanges } from "#harness/modes/manifests/resilience-table.ts"
import { sourceOf, type Sources } from "#harness/manifests/sources.ts"
import { type Finding, sourceText } from "#harness/report/report.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

const whyNone = ({ isOutOfTime, tried }: Suggestion): string => {
  if (isOutOfTime) return `--suggest-seconds ended the search after ${plural(tried, "edit")}`
  return tried === 0 ? "Plimsoll has no edit to try for this finding" : `${plural(tried, "edit")} did not hold`
}

/** `rows` is the resilience table without the fix. */
export const withSuggestion = (
  finding: Finding,
  suggestion: Suggestion,
  rows: ReadonlyArray<Row>,
  sources: Sources
): Finding => {
  const { fix, tried } = suggestion
  if (fix === undefined) return { ...finding, details: [...finding.details, ["No fix", whyNone(suggestion)]] }
  const diff = fix.diff.flatMap(({ lines, subject }) => {
    const source = sourceOf(sources, subject, undefined)
    return [`@@ ${subject} (${source === undefined ? "new" : sourceText(source)}) @@`, ...lines]
  })
  const changes = resilienceChanges(rows, fix.resilience)
  const held = `the steps and ${plural(fix.disruptions, "single disruption")} hold (${plural(tried, "edit")} tried)`
  const added: ReadonlyArray<Fact> = [
    ["Fix", ...diff],
    ["With it", held, ...(changes.length > 0 ? changes : ["the resilience table stays the same"])]
  ]
  return { ...finding, fix: { diff: diff.join("\n"), changes }, details: [...finding.details, ...added] }
}
