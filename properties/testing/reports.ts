/** Runs modes and reporters directly, for tests. */
import type { ModeContext } from "#harness/options/mode.ts"
import { conclude } from "#harness/report/conclude.ts"
import { OutputDirectory } from "#harness/report/output-directory.ts"
import { Progress } from "#harness/report/progress.ts"
import { type Concluded, findingOf, type Report } from "#harness/report/report.ts"
import { uncoloured } from "#harness/report/terminal.ts"
import { textOf } from "#harness/report/text.ts"
import type { Summary } from "#harness/search/tally.ts"
import { undecidedOf } from "#harness/search/report.ts"
import type { Verdict } from "#harness/report/outcome.ts"

export const contextFor = (out: string, signal = new AbortController().signal): ModeContext => ({
  out: new OutputDirectory(out, "test"),
  signal,
  began_ms: performance.now(),
  progress: new Progress(),
  say: () => {},
  isVerbose: false,
  isJson: false
})

export const concluded = (report: Report): Concluded => ({
  report,
  conclusion: conclude(report),
  mode: "test",
  command: "npx plimsoll check"
})

export const reportText = (report: Report): string => uncoloured(textOf(concluded(report), false))

/** The verdict of a campaign that ran with properties of the test's own. */
export const verdictOf = (summary: Summary): Verdict => {
  const claims = [
    { id: "test", says: "", kind: "always", isRequested: false, premises: summary.lines, exempted: {} } as const
  ]
  return conclude({
    claims,
    findings: summary.failures.map(({ broken }) => findingOf(broken)),
    undecided: undecidedOf(summary)
  }).verdict
}
