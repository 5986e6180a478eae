/**
 * Which volumes the binder may bind a claim to.
 * Source: pkg/controller/volume/persistentvolume/pv_controller.go checkVolumeSatisfyClaim, index.go findByClaim;
 * component-helpers/storage/volume/pv_helpers.go FindMatchingVolume, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isSelected } from "#model/controller.ts"
import type { PersistentVolumeClaim as Claim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume as Volume } from "#model/objects/persistent-volume.ts"
import { quantity } from "#model/objects/quantity.ts"
import { annotationOf, bindCompleted, classNameOf } from "#model/objects/volume-constants.ts"

type Volumes = ReadonlyArray<Volume>

export const classOf: (object: Claim | Volume) => string | undefined = classNameOf

export const isCompleted = (claim: Claim): boolean => annotationOf(claim, bindCompleted) !== undefined

const sizeOf = ({ spec }: Volume): number => quantity(spec.capacity["storage"] ?? "0")

const suits = (volume: Volume, { spec }: Claim): boolean =>
  !hasDeletionTimestamp(volume) &&
  sizeOf(volume) >= quantity(spec.resources.requests["storage"] ?? "0") &&
  volume.spec.volumeMode === spec.volumeMode &&
  (volume.spec.volumeAttributesClassName ?? "") === (spec.volumeAttributesClassName ?? "") &&
  spec.accessModes.every((mode) => volume.spec.accessModes.includes(mode))

const isOfClass = (volume: Volume, claim: Claim): boolean => (classOf(volume) ?? "") === (classOf(claim) ?? "")

export const isReservedFor = ({ spec: { claimRef } }: Volume, { metadata }: Claim): boolean =>
  claimRef?.name === metadata.name &&
  claimRef.namespace === metadata.namespace &&
  (claimRef.uid || metadata.uid) === metadata.uid

const isOffered = (volume: Volume, claim: Claim): boolean => {
  const { matchExpressions = [], matchLabels = {} } = claim.spec.selector ?? {}
  const selectsAll = matchExpressions.length + Object.keys(matchLabels).length === 0
  const isFree = volume.spec.claimRef === undefined && volume.status.phase === "Available"
  return isFree && isOfClass(volume, claim) && (selectsAll || isSelected(claim.spec.selector!, volume))
}

const bestMatches = (claim: Claim, volumes: Volumes, isDelayed: boolean): Volumes => {
  const matches = volumes.filter(
    (volume) => (isReservedFor(volume, claim) || (!isDelayed && isOffered(volume, claim))) && suits(volume, claim)
  )
  const modesOf = ({ spec }: Volume): ReadonlyArray<string> => [...new Set(spec.accessModes)].toSorted()
  const isBetter = (a: Volume, b: Volume): boolean => {
    if (modesOf(a).join() !== modesOf(b).join()) return modesOf(a).length < modesOf(b).length
    return !isReservedFor(b, claim) && (isReservedFor(a, claim) || sizeOf(a) < sizeOf(b))
  }
  return matches.filter((volume) => !matches.some((other) => isBetter(other, volume)))
}

export const candidatesOf = (claim: Claim, volumes: Volumes, isDelayed: boolean): Volumes => {
  const { volumeName = "" } = claim.spec
  if (volumeName === "" && !isCompleted(claim)) return bestMatches(claim, volumes, isDelayed)
  return volumes.filter((volume) => {
    const { claimRef } = volume.spec
    if (volume.metadata.name !== volumeName) return false
    if (isCompleted(claim)) return claimRef === undefined || claimRef.uid === claim.metadata.uid
    return claimRef === undefined ? suits(volume, claim) && isOfClass(volume, claim) : isReservedFor(volume, claim)
  })
}
