/**
 * Warns of what a release needs and no release creates: the namespace of an object, or the object of a health check.
 * It may exist outside the repository, so the runs go on as if it did.
 */
import type { Warning } from "#model/events/steps.ts"
import { locate } from "#model/kinds/catalogue.ts"
import { nearestHint } from "#properties/framework/nearest-name.ts"
import { releaseOf } from "#harness/objects/marks.ts"
import { subjectOf } from "#harness/run/script/awaiting.ts"
import { valuesAt } from "#harness/manifests/application/objects.ts"
import { type Prepared, type PrepareOptions, systemNamespaces } from "#harness/manifests/application/prepare.ts"
import type { Repository } from "#harness/manifests/gitops.ts"
import { predecessorsOf, successorsOf } from "#harness/manifests/gitops/order.ts"
import { type Manifests, nameOfDeclaration, type Release, textAt } from "#harness/manifests/gitops/release.ts"

const id = "manifest.assumed-object"

const definedNamespaces = (manifests: Manifests): ReadonlyArray<string> =>
  manifests.filter(({ object }) => object.kind === "Namespace").map(({ object }) => object.metadata.name)

/** True for a release that was not rendered, and may have objects in the namespace. */
const maySupply = (release: Release, namespace: string | undefined): boolean => {
  if (release.unrendered === undefined || release.isElsewhere === true) return false
  return namespace === undefined || release.namespace === undefined || release.namespace === namespace
}

const createsNamespace = (release: Release, name: string): boolean => {
  if (release.isDisabled === true || release.isElsewhere === true) return false
  if (release.createsNamespace === true && release.namespace === name) return true
  return maySupply(release, name) || definedNamespaces(release.manifests).includes(name)
}

/** Plain manifests get no warning, because they do not claim to be all that their user applies. */
const namespaceWarnings = (
  deployed: Manifests,
  { releases, roots }: Repository,
  options: PrepareOptions
): ReadonlyArray<Warning> => {
  const existing = new Set([
    ...systemNamespaces,
    options.namespace,
    ...definedNamespaces(releases.length === 0 ? deployed : roots),
    // The tool has read its first declarations from there.
    ...releases
      .filter(({ parent }) => parent === undefined)
      .map(({ declaration }) => declaration.object.metadata.namespace)
  ])
  const users = deployed
    .filter(({ chart, object }) => chart !== undefined || releaseOf(object) !== undefined)
    .map(({ object }) => object)
  const predecessors = predecessorsOf(releases)
  const groups = Map.groupBy(users, (object) => `${releaseOf(object)?.name} ${object.metadata.namespace}`)
  return [...groups.values()].flatMap((group) => {
    const object = group[0]!
    const name = object.metadata.namespace
    if (name === undefined || existing.has(name) || options.cluster?.provides?.includes(`Namespace/${name}`)) return []
    const own = releases.find((release) => release.name === releaseOf(object)?.name)
    const later = own === undefined ? [] : successorsOf(own, releases, predecessors)
    const creators = releases.filter((release) => createsNamespace(release, name))
    if (creators.some((creator) => !later.includes(creator))) return []
    const cause = creators[0] === undefined ? "no release creates" : `comes only later, with ${creators[0].name}`
    const message =
      `it needs the Namespace "${name}", which ${cause}, so Plimsoll supplied it; ` +
      `if the platform has it, list Namespace/${name} under provides in --cluster`
    return { id, subject: subjectOf(object), field: "metadata.namespace", message }
  })
}

/** Flux gives a health check no default namespace. Source: kustomize-controller, ReferenceToObjMetadataSet. */
const healthCheckWarnings = (
  { declaration }: Release,
  { releases, roots }: Repository,
  { application }: Prepared
): ReadonlyArray<Warning> => {
  const manifests = [...roots, ...releases.flatMap((release) => [release.declaration, ...release.manifests])]
  const objects = [...manifests.map(({ object }) => object), ...application.objects]
  return valuesAt(declaration.object, "spec.healthChecks").flatMap(({ field, value }) => {
    const kind = textAt(value, "kind") ?? ""
    const name = textAt(value, "name") ?? ""
    const namespace = textAt(value, "namespace")
    const isNamespaced = locate(textAt(value, "apiVersion") ?? "apps/v1", kind)?.namespaced ?? namespace !== undefined
    const ofKind = objects.filter((object) => object.kind === kind)
    const exists = ofKind.some(
      ({ metadata }) => metadata.name === name && (!isNamespaced || metadata.namespace === namespace)
    )
    if (exists || releases.some((release) => maySupply(release, namespace))) return []
    const awaited = subjectOf({ kind, metadata: { name, namespace: namespace ?? "" } })
    const message =
      `it waits for ${awaited}, which no release creates. Plimsoll assumed that it is healthy; ` +
      "without it, no release that depends on this one is deployed" +
      nearestHint("object", awaited, ofKind.map(subjectOf))
    return { id, subject: nameOfDeclaration(declaration), field, message }
  })
}

/** `repository` also has the releases that `prepared` leaves out. */
export const withAssumedObjects = (prepared: Prepared, repository: Repository, options: PrepareOptions): Prepared => {
  const deployed = [...prepared.sources.values()]
  const names = new Set(deployed.map(({ object }) => releaseOf(object)?.name))
  const ofHealthChecks = repository.releases
    .filter(({ healthChecks = [], name }) => names.has(name) && healthChecks.length > 0)
    .flatMap((release) => healthCheckWarnings(release, repository, prepared))
  const warnings = [...prepared.warnings, ...namespaceWarnings(deployed, repository, options), ...ofHealthChecks]
  return { ...prepared, warnings }
}
