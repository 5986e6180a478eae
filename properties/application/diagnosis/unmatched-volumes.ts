/**
 * Why a claim can bind none of the volumes that were made for it by hand.
 * Source: checkVolumeSatisfyClaim in pkg/controller/volume/persistentvolume, FindMatchingVolume in component-helpers,
 * v1.36.
 */
import { selects } from "#model/objects/label-selector.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { quantity } from "#model/objects/quantity.ts"
import { classNameOf } from "#model/objects/volume-constants.ts"
import type { Diagnosis } from "#properties/framework/diagnosis.ts"
import { refOf } from "#properties/framework/object-ref.ts"

interface Mismatch {
  /** Continues "The volume". */
  readonly says: string
  /** The claim's field that the volume does not satisfy. */
  readonly field: string
}

const classOf = (object: PersistentVolume | PersistentVolumeClaim): string => classNameOf(object) ?? ""

function* mismatchesOf(volume: PersistentVolume, claim: PersistentVolumeClaim): Generator<Mismatch> {
  const { accessModes, capacity, claimRef, volumeAttributesClassName = "", volumeMode } = volume.spec
  const { metadata, spec } = claim
  if (claimRef !== undefined && (claimRef.name !== metadata.name || claimRef.namespace !== metadata.namespace)) {
    yield { says: `belongs to the claim ${claimRef.namespace}/${claimRef.name}`, field: "spec" }
  } else if (claimRef?.uid !== undefined && claimRef.uid !== metadata.uid) {
    yield { says: "is still reserved for an earlier claim with this name", field: "spec" }
  }
  const [size = "0", requested = "0"] = [capacity["storage"], spec.resources.requests["storage"]]
  if (quantity(size) < quantity(requested)) {
    yield { says: `has ${size}, and the claim requests ${requested}`, field: "spec.resources.requests.storage" }
  }
  const mode = spec.accessModes.find((one) => !accessModes.includes(one))
  if (mode !== undefined) yield { says: `lacks the access mode ${mode}`, field: "spec.accessModes" }
  if (volumeMode !== spec.volumeMode) yield { says: `has the volumeMode ${volumeMode}`, field: "spec.volumeMode" }
  if (volumeAttributesClassName !== (spec.volumeAttributesClassName ?? "")) {
    yield { says: "has another VolumeAttributesClass", field: "spec.volumeAttributesClassName" }
  }
  if (claimRef !== undefined) return
  if (classOf(volume) !== classOf(claim)) {
    yield { says: `has the class "${classOf(volume)}", and not "${classOf(claim)}"`, field: "spec.storageClassName" }
  }
  if (!spec.volumeName && spec.selector !== undefined && !selects(spec.selector, volume.metadata.labels ?? {})) {
    yield { says: "does not match the claim's selector", field: "spec.selector" }
  }
}

/** The volume that the claim names, or else those of its class and those that name the claim. */
export const volumesMeantFor = (
  claim: PersistentVolumeClaim,
  volumes: ReadonlyArray<PersistentVolume>
): ReadonlyArray<PersistentVolume> =>
  volumes.filter((volume) => {
    if (claim.spec.volumeName) return volume.metadata.name === claim.spec.volumeName
    const { name, namespace } = volume.spec.claimRef ?? {}
    return (
      classOf(volume) === classOf(claim) || (name === claim.metadata.name && namespace === claim.metadata.namespace)
    )
  })

export const suits = (volume: PersistentVolume, claim: PersistentVolumeClaim): boolean =>
  mismatchesOf(volume, claim).next().done === true

/** Names the volume that comes nearest, and prefers a free one. Undefined if there is none, or if one suits. */
export const diagnoseUnmatched = (
  claim: PersistentVolumeClaim,
  volumes: ReadonlyArray<PersistentVolume>
): Diagnosis | undefined => {
  const isTaken = (volume: PersistentVolume): number => Number(volume.status.phase !== "Available")
  const [nearest] = volumes
    .map((volume) => ({ volume, mismatches: [...mismatchesOf(volume, claim)] }))
    .toSorted((a, b) => isTaken(a.volume) - isTaken(b.volume) || a.mismatches.length - b.mismatches.length)
  const mismatch = nearest?.mismatches[0]
  if (mismatch === undefined || volumes.some((volume) => suits(volume, claim))) return undefined
  return {
    cause: { kind: "no-volume", says: `No volume suits it: ${nearest!.volume.metadata.name} ${mismatch.says}.` },
    object: refOf(claim),
    field: mismatch.field,
    remedy: { says: "Create a PersistentVolume that matches it, or create the claim again so that it matches one." }
  }
}
