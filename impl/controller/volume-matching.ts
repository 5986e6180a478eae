/**
 * controller/volume-matching: picks an existing PersistentVolume for a claim. The PersistentVolume controller calls it
 * for Immediate claims, and the scheduler, once per node, for WaitForFirstConsumer claims.
 * Source: component-helpers/storage/volume/pv_helpers.go FindMatchingVolume, GetBindVolumeToClaim, v1.36.
 */
import { selects } from "#model/objects/label-selector.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { quantity } from "#model/objects/quantity.ts"
import { boundByController, classNameOf } from "#model/objects/volume-constants.ts"

/** Whether the volume is bound or pre-bound to the claim. The claimRef of a pre-bound volume may have no UID. */
export const isClaimedBy = ({ spec: { claimRef } }: PersistentVolume, { metadata }: PersistentVolumeClaim): boolean =>
  claimRef !== undefined && claimRef.name === metadata.name && claimRef.namespace === metadata.namespace
    && ((claimRef.uid ?? "") === "" || claimRef.uid === metadata.uid)

export const withAnnotations = <O extends PersistentVolume | PersistentVolumeClaim>(
  object: O, names: ReadonlyArray<string>
): O => ({ ...object, metadata: { ...object.metadata,
  annotations: { ...object.metadata.annotations, ...Object.fromEntries(names.map((name) => [name, "yes"])) } } })

/** Whether the volume's claimRef has the claim's namespace, name and UID. */
export const refersTo = (volume: PersistentVolume, claim: PersistentVolumeClaim): boolean =>
  isClaimedBy(volume, claim) && volume.spec.claimRef?.uid === claim.metadata.uid

/** Returns the volume with its claimRef set to the claim. */
export const withClaimRef = (volume: PersistentVolume, claim: PersistentVolumeClaim): PersistentVolume => {
  const { name, namespace, resourceVersion, uid } = claim.metadata
  if (refersTo(volume, claim)) return volume
  const boundVolume = { ...volume, spec: { ...volume.spec,
    claimRef: { apiVersion: "v1", kind: "PersistentVolumeClaim", name, namespace, uid, resourceVersion } } }
  return isClaimedBy(volume, claim) ? boundVolume : withAnnotations(boundVolume, [boundByController])
}

const storageOf = (amounts: Readonly<Record<string, string>>): number => quantity(amounts["storage"] ?? "0")
export const requestedBytes = ({ spec }: PersistentVolumeClaim): number => storageOf(spec.resources.requests)

const isFree = ({ spec, status }: PersistentVolume): boolean =>
  spec.claimRef === undefined && status.phase === "Available"
/**
 * Whether the volume is not terminating and has the claim's size, volume mode, attributes class and access modes. These
 * checks apply to pre-bound volumes too (index.go findByClaim).
 */
const meetsRequirements = ({ metadata, spec }: PersistentVolume, claim: PersistentVolumeClaim): boolean =>
  metadata.deletionTimestamp === undefined && storageOf(spec.capacity) >= requestedBytes(claim)
    && spec.volumeMode === claim.spec.volumeMode
    && (spec.volumeAttributesClassName ?? "") === (claim.spec.volumeAttributesClassName ?? "")
    && claim.spec.accessModes.every((mode) => spec.accessModes.includes(mode))
const hasSameClass = (volume: PersistentVolume, claim: PersistentVolumeClaim): boolean =>
  (classNameOf(volume) ?? "") === (classNameOf(claim) ?? "")
/** Whether the volume matches the claim's storage class and selector. */
const matchesClassAndSelector = (claim: PersistentVolumeClaim, volume: PersistentVolume): boolean =>
  hasSameClass(volume, claim)
  && (claim.spec.selector === undefined || selects(claim.spec.selector, volume.metadata.labels ?? {}))

/** Whether a claim may bind the unclaimed volume that it names. Source: checkVolumeSatisfyClaim, pv_controller.go. */
export const volumeSatisfiesClaim = (volume: PersistentVolume, claim: PersistentVolumeClaim): boolean =>
  meetsRequirements(volume, claim) && hasSameClass(volume, claim)

/**
 * Returns a volume that is pre-bound to the claim, or else the smallest available match. `isReachable` restricts the
 * search to one node: if the pre-bound volume is not reachable from that node, there is no match. With
 * `isPreBoundOnly`, available volumes are not considered.
 */
export const findMatchingVolume = (
  claim: PersistentVolumeClaim, volumes: Iterable<PersistentVolume>,
  { isPreBoundOnly = false, isReachable = () => true }: {
    readonly isPreBoundOnly?: boolean
    readonly isReachable?: (volume: PersistentVolume) => boolean
  }
): PersistentVolume | undefined => {
  let smallest: PersistentVolume | undefined
  for (const volume of volumes) {
    const { spec } = volume
    const isPreBound = isClaimedBy(volume, claim)
    if (!meetsRequirements(volume, claim)) continue
    if (isPreBound) return isReachable(volume) ? volume : undefined
    if (isPreBoundOnly || !isFree(volume) || !matchesClassAndSelector(claim, volume) || !isReachable(volume)) continue
    if (smallest === undefined || storageOf(spec.capacity) < storageOf(smallest.spec.capacity)) smallest = volume
  }
  return smallest
}
