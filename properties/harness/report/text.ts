/** The reporter for a terminal. */
import { commandText } from "#harness/report/command-text.ts"
import { type Concluded, type Finding, listed, optionalRow } from "#harness/report/report.ts"
import { findingRows, limited, shownViolations, summaryRows } from "#harness/report/summary.ts"
import { row, uncoloured, verdictLine } from "#harness/report/terminal.ts"
import { violationText } from "#harness/report/violation.ts"
import { shellWord } from "#harness/shell-word.ts"
import { resilienceText } from "#harness/report/resilience-text.ts"

const steps_max = 20
const findingsOfProperty_max = 4

const findingText = (finding: Finding, isVerbose: boolean): string => {
  const { events = [], page, property, replay, scenario, script, steps, trace } = finding
  // Without a file, the steps are the only account of the failure.
  const hasFile = (trace ?? page ?? scenario ?? replay) !== undefined
  const width = String(steps.length).length
  const numbered = steps.map((step, index) => `${String(index + 1).padStart(width)}. ${step}`)
  const rows = [
    ...findingRows(finding),
    ...listed("Steps", limited(numbered, steps_max, isVerbose || !hasFile)),
    ...optionalRow("Scenario", scenario),
    ...optionalRow("Script", script && `sh ${shellWord(script)} CONTEXT`),
    ...optionalRow("Replay", replay),
    ...optionalRow("Explain", trace && commandText(["show", trace], { why: true })),
    ...optionalRow("Page", page)
  ]
  const details = rows.map(([label, ...lines]) => [label, lines.join("\n")] as const)
  const lines = violationText({ ...finding, id: property }, ...details)
  return (events.length === 0 ? lines : [...lines, "", ...events]).join("\n")
}

/** A finding without colour and without its table of events, for a file or an exception. */
export const plainFindingText = (finding: Finding): string => uncoloured(findingText({ ...finding, events: [] }, true))

/** `index` is the path of the index page. */
export const textOf = (
  concluded: Pick<Concluded, "conclusion" | "report">,
  isVerbose: boolean,
  index?: string
): string => {
  const { conclusion, report } = concluded
  const verdict = verdictLine(conclusion.verdict, conclusion.sentence)
  if (report.screen !== undefined && !isVerbose) {
    const screen = [...report.screen(conclusion), ...optionalRow("Index", index)]
    return `${screen.map((fact) => row(...fact)).join("\n")}\n\n${verdict}`
  }
  const violations = shownViolations(report, isVerbose)
  const sections: Array<string> = []
  const opening = violations.length === 0 ? [] : (report.opening ?? [])
  if (opening.length > 0) sections.push(opening.map((fact) => row(...fact)).join("\n"))
  for (const findings of Map.groupBy(violations, ({ property }) => property).values()) {
    const texts = findings.map((finding, i) =>
      findingText(i === 0 ? finding : { ...finding, invariants: [] }, isVerbose)
    )
    sections.push(limited(texts, findingsOfProperty_max, isVerbose || report.listsAllFindings === true).join("\n\n"))
  }
  if (report.resilience !== undefined) sections.push(resilienceText(report.resilience, isVerbose))
  const rows = [...summaryRows(concluded, isVerbose).slice(opening.length), ...optionalRow("Index", index)]
  sections.push(rows.map((fact) => row(...fact)).join("\n"), verdict)
  return sections.join("\n\n")
}
