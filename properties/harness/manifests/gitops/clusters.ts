/** Chooses the one cluster whose releases are checked. */
import { BadInput } from "#harness/files/bad-input.ts"
import { templateOf } from "#harness/manifests/application/objects.ts"
import type { Release } from "#harness/manifests/gitops/release.ts"

const ownName = "in-cluster"

const runsPods = ({ isList, manifests }: Release): boolean =>
  isList !== true && manifests.some(({ object }) => templateOf(object) !== undefined)

/**
 * The default is the cluster that holds the declarations, if anything runs there, and otherwise the first other one.
 * Its releases without pods declare or configure the others, so they stay. Throws BadInput.
 */
export const inOneCluster = (
  releases: ReadonlyArray<Release>,
  destination: string | undefined
): ReadonlyArray<Release> => {
  const clusterOf = ({ cluster }: Release): string => cluster ?? ownName
  const names = [...new Set(releases.filter(({ isList }) => isList !== true).map(clusterOf))]
  if (destination !== undefined && names.length > 0 && !names.includes(destination)) {
    throw new BadInput({ message: `--destination ${destination}: the releases deploy to ${names.join(", ")}` })
  }
  const running = releases.filter(runsPods).map(clusterOf)
  const others = [...running, ...names].filter((name) => name !== ownName)
  const chosen = destination ?? (running.includes(ownName) ? ownName : (others[0] ?? ownName))
  return releases.map((release) => {
    const cluster = clusterOf(release)
    const isConfiguration = cluster === ownName && release.unrendered === undefined && !runsPods(release)
    if (cluster === chosen || isConfiguration || release.isList || release.isDisabled) return release
    const unrendered = `it deploys to another cluster than ${chosen}; check it with --destination ${cluster}`
    return { ...release, manifests: [], unrendered, isElsewhere: true }
  })
}
