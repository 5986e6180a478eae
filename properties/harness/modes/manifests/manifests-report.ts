/** The text of `check -f`: its findings, its resilience table and its summary. */
import type { Finding } from "#properties/harness/application.ts"
import { type Condition, conditions } from "#properties/harness/application/flags.ts"
import { stepText, timeText } from "#properties/harness/application/narration.ts"
import type { Prepared } from "#properties/harness/application/prepare.ts"
import type { Cell, Row } from "#properties/harness/application/resilience.ts"
import { count, plural, row } from "#properties/harness/report/terminal.ts"
import { violationText } from "#properties/harness/report/violation.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

/** "app.yaml:17", the line of the field or of the object. */
export const sourceOf = (
  { sources }: Pick<Prepared, "sources">, subject: string | undefined, field: string | undefined
): string | undefined => {
  const manifest = sources.get(subject ?? "")
  return manifest && `${manifest.file}:${field === undefined ? manifest.line : manifest.lineOf(field)}`
}

/** The deployment is the first step. `files` are the arguments of `kubectl apply`. */
export const stepLines = ({ steps }: Pick<Finding, "steps">, files: string): ReadonlyArray<string> =>
  [stepText({ type: "apply" }, files), ...steps.map((step) => stepText(step, files))]

/** A row of the summary, unless it has no lines. */
export const listed = (label: string, lines: ReadonlyArray<string>): ReadonlyArray<Fact> =>
  lines.length === 0 ? [] : [[label, ...lines]]

/** The summary. `index` is the path of its page. */
export const factsText = (facts: ReadonlyArray<Fact>, index: string | undefined): string =>
  [...facts, ...listed("Index", index === undefined ? [] : [index])].map((fact) => row(...fact)).join("\n")

const others_max = 8

export type Labelled = readonly [label: string, text: string]

/** The rows below a finding's property and message. */
export const findingRows = (finding: Finding, prepared: Pick<Prepared, "sources">, files: string,
  ...more: ReadonlyArray<Labelled>): ReadonlyArray<Labelled> => {
  const { before, broken, field, isMinimal, outcome: { began_ms, problems }, page, steps, subject, trace } = finding
  const source = sourceOf(prepared, subject, field)
  // A Service without an endpoint is mostly a consequence of another problem.
  const others = broken.kind !== "liveness" ? [] : problems.filter((one, i) => one.subject !== subject
    && (one.id !== "app.service-has-endpoint" || one.field !== undefined) && one.id !== "app.settles"
    && problems.findIndex((other) => other.subject === one.subject) === i)
  const missing = [...new Set([broken, ...others].flatMap(({ message }) =>
    /(?:secret|configmap) "[^"]+"(?= not found)/.exec(message)?.[0] ?? []))]
  // The steps up to the violation, without the waiting at their end.
  const shown =
    2 + steps.slice(0, began_ms.length - 1).findLastIndex(({ type }) => type !== "settle" && type !== "advance")
  const since_ms = broken.at_ms - (began_ms[shown - 1] ?? 0)
  const rows: ReadonlyArray<Labelled | false> = [
    source !== undefined && ["Manifest", field === undefined ? source : `${source}  ${field}`],
    others.length > 0 && ["Also", [...others.slice(0, others_max).map((one) => `${one.subject}: ${one.message}`),
      ...others.length > others_max ? [`and ${count(others.length - others_max)} more`] : []].join("\n")],
    missing.length > 0 && ["Missing", `${missing.join(", ")}\nIf a program or a person creates `
      + `${missing.length === 1 ? "it, supply it" : "them, supply them"} with another -f.`],
    ["Steps", stepLines(finding, files).slice(0, shown).map((text, i) => `${i + 1}. ${text}`).join("\n")],
    since_ms >= 1000 && ["When", `${timeText(since_ms)} after step ${shown} began`
      + (broken.kind === "liveness" ? ", with no fault in force" : "")],
    (before > steps.length + 1 || !isMinimal) && ["Shrunk", `from ${plural(before + 1, "step")}`
      + (isMinimal ? "" : "; the time ran out, so a shorter sequence may exist")],
    ["Trace", trace], page !== undefined && ["Page", page], ...more
  ]
  return rows.filter((one) => one !== false)
}

export const findingText = ({ broken }: Finding, rows: ReadonlyArray<Labelled>): string =>
  violationText(broken, ...rows).join("\n")

export const headings: Readonly<Record<Condition, string>> = {
  rollout: "rollout", reapply: "re-apply", drain: "drain", node: "lost node", zone: "lost zone", mixed: "mixed"
}
const outageText = (ms: number): string => ms < 120_000 ? timeText(ms) : `${Math.round(ms / 60_000)} min`

/** Undefined if nothing was harmed. */
export const harmText = (cell: Cell): string | undefined => {
  if ("requests" in cell) {
    const { failed, outage_ms } = cell.requests
    return failed === 0 ? undefined : `${count(failed)} failed, ${outageText(outage_ms)}`
  }
  const { before, fewest, isStuck, outage_ms } = cell.replicas
  return fewest >= before && !isStuck ? undefined
    : `${fewest}/${before}${isStuck ? ", stuck" : fewest === 0 ? `, ${outageText(outage_ms)}` : ""}`
}

export const cellText = (cell: Cell): string =>
  harmText(cell) ?? ("replicas" in cell ? `${cell.replicas.before}/${cell.replicas.before}` : "0 failed")

export const columnsOf = (rows: ReadonlyArray<Row>): ReadonlyArray<Condition> =>
  conditions.filter((condition) => rows.some(({ under }) => under[condition] !== undefined))

export const resilienceNotes = (rows: ReadonlyArray<Row>): ReadonlyArray<string> => [
  "Workloads: the fewest ready replicas, and the longest time with none.",
  ...rows.some(({ under }) => Object.values(under).some((cell) => "replicas" in cell && cell.replicas.isStuck))
    ? ["Stuck: replicas were still missing at the deadline, while the disruption lasted."] : [],
  "Services: the failed requests, and the longest time in which all failed."
]

export const resilienceText = (rows: ReadonlyArray<Row>): string => {
  const columns = columnsOf(rows)
  const traces: Array<string> = []
  const withFootnote = (cell: Cell | undefined): string => {
    if (cell === undefined) return "-"
    if (harmText(cell) === undefined) return cellText(cell)
    if (!traces.includes(cell.trace)) traces.push(cell.trace)
    return `${cellText(cell)} [${traces.indexOf(cell.trace) + 1}]`
  }
  const hasOneNamespace = new Set(rows.map(({ subject }) => subject.split(/[ /]/)[1])).size === 1
  const table = [["Resilience", ...columns.map((condition) => headings[condition])], ...rows.map(({ subject, under }) =>
    [hasOneNamespace ? subject.replace(/ .*\//, " ") : subject,
      ...columns.map((condition) => withFootnote(under[condition]))])]
  const widths = table[0]!.map((_, i) => Math.max(...table.map((cells) => cells[i]!.length)))
  return [
    ...table.map((cells) => cells.map((cell, i) => cell.padEnd(widths[i]!)).join("  ").trimEnd()), "",
    ...resilienceNotes(rows).map((note) => `  ${note}`),
    ...traces.map((trace, i) => `  [${i + 1}] ${trace}`)
  ].join("\n")
}
