/** Gives the objects of releases the annotations by which a run orders them, and marks what was not rendered. */
import { isDefinition } from "#model/kinds/catalogue.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import { isHook, syncOptionsKey } from "#harness/objects/tools.ts"
import { syncOptionsOf } from "#harness/manifests/gitops/argo-sync.ts"
import { helmfileVersion } from "#harness/manifests/gitops/helmfile.ts"
import { type Manifests, nameOfDeclaration, type Release, textAt } from "#harness/manifests/gitops/release.ts"
import {
  lateDefinitionKey,
  releaseAnnotation,
  settingsOf,
  unrenderedKey,
  withAnnotations,
  wordsOf
} from "#harness/objects/marks.ts"

type Releases = ReadonlyArray<Release>

const lineageOf = (release: Release, releases: Releases): Releases => {
  const parent = releases.find(({ name }) => name === release.parent)
  return parent === undefined ? [release] : [release, ...lineageOf(parent, releases)]
}

/** The releases that must be ready before this one is, apart from those that it depends on. */
const awaitedBy = (release: Release, releases: Releases): Releases => {
  const checks = release.healthChecks ?? []
  return releases.filter((other) => {
    if (other === release) return false
    if (other.parent === release.name) {
      if (settingsOf(other.declaration.object)?.waitsIn?.includes("install") === true) return true
    }
    return (
      checks.length > 0 &&
      [other.declaration, ...other.manifests].some((one) => checks.includes(nameOfDeclaration(one)))
    )
  })
}

/** By name: the releases that come before it, directly or not. */
export const predecessorsOf = (releases: Releases): ReadonlyMap<string, ReadonlySet<Release>> => {
  const awaited = new Map(releases.map((release) => [release, awaitedBy(release, releases)]))
  const direct = (release: Release): Releases => {
    const named = new Set(lineageOf(release, releases).flatMap(({ dependsOn }) => dependsOn))
    const needed = new Set(releases.filter(({ name }) => named.has(name)))
    for (const other of needed) for (const further of awaited.get(other)!) needed.add(further)
    return [...needed]
  }
  const edges = new Map(releases.map((release) => [release, direct(release)]))
  return new Map(
    releases.map((release) => {
      const before = new Set(edges.get(release))
      for (const other of before) for (const further of edges.get(other)!) before.add(further)
      return [release.name, before]
    })
  )
}

/** The releases that depend on this one, or that it declares. */
export const successorsOf = (
  release: Release,
  all: Releases,
  predecessors: ReadonlyMap<string, ReadonlySet<Release>>
): Releases =>
  all.filter(
    (other) =>
      other !== release && (predecessors.get(other.name)!.has(release) || lineageOf(other, all).includes(release))
  )

/** A tool waits for ever for a dependency that is not declared. One from outside the input counts as not rendered. */
export const withAbsentDependencies = (releases: Releases): Releases => {
  const absent = new Map<string, Release>()
  for (const release of releases.filter(({ isDisabled, isElsewhere }) => !isDisabled && !isElsewhere)) {
    for (const name of release.dependsOn.filter((needed) => !releases.some((other) => other.name === needed))) {
      const unrendered = `${release.name} depends on it, and its declaration is absent; supply it with another -f`
      const { cluster, declaration } = release
      const nothing = { dependsOn: [], manifests: [], assumptions: [], doubts: [], inputs: [], paths: [] }
      absent.set(name, { ...nothing, name, cluster, declaration, namespace: undefined, parent: undefined, unrendered })
    }
  }
  return [...releases, ...absent.values()]
}

/** A release in a cycle is never deployed. */
export const withoutCycles = (releases: Releases): Releases => {
  const predecessors = predecessorsOf(releases)
  return releases.map((release) =>
    predecessors.get(release.name)!.has(release)
      ? {
          ...release,
          manifests: [],
          unrendered: "it waits for itself, so it is never deployed; remove a dependsOn or a wait"
        }
      : release
  )
}

