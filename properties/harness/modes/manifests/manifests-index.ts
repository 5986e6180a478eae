/** The parts of the index page that `check -f` and `run` share, and the resilience table. */
import type { Finding } from "#properties/harness/application.ts"
import type { Cell, Row } from "#properties/harness/application/resilience.ts"
import type { Outcome } from "#properties/harness/application/trial.ts"
import { Cases } from "#properties/harness/check/cases.ts"
import { violationHeadings } from "#properties/harness/check/violation.ts"
import { commandText } from "#properties/harness/report/command-text.ts"
import {
  cellText, columnsOf, harmText, headings, resilienceNotes
} from "#properties/harness/modes/manifests/manifests-report.ts"
import { type Index, showCommand, traceLink } from "#properties/harness/report/write-pages.ts"
import { countedProperties } from "#properties/harness/pages/campaign-page.ts"
import { knownDefects } from "#properties/known-defects.ts"
import type { Property } from "#properties/property.ts"
import type { Failure, Resilience, ResilienceCell } from "#traces/page-data/campaign.ts"

export interface Trials {
  readonly out: string
  readonly outcomes: ReadonlyArray<Outcome>
  readonly properties: ReadonlyArray<Property>
  /** Each finding with the rows of its text. */
  readonly findings: ReadonlyArray<readonly [Finding, ReadonlyArray<readonly [string, string]>]>
  /** The module of --properties. */
  readonly module: string | undefined
}

const failureOf = ([finding, rows]: Trials["findings"][number], { module, out, outcomes }: Trials): Failure => {
  const { broken: { id, kind, message, says }, page, subject, trace } = finding
  return {
    id, heading: violationHeadings[kind], says, message,
    runs: outcomes.filter(({ violations }) =>
      violations.some((one) => one.broken.id === id && (one.subject === subject || !id.startsWith("app.")))).length,
    facts: rows.filter(([label]) => !["Trace", "Page"].includes(label)), steps: [],
    trace: traceLink(out, trace, page), replayCommand: commandText(["replay", trace], { properties: module })
  }
}

export const trialsIndex = (
  trials: Trials
): Pick<Index, "runs" | "failures" | "faults" | "properties" | "knownDefects"> => {
  const { findings, outcomes, properties } = trials
  const [cases, faults] = [new Cases(), {} as Record<string, number>]
  for (const outcome of outcomes) {
    cases.add(outcome.cases)
    for (const [kind, n] of Object.entries(outcome.faults)) faults[kind] = (faults[kind] ?? 0) + n
  }
  const references = outcomes.flatMap(({ workarounds }) => workarounds.map(({ reference }) => reference))
  return {
    runs: outcomes.length, faults, failures: findings.map((finding) => failureOf(finding, trials)),
    properties: countedProperties({ checked: properties, cases: cases.counts(),
      violated: outcomes.flatMap(({ violations }) => violations.map(({ broken }) => broken.id)) }),
    knownDefects: knownDefects.map(({ says, source }) =>
      ({ says, source, count: references.filter((one) => one === source).length })).filter(({ count }) => count > 0)
  }
}

const harmOf = (cell: Cell): ResilienceCell["harm"] => harmText(cell) === undefined ? "none"
  : "requests" in cell || cell.replicas.isStuck || cell.replicas.fewest === 0 ? "outage" : "fewer replicas"

export const resilienceIndex = (rows: ReadonlyArray<Row>): Resilience | undefined => rows.length === 0 ? undefined : {
  columns: columnsOf(rows).map((condition) => headings[condition]), notes: resilienceNotes(rows),
  rows: rows.map(({ subject, under }) => ({ subject, cells: columnsOf(rows).map((condition) => {
    const cell = under[condition]
    return cell === undefined ? null
      : { text: cellText(cell), harm: harmOf(cell), showCommand: showCommand(cell.trace) }
  }) }))
}
