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
import { annotated, claimed } from "#impl/controller/volume-matching.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { annotationOf, bindCompleted, boundByController } from "#model/objects/volume-constants.ts"

export const bind = (
  sync: Sync<"persistentvolumeclaims">, claim: PersistentVolumeClaim, volume: PersistentVolume, { client }: Services
): Effect.Effect<undefined, ApiError> => Effect.gen(function*() {
  const isNamed = volume.spec.claimRef?.uid === claim.metadata.uid
  const namesIt = claim.spec.volumeName === volume.metadata.name && annotationOf(claim, bindCompleted) !== undefined
  const isWhole = isNamed && namesIt && volume.status.phase === "Bound" && claim.status.phase === "Bound"
  if (isWhole) return undefined
  sync.acts()
  const named = isNamed ? volume : yield* sync.write(
    { verb: "update", resource: "persistentvolumes", uid: volume.metadata.uid },
    client.update("persistentvolumes", claimed(volume, claim)))
  if (named.status.phase !== "Bound") {
    yield* sync.write({ verb: "update", resource: "persistentvolumes", subresource: "status", uid: named.metadata.uid },
      client.updateStatus("persistentvolumes", { ...named, status: { phase: "Bound" } }))
  }
  const own = claim.spec.volumeName === undefined ? [bindCompleted, boundByController] : [bindCompleted]
  const { name: volumeName } = volume.metadata
  const naming = namesIt ? claim : yield* sync.write(
    { verb: "update", resource: "persistentvolumeclaims", uid: claim.metadata.uid },
    client.update("persistentvolumeclaims", annotated({ ...claim, spec: { ...claim.spec, volumeName } }, own)))
  if (naming.status.phase !== "Bound") {
    const { accessModes, capacity } = volume.spec
    yield* sync.put({ ...naming.status, phase: "Bound", accessModes, capacity }, naming)
  }
  return undefined
})
