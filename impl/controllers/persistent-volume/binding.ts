/**
 * persistent-volume/binding: binds a claim and a volume in four writes: the volume's claimRef, the volume's phase, the
 * claim's volumeName and the claim's phase. Completed writes are skipped, so a sync can resume after a crash. The
 * volume's resourceVersion acts as the lock.
 * Source: pv_controller.go bind, v1.36.
 */
import { Effect } from "effect"
import type { ApiError } from "#impl/client/errors.ts"
import type { Services } from "#impl/controller.ts"
import type { Sync } from "#impl/controller/sync.ts"
import { refersTo, withAnnotations, withClaimRef } from "#impl/controller/volume-matching.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { annotationOf, bindCompleted, boundByController } from "#model/objects/volume-constants.ts"
import { canonical } from "#model/objects/quantity.ts"

export const bind = (
  sync: Sync<"persistentvolumeclaims">, claim: PersistentVolumeClaim, volume: PersistentVolume, { client }: Services
): Effect.Effect<undefined, ApiError> => Effect.gen(function*() {
  const hasClaimRef = refersTo(volume, claim)
  const hasVolumeName = claim.spec.volumeName === volume.metadata.name
    && annotationOf(claim, bindCompleted) !== undefined
  const isFullyBound = hasClaimRef && hasVolumeName && volume.status.phase === "Bound" && claim.status.phase === "Bound"
  if (isFullyBound) return undefined
  sync.acts()
  const boundVolume = hasClaimRef ? volume : yield* sync.write(
    { verb: "update", resource: "persistentvolumes", uid: volume.metadata.uid },
    client.update("persistentvolumes", withClaimRef(volume, claim)))
  if (boundVolume.status.phase !== "Bound") {
    yield* sync.write({ verb: "update", resource: "persistentvolumes", subresource: "status",
      uid: boundVolume.metadata.uid },
      client.updateStatus("persistentvolumes", { ...boundVolume, status: { phase: "Bound" } }))
  }
  const annotations = claim.spec.volumeName === undefined ? [bindCompleted, boundByController] : [bindCompleted]
  const { name: volumeName } = volume.metadata
  const boundClaim = hasVolumeName ? claim : yield* sync.write(
    { verb: "update", resource: "persistentvolumeclaims", uid: claim.metadata.uid },
    client.update("persistentvolumeclaims",
      withAnnotations({ ...claim, spec: { ...claim.spec, volumeName } }, annotations)))
  if (boundClaim.status.phase !== "Bound") {
    const { accessModes } = volume.spec
    // The file system of a resized volume has yet to grow.
    const storage = canonical(annotationOf(volume, "volume.alpha.kubernetes.io/pre-resize-capacity") ?? "")
    const capacity = storage === undefined ? volume.spec.capacity : { storage }
    yield* sync.put({ ...boundClaim.status, phase: "Bound", accessModes, capacity }, boundClaim)
  }
  return undefined
})
