/** The rows that the text, the index page and the Markdown summary all show. */
import { JsonPointer } from "effect"
import { count, plural, total } from "#harness/counts.ts"
import { reasonOf, statusOf } from "#harness/report/claims.ts"
import { reasonsOf } from "#harness/report/conclude.ts"
import {
  type Confirmation,
  type Claim,
  type Concluded,
  type Finding,
  listed,
  type MetDefect,
  optionalRow,
  type Report,
  sourceText
} from "#harness/report/report.ts"
import type { Fact } from "#traces/page-data/campaign.ts"
import { refText } from "#properties/framework/object-ref.ts"
import { chainLines, type Link } from "#harness/explain/link.ts"
import { changeText, type Diagnosis } from "#properties/framework/diagnosis.ts"
import { ownFailureFacts } from "#harness/report/own-failures.ts"
import { assumedFacts } from "#harness/report/assumptions.ts"
import { pausedFacts } from "#harness/report/paused-deadlines.ts"

/** A list of no more claims than this names each of them. */
const named_max = 3
const rows_max = 8

/** The first lines of a list. All are given with --verbose, or if only one would be left out. */
export const limited = (lines: ReadonlyArray<string>, limit: number, isVerbose: boolean): ReadonlyArray<string> => {
  if (isVerbose || lines.length <= limit + 1) return lines
  return [...lines.slice(0, limit), `… and ${count(lines.length - limit)} more (--verbose lists all)`]
}

/** "3 properties and 1 statechart". */
const amountOf = (claims: ReadonlyArray<Claim>): string => {
  const charts = claims.filter(({ kind }) => kind === "chart").length
  const properties = plural(claims.length - charts, "property", "properties")
  if (charts === 0) return properties
  return charts === claims.length ? plural(charts, "statechart") : `${properties} and ${plural(charts, "statechart")}`
}

/** "of storage, kubelet, job and 4 other components", with the most claims first; or the ids, for one component. */
const namesOf = (claims: ReadonlyArray<Claim>): string => {
  const groups = [...Map.groupBy(claims, ({ id }) => id.split(".")[0]!)].toSorted((a, b) => b[1].length - a[1].length)
  const all = groups.length === 1 ? claims.map(({ id }) => id) : groups.map(([name]) => name)
  const names = all.slice(0, named_max).join(", ")
  const others = all.length - named_max
  if (groups.length === 1) return others > 0 ? `${names} and ${count(others)} more` : names
  return `of ${names}${others > 0 ? ` and ${plural(others, "other component")}` : ""}`
}

const casesText = ({ clock, exempted, id, premises = 0 }: Claim): string => {
  const used = Object.entries(exempted)
    .filter(([, cases]) => cases > 0)
    .toSorted((a, b) => b[1] - a[1])
  const names = used.map(([name, cases]) => `${name} ${count(cases)}`).join(", ")
  const exemptions = used.length === 0 ? "" : `, ${count(total(exempted))} exempted (${names})`
  const percent = clock && Math.round((100 * clock.running_ms) / clock.faulty_ms)
  const share = percent === undefined ? "" : `; its clock ran in ${percent}% of the faulty phases since its first work`
  return `  ${id}: ${plural(premises, "case")}${exemptions}${share}`
}

const checkedLines = ({ claims, findings, statistics }: Report, isVerbose: boolean): ReadonlyArray<string> => {
  const checked = claims.filter((claim) => claim.kind !== "sometimes" && statusOf(claim, findings) !== "not exercised")
  const mostlyExempt = checked.filter((claim) => total(claim.exempted) > (claim.premises ?? 0) / 2).length
  let heading = amountOf(checked)
  if (!isVerbose && checked.length > named_max) heading += ` (${namesOf(checked)})`
  if (statistics.events !== undefined) heading += `, over ${plural(statistics.events, "event")}`
  if (mostlyExempt > 0) heading += `; ${count(mostlyExempt)} exempted in most cases`
  const named = checked.filter((claim) => isVerbose || claim.isRequested || claims.length <= named_max)
  return [heading, ...named.filter(({ premises = 0 }) => premises > 0).map(casesText)]
}

/** Groups claims that were not exercised by their reason, the most common first. */
const idleLines = (claims: ReadonlyArray<Claim>, isVerbose: boolean): ReadonlyArray<string> => {
  // In a campaign, the many properties and charts that no run exercised share one line.
  const unreached = claims.filter(({ isRequested, reason }) => reason === undefined && !isRequested)
  const shared = new Set(isVerbose || unreached.length <= named_max ? [] : unreached)
  const reasonIn = (claim: Claim): string => (shared.has(claim) ? "never exercised" : reasonOf(claim))
  const groups = [...Map.groupBy(claims, reasonIn)].toSorted((a, b) => b[1].length - a[1].length)
  const lines = groups.map(([reason, group]) => {
    if (group.length <= named_max) return `${group.map(({ id }) => id).join(", ")}: ${reason}`
    if (!isVerbose) return `${amountOf(group)} (${namesOf(group)}): ${reason}`
    return [`${amountOf(group)}: ${reason}`, ...group.map(({ id, says }) => `  ${id}: ${says}`)].join("\n")
  })
  return limited(lines, rows_max, isVerbose)
}

const defectLabel = ({ name, place, source }: MetDefect): string =>
  place === undefined ? (name ?? source) : `${name ?? source} in ${place}`

const defectLine = (defect: MetDefect): string => {
  const { count: times, name, says, source } = defect
  const line = `${defectLabel(defect)}, ${plural(times, "time")}: ${says}`
  return name === undefined ? line : `${line} (${source})`
}

