/** What a controller's report adds to the coverage of its source: the share of the reconciler. */
import { dirname } from "node:path"
import { changesSince, hasSource } from "#harness/external/go/changed-lines.ts"
import { type CoveredBlock, isGenerated, type Share, shareOf } from "#harness/external/go/coverage.ts"
import {
  changedRows,
  type CodeCoverage,
  codeCoverage,
  functionRows,
  percent,
  profileRows,
  shareText
} from "#harness/external/coverage-report.ts"
import type { Program } from "#harness/external/program.ts"
import type { OutputDirectory } from "#harness/report/output-directory.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

export interface CoverageSummary extends CodeCoverage {
  /** The packages with a function named as a reconciler is, or all if there is none. */
  readonly reconciler: Share
}

const reconcilerName = /(^|\.)([Rr]econcile(Kind)?|sync|Sync|syncHandler)$/

export const coverageSummary = (
  all: ReadonlyArray<CoveredBlock>,
  { built }: Program,
  from: string | undefined,
  out: OutputDirectory
): CoverageSummary => {
  const blocks = all.filter((block) => !isGenerated(block))
  const packages = new Set(
    blocks.filter((block) => reconcilerName.test(block.function)).map(({ file }) => dirname(file))
  )
  const canCompare = from !== undefined && built !== undefined && hasSource(from)
  return {
    ...codeCoverage(all, canCompare ? changesSince(from, built.packages) : undefined, out),
    reconciler: shareOf(blocks.filter(({ file }) => packages.size === 0 || packages.has(dirname(file))))
  }
}

export const coverageFact = (summary: CoverageSummary, isVerbose: boolean): Fact => [
  "Coverage",
  `${shareText(summary)}, and ${percent(summary.reconciler)} of the reconciler's`,
  ...functionRows(summary, isVerbose),
  ...(summary.changedLines === undefined ? [] : changedRows(summary.changedLines, isVerbose)),
  ...profileRows(summary)
]

export const coverageDoubt = ({ reconciler }: CoverageSummary): string | undefined =>
  2 * reconciler.covered < reconciler.statements
    ? `only ${percent(reconciler)} of the reconciler's statements ran`
    : undefined
