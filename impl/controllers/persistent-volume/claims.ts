/**
 * persistent-volume/claims: syncs a claim. It binds to an existing volume, waits for its first consumer, requests
 * provisioning or becomes Lost. Only the scheduler assigns an available volume to a WaitForFirstConsumer claim.
 * Source: pv_controller.go syncUnboundClaim, syncBoundClaim; index.go findBestMatchForClaim, v1.36.
 * Deviates: A terminating claim is neither provisioned nor given the default StorageClass; Kubernetes does both.
 * (row terminating-claim-not-provisioned)
 * Deviates: A bound claim's `status.accessModes` does not follow later changes of its volume.
 * (row access-modes-of-bound-claim)
 */
import { Effect } from "effect"
import type { ApiError } from "#impl/client/errors.ts"
import type { Seen, Services } from "#impl/controller.ts"
import type { Sync } from "#impl/controller/sync.ts"
import {
  findMatchingVolume, isClaimedBy, refersTo, volumeSatisfiesClaim, withAnnotations, withClaimRef
} from "#impl/controller/volume-matching.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { canonical } from "#model/objects/quantity.ts"
import { defaultClassAmong, type StorageClass } from "#model/objects/storage-class.ts"
import {
  annotationOf, bindCompleted, boundByController, classNameOf, provisioner, selectedNode
} from "#model/objects/volume-constants.ts"

type Claims = "persistentvolumeclaims"
type SyncInput = Seen<Claims, never, object>
type Done = Effect.Effect<undefined, ApiError>
const betaProvisioner = "volume.beta.kubernetes.io/storage-provisioner"
const noWrite: Done = Effect.succeed(undefined)

/** Annotates the claim so that the StorageClass's external provisioner creates a volume. */
const requestProvisioning = (
  sync: Sync<Claims>, claim: PersistentVolumeClaim, storageClass: StorageClass | undefined, { client }: Services
): Done => {
  if (storageClass === undefined || claim.metadata.deletionTimestamp !== undefined
    || storageClass.provisioner === "kubernetes.io/no-provisioner"
    || annotationOf(claim, provisioner) === storageClass.provisioner) return noWrite
  const { name, namespace, resourceVersion, uid } = claim.metadata
  const annotations = { [provisioner]: storageClass.provisioner, [betaProvisioner]: storageClass.provisioner }
  sync.acts()
  return Effect.as(sync.write({ verb: "patch", resource: "persistentvolumeclaims", uid },
    client.patch("persistentvolumeclaims", namespace, name, { metadata: { resourceVersion, annotations } })), undefined)
}

/** Assigns the default StorageClass to a claim that predates it and has none. Source: assignDefaultStorageClass. */
const assignClass = (sync: Sync<Claims>, { object: claim, view }: SyncInput, { client }: Services): Done => {
  const defaultClass = defaultClassAmong(view.of("storageclasses").values())
  if (defaultClass === undefined || claim.metadata.deletionTimestamp !== undefined) return noWrite
  sync.acts()
  return Effect.as(sync.write({ verb: "update", resource: "persistentvolumeclaims", uid: claim.metadata.uid },
    client.update("persistentvolumeclaims",
      { ...claim, spec: { ...claim.spec, storageClassName: defaultClass.metadata.name } })), undefined)
}

/** Sets the phase of a claim without a volume. Lost: its volume is gone or is bound to another claim. */
const setPhase = (sync: Sync<Claims>, claim: PersistentVolumeClaim, phase: "Pending" | "Lost"): Done => {
  if (claim.status.phase === phase) return noWrite
  sync.acts()
  const { accessModes: _modes, capacity: _capacity, currentVolumeAttributesClassName: _class, ...status } = claim.status
  return Effect.as(sync.put({ ...status, phase }), undefined)
}

/** Prefers volumes with fewer access modes, even to smaller ones. */
const bestMatch = (
  claim: PersistentVolumeClaim, volumes: ReadonlyArray<PersistentVolume>, isPreBoundOnly: boolean
): PersistentVolume | undefined => {
  const counts = new Set(volumes.map(({ spec }) => spec.accessModes.length))
  for (const count of [...counts].toSorted((a, b) => a - b)) {
    const volume =
      findMatchingVolume(claim, volumes.filter(({ spec }) => spec.accessModes.length === count), { isPreBoundOnly })
    if (volume !== undefined) return volume
  }
  return undefined
}

/** Only the first binding reports the volume's VolumeAttributesClass. Afterwards the driver's resizer does. */
const withClassOf = ({ spec: { volumeAttributesClassName: name } }: PersistentVolume, status: object): object => {
  const { currentVolumeAttributesClassName: _former, ...rest } = status as PersistentVolumeClaim["status"]
  return name === undefined ? rest : { ...rest, currentVolumeAttributesClassName: name }
}

/**
 * Binds a claim and a volume in four writes: the volume's claimRef, the volume's phase, the claim's volumeName and the
 * claim's phase. Completed writes are skipped, so a sync can resume after a crash. The volume's resourceVersion acts as
 * the lock.
 * Source: pv_controller.go bind, v1.36.
 */
const bind = (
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
    const status = { ...boundClaim.status, phase: "Bound", accessModes, capacity }
    yield* sync.put(boundClaim.status.phase === "Pending" ? withClassOf(volume, status) : status, boundClaim)
  }
  return undefined
})

const syncUnbound = (sync: Sync<Claims>, input: SyncInput, on: Services): Done => {
  const { object: claim, view } = input
  const volumes = view.of("persistentvolumes")
  const { volumeName = "" } = claim.spec
  if (volumeName !== "") {
    const volume = volumes.get(volumeName)
    const mayBind = volume !== undefined
      && (volume.spec.claimRef === undefined ? volumeSatisfiesClaim(volume, claim) : isClaimedBy(volume, claim))
    return mayBind ? bind(sync, claim, volume, on) : setPhase(sync, claim, "Pending")
  }
  const storageClass = view.of("storageclasses").get(classNameOf(claim) ?? "")
  const isDelayed = storageClass?.volumeBindingMode === "WaitForFirstConsumer"
  const waitsForConsumer = isDelayed && annotationOf(claim, selectedNode) === undefined
  const volume = bestMatch(claim, [...volumes.values()], isDelayed)
  if (volume !== undefined) return bind(sync, claim, volume, on)
  if (classNameOf(claim) === undefined) return assignClass(sync, input, on)
  return waitsForConsumer ? noWrite : requestProvisioning(sync, claim, storageClass, on)
}

export const syncClaim = (sync: Sync<Claims>, input: SyncInput, on: Services): Done => Effect.suspend(() => {
  const { object: claim, view } = input
  if (annotationOf(claim, bindCompleted) === undefined) return syncUnbound(sync, input, on)
  const { volumeName = "" } = claim.spec
  const cached = view.of("persistentvolumes").get(volumeName)
  if (volumeName === "") return setPhase(sync, claim, "Lost")
  // Deviates: Before a claim is marked Lost, its volume is read from the API server. Kubernetes trusts its cache, and
  // binds the claim again when the volume appears there. (row claim-briefly-lost)
  const found = cached !== undefined ? Effect.succeed(cached)
    : Effect.catchTag(on.client.get("persistentvolumes", "", volumeName), "NotFound", () => Effect.succeed(undefined))
  return Effect.flatMap(found, (volume) => volume !== undefined
    && (volume.spec.claimRef === undefined || volume.spec.claimRef.uid === claim.metadata.uid)
    ? bind(sync, claim, volume, on) : setPhase(sync, claim, "Lost"))
})
