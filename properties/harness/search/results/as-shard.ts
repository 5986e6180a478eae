/** Stores the report of a shard for `merge`. */
import type { ModeContext } from "#harness/options/mode.ts"
import { shardOf } from "#harness/options/shard.ts"
import { commandText } from "#harness/report/command-text.ts"
import { conclude } from "#harness/report/conclude.ts"
import type { Report } from "#harness/report/report.ts"
import { ResultsFile } from "#harness/search/results/file.ts"
import type { ShardReport } from "#harness/search/results/shard-report.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"

interface Sharded {
  /** The value of --shard. Without it nothing is stored. */
  readonly shard: string | undefined
  readonly seed: number
  /** The flags of `check` that decide what the shards play, and how they judge it. */
  readonly flags: Parameters<typeof commandText>[1]
}

/** `out` is the value of --out. */
export const shardReportOf = (report: Report, facts: Report["facts"], out: string): ShardReport => {
  const { claims, findings, hasNoJudgedRun = false, only, statistics } = report
  const { knownDefects = [], ownFailures = [], unmodelled = [], warnings = [] } = report
  return knownSecrets.maskAll({
    out,
    claims,
    findings,
    ownFailures,
    hasNoJudgedRun,
    warnings,
    knownDefects,
    unmodelled,
    only,
    statistics: { events: 0, faults: {}, ...statistics },
    facts
  })
}

export const asShard = async (
  { flags, seed, shard }: Sharded,
  context: ModeContext,
  check: () => Promise<Report>
): Promise<Report> => {
  const { out, signal } = context
  if (shard === undefined) return check()
  const identity = { shard: shardOf(shard), seed, check: commandText(["check"], flags), isGiven: true, sometimes: [] }
  const file = new ResultsFile(context, identity)
  try {
    const report = await check()
    const opening = (report.opening ?? []).flatMap(([, ...lines]) => lines)
    file.write({ report: shardReportOf(report, [[`Shard ${shard}`, conclude(report).sentence, ...opening]], out.path) })
    const unfinished = report.undecided.map((reason) => `shard ${shard}: ${reason}`)
    file.write(knownSecrets.maskAll({ end: { unfinished, isAborted: signal.aborted, runs: 0 } }))
    return report
  } finally {
    file.close()
  }
}
