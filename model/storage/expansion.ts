/**
 * The rules of volume expansion: a bound claim's capacity follows its request, and never exceeds its volume's.
 * Source: kubernetes.io, "Persistent Volumes", section "Expanding Persistent Volumes Claims".
 */
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { quantity } from "#model/objects/quantity.ts"

export const capacity_bytes = ({ status }: PersistentVolumeClaim): number =>
  quantity(status.capacity?.["storage"] ?? "0")

/** True while the driver has work to do for the claim. */
export const isExpanding = (claim: PersistentVolumeClaim): boolean => {
  const { spec, status } = claim
  if (status.phase !== "Bound") return false
  const isMarked = status.conditions?.some(({ type }) => type === "Resizing") === true
  return isMarked || capacity_bytes(claim) < quantity(spec.resources.requests["storage"]!)
}

export const covers = ({ spec }: PersistentVolume, claim: PersistentVolumeClaim): boolean =>
  quantity(spec.capacity["storage"] ?? "0") >= capacity_bytes(claim)
