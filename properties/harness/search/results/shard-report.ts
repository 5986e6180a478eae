/**
 * The shards of a check whose violations only the shard can play again, as with a user's program. Each shard shrinks
 * its own findings, and stores its report in its results. `merge` joins these reports.
 */
import { dirname, join, relative } from "node:path"
import { Schema, Struct } from "effect"
import { addedCounts, plural, sumOf } from "#harness/counts.ts"
import { CommonReport } from "#harness/report/json.ts"
import type { Claim, Finding, Report } from "#harness/report/report.ts"
import type { Summary } from "#harness/search/tally.ts"
import { shellWord } from "#harness/shell-word.ts"

const { claims, findings, knownDefects, ownFailures, undecided, warnings } = CommonReport.fields
const Facts = Schema.Array(Schema.TupleWithRest(Schema.Tuple([Schema.String]), [Schema.String]))

/** Since format 11. The reasons for an inconclusive verdict are in the end of the results. */
export const ShardReport = Schema.Struct({
  /** The value of --out, with which the paths of the findings begin. */
  out: Schema.String,
  claims: Schema.Array(claims.value.mapFields(Struct.omit(["status"]))),
  findings: Schema.Array(
    findings.value.mapFields(Struct.assign({ invariants: Schema.Array(Schema.Int), details: Facts }))
  ),
  ownFailures,
  hasNoJudgedRun: Schema.Boolean,
  warnings,
  knownDefects,
  unmodelled: undecided,
  only: Schema.optional(Schema.Array(Schema.String)),
  statistics: Schema.Struct({ runs: Schema.Int, events: Schema.Int, faults: Schema.Record(Schema.String, Schema.Int) }),
  /** The shard's verdict, and the first rows of its summary. */
  facts: Facts
})

export interface ShardReport
  extends
    Required<Pick<Report, "claims" | "facts" | "findings" | "hasNoJudgedRun" | "knownDefects" | "ownFailures">>,
    Required<Pick<Report, "unmodelled" | "warnings">>,
    Pick<Report, "only"> {
  readonly out: string
  readonly statistics: Required<Pick<Report["statistics"], "events" | "faults" | "runs">>
}

/** A shard's files may have been copied from another machine, together with its results file. */
export const besideFile = (report: ShardReport, file: string): ShardReport => {
  const moved = (path: string | undefined): string | undefined =>
    path && join(dirname(file), relative(report.out, path))
  const movedFinding = ({ page, replay, scenario, script, trace, ...finding }: Finding): Finding => ({
    ...finding,
    trace: moved(trace),
    page: moved(page),
    scenario: moved(scenario),
    script: moved(script),
    replay: trace === undefined ? replay : replay?.replace(shellWord(trace), () => shellWord(moved(trace)!))
  })
  return {
    ...report,
    findings: report.findings.map(movedFinding),
    ownFailures: report.ownFailures.map((failure) => ({ ...failure, input: moved(failure.input) }))
  }
}

const joinedBy = <Item>(
  items: ReadonlyArray<Item>,
  keyOf: (item: Item) => string,
  joined: (first: Item, all: ReadonlyArray<Item>) => Item = (first) => first
): ReadonlyArray<Item> => Array.from(Map.groupBy(items, keyOf).values(), (all) => joined(all[0]!, all))

const joinedClaim = (first: Claim, all: ReadonlyArray<Claim>): Claim => ({
  ...first,
  premises: sumOf(all, ({ premises = 0 }) => premises),
  exempted: addedCounts(all.map(({ exempted }) => exempted)),
  undecided: all.find((claim) => claim.undecided !== undefined)?.undecided,
  paused: all.find((claim) => claim.paused !== undefined)?.paused
})

const withAllRuns = <Counted extends { readonly runs: number }>(
  first: Counted,
  all: ReadonlyArray<Counted>
): Counted => ({ ...first, runs: sumOf(all, ({ runs }) => runs) })

/** A waiver in one shard must not hide a violation of the same property in another. */
const keyOfFinding = ({ property, waiver }: Finding): string => `${property} ${waiver}`

export const distinctFindings = (all: ReadonlyArray<Finding>): ReadonlyArray<Finding> => joinedBy(all, keyOfFinding)

export interface ShardReports {
  /** The command that all shards have in common. */
  readonly check: string
  /** One for each shard that has finished. */
  readonly reports: ReadonlyArray<ShardReport>
  /** Those of all copies of a shard that was retried. */
  readonly findings: ReadonlyArray<Finding>
}

export const joinedReport = (shards: ShardReports, { seed, unfinished }: Summary): Report => {
  const { check, reports } = shards
  const ofAll = <Item>(partOf: (report: ShardReport) => ReadonlyArray<Item>): ReadonlyArray<Item> =>
    reports.flatMap(partOf)
  const counted = joinedBy(
    ofAll((report) => report.findings),
    keyOfFinding,
    withAllRuns
  )
  const found = distinctFindings([...counted, ...shards.findings])
  const statistics = reports.map((report) => report.statistics)
  const waived = found.length === 0 ? "" : " without a waiver"
  return {
    claims: joinedBy(
      ofAll((report) => report.claims),
      ({ id }) => id,
      joinedClaim
    ),
    only: reports[0]?.only,
    findings: found,
    ownFailures: joinedBy(
      ofAll((report) => report.ownFailures),
      ({ property }) => property,
      withAllRuns
    ),
    hasNoJudgedRun: reports.some(({ hasNoJudgedRun }) => hasNoJudgedRun),
    warnings: joinedBy(
      ofAll((report) => report.warnings),
      ({ message }) => message
    ),
    knownDefects: joinedBy(
      ofAll((report) => report.knownDefects),
      ({ says }) => says,
      (first, all) => ({ ...first, count: sumOf(all, ({ count }) => count) })
    ),
    unmodelled: reports[0]?.unmodelled ?? [],
    undecided: unfinished,
    facts: [["Check", check], ...ofAll((report) => report.facts)],
    statistics: {
      runs: sumOf(statistics, ({ runs }) => runs),
      events: sumOf(statistics, ({ events }) => events),
      faults: addedCounts(statistics.map(({ faults }) => faults))
    },
    sentences: { held: `no violation${waived} was found in ${plural(reports.length, "shard")}` },
    seed,
    json: () => ({ seed, check })
  }
}
