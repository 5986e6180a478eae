/**
 * Describes a git revision as files that replace those of the work tree in a build. Go's cache knows a package by its
 * directory, so a checkout elsewhere would compile every package of the repository again.
 */
import { spawnSync } from "node:child_process"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { treeOf } from "#harness/files/git-revision.ts"

/** By the real path of a file in the work tree: the file that is read in its place, or "" if there is none. */
export type ReplacedFiles = ReadonlyMap<string, string>

interface Difference {
  readonly name: string
  /** Those of the older and the newer file, as git writes them. */
  readonly modes: ReadonlyArray<string>
  /** Undefined if the revision lacks the file. */
  readonly blob: string | undefined
}

const absentMode = "000000"
const plainModes = [absentMode, "100644", "100755"]
/** Go or a C compiler may read these from the disk, whatever the overlay says. */
const readFromDisk = /(^|\/)(go\.(mod|sum|work|work\.sum)|modules\.txt)$|\.(c|cc|cpp|h|hpp|s|S)$/

/** Undefined if the command fails. */
const git = (root: string, ...args: ReadonlyArray<string>): Buffer | undefined => {
  const { status, stdout } = spawnSync("git", ["-C", root, ...args], { maxBuffer: Infinity })
  return status === 0 ? stdout : undefined
}

const differencesFrom = (root: string, tree: string): ReadonlyArray<Difference> | undefined => {
  const raw = git(root, "diff", "--raw", "--no-abbrev", "--no-renames", "-z", tree, "--")?.toString()
  const others = git(root, "ls-files", "--others", "--exclude-standard", "-z")?.toString()
  if (raw === undefined || others === undefined) return undefined
  const tracked = Array.from(raw.matchAll(/:(\d+) (\d+) (\w+) \w+ \w+\0([^\0]+)\0/g), (match) => {
    const [, older = "", newer = "", blob, name = ""] = match
    return { name, modes: [older, newer], blob: older === absentMode ? undefined : blob }
  })
  // A name that ends with a slash is another repository.
  const untracked = others.split("\0").filter((name) => name !== "" && !name.endsWith("/"))
  return [...untracked.map((name) => ({ name, modes: [], blob: undefined })), ...tracked]
}

const canReplace = ({ modes, name }: Difference): boolean =>
  modes.every((mode) => plainModes.includes(mode)) && !readFromDisk.test(name)

/**
 * Writes the older files to `directory`. `within` is a path in the repository. Returns undefined if only a checkout
 * gives that revision, as after a change of go.mod or of a submodule. Throws BadInput.
 */
export const olderFiles = (revision: string, within: string, directory: string): ReplacedFiles | undefined => {
  const { root, tree } = treeOf(revision, within)
  const differences = differencesFrom(root, tree)
  if (differences === undefined || !differences.every(canReplace)) return undefined
  const replaced = new Map<string, string>()
  for (const { blob, name } of differences) {
    if (blob === undefined) {
      replaced.set(join(root, name), "")
      continue
    }
    const content = git(root, "cat-file", "--filters", `--path=${name}`, blob)
    if (content === undefined) return undefined
    writeFileSync(join(directory, blob), content)
    replaced.set(join(root, name), join(directory, blob))
  }
  return replaced
}
