/**
 * persistent-volume/volumes: syncs a volume's phase: Available, Bound, or Released once its claim is gone. Depending on
 * the reclaim policy, a Released volume is deleted by its driver or retained for an administrator.
 * Source: pv_controller.go syncVolume, reclaimVolume, unbindVolume, v1.36.
 * Deviates: The volume controller has no in-tree volume plugins. A released volume that no driver deletes stays
 * Released; Kubernetes deletes it or marks it Failed. (row static-volume-not-deleted)
 */
import { Effect } from "effect"
import type { ApiError } from "#impl/client/errors.ts"
import type { Seen, Services } from "#impl/controller.ts"
import type { Sync } from "#impl/controller/sync.ts"
import type { Informers } from "#impl/informer.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { annotationOf, boundByController, provisionedBy } from "#model/objects/volume-constants.ts"

export interface Parts {
  /** Reads the claim from the informer cache. */
  readonly cachedClaim: (view: Informers["Service"], key: string) => PersistentVolumeClaim | undefined
  /** Reads the claim from the API server after a cache miss, since the claim may be newer than the cache. */
  readonly liveClaim: (
    on: Services, claimRef: { readonly namespace?: string; readonly name?: string }
  ) => Effect.Effect<PersistentVolumeClaim | undefined, ApiError>
}
export const cachedClaim: Parts["cachedClaim"] = (view, key) => view.of("persistentvolumeclaims").get(key)
export const liveClaim: Parts["liveClaim"] = ({ client }, { name = "", namespace = "" }) =>
  Effect.catchTag(client.get("persistentvolumeclaims", namespace, name), "NotFound", () => Effect.succeed(undefined))

type Phase = PersistentVolume["status"]["phase"]
type Done = Effect.Effect<undefined, ApiError>

/** Clears the binding. A claimRef that a user set is kept, without its UID. */
const unbind = (sync: Sync<"persistentvolumes">, volume: PersistentVolume, { client }: Services): Done => {
  const { claimRef, ...spec } = volume.spec
  const { [boundByController]: wasBoundByController, ...annotations } = volume.metadata.annotations ?? {}
  const { uid: _uid, ...refWithoutUid } = claimRef ?? {}
  sync.acts()
  return Effect.as(sync.write({ verb: "update", resource: "persistentvolumes", uid: volume.metadata.uid },
    client.update("persistentvolumes", {
      ...volume, metadata: { ...volume.metadata, annotations },
      spec: wasBoundByController === undefined ? { ...spec, claimRef: refWithoutUid } : spec
    })), undefined)
}

export const syncVolume = (
  sync: Sync<"persistentvolumes">, { object: volume, parts, view }: Seen<"persistentvolumes", never, Parts>,
  on: Services
): Done => Effect.gen(function*() {
  const setPhase = (phase: Phase): Done => {
    const isSettled = volume.status.phase === phase || (phase === "Released" && volume.status.phase === "Failed")
    if (isSettled) return Effect.succeed(undefined)
    sync.acts()
    return Effect.as(sync.put({ phase }), undefined)
  }
  const { claimRef } = volume.spec
  if ((claimRef?.uid ?? "") === "") return yield* setPhase("Available")
  const { name, namespace, uid } = claimRef!
  const cached = parts.cachedClaim(view, `${namespace}/${name}`)
  const claim = cached?.metadata.uid === uid ? cached : yield* parts.liveClaim(on, claimRef!)
  if (claim === undefined || claim.metadata.uid !== uid) return yield* setPhase("Released")
  const { volumeName = "" } = claim.spec
  // The claim's sync completes the binding.
  if (volumeName === "") return undefined
  if (volumeName === volume.metadata.name) return yield* setPhase("Bound")
  const isDisposable = annotationOf(volume, provisionedBy) !== undefined
    && volume.spec.persistentVolumeReclaimPolicy === "Delete"
  return yield* isDisposable ? setPhase("Released") : unbind(sync, volume, on)
})
