/** Selects the manifests that a deployment applies, and marks those that exist before it. */
import { isDeepStrictEqual } from "node:util"
import type { Warning } from "#model/events/steps.ts"
import { classNameOf } from "#model/objects/volume-constants.ts"
import { templateOf } from "#harness/manifests/application/objects.ts"
import { nameOf } from "#harness/files/bad-input.ts"
import { mayBindKey, preexistingKey, releaseOf, withAnnotations, withoutMarks } from "#harness/objects/marks.ts"
import { hookOf, isHook, waveOf } from "#harness/objects/tools.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import type { MaySupply } from "#harness/manifests/application/unrendered.ts"

type Manifests = ReadonlyArray<Manifest>

const isOfRelease = ({ chart, file }: Manifest): boolean => chart !== undefined || file === nameOf("-")

/** The files beside a Helm release hold what it expects to find, so its hooks can use those objects. */
export const withPreexisting = (manifests: Manifests): Manifests => {
  if (manifests.some(({ object }) => releaseOf(object) !== undefined)) return manifests
  if (!manifests.some((manifest) => isOfRelease(manifest) && hookOf(manifest.object)?.tool === "Helm")) return manifests
  return manifests.map((manifest) => {
    const { object } = manifest
    if (isOfRelease(manifest) || isHook(object) || templateOf(object) !== undefined) return manifest
    return { ...manifest, object: withAnnotations(object, { [preexistingKey]: "true" }) }
  })
}

/**
 * A tool may wait until a PVC is bound. That is known to need a pod only if the manifests define the PVC's class, or
 * the PVC has the default class, and no release that was not rendered may supply the class or the pod.
 */
export const withAssumedBindings = (manifests: Manifests, maySupply: MaySupply): Manifests => {
  if (!manifests.some(({ object }) => releaseOf(object) || isHook(object) || waveOf(object) !== 0)) return manifests
  const classes = manifests
    .filter(({ object }) => object.kind === "StorageClass")
    .map(({ object }) => object.metadata.name)
  return manifests.map((manifest) => {
    const { object } = manifest
    if (object.kind !== "PersistentVolumeClaim") return manifest
    const name = classNameOf(object)
    const isClassKnown = typeof name === "string" ? classes.includes(name) : !maySupply({ name: "" })
    if (isClassKnown && !maySupply(object.metadata)) return manifest
    return { ...manifest, object: withAnnotations(object, { [mayBindKey]: "true" }) }
  })
}

/** Keeps the last definition of each object. Hooks may share a name, because each replaces the one before. */
export const withoutDuplicates = (manifests: Manifests, onWarning: (warning: Warning) => void): Manifests => {
  const ordinary = manifests.filter(({ object }) => !isHook(object))
  const replaced = new Set<Manifest>()
  for (const copies of Map.groupBy(
    ordinary,
    ({ object }) => `${object.apiVersion.split("/")[0]} ${subjectOf(object)}`
  ).values()) {
    const { object } = copies.at(-1)!
    for (const copy of copies.slice(0, -1)) {
      replaced.add(copy)
      if (isDeepStrictEqual(withoutMarks(copy.object), withoutMarks(object))) continue
      const message = `it replaces a different definition at ${copy.file}:${copy.line}, which is not checked`
      onWarning({ id: "manifest.duplicate", subject: subjectOf(object), message })
    }
  }
  return manifests.filter((manifest) => !replaced.has(manifest))
}
