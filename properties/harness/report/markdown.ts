/** The reporter for a pull request's comment or a job's summary. Users' text stands in code spans and blocks only. */
import { violationHeadings } from "#harness/checks/violation.ts"
import { type Concluded, type Finding, sourceText } from "#harness/report/report.ts"
import { shownViolations, summaryRows } from "#harness/report/summary.ts"
import { escapeControls, plural, row, verdictWords } from "#harness/report/terminal.ts"
import { plainFindingText } from "#harness/report/text.ts"
import type { Resilience, ResilienceCell } from "#traces/page-data/campaign.ts"

/** These limits keep a summary within the 65,536 characters of a comment on GitHub. */
const findings_max = 8
const block_max = 3_500
const span_max = 400
const tableRows_max = 50

const clipped = (text: string, length: number): string => (text.length > length ? `${text.slice(0, length)}…` : text)

/** More backticks than the text has in a row. */
const fenceFor = (text: string, length_min: number): string =>
  "`".repeat(Math.max(length_min, ...(text.match(/`+/g) ?? []).map((run) => run.length + 1)))

const codeSpan = (text: string): string => {
  const line = clipped(escapeControls(text).replaceAll("\n", " "), span_max)
  const fence = fenceFor(line, 1)
  return fence.length === 1 ? `\`${line}\`` : `${fence} ${line} ${fence}`
}

const codeBlock = (text: string): string => {
  const content = clipped(escapeControls(text), block_max)
  const fence = fenceFor(content, 3)
  return `${fence}text\n${content}\n${fence}`
}

const findingSection = (finding: Finding): string => {
  const place = finding.source === undefined ? "" : ` at ${codeSpan(sourceText(finding.source))}`
  const rows = plainFindingText(finding).split("\n").slice(1)
  const heading = `### ${violationHeadings[finding.kind]}: ${codeSpan(finding.property)}${place}`
  return `${heading}\n\n${codeBlock(rows.join("\n"))}`
}

const cellText = (cell: ResilienceCell | null): string => {
  if (cell === null) return "not measured"
  return cell.harm === "none" ? cell.text : `**${cell.text}**`
}

const resilienceSection = ({ columns, notes, rows, worst = [] }: Resilience): string => {
  const line = (cells: ReadonlyArray<string>): string =>
    `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`
  const headings = ["Object", ...columns]
  const body = rows.slice(0, tableRows_max).map(({ cells, label }) => line([codeSpan(label), ...cells.map(cellText)]))
  const omitted =
    rows.length > body.length ? [`The index page has ${plural(rows.length - body.length, "more row")}.`] : []
  return [
    "### Resilience",
    "",
    line(headings),
    line(headings.map(() => "---")),
    ...body,
    "",
    ...omitted,
    ...notes,
    ...worst
      .slice(0, tableRows_max)
      .map(({ cause, flag, title }) => `- ${codeSpan(`${title}: ${cause}`)}. To forbid it: ${codeSpan(flag)}`)
  ].join("\n")
}

export const markdownOf = (concluded: Concluded): string => {
  const { command, conclusion, report } = concluded
  const violations = shownViolations(report, false)
  const sections = [
    `## Plimsoll: ${verdictWords[conclusion.verdict]}`,
    codeSpan(conclusion.sentence),
    ...violations.slice(0, findings_max).map(findingSection)
  ]
  if (violations.length > findings_max) {
    sections.push(`The JSON report has ${plural(violations.length - findings_max, "more violation")}.`)
  }
  if (report.resilience !== undefined) sections.push(resilienceSection(report.resilience))
  const summary = [...summaryRows(concluded, false).map((fact) => row(...fact)), row("Command", command)]
  sections.push("### Summary", codeBlock(summary.join("\n")))
  return `${sections.join("\n\n")}\n`
}
