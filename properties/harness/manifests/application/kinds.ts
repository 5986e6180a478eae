/** Distinguishes a custom kind without a definition from a mistake in a built-in one. */
import { apiVersionOf, type Kind } from "#model/kinds.ts"
import { builtInKind, builtInResources, noMatches } from "#model/kinds/catalogue.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { nameDistance } from "#properties/framework/nearest-name.ts"
import { isAtLeast } from "#model/kinds/releases.ts"
import { type AddedKind, addedKinds } from "#model/kinds/releases/additions.ts"

const builtInGroups: ReadonlySet<string> = new Set([
  "extensions",
  ...builtInResources.map((resource) => builtInKind(resource)!.group)
])
const builtInKinds: ReadonlySet<string> = new Set(builtInResources.map((resource) => builtInKind(resource)!.kind))
const groupOf = ({ apiVersion }: ManifestObject): string => (apiVersion.includes("/") ? apiVersion.split("/")[0]! : "")

/** "Certificate, Widget (2)". */
export const kindCounts = (objects: ReadonlyArray<ManifestObject>): string =>
  [
    ...Map.groupBy(objects, (one) =>
      builtInGroups.has(groupOf(one)) || !builtInKinds.has(one.kind) ? one.kind : `${one.kind}.${groupOf(one)}`
    )
  ]
    .map(([kind, all]) => (all.length === 1 ? kind : `${kind} (${all.length})`))
    .sort()
    .join(", ")

export const builtInNamesake = ({ kind }: ManifestObject): Kind | undefined =>
  builtInResources.map(builtInKind).find((candidate) => candidate?.kind === kind)

/** A custom kind may have a built-in kind's name, but not in a group that Kubernetes reserves or nearly has. */
const hasMisspeltGroup = (object: ManifestObject): boolean => {
  const meant = builtInNamesake(object)?.group
  if (meant === undefined) return false
  const group = groupOf(object)
  const stem = (name: string): string => name.replace(/(?:\.k8s)?(?:\.io)?$/, "")
  return /(?:^|\.)(?:k8s|kubernetes)\.io$/.test(group) || stem(group) === stem(meant) || nameDistance(group, meant) <= 2
}

export const addedKindOf = ({ apiVersion, kind }: ManifestObject): AddedKind | undefined =>
  addedKinds.find((added) => added.apiVersion === apiVersion && added.kind === kind)

/** Throws BadInput for a built-in kind that only a later release has. */
export const checkKindIn = ({ file, lineOf, object }: Manifest, release: string | undefined): void => {
  const since = addedKindOf(object)?.since
  if (since === undefined || isAtLeast(release, since)) return
  const hint = `Kubernetes serves it from ${since} on, so check it with --kubernetes ${since}`
  throw new BadInput({
    message: `${file}:${lineOf("apiVersion")}: ${noMatches(object.apiVersion, object.kind)}; ${hint}`
  })
}

/** For a kind that the cluster does not serve. Throws BadInput unless a definition outside the manifests may add it. */
export const checkUnknownKind = (
  { file, lineOf, object }: Manifest,
  definitions: ReadonlyArray<ManifestObject>
): void => {
  // Whether the run's release has such a kind is checked once that release is known.
  if (addedKindOf(object) !== undefined) return
  const group = groupOf(object)
  const isKnownGroup = builtInGroups.has(group) || definitions.some((one) => fieldOf(one, "spec.group") === group)
  if (!isKnownGroup && group.includes(".") && !hasMisspeltGroup(object)) return
  const meant = builtInNamesake(object)
  const hint = meant === undefined ? "" : `; its apiVersion is "${apiVersionOf(meant)}"`
  throw new BadInput({
    message: `${file}:${lineOf("apiVersion")}: ${noMatches(object.apiVersion, object.kind)}${hint}`
  })
}
