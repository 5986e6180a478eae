/** The text of `check -f`: its findings, its resilience table and its summary. */
import type { Finding } from "#properties/harness/application.ts"
import { type Condition, conditions } from "#properties/harness/application/flags.ts"
import { stepText, timeText } from "#properties/harness/application/narration.ts"
import type { Prepared } from "#properties/harness/application/prepare.ts"
import type { Cell, Row } from "#properties/harness/application/resilience.ts"
import { count, plural } from "#properties/harness/cli/terminal.ts"
import { violationText } from "#properties/harness/cli/violation.ts"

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

const others_max = 8

export const findingText = (finding: Finding, prepared: Pick<Prepared, "sources">, files: string,
  ...more: ReadonlyArray<readonly [string, string]>): string => {
  const { before, broken, field, isMinimal, outcome: { began_ms, problems }, steps, subject, trace } = finding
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
  const rows: ReadonlyArray<readonly [string, string] | false> = [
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
    ["Trace", trace], ...more
  ]
  return violationText(broken, ...rows.filter((one) => one !== false)).join("\n")
}

const headings: Readonly<Record<Condition, string>> = {
  rollout: "rollout", reapply: "re-apply", drain: "drain", node: "lost node", zone: "lost zone", mixed: "mixed"
}
const outageText = (ms: number): string => ms < 120_000 ? timeText(ms) : `${Math.round(ms / 60_000)} min`

/** Undefined if nothing was harmed. */
const harmText = (cell: Cell): string | undefined => {
  if ("requests" in cell) {
    const { failed, outage_ms } = cell.requests
    return failed === 0 ? undefined : `${count(failed)} failed, ${outageText(outage_ms)}`
  }
  const { before, fewest, isStuck, outage_ms } = cell.replicas
  return fewest >= before && !isStuck ? undefined
    : `${fewest}/${before}${isStuck ? ", stuck" : fewest === 0 ? `, ${outageText(outage_ms)}` : ""}`
}

export const resilienceText = (rows: ReadonlyArray<Row>): string => {
  const columns = conditions.filter((condition) => rows.some(({ under }) => under[condition] !== undefined))
  const traces: Array<string> = []
  const cellText = (cell: Cell | undefined): string => {
    if (cell === undefined) return "-"
    const harm = harmText(cell)
    if (harm === undefined) return "replicas" in cell ? `${cell.replicas.before}/${cell.replicas.before}` : "0 failed"
    if (!traces.includes(cell.trace)) traces.push(cell.trace)
    return `${harm} [${traces.indexOf(cell.trace) + 1}]`
  }
  const hasOneNamespace = new Set(rows.map(({ subject }) => subject.split(/[ /]/)[1])).size === 1
  const table = [["Resilience", ...columns.map((condition) => headings[condition])], ...rows.map(({ subject, under }) =>
    [hasOneNamespace ? subject.replace(/ .*\//, " ") : subject,
      ...columns.map((condition) => cellText(under[condition]))])]
  const widths = table[0]!.map((_, i) => Math.max(...table.map((cells) => cells[i]!.length)))
  return [
    ...table.map((cells) => cells.map((cell, i) => cell.padEnd(widths[i]!)).join("  ").trimEnd()), "",
    "  Workloads: the fewest ready replicas, and the longest time with none.",
    ...table.flat().some((cell) => cell.includes(", stuck"))
      ? ["  Stuck: replicas were still missing at the deadline, while the disruption lasted."] : [],
    "  Services: the failed requests, and the longest time in which all failed.",
    ...traces.map((trace, i) => `  [${i + 1}] ${trace}`)
  ].join("\n")
}
