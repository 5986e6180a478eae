/** The parts of a component's report about the statements that ran, and with --from about the changed lines. */
import { count, plural } from "#harness/counts.ts"
import type { Plan } from "#harness/modes/component/campaign.ts"
import type { Tally } from "#harness/modes/component/tally.ts"
import {
  changedRows,
  type CodeCoverage,
  codeCoverage,
  functionRows,
  packageRows,
  profileRows,
  shareText,
  unreachedText
} from "#harness/external/coverage-report.ts"
import type { OutputDirectory } from "#harness/report/output-directory.ts"
import type { Warning } from "#harness/report/report.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

/** Writes the profile. Undefined for programs without counters. */
export const coverageOf = ({ code }: Plan, tally: Tally, out: OutputDirectory): CodeCoverage | undefined => {
  if (code === undefined) return undefined
  const blocks = code.blocks.map((block, index) => ({ ...block, hasRun: tally.blocks.has(index) }))
  return codeCoverage(blocks, code.changes, out)
}

export const codeFacts = (coverage: CodeCoverage, tally: Tally, isVerbose: boolean): ReadonlyArray<Fact> => {
  const runs = [...tally.suiteRuns, ...tally.runs]
  const details = [...packageRows(coverage, isVerbose), ...functionRows(coverage, isVerbose), ...profileRows(coverage)]
  const facts: ReadonlyArray<Fact> = [["Coverage", shareText(coverage), ...details]]
  if (coverage.changedLines === undefined) return facts
  const reaching = runs.filter(({ changedBlocks }) => changedBlocks > 0).length
  const runsText = `${count(reaching)} of ${plural(runs.length, "run")} reached a changed line`
  return [...facts, ["Changes", runsText, ...changedRows(coverage.changedLines, isVerbose)]]
}

/** A check of a change says nothing if the change never ran. */
export const changesUndecided = (coverage: CodeCoverage | undefined): ReadonlyArray<string> => {
  const changed = coverage?.changedLines
  if (changed === undefined || changed.total === 0 || changed.unreached.length < changed.total) return []
  return [`no changed line ran, of ${count(changed.total)}`]
}

/** What stands beside "held" if it does not cover the whole change. */
export const changesDoubt = ({ flags }: Plan, coverage: CodeCoverage | undefined): Warning | undefined => {
  if (flags.from.length === 0) return undefined
  const changed = coverage?.changedLines
  const id = "component.change-not-exercised"
  if (changed === undefined || changed.total === 0) {
    return { id, message: `no statement is known to differ from the old version, so the runs did not aim at a change` }
  }
  return changed.unreached.length === 0 ? undefined : { id, message: unreachedText(changed) }
}
