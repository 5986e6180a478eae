/** The parts of a component's report about its suite. */
import type { SuiteOutcome } from "#harness/modes/component/suite-campaign.ts"
import type { SuiteChoice } from "#harness/modes/component/suite-choice.ts"
import { count, plural } from "#harness/counts.ts"
import { duration } from "#harness/report/terminal.ts"
import type { Case } from "#properties/cases/case.ts"
import type { CaseResult } from "#harness/suite/results.ts"
import type { Fact } from "#traces/page-data/campaign.ts"
import { specifiedName } from "#model/controllers/names.ts"

export interface CaseRow extends Pick<Case, "group" | "id" | "name"> {
  readonly component: string
  readonly status: CaseResult["status"]
  /** For a failed case: the first property that it violated, and how. */
  readonly property?: string
  readonly message?: string
  /** For a skipped case. */
  readonly reason?: string
  /** True if the command line has left the case out, so that it is none of the planned ones. */
  readonly isLeftOut?: true
  /** For a case that passes alone: the property that it violated in a cluster with other cases. */
  readonly sharedViolation?: string
}

const listedCases_max = 12

const rowOf = ({ component, group, id, name }: Case, result: CaseResult): CaseRow => {
  const row = { id, component: specifiedName(component), group, name, status: result.status }
  if (result.status === "failed") return { ...row, property: result.broken.id, message: result.broken.message }
  return result.status === "skipped" ? { ...row, reason: result.reason } : row
}

export const caseRows = ({ leftOut }: SuiteChoice, { blamed, results }: SuiteOutcome): ReadonlyArray<CaseRow> => [
  ...Array.from(results, ([one, result]): CaseRow => {
    const sharedViolation = result.status === "passed" ? blamed.get(one) : undefined
    return { ...rowOf(one, result), ...(sharedViolation !== undefined && { sharedViolation }) }
  }),
  ...Array.from(leftOut, ([one, flag]): CaseRow => ({
    ...rowOf(one, { status: "skipped", reason: `left out by ${flag}`, isOpen: false }),
    isLeftOut: true
  }))
]

const withStatus = (rows: ReadonlyArray<CaseRow>, wanted: CaseRow["status"]): ReadonlyArray<CaseRow> =>
  rows.filter(({ status }) => status === wanted)

/** "90 passed, 4 failed, 2 skipped". */
export const statusCounts = (rows: ReadonlyArray<CaseRow>): string =>
  (["passed", "failed", "skipped"] as const)
    .map((status) => `${count(withStatus(rows, status).length)} ${status}`)
    .join(", ")

const lineOf = ({ id, name, reason, status }: CaseRow): string =>
  `${status} ${id}: ${name}${reason === undefined ? "" : ` (${reason})`}`

const shortList = (rows: ReadonlyArray<CaseRow>): ReadonlyArray<string> => {
  const failed = withStatus(rows, "failed")
  const more = failed.length - listedCases_max
  const byReason = Map.groupBy(withStatus(rows, "skipped"), ({ reason }) => reason)
  return [
    ...failed.slice(0, listedCases_max).map(lineOf),
    ...(more > 0 ? [`${count(more)} more failed; --verbose lists every case`] : []),
    ...Array.from(byReason, ([reason, group]) => `skipped ${plural(group.length, "case")}: ${reason}`)
  ]
}

/** "90 of 96 cases passed; 4 failed, 2 skipped". */
export const suiteScore = (rows: ReadonlyArray<CaseRow>): string => {
  const planned = rows.filter(({ isLeftOut }) => isLeftOut !== true)
  const amounts = {
    failed: withStatus(planned, "failed").length,
    skipped: withStatus(planned, "skipped").length,
    "passed alone but failed beside other cases": rows.filter((row) => row.sharedViolation !== undefined).length,
    "more left out by flags": rows.length - planned.length
  }
  const others = Object.entries(amounts).flatMap(([text, amount]) => (amount === 0 ? [] : `${count(amount)} ${text}`))
  const passed = `${count(withStatus(planned, "passed").length)} of ${plural(planned.length, "case")} passed`
  return others.length === 0 ? passed : `${passed}; ${others.join(", ")}`
}

export const suiteOpening = (rows: ReadonlyArray<CaseRow>): ReadonlyArray<Fact> =>
  rows.length === 0 ? [] : [["Cases", suiteScore(rows)]]

export const suiteFacts = (rows: ReadonlyArray<CaseRow>, wall_ms: number, isVerbose: boolean): ReadonlyArray<Fact> => {
  if (rows.length === 0) return []
  return [["Suite", `took ${duration(wall_ms)}`, ...(isVerbose ? rows.map(lineOf) : shortList(rows))]]
}

/** What stands beside "held". Undefined if no case was skipped. */
export const skippedRemark = (rows: ReadonlyArray<CaseRow>, groups: ReadonlyArray<string>): string | undefined => {
  const { length } = withStatus(rows, "skipped")
  if (length === 0) return undefined
  const among = groups.length === 0 ? "" : `, among them all about ${groups.join(" and ")}`
  return `the suite skipped ${count(length)} of its ${plural(rows.length, "case")}${among}`
}

/** The planned cases that decided nothing, by their reason. */
export const suiteUndecided = ({ results }: SuiteOutcome): ReadonlyArray<string> => {
  const open = [...results].flatMap(([{ id }, result]) =>
    result.status === "skipped" && result.isOpen ? [{ id, reason: result.reason }] : []
  )
  return Array.from(
    Map.groupBy(open, ({ reason }) => reason),
    ([reason, [first, ...others]]) =>
      `${reason} (case ${first!.id}${others.length === 0 ? "" : `, and ${count(others.length)} more`})`
  )
}