/** Without --verbose, one line names the most frequent defects. */
const defectLines = (defects: ReadonlyArray<MetDefect>, isVerbose: boolean): ReadonlyArray<string> => {
  if (isVerbose || defects.length === 0) return defects.map(defectLine)
  const names = defects.toSorted((a, b) => b.count - a.count).map(defectLabel)
  const others = names.length > named_max ? ` and ${count(names.length - named_max)} more` : ""
  return [`${names.slice(0, named_max).join(", ")}${others} (--verbose explains)`]
}

const waivedLine = ({ objects: [object], property, waiver }: Finding): string =>
  `${property}${object === undefined ? "" : ` on ${refText(object)}`}: ${waiver}`

export const summaryRows = (
  { conclusion, report }: Pick<Concluded, "conclusion" | "report">,
  isVerbose: boolean
): ReadonlyArray<Fact> => {
  const { claims, facts, findings, incidental = [], knownDefects = [], notChecked = [], warnings = [] } = report
  const explained = new Set(conclusion.reasons.map(({ claim }) => claim))
  const idle = claims
    .filter((claim) => !explained.has(claim.id) && statusOf(claim, findings) === "not exercised")
    .filter((claim) => isVerbose || claim.isRequested || claim.reason !== undefined || !incidental.includes(claim.id))
  const situations = idle.filter(({ kind }) => kind === "sometimes")
  const warningLines = warnings.map(
    ({ id, message, source }) => `${source ? `${sourceText(source)}: ` : ""}${message} [${id}]`
  )
  const waived = findings.filter(({ waiver }) => waiver !== undefined)
  const reasons = reasonsOf(conclusion).filter((reason) => reason !== conclusion.sentence)
  return [
    ...(report.opening ?? []),
    ...facts,
    ...listed("Checked", checkedLines(report, isVerbose)),
    ...listed("Not checked", [
      ...idleLines(
        idle.filter(({ kind }) => kind !== "sometimes"),
        isVerbose
      ),
      ...notChecked
    ]),
    ...listed("Not reached", isVerbose ? idleLines(situations, isVerbose) : []),
    ...listed("Known defect", defectLines(knownDefects, isVerbose)),
    ...ownFailureFacts(report),
    ...assumedFacts(report),
    ...pausedFacts(report),
    ...listed("Allowed", limited(waived.map(waivedLine), rows_max, isVerbose)),
    ...listed("Warning", limited(warningLines, rows_max, isVerbose)),
    ...listed("Inconclusive", limited(reasons, rows_max, isVerbose))
  ]
}

const confirmationRow = ({ message, on, outcome, seeds, trace }: Confirmation): Fact => {
  if (outcome === "not playable") return ["Kubernetes", `not playable: ${message}`]
  const played = seeds.length === 1 ? `seed ${seeds[0]}` : `seeds ${seeds.join(", ")}`
  return ["Kubernetes", `${outcome} on ${on} (${played})`, message, ...(trace === undefined ? [] : [trace])]
}

/** "spec.containers[0].ports" for the JSON Pointer "/spec/containers/0/ports". */
const fieldOfPointer = (pointer: string): string =>
  pointer
    .slice(1)
    .replaceAll(/\/(\d+)(?=\/|$)/g, "[$1]")
    .split("/")
    .map(JsonPointer.unescapeToken)
    .join(".")

/** The field that causes a wait may differ from those that its remedy changes. */
const diagnosisRows = (diagnosis: Diagnosis): ReadonlyArray<Fact> => {
  const { cause, field, object, remedy } = diagnosis
  const rows: ReadonlyArray<Fact> = [["Cause", cause.says], ...optionalRow("Field", field && changeText(diagnosis))]
  if (remedy?.isVerified !== true) return rows
  const changes = (remedy.patch ?? []).map(({ path }) => `${refText(object)}, ${fieldOfPointer(path)}`)
  return [...rows, ["Remedy", remedy.says], ...listed("Change", changes)]
}

/** The rows below a finding's message and above its steps. */
export const findingRows = (finding: Finding): ReadonlyArray<Fact> => {
  const { chain = [], confirmation, details, diagnosis, field, source } = finding
  const place = source && [sourceText(source), field ?? []].flat().join("  ")
  const isRepeated = (link: Link): boolean =>
    diagnosis !== undefined && link.diagnosis !== undefined && changeText(link.diagnosis) === changeText(diagnosis)
  return [
    ...optionalRow("Source", place),
    ...(diagnosis ? diagnosisRows(diagnosis) : []),
    ...(confirmation ? [confirmationRow(confirmation)] : []),
    ...listed("Why", chainLines(chain.filter((link) => !isRepeated(link)))),
    ...details
  ]
}

/** The violations without a waiver. The first of each cause stands for the others, unless `isVerbose`. */
export const shownViolations = ({ findings }: Report, isVerbose: boolean): ReadonlyArray<Finding> => {
  const violations = findings.filter(({ waiver }) => waiver === undefined)
  if (isVerbose) return violations
  const keyOf = (finding: Finding): unknown =>
    finding.cause === undefined ? finding : `${finding.property} ${finding.cause}`
  return Array.from(Map.groupBy(violations, keyOf).values(), ([first, ...others]) => {
    if (others.length === 0) return first!
    const text = `${count(others.length + 1)} violations have this cause (--verbose lists all)`
    return { ...first!, details: [...first!.details, ["Count", text]] }
  })
}
