/** The parts of a controller's report about the statements of its source that ran. */
import { existsSync, statSync } from "node:fs"
import { basename, dirname } from "node:path"
import { groupBy } from "#properties/group-by.ts"
import { count, plural } from "#properties/harness/counts.ts"
import { type ChangedLines, changedLines } from "#properties/harness/go/changed-lines.ts"
import {
  type CoveredBlock,
  isGenerated,
  profileText,
  type Share,
  shareOf,
  type UnreachedFunction,
  unreachedFunctions
} from "#properties/harness/go/coverage.ts"
import type { Program } from "#properties/harness/modes/program.ts"
import { writeText } from "#properties/harness/report/outcome.ts"
import { type OutputDirectory, writtenIfPossible } from "#properties/harness/report/output-directory.ts"
import { limited } from "#properties/harness/report/summary.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

/** Generated files are left out of everything but the profile. */
export interface CoverageSummary extends Share {
  /** The packages with a function named as a reconciler is, or all if there is none. */
  readonly reconciler: Share
  readonly unreached: ReadonlyArray<UnreachedFunction>
  readonly changedLines: ChangedLines | undefined
  readonly profile: string | undefined
}

const rows_max = 4
const reconcilerName = /(^|\.)([Rr]econcile(Kind)?|sync|Sync|syncHandler)$/

const percent = ({ covered, statements }: Share): string => `${Math.floor((100 * covered) / (statements || 1))} %`

const hasSource = (from: string): boolean => !existsSync(from) || statSync(from).isDirectory() || from.endsWith(".go")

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
  const { profile } = out.pathsFor("coverage")
  return {
    ...shareOf(blocks),
    reconciler: shareOf(blocks.filter(({ file }) => packages.size === 0 || packages.has(dirname(file)))),
    unreached: unreachedFunctions(blocks),
    changedLines:
      from !== undefined && built !== undefined && hasSource(from)
        ? changedLines(from, built.packages, blocks)
        : undefined,
    profile: writtenIfPossible(profile, () => writeText(profile, profileText(all)))
  }
}

/** "12-14, 20". */
const rangesOf = (lines: ReadonlyArray<number>): string => {
  const firsts = lines.filter((line) => !lines.includes(line - 1))
  const lasts = lines.filter((line) => !lines.includes(line + 1))
  return firsts.map((first, index) => (first === lasts[index] ? String(first) : `${first}-${lasts[index]}`)).join(", ")
}

const shortPath = (file: string): string => `${basename(dirname(file))}/${basename(file)}`

const changedRows = ({ total, unreached }: ChangedLines, isVerbose: boolean): ReadonlyArray<string> => {
  const files = [...groupBy(unreached, ({ file }) => file)].map(
    ([file, own]) => `  ${shortPath(file)}: ${rangesOf(own.map(({ line }) => line))}`
  )
  const summary = `${count(unreached.length)} of ${plural(total, "changed line")} never ran`
  return [summary, ...limited(files, rows_max, isVerbose)]
}

export const coverageFact = (summary: CoverageSummary, isVerbose: boolean): Fact => {
  const { changedLines: changed, profile, reconciler, statements, unreached } = summary
  const functions = unreached.map(
    ({ file, line, name, statements: size }) => `  ${name} (${shortPath(file)}:${line}, ${plural(size, "statement")})`
  )
  return [
    "Coverage",
    `${percent(summary)} of ${plural(statements, "statement")}, and ${percent(reconciler)} of the reconciler's`,
    ...(functions.length === 0
      ? []
      : ["the largest functions that never ran:", ...limited(functions, rows_max, isVerbose)]),
    ...(changed === undefined ? [] : changedRows(changed, isVerbose)),
    ...(profile === undefined ? [] : [`go tool cover -html=${profile}`])
  ]
}

export const coverageDoubt = ({ reconciler }: CoverageSummary): string | undefined =>
  2 * reconciler.covered < reconciler.statements
    ? `only ${percent(reconciler)} of the reconciler's statements ran`
    : undefined