/** An object that tells a later stage in which namespaces the release, or one that depends on it, may lack objects. */
const markerOf = (release: Release, dependents: Releases): Manifests[number] => {
  const used = dependents.flatMap(({ manifests }) => manifests.flatMap(({ object }) => object.metadata.namespace ?? []))
  const namespaces = [...new Set([release.namespace ?? "*", ...used])].join()
  const metadata = {
    name: release.name.replace(/\W+/g, "-").toLowerCase(),
    annotations: { [unrenderedKey]: namespaces }
  }
  return { ...release.declaration, object: { apiVersion: "plimsoll.invalid/v1", kind: "UnrenderedRelease", metadata } }
}

const kindDefinedBy = (definition: ManifestObject): string =>
  `${textAt(definition, "spec.group")}/${textAt(definition, "spec.names.kind")}`

const skipsDryRun = "SkipDryRunOnMissingResource=true"

/**
 * Returns, for an object of the release, the release with its CRD if that can never come first. Each tool checks all
 * objects before it applies one, so the release that it declares or that depends on it is never deployed.
 */
const lateDefinitionsFor = (
  release: Release,
  all: Releases,
  predecessors: ReadonlyMap<string, ReadonlySet<Release>>,
  roots: Manifests
): ((object: ManifestObject) => Release | undefined) => {
  const later = successorsOf(release, all, predecessors)
  const others = all.filter((other) => !later.includes(other) && other.isElsewhere !== true)
  const isUnknown = others.some(({ unrendered }) => unrendered !== undefined)
  if (later.length === 0 || isUnknown || syncOptionsOf(release.declaration.object).includes(skipsDryRun))
    return () => undefined
  const kindsIn = (manifests: Manifests): ReadonlyArray<string> =>
    manifests
      .map(({ object }) => object)
      .filter(isDefinition)
      .map(kindDefinedBy)
  const early = new Set(kindsIn([...roots, ...others.flatMap(({ manifests }) => manifests)]))
  const providers = new Map(later.flatMap((other) => kindsIn(other.manifests).map((kind) => [kind, other] as const)))
  return (object) => {
    const kind = `${object.apiVersion.split("/")[0]}/${object.kind}`
    // A tool's own CRDs are there before it runs, and a hook is not checked beforehand.
    const isExempt = /(?:fluxcd\.io|^argoproj\.io)\//.test(kind) || isHook(object)
    return isExempt || early.has(kind) || wordsOf(object, syncOptionsKey).includes(skipsDryRun)
      ? undefined
      : providers.get(kind)
  }
}

/** The manifests to apply. `all` also has the releases that are not checked. */
export const orderedManifests = (roots: Manifests, releases: Releases, all = releases): Manifests => {
  const predecessors = predecessorsOf(all)
  const ofReleases = releases.flatMap((release) => {
    const dependents = releases.filter(({ name }) => predecessors.get(name)!.has(release))
    if (release.unrendered !== undefined) return release.isElsewhere === true ? [] : markerOf(release, dependents)
    const after = [...predecessors.get(release.name)!].map(({ name }) => name)
    const order = releaseAnnotation({ name: release.name, after, isAwaited: dependents.length > 0 })
    const lateDefinitionOf = lateDefinitionsFor(release, all, predecessors, roots)
    // Several releases may define the same Namespace or definition, and those come first in any case.
    return release.manifests.map((manifest) => {
      const { object } = manifest
      if (isDefinition(object)) return manifest
      if (object.kind !== "Namespace") {
        const late = lateDefinitionOf(object)
        return {
          ...manifest,
          object: withAnnotations(object, { ...order, ...(late && { [lateDefinitionKey]: late.name }) })
        }
      }
      const { annotations: _annotations, namespace: _namespace, ...metadata } = object.metadata
      return { ...manifest, object: { ...object, metadata } }
    })
  })
  return [...roots, ...ofReleases].filter(({ object }) => object.apiVersion !== helmfileVersion)
}
