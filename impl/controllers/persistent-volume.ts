/**
 * persistent-volume: binds PersistentVolumeClaims to PersistentVolumes. Spec: model/controllers/persistent-volume.ts.
 *
 * There are two queues, as upstream. A claim sync finds and binds a volume; a volume sync checks that its claim is
 * still bound to it.
 * Source: pkg/controller/volume/persistentvolume/pv_controller.go syncClaim, syncVolume, v1.36.
 * Deviates: The reclaim policy Recycle is not implemented. No verdict rests on this, because the table of fields lists
 * that policy as not modelled.
 */
import { controller as make, together } from "#impl/controller.ts"
import type * as kit from "#impl/controller.ts"
import type { Informers } from "#impl/informer.ts"
import { syncClaim } from "#impl/controllers/persistent-volume/claims.ts"
import { liveClaim, type Parts as Own, cachedClaim, syncVolume } from "#impl/controllers/persistent-volume/volumes.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import { resync_ms, workers } from "#model/limits/controllers/persistent-volume.ts"
import { keyOf } from "#model/kinds.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { annotationOf, bindCompleted } from "#model/objects/volume-constants.ts"

export interface Parts extends kit.Parts, Own {}

const claimOf = ({ spec: { claimRef } }: PersistentVolume): ReadonlyArray<string> =>
  claimRef === undefined ? [] : [`${claimRef.namespace}/${claimRef.name}`]
const unboundIndex = (claim: PersistentVolumeClaim): ReadonlyArray<string> =>
  annotationOf(claim, bindCompleted) === undefined ? ["waiting"] : []
const unboundClaims = (view: Informers["Service"]): ReadonlyArray<string> =>
  view.of("persistentvolumeclaims").index("waiting", unboundIndex)("waiting").map(keyOf)

const completedIndex = (claim: PersistentVolumeClaim): ReadonlyArray<string> =>
  annotationOf(claim, bindCompleted) === undefined ? [] : [claim.spec.volumeName ?? ""]
/** A claim is bound again if its volume loses the claimRef, or if a new volume takes that name. */
const formerClaims = (view: Informers["Service"], { metadata }: PersistentVolume): ReadonlyArray<string> =>
  view.of("persistentvolumeclaims").index("completed", completedIndex)(metadata.name).map(keyOf)

/**
 * Only the resync lets a claim find a new volume or class. It is skipped unless one of those has changed, because it
 * would then find nothing.
 */
const resyncClaims: kit.Rule<"persistentvolumeclaims", never, object>["discovers"] = (on, watch, enqueue) => {
  const { informers, process } = on
  const began_ms = process.monotonic_ms()
  const atNextResync = (keysOf: () => ReadonlyArray<string>): ReadonlyArray<string> => {
    process.after(resync_ms - (process.monotonic_ms() - began_ms) % resync_ms, () => keysOf().forEach(enqueue))
    return []
  }
  watch("storageclasses", () => atNextResync(() => unboundClaims(informers)))
  watch("persistentvolumes", (object, _view, change) => {
    const volume = object as PersistentVolume
    if (change === "deleted" || volume.spec.claimRef !== undefined) return []
    return atNextResync(() => [...unboundClaims(informers), ...formerClaims(informers, volume)])
  })
}

const claims = make<"persistentvolumeclaims">("persistentvolume-binder-controller", {
  queue: "claims", of: "persistentvolumeclaims", workers, parts: {},
  also: {
    persistentvolumes: (volume, _view, _change, before) => volume.spec.claimRef !== undefined
      ? [...new Set([...claimOf(volume), ...claimOf(before ?? volume)])]
      : []
  },
  discovers: resyncClaims,
  act: syncClaim
})

const volumes = make<"persistentvolumes", never, Own>("persistentvolume-binder-controller", {
  queue: "volumes", of: "persistentvolumes", workers, parts: { liveClaim, cachedClaim },
  also: {
    persistentvolumeclaims: (claim, view) =>
      view.of("persistentvolumes").index("claim", claimOf)(keyOf(claim)).map(keyOf)
  },
  act: syncVolume
})

export const controller = (replaced: Partial<Parts> = {}): Controller => together(claims(replaced), volumes(replaced))
