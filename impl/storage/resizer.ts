/**
 * storage/resizer: expands the volume of a claim whose request has grown. It marks the claim as Resizing, expands the
 * volume, and then raises the capacity of the PersistentVolume and of the claim. Spec: model/storage/expansion.ts.
 *
 * Source: PersistentVolumeClaimStatus in the API reference, v1.36.
 * Deviates: The CSI driver needs no expansion on the node, so a claim never has the condition FileSystemResizePending.
 * (row no-expansion-on-node)
 */
import { Effect } from "effect"
import { controller as make, type Parts } from "#impl/controller.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import type { Storage } from "#impl/ports/storage.ts"
import { isOwnVolume, limiter, orRetry } from "#impl/storage/provisioner.ts"
import { driverWorkers } from "#model/limits/storage.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { PersistentVolumeClaim, PersistentVolumeClaimStatus } from "#model/objects/persistent-volume-claim.ts"
import { quantity } from "#model/objects/quantity.ts"
import { timeOf } from "#model/objects/time.ts"

const resizing = "Resizing"

const requestOf = ({ spec }: PersistentVolumeClaim): string => spec.resources.requests["storage"]!

const needsExpansion = (claim: PersistentVolumeClaim): boolean => {
  const capacity = claim.status.capacity?.["storage"]
  return claim.status.phase === "Bound" && capacity !== undefined && quantity(requestOf(claim)) > quantity(capacity)
}

const begun = (claim: PersistentVolumeClaim, wall_ms: number): PersistentVolumeClaimStatus => ({
  ...claim.status,
  allocatedResources: { storage: requestOf(claim) },
  allocatedResourceStatuses: { storage: "ControllerResizeInProgress" },
  conditions: [
    ...(claim.status.conditions ?? []),
    { type: resizing, status: "True", lastTransitionTime: timeOf(wall_ms) }
  ]
})

const finished = (claim: PersistentVolumeClaim, storage: string): PersistentVolumeClaimStatus => {
  const { allocatedResourceStatuses: _, conditions = [], ...status } = claim.status
  const others = conditions.filter(({ type }) => type !== resizing)
  return { ...status, allocatedResources: { storage }, capacity: { storage }, conditions: others }
}

export const resizer = (storage: Storage["Service"], replaced?: Partial<Parts>): Controller =>
  make<"persistentvolumeclaims">("csi-resizer", {
    queue: "csi-resizer",
    of: "persistentvolumeclaims",
    workers: driverWorkers,
    limiter,
    parts: {},
    wakes: needsExpansion,
    act: (sync, { object, wall_ms }, { client }) =>
      Effect.gen(function* () {
        if (!needsExpansion(object)) return undefined
        const volume = yield* client.get("persistentvolumes", "", object.spec.volumeName!)
        if (!isOwnVolume(volume, object)) return undefined
        const { metadata, spec } = volume
        sync.acts()
        const claim = hasCondition(object.status, resizing) ? object : yield* sync.put(begun(object, wall_ms))
        let size = spec.capacity["storage"]!
        if (quantity(size) < quantity(requestOf(claim))) {
          size = requestOf(claim)
          yield* orRetry(storage.expand(spec.csi!.volumeHandle))
          const expanded = { ...volume, spec: { ...spec, capacity: { storage: size } } }
          const writing = { verb: "update", resource: "persistentvolumes", uid: metadata.uid } as const
          yield* sync.write(writing, client.update("persistentvolumes", expanded))
        }
        yield* sync.put(finished(claim, size), claim)
        return undefined
      })
  })(replaced)
