/** Finds the lines of a program that differ from an older version of its source, and those of them that never ran. */
import { spawnSync } from "node:child_process"
import { existsSync, readFileSync, realpathSync, statSync } from "node:fs"
import { devNull } from "node:os"
import { join, relative, resolve } from "node:path"
import type { Block, CoveredBlock } from "#harness/external/go/coverage.ts"
import type { GoPackage } from "#harness/external/go/packages.ts"
import { treeOf } from "#harness/files/git-revision.ts"

export interface ChangedFile {
  readonly importPath: string
  readonly name: string
  readonly path: string
  /** Without blank lines and comments. The next line of code stands for lines that were only deleted. */
  readonly lines: ReadonlyArray<number>
}

export interface ChangedLine {
  /** As in a block. */
  readonly file: string
  readonly line: number
}

export interface ChangedLines {
  /** The number of changed lines that belong to a block. */
  readonly total: number
  readonly unreached: ReadonlyArray<ChangedLine>
  /** The number of the other changed lines, such as constants and types, which have no counter. */
  readonly uncounted: number
}

const git = (directory: string, ...args: ReadonlyArray<string>): string =>
  spawnSync("git", ["-C", directory, ...args], { encoding: "utf8", maxBuffer: Infinity }).stdout ?? ""

const diff = (directory: string, ...args: ReadonlyArray<string>): string =>
  git(directory, "diff", "--unified=0", "--inter-hunk-context=0", "--no-color", "--no-ext-diff", ...args)

const isCode = (line: string): boolean => !/^\s*(\/\/|$)/.test(line)

/** `source` has the lines of the newer file. */
const linesOfHunk = (hunk: string, source: ReadonlyArray<string>): ReadonlyArray<number> => {
  const [header = "", ...body] = hunk.split("\n")
  const [, first, count = "1"] = /^\S+ \+(\d+)(?:,(\d+))? /.exec(header)!
  const added = Array.from({ length: Number(count) }, (_, offset) => Number(first) + offset)
  const code = added.filter((line) => isCode(source[line - 1] ?? ""))
  if (code.length > 0) return code
  if (!body.some((line) => line.startsWith("-") && isCode(line.slice(1)))) return []
  // The header of a hunk that adds nothing names the line before the gap.
  const next = source.findIndex((line, index) => index >= Number(first) && isCode(line))
  return next < 0 ? [] : [next + 1]
}

const linesIn = (patch: string, path: string): ReadonlyArray<number> => {
  if (patch === "") return []
  const source = readFileSync(path, "utf8").split("\n")
  const hunks = patch.split(/^@@ /m).slice(1)
  return [...new Set(hunks.flatMap((hunk) => linesOfHunk(hunk, source)))]
}

/** Returns the patch of a file, which is empty if the file is unchanged. */
type PatchOf = (path: string) => string

const patchesFromDirectory = (from: string, mainDirectory: string): PatchOf => {
  const olderMain = resolve(from, from.endsWith(".go") ? ".." : ".")
  return (path) => {
    const older = join(olderMain, relative(mainDirectory, path))
    if (!existsSync(older)) return diff(".", "--no-index", "--", devNull, path)
    return readFileSync(older).equals(readFileSync(path)) ? "" : diff(".", "--no-index", "--", older, path)
  }
}

const patchesFromRevision = (revision: string, mainDirectory: string): PatchOf => {
  const { tree } = treeOf(revision, mainDirectory)
  const top = join(mainDirectory, git(mainDirectory, "rev-parse", "--show-cdup").trim())
  const pathsOf = (names: string): ReadonlySet<string> => new Set(names.split("\0").map((name) => join(top, name)))
  const changed = pathsOf(git(top, "diff", "--name-only", "--no-renames", "-z", tree, "--"))
  const untracked = pathsOf(git(top, "ls-files", "--others", "--exclude-standard", "-z"))
  return (path) => {
    if (untracked.has(path)) return diff(top, "--no-index", "--", devNull, path)
    return changed.has(path) ? diff(top, tree, "--", relative(top, path)) : ""
  }
}

/** False if the value of --from is a program. */
export const hasSource = (from: string): boolean =>
  !existsSync(from) || statSync(from).isDirectory() || from.endsWith(".go")

/**
 * `from` is the older main package, or a git revision, with which vendored packages are compared too. The main package
 * is the last of `packages`, and is in the revision's repository unless another is given. Throws BadInput.
 */
export const changesSince = (
  from: string,
  packages: ReadonlyArray<GoPackage>,
  repository?: string
): ReadonlyArray<ChangedFile> => {
  const isRevision = !existsSync(from)
  const mainDirectory = repository === undefined ? packages.at(-1)!.directory : realpathSync(repository)
  const patchOf = isRevision ? patchesFromRevision(from, mainDirectory) : patchesFromDirectory(from, mainDirectory)
  const compared = packages.filter(({ isOwn }) => isOwn || isRevision)
  return compared.flatMap(({ directory, files, importPath }) =>
    files.flatMap((name) => {
      const path = join(directory, name)
      const lines = linesIn(patchOf(path), path)
      return lines.length === 0 ? [] : { importPath, name, path, lines }
    })
  )
}

/** Each changed line with the blocks that contain it, of which it may have none. */
export const placedLines = <B extends Block>(
  changes: ReadonlyArray<ChangedFile>,
  blocks: ReadonlyArray<B>
): ReadonlyArray<{ readonly line: number; readonly blocks: ReadonlyArray<B> }> => {
  const byFile = Map.groupBy(blocks, ({ file }) => file)
  return changes.flatMap(({ importPath, lines, name, path }) => {
    const ofFile = byFile.get(`${importPath}/${name}`) ?? byFile.get(path) ?? []
    return lines.map((line) => ({
      line,
      blocks: ofFile.filter(({ endLine, startLine }) => startLine <= line && line <= endLine)
    }))
  })
}

export const changedLines = (changes: ReadonlyArray<ChangedFile>, all: ReadonlyArray<CoveredBlock>): ChangedLines => {
  const placed = placedLines(changes, all)
  const counted = placed.filter(({ blocks }) => blocks.length > 0)
  const unreached = counted.filter(({ blocks }) => blocks.every(({ hasRun }) => !hasRun))
  return {
    total: counted.length,
    unreached: unreached.map(({ blocks, line }) => ({ file: blocks[0]!.file, line })),
    uncounted: placed.length - counted.length
  }
}
