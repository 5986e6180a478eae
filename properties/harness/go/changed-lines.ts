/** Finds the lines that differ from an older version of the source, and that never ran. */
import { spawnSync } from "node:child_process"
import { existsSync } from "node:fs"
import { devNull } from "node:os"
import { join, relative, resolve } from "node:path"
import type { GoPackage } from "#properties/harness/go/build.ts"
import type { CoveredBlock } from "#properties/harness/go/coverage.ts"

export interface ChangedLines {
  /** The number of changed lines that belong to a block. */
  readonly total: number
  /** `file` is as in a block. */
  readonly unreached: ReadonlyArray<{ readonly file: string; readonly line: number }>
}

const git = (directory: string, ...args: ReadonlyArray<string>): string =>
  spawnSync("git", ["-C", directory, ...args], { encoding: "utf8", maxBuffer: Infinity }).stdout ?? ""

const diff = (directory: string, ...args: ReadonlyArray<string>): string =>
  git(directory, "diff", "--unified=0", "--no-color", "--no-ext-diff", ...args)

const linesIn = (patch: string): ReadonlyArray<number> =>
  [...patch.matchAll(/^@@ \S+ \+(\d+)(?:,(\d+))? @@/gm)].flatMap(([, first, count = "1"]) =>
    Array.from({ length: Number(count) }, (_, index) => Number(first) + index)
  )

/** Returns the function that gives the patch of a file, or nothing if the file is unchanged. */
const patchesSince = (from: string, mainDirectory: string): ((path: string) => string) => {
  if (existsSync(from)) {
    const olderMain = resolve(from, from.endsWith(".go") ? ".." : ".")
    return (path) => {
      const older = join(olderMain, relative(mainDirectory, path))
      return diff(".", "--no-index", "--", existsSync(older) ? older : devNull, path)
    }
  }
  const root = git(mainDirectory, "rev-parse", "--show-cdup").trim()
  const pathsOf = (names: string): ReadonlyArray<string> =>
    names.split("\0").map((name) => join(mainDirectory, root, name))
  const top = join(mainDirectory, root)
  const changed = pathsOf(git(top, "diff", "--name-only", "-z", "--end-of-options", from))
  const untracked = pathsOf(git(top, "ls-files", "--others", "--exclude-standard", "-z"))
  return (path) => {
    if (untracked.includes(path)) return diff(top, "--no-index", "--", devNull, path)
    return changed.includes(path) ? diff(top, "--end-of-options", from, "--", path) : ""
  }
}

/** `from` is a git revision, or the older main package. The main package is the last of `packages`. */
export const changedLines = (
  from: string,
  packages: ReadonlyArray<GoPackage>,
  blocks: ReadonlyArray<CoveredBlock>
): ChangedLines => {
  const patchOf = patchesSince(from, packages.at(-1)!.directory)
  const lines = packages.flatMap(({ directory, files, importPath }) =>
    files.flatMap((name) => {
      const path = join(directory, name)
      const own = blocks.filter(({ file }) => file === `${importPath}/${name}` || file === path)
      return (own.length === 0 ? [] : linesIn(patchOf(path))).flatMap((line) => {
        const containing = own.filter(({ endLine, startLine }) => startLine <= line && line <= endLine)
        const hasRun = containing.some((block) => block.hasRun)
        return containing.length === 0 ? [] : { file: own[0]!.file, line, hasRun }
      })
    })
  )
  return {
    total: lines.length,
    unreached: lines.filter(({ hasRun }) => !hasRun).map(({ file, line }) => ({ file, line }))
  }
}
