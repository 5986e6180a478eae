/** The parts of a report about the statements of a Go program that ran. */
import { basename, dirname } from "node:path"
import { count, plural } from "#harness/counts.ts"
import { type ChangedFile, type ChangedLines, changedLines } from "#harness/external/go/changed-lines.ts"
import {
  type CoveredBlock,
  isGenerated,
  type PackageShare,
  packageShares,
  profileText,
  type Share,
  shareOf,
  type UnreachedFunction,
  unreachedFunctions
} from "#harness/external/go/coverage.ts"
import { writeText } from "#harness/report/outcome.ts"
import { type OutputDirectory, writtenIfPossible } from "#harness/report/output-directory.ts"
import { limited } from "#harness/report/summary.ts"

/** Generated files count only in the profile and among the changed lines. */
export interface CodeCoverage extends Share {
  readonly packages: ReadonlyArray<PackageShare>
  readonly unreached: ReadonlyArray<UnreachedFunction>
  readonly changedLines: ChangedLines | undefined
  readonly profile: string | undefined
}

const rows_max = 4

export const percent = ({ covered, statements }: Share): string =>
  `${Math.floor((100 * covered) / (statements || 1))} %`

export const shareText = (share: Share): string => `${percent(share)} of ${plural(share.statements, "statement")}`

/** Writes the profile. */
export const codeCoverage = (
  all: ReadonlyArray<CoveredBlock>,
  changes: ReadonlyArray<ChangedFile> | undefined,
  out: OutputDirectory
): CodeCoverage => {
  const blocks = all.filter((block) => !isGenerated(block))
  const { profile } = out.pathsFor("coverage")
  return {
    ...shareOf(blocks),
    packages: packageShares(blocks),
    unreached: unreachedFunctions(blocks),
    changedLines: changes && changedLines(changes, all),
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

export const unreachedText = ({ total, unreached }: ChangedLines): string =>
  `${count(unreached.length)} of ${plural(total, "changed line")} never ran`

export const changedRows = (changed: ChangedLines, isVerbose: boolean): ReadonlyArray<string> => {
  const files = [...Map.groupBy(changed.unreached, ({ file }) => file)].map(
    ([file, own]) => `  ${shortPath(file)}: ${rangesOf(own.map(({ line }) => line))}`
  )
  const others =
    changed.uncounted === 0 ? "" : `; no counter for ${count(changed.uncounted)} more, such as declarations`
  return [unreachedText(changed) + others, ...limited(files, rows_max, isVerbose)]
}

/** The packages in which the most statements ran come first. */
export const packageRows = ({ packages }: CodeCoverage, isVerbose: boolean): ReadonlyArray<string> => {
  if (packages.length === 1) return []
  const rows = packages.toSorted((a, b) => b.covered - a.covered).map((own) => `  ${own.name}: ${shareText(own)}`)
  return limited(rows, rows_max, isVerbose)
}

export const functionRows = ({ unreached }: CodeCoverage, isVerbose: boolean): ReadonlyArray<string> => {
  if (unreached.length === 0) return []
  const functions = unreached.map(
    ({ file, line, name, statements }) => `  ${name} (${shortPath(file)}:${line}, ${plural(statements, "statement")})`
  )
  return ["the largest functions that never ran:", ...limited(functions, rows_max, isVerbose)]
}

export const profileRows = ({ profile }: CodeCoverage): ReadonlyArray<string> =>
  profile === undefined ? [] : [`go tool cover -html=${profile}`]
