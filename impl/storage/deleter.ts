/**
 * storage/deleter: deletes the volumes that this driver provisioned, once they are released.
 *
 * The PersistentVolume is first marked for deletion, on the precondition that it is unchanged, so that it cannot be
 * bound while its data is deleted. Its finalizer keeps it until the data is gone.
 * Deviates: A PersistentVolume is marked for deletion before its data is deleted. The external provisioner deletes the
 * data first and the object afterwards. (row volume-marked-before-data)
 * Deviates: The external provisioner also deletes a released volume of its driver that a user created with the reclaim
 * policy Delete (isProvisionerForVolume). (row static-volume-not-deleted)
 * Source: sig-storage-lib-external-provisioner controller.go shouldDelete, deleteVolumeOperation.
 */
import { Effect } from "effect"
import { controller as make } from "#impl/controller.ts"
import type { Preconditions } from "#impl/ports/api.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import type { Storage } from "#impl/ports/storage.ts"
import { orRetry, limiter } from "#impl/storage/provisioner.ts"
import { driverWorkers } from "#model/limits/storage.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { annotationOf, attacherFinalizer, driver, provisionedBy, provisionerFinalizer }
  from "#model/objects/volume-constants.ts"

export interface Parts {
  /** The preconditions for deleting a PersistentVolume: it is still the unclaimed version that was observed. */
  readonly guard: (volume: PersistentVolume) => Preconditions
}
const guard: Parts["guard"] = ({ metadata: { resourceVersion, uid } }) => ({ uid, resourceVersion })

const hasDeletionTimestamp = ({ metadata }: PersistentVolume): boolean => metadata.deletionTimestamp !== undefined
const hasFinalizer = ({ metadata }: PersistentVolume, finalizer: string): boolean =>
  metadata.finalizers?.includes(finalizer) === true
/** True for a released volume that this driver provisioned and whose reclaim policy is Delete. */
const shouldReclaim = (volume: PersistentVolume): boolean => volume.status.phase === "Released"
  && volume.spec.persistentVolumeReclaimPolicy === "Delete" && annotationOf(volume, provisionedBy) === driver
/** Also true for a volume that a user deleted. Its data is kept unless the reclaim policy requires deletion. */
const needsSync = (volume: PersistentVolume): boolean =>
  shouldReclaim(volume) ||
  (hasDeletionTimestamp(volume)
    && (hasFinalizer(volume, provisionerFinalizer) || hasFinalizer(volume, attacherFinalizer)))

const withoutFinalizers = (...finalizers: ReadonlyArray<string>): object =>
  ({ metadata: { "$deleteFromPrimitiveList/finalizers": finalizers } })

export const deleter = (storage: Storage["Service"], replaced: Partial<Parts>): Controller =>
  make<"persistentvolumes", never, Parts>("csi-deleter", {
    queue: "csi-deleter", of: "persistentvolumes", workers: driverWorkers, limiter, parts: { guard }, wakes: needsSync,
    also: {
      volumeattachments: ({ spec: { source } }, _view, change) =>
        change === "deleted" && source.persistentVolumeName !== undefined ? [source.persistentVolumeName] : []
    },
    act: (sync, { object: volume, parts, view }, { client }) => Effect.gen(function*() {
      const { metadata: { name, uid }, spec: { csi }, status: { phase } } = volume
      if (!needsSync(volume) || phase === "Bound") return undefined
      // The deletion of a VolumeAttachment enqueues the volume again.
      for (const { spec } of view.of("volumeattachments").values()) {
        if (spec.source.persistentVolumeName === name) return undefined
      }
      sync.acts()
      if (!hasDeletionTimestamp(volume)) {
        yield* sync.write({ verb: "delete", resource: "persistentvolumes", uid },
          client.delete("persistentvolumes", "", name, { preconditions: parts.guard(volume) }))
      }
      const deletesData = shouldReclaim(volume)
      if (deletesData && csi !== undefined) yield* orRetry(storage.remove(csi.volumeHandle))
      yield* Effect.catchTag(sync.patch("persistentvolumes", volume,
        withoutFinalizers(provisionerFinalizer, attacherFinalizer)),
        "NotFound", () => Effect.void)
      return undefined
    })
  })(replaced)
