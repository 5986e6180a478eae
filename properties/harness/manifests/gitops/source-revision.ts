/** Decides whether the work tree stands for the revision of a source, and checks out any other revision. */
import { BadInput } from "#harness/files/bad-input.ts"
import { checkOutTree, git, treeAt } from "#harness/files/git-revision.ts"
import { type Context, textAt } from "#harness/manifests/gitops/release.ts"
import { shownUrl, type Source } from "#harness/manifests/gitops/sources.ts"

const branchOf = (revision: string): string => revision.replace(/^(?:refs\/)?(?:heads\/|(?:remotes\/)?origin\/)/, "")

/** The work tree stands for the branch that it is on, and for those into which a change is merged. */
export const isOfWorkTree = (revision: string, repository: string | undefined, context: Context): boolean => {
  const branch = branchOf(revision)
  if (["HEAD", "main", "master"].includes(branch)) return true
  const bootstrap = context.find("GitRepository", "flux-system", "flux-system")?.object
  const branches = [
    context.base,
    textAt(bootstrap, "spec.ref.name") ?? textAt(bootstrap, "spec.ref.branch"),
    ...["HEAD", "refs/remotes/origin/HEAD"].map((name) => repository && git(repository, ["symbolic-ref", "-q", name]))
  ]
  return branches.some((name) => name !== undefined && branchOf(name) === branch)
}

/** A checkout of another revision than the work tree's. Throws BadInput. */
export const checkoutOf = (
  source: Source,
  revision: string,
  repository: string | undefined,
  context: Context
): string => {
  const flag = `--source ${shownUrl(source.url ?? "")}#${revision}=PATH`
  const tree =
    repository && [`origin/${branchOf(revision)}`, revision].map((name) => treeAt(name, repository)).find(Boolean)
  if (repository === undefined || tree === undefined) {
    const remedy = `fetch it with git, or give a copy with ${flag}`
    throw new BadInput({ message: `it deploys the revision ${revision}, which this clone lacks; ${remedy}` })
  }
  context.assume(`the work tree, for the releases that deploy the revision ${revision}; ${flag} replaces that`)
  return context.copies.folder(tree, `${revision}:`, (folder) => checkOutTree(repository, tree, folder))
}
