/** Reads the defaults of Kubernetes' feature gates. */
import { parse } from "yaml"
import { compareReleases } from "#model/kinds/releases.ts"
import type { KubernetesSource } from "#harness/dev/kubernetes/source.ts"

export interface VersionedSpec {
  readonly default: boolean
  readonly version: string
  /** The spec applies only if the component's --min-compatibility-version is at least this. */
  readonly minCompatibilityVersion?: string
}

interface ListedGate {
  readonly name: string
  /** In ascending order of the release from which each applies. */
  readonly versionedSpecs: ReadonlyArray<VersionedSpec>
}

/**
 * By default, a component stays compatible with the release before its own.
 * Source: component-base featuregate/feature_gate.go featureSpecAtEmulationAndMinCompatVersion, v0.37.3.
 */
export const defaultIn = (specs: ReadonlyArray<VersionedSpec>, release: string): boolean => {
  const applies = ({ minCompatibilityVersion, version }: VersionedSpec): boolean =>
    compareReleases(version, release) <= 0 &&
    (minCompatibilityVersion === undefined || compareReleases(minCompatibilityVersion, release) < 0)
  return specs.findLast(applies)?.default ?? false
}

const specsOf = (source: KubernetesSource): ReadonlyMap<string, ReadonlyArray<VersionedSpec>> => {
  const list = source.text("test/compatibility_lifecycle/reference/versioned_feature_list.yaml")
  const listed = parse(list) as ReadonlyArray<ListedGate>
  return new Map(listed.map(({ name, versionedSpecs }) => [name, versionedSpecs]))
}

/**
 * Returns the releases that have each gate on. Before a gate is added, its first listing says what the earlier
 * releases did: a gate that guards old behaviour has a default since 1.0. After its removal, Kubernetes keeps the
 * behaviour of its last default.
 */
export const gateDefaults = (sources: ReadonlyArray<KubernetesSource>): Record<string, ReadonlyArray<string>> => {
  const listings = sources.map(specsOf)
  const names = [...new Set(listings.flatMap((gates) => [...gates.keys()]))].toSorted()
  const rows = names.map((name) => {
    const first = listings.findIndex((gates) => gates.has(name))
    let isOn = false
    const onIn = sources.filter(({ release }, index) => {
      const specs = listings[Math.max(first, index)]!.get(name)
      if (specs !== undefined) isOn = defaultIn(specs, release)
      return isOn
    })
    return [name, onIn.map(({ release }) => release)]
  })
  return Object.fromEntries(rows)
}
