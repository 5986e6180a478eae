/** Adds the stages of `check -f` to the results of its search, which its report and `merge` read. */
import type { Result } from "#harness/modes/manifests/application.ts"
import type { Report } from "#harness/report/report.ts"
import type { Results } from "#harness/search/results.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { shardReportOf } from "#harness/search/results/as-shard.ts"

/** Their violations are left out, because only the report knows which of them the user allows. */
export const addStages = ({ own, runs }: Result, results: Results): void => {
  const others = runs.filter((ran) => own?.failures.includes(ran) !== true)
  for (const [run, { outcome }] of others.entries()) {
    const { events: lines, faults, virtual_ms } = outcome
    const counts = { lines, virtual_ms, faults, operations: {}, wall_ms: 0 }
    results.add({ ...counts, kind: "numbered", run, reached: [], rested: true, undecided: [] }, outcome)
  }
}

/** Stores the findings, and the reasons that keep the verdict of `merge` from being *held*. */
export const endShard = (report: Report, results: Results, { out, signal }: ModeContext): void => {
  results.addReport(shardReportOf(report, [], out.path))
  for (const reason of report.undecided) results.unfinished(reason)
  results.end(signal.aborted)
}
