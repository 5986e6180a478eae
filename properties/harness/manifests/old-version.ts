/** Finds the files of the version that --from names. */
import { existsSync, statSync } from "node:fs"
import { join } from "node:path"
import { isDynamicPattern } from "tinyglobby"
import type { Prepared } from "#harness/manifests/application/prepare.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { type Checkout, withCheckout } from "#harness/files/git-revision.ts"
import { inputPath } from "#harness/manifests/render.ts"
import { supplyDependencies } from "#harness/manifests/render/dependencies.ts"
import { type Allowed, allowedBy } from "#harness/manifests/render/allowed.ts"
import { contentsOf } from "#harness/manifests/render/directory.ts"
import { isStream, type Origin } from "#harness/scenario/write.ts"

type Flags = Origin["flags"]

type Version = Prepared & Origin

export interface OldVersion extends Version {
  /** The command that deploys the manifests. */
  readonly apply: string
}

export interface OldPaths {
  /** Replace those of the new version. Undefined if there is no old version to upgrade from. */
  readonly flags: Partial<Flags> | undefined
  /** Gives the name under which a path is shown. */
  readonly named: Checkout["named"]
  readonly notes: ReadonlyArray<string>
  readonly undecided: ReadonlyArray<string>
  /** What a scenario needs to read this version again: the commit, or the paths. */
  readonly from?: Origin["from"]
  /** Present for a git revision. */
  readonly checkout?: Checkout
}

const isPresent = (path: string): boolean => existsSync(path) || isDynamicPattern(path)

const chartsIn = (path: string): ReadonlyArray<string> =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory()
    ? contentsOf(path).filter((part) => existsSync(join(part, "Chart.yaml")))
    : []

const pathsAt = (
  revision: string,
  checkout: Checkout,
  { filename, values = [] }: Flags,
  allowed: Allowed
): OldPaths => {
  const { named, pathOf } = checkout
  const absent = { flags: undefined, named, notes: [], undecided: [] }
  const paths = filename.map(pathOf).filter(isPresent)
  if (filename.every((path) => pathOf(path) === path)) {
    throw new BadInput({ message: `--from ${revision}: git does not track ${filename.join(", ")}` })
  }
  if (paths.every((path) => filename.includes(path))) {
    return { ...absent, notes: [`${revision} does not have ${filename.join(", ")}, so there is no upgrade to check`] }
  }
  const undecided = filename
    .map(inputPath)
    .flatMap(chartsIn)
    .flatMap((chart) => supplyDependencies(pathOf(chart), allowed, chart))
  if (undecided.length > 0) {
    return {
      ...absent,
      undecided: undecided.map((why) => named(`the upgrade from ${revision} was not checked: ${why}`))
    }
  }
  return {
    ...absent,
    checkout,
    from: checkout.commit,
    flags: { filename: paths, values: values.map(pathOf).filter(isPresent) }
  }
}

/** One value that is no path is a git revision of the current version's paths. Rejects with BadInput. */
export const withOldPaths = async <A>(
  from: ReadonlyArray<string>,
  flags: Flags,
  read: (paths: OldPaths) => Promise<A>
): Promise<A> => {
  const [first = "-", second] = from
  const isRevision = second === undefined && first !== "-" && !existsSync(first) && !/[*?]/.test(first)
  if (!isRevision) {
    const hasChart = from.some((path) => existsSync(join(path, "Chart.yaml")) || path.endsWith(".tgz"))
    const own = { filename: from, ...(!hasChart && { values: [], set: [], release: undefined }) }
    return read({
      flags: own,
      from: from.some(isStream) ? undefined : from,
      named: (path) => path,
      notes: [],
      undecided: []
    })
  }
  if (flags.filename.some(isStream)) {
    throw new BadInput({
      message: `--from ${first}: there is no such file, and a git revision needs -f with paths, not a pipe`
    })
  }
  return withCheckout(first, flags.filename[0]!, (checkout) =>
    read(pathsAt(first, checkout, flags, allowedBy(flags.allow)))
  )
}
