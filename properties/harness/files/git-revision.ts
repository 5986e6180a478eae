/** Gives access to files as they were at a git revision, without changing the work tree or the index. */
import { spawnSync } from "node:child_process"
import { existsSync, mkdtempSync, realpathSync, rmSync, statSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, isAbsolute, join, relative, resolve, sep } from "node:path"
import { BadInput } from "#harness/files/bad-input.ts"

export interface Checkout {
  readonly root: string
  /** The hash of the revision. Undefined if it names a tree. */
  readonly commit: string | undefined
  /** The paths of the submodules whose commit of that revision the repository lacks. They are empty. */
  readonly absentSubmodules: ReadonlyArray<string>
  /** Where the checkout has this path of the work tree. A path outside the repository, or an ignored one, stays. */
  readonly pathOf: (path: string) => string
  /** Replaces the checkout's paths in a text by "REVISION:PATH". */
  readonly named: (text: string) => string
}

/** Returns the output, or undefined if the command fails. */
export const git = (
  directory: string,
  args: ReadonlyArray<string>,
  env: NodeJS.ProcessEnv = {}
): string | undefined => {
  const { status, stdout } = spawnSync("git", ["-C", directory, ...args], {
    encoding: "utf8",
    maxBuffer: Infinity,
    env: { ...process.env, ...env }
  })
  return status === 0 ? stdout.trimEnd() : undefined
}

const checkOut = (repository: string, tree: string, prefix: string, index: string): boolean =>
  [
    ["read-tree", tree],
    ["checkout-index", "--all", `--prefix=${prefix}`]
  ].every((args) => git(repository, args, { GIT_INDEX_FILE: index }) !== undefined)

/** Checks out each submodule at the tree's commit of it. Returns the paths of those that the work tree lacks. */
const addSubmodules = (repository: string, tree: string, prefix: string, index: string): ReadonlyArray<string> => {
  if (!existsSync(join(prefix, ".gitmodules"))) return []
  const entries = git(repository, ["ls-tree", "-r", "-z", tree])?.split("\0") ?? []
  return entries.flatMap((entry) => {
    const [, commit, path] = /^160000 commit (\w+)\t(.+)$/s.exec(entry) ?? []
    if (commit === undefined || path === undefined) return []
    const submodule = join(repository, path)
    const inner = join(prefix, path) + sep
    const isThere = existsSync(join(submodule, ".git")) && checkOut(submodule, commit, inner, index)
    return isThere ? addSubmodules(submodule, commit, inner, index) : [join(prefix, path)]
  })
}

/** The hash of the revision's tree. Undefined if the repository lacks the revision. */
export const treeAt = (revision: string, repository: string): string | undefined =>
  git(repository, ["rev-parse", "--verify", "--quiet", "--end-of-options", `${revision}^{tree}`])

/** Writes the files of the tree, and of the submodules that the repository has, to an empty folder. Throws BadInput. */
export const checkOutTree = (repository: string, tree: string, folder: string): void => {
  const index = `${folder}.index`
  if (!checkOut(repository, tree, folder + sep, index)) throw new BadInput({ message: `git cannot check out ${tree}` })
  addSubmodules(repository, tree, folder + sep, index)
}

export const repositoryOf = (path: string): string | undefined =>
  git(directoryOf(resolve(path)), ["rev-parse", "--show-toplevel"])

const directoryOf = (path: string): string =>
  existsSync(path) && statSync(path).isDirectory() ? path : directoryOf(dirname(path))

const refusalOf = (revision: string, cause: string): BadInput =>
  new BadInput({ message: `--from ${revision}: there is no such file, and ${cause}` })

/** The repository that contains `within`, and the hash of the revision's tree. Throws BadInput. */
export const treeOf = (revision: string, within: string): { readonly root: string; readonly tree: string } => {
  const refusal = (cause: string): BadInput => refusalOf(revision, cause)
  if (git(".", ["--version"]) === undefined) throw refusal("git, which a revision needs, is not on the PATH")
  const root = repositoryOf(within)
  if (root === undefined) throw refusal(`${within} is not in a git repository`)
  const tree = treeAt(revision, root)
  if (tree === undefined) throw refusal("git has no such revision; a shallow clone must fetch it first")
  return { root, tree }
}

/**
 * Calls `read` with a temporary checkout of the whole repository that contains `within`, because a kustomization may
 * refer to any part of it. Rejects with BadInput.
 */
export const withCheckout = async <A>(
  revision: string,
  within: string,
  read: (checkout: Checkout) => Promise<A>
): Promise<A> => {
  const { root, tree } = treeOf(revision, within)
  const scratch = realpathSync(mkdtempSync(join(tmpdir(), "plimsoll-revision-")))
  const prefix = join(scratch, "tree") + sep
  const named = (text: string): string => text.replaceAll(prefix, () => `${revision}:`)
  const pathOf = (path: string): string => {
    const inRepository = relative(root, existsSync(path) ? realpathSync(path) : resolve(path))
    const isOutside = inRepository.split(sep)[0] === ".." || isAbsolute(inRepository)
    const isIgnored = !isOutside && git(root, ["check-ignore", "--quiet", "--", inRepository || "."]) !== undefined
    return isOutside || isIgnored ? path : join(prefix, inRepository)
  }
  try {
    if (!checkOut(root, tree, prefix, join(scratch, "index"))) {
      throw refusalOf(revision, "git cannot check the revision out")
    }
    const absentSubmodules = addSubmodules(root, tree, prefix, join(scratch, "index"))
    const commit = git(root, ["rev-parse", "--verify", "--quiet", "--end-of-options", `${revision}^{commit}`])
    return await read({ root: prefix.slice(0, -1), commit, pathOf, named, absentSubmodules })
  } catch (error) {
    throw error instanceof BadInput ? new BadInput({ message: named(error.message) }) : error
  } finally {
    rmSync(scratch, { recursive: true, force: true })
  }
}
