/**
 * storage/provisioner: creates a volume and its PersistentVolume for a claim that requests one. The volume is named
 * after the claim's uid, so a retry gets the same volume.
 * Source: sig-storage-lib-external-provisioner controller.go provisionClaimOperation.
 * Deviates: Every provisioned volume gets the provisioner's finalizer. The external provisioner keeps it only with the
 * reclaim policy Delete (handleProtectionFinalizer). (row finalizer-of-retained-volume)
 * Deviates: A terminating claim gets no volume. The external provisioner does not check that (shouldProvision).
 * (row terminating-claim-not-provisioned)
 * Deviates: A claim whose volume is deleted before the binding gets another at once. The external provisioner notices
 * that only at its next resync. (row volume-replaced-at-once)
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import { requiresAttachment } from "#impl/client/csi-drivers.ts"
import type { ApiError } from "#impl/client/errors.ts"
import { controller as make } from "#impl/controller.ts"
import { NotYet } from "#impl/controller/sync.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import type { Storage, StorageFailed } from "#impl/ports/storage.ts"
import { affinityFor, chooseZone, zoneKeyOf } from "#impl/storage/topology.ts"
import { attributesClasses } from "#model/kinds/catalogue.ts"
import { driverRetry_ms, driverRetry_ms_max, driverWorkers } from "#model/limits/storage.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { GivenPersistentVolume, PersistentVolume } from "#model/objects/persistent-volume.ts"
import { withStandInFields } from "#model/objects/stand-in-fields.ts"
import type { StorageClass } from "#model/objects/storage-class.ts"
import { confinementOf, driverNameOf, givenProvisionerOf } from "#model/objects/storage-drivers.ts"
import {
  annotationOf, classNameOf, driver, provisionedBy, provisioner as provisionerAnnotation,
  provisionerFinalizer, selectedNode
} from "#model/objects/volume-constants.ts"

export interface Drivers {
  /** The provisioners and CSI drivers that this driver serves, with its own name. */
  readonly served: ReadonlySet<string | undefined>
  /** The CSI drivers that the kubelets can mount. */
  readonly mountable: ReadonlySet<string>
}

export const limiter = { first_ms: driverRetry_ms, max_ms: driverRetry_ms_max }
/** Turns a failed or unanswered storage call into a retry by the work queue. */
export const orRetry = <A>(call: Effect.Effect<A, StorageFailed>): Effect.Effect<A, NotYet> =>
  Effect.mapError(call, ({ reason }) => new NotYet(`the storage's answer: ${reason}`))

/** True for a volume that the driver has provisioned or can attach, and that is bound to the claim. */
export const isOwnVolume = ({ metadata, spec }: PersistentVolume, claim: PersistentVolumeClaim): boolean =>
  spec.csi !== undefined && (spec.csi.driver === driver || metadata.annotations?.[provisionedBy] === driver)
  && spec.claimRef?.uid === claim.metadata.uid

const nameFor = ({ metadata }: PersistentVolumeClaim): string => `pvc-${metadata.uid}`

const wantsVolume = (claim: PersistentVolumeClaim, { served }: Drivers): boolean =>
  claim.metadata.deletionTimestamp === undefined && served.has(annotationOf(claim, provisionerAnnotation))
  && (claim.spec.volumeName ?? "") === ""

/**
 * The selected node's zone, or else a chosen one. CSI drivers record it in the volume's node affinity; the in-tree
 * plugins that preceded them wrote a label. Fails with NotFound if the node is gone.
 */
const zoneFor = (
  claim: PersistentVolumeClaim, storageClass: StorageClass, client: Client["Service"]
): Effect.Effect<string | undefined, ApiError> => {
  const isConfined = confinementOf(storageClass) !== undefined
  const node = annotationOf(claim, selectedNode)
  if (node === undefined && isConfined) {
    return Effect.map(client.list("nodes"), ({ items }) => chooseZone(claim.metadata.name, storageClass, items))
  }
  if (node === undefined) return Effect.succeed(undefined)
  return Effect.map(client.get("nodes", "", node), ({ metadata }) =>
    isConfined ? metadata.labels?.[zoneKeyOf(storageClass)] : undefined)
}

/** Asks the scheduler for another node (rescheduleProvisioning). */
const clearSelection = (
  { metadata: { name, namespace, resourceVersion } }: PersistentVolumeClaim, client: Client["Service"]
): Effect.Effect<PersistentVolumeClaim, ApiError> => client.patch("persistentvolumeclaims", namespace, name,
  { metadata: { resourceVersion, annotations: { [selectedNode]: null } } })

/** A volume names the driver of its class, unless it would then be attached for a kubelet that cannot mount it. */
const driverFor = (
  storageClass: StorageClass, { mountable }: Drivers, client: Client["Service"]
): Effect.Effect<string, ApiError> => {
  const given = driverNameOf(givenProvisionerOf(storageClass))
  if (mountable.has(given)) return Effect.succeed(given)
  return Effect.map(requiresAttachment(client, given), (isRequired) => isRequired ? driver : given)
}

/**
 * Fails unless the claim's VolumeAttributesClass exists, and is for this driver.
 * Deviates: The driver accepts a VolumeAttributesClass of any driver, unless its StorageClass names a replaced one.
 * (row attributes-class-of-other-driver)
 */
const checkAttributesClass = (
  { spec: { volumeAttributesClassName: name } }: PersistentVolumeClaim, storageClass: StorageClass,
  client: Client["Service"]
): Effect.Effect<void, ApiError | NotYet> => {
  if (!name) return Effect.void
  const given = driverNameOf(givenProvisionerOf(storageClass))
  return Effect.flatMap(client.get(attributesClasses, "", name), (found) => {
    const { driverName } = found as unknown as Schemas["io.k8s.api.storage.v1.VolumeAttributesClass"]
    const isOwn = given === driver || driverName === given || driverName === driver
    return isOwn ? Effect.void : Effect.fail(new NotYet("a VolumeAttributesClass of its driver"))
  })
}

const volumeFor = (
  claim: PersistentVolumeClaim, storageClass: StorageClass,
  csi: { readonly driver: string; readonly volumeHandle: string }, zone: string | undefined
): GivenPersistentVolume => {
  const { metadata: { name, namespace, uid }, spec } = claim
  const volume = {
    apiVersion: "v1", kind: "PersistentVolume",
    metadata: { name: nameFor(claim), annotations: { [provisionedBy]: driver }, finalizers: [provisionerFinalizer],
      ...(zone === undefined ? {} : { labels: { [zoneKeyOf(storageClass)]: zone } }) },
    spec: {
      accessModes: spec.accessModes, capacity: { storage: spec.resources.requests["storage"]! },
      claimRef: { apiVersion: "v1", kind: "PersistentVolumeClaim", name, namespace, uid },
      csi, persistentVolumeReclaimPolicy: storageClass.reclaimPolicy,
      storageClassName: storageClass.metadata.name, volumeMode: spec.volumeMode,
      ...spec.volumeAttributesClassName ? { volumeAttributesClassName: spec.volumeAttributesClassName } : {},
      ...affinityFor(storageClass, zone)
    }
  } as const
  return csi.driver === givenProvisionerOf(storageClass) ? volume : withStandInFields(volume, "csi")
}

export const provisioner = (storage: Storage["Service"], drivers: Drivers): Controller =>
  make<"persistentvolumeclaims">("csi-provisioner", {
    queue: "csi-provisioner", of: "persistentvolumeclaims", workers: driverWorkers, limiter, parts: {},
    wakes: (claim) => wantsVolume(claim, drivers),
    also: {
      persistentvolumes: ({ spec: { claimRef } }, informers, change) => {
        const key = `${claimRef?.namespace}/${claimRef?.name}`
        const claim = change === "deleted" ? informers.of("persistentvolumeclaims").get(key) : undefined
        return claim !== undefined && wantsVolume(claim, drivers) ? [key] : []
      },
      storageclasses: () => []
    },
    act: (sync, { object: claim, view }, { client }) => Effect.gen(function*() {
      const storageClass = view.of("storageclasses").get(classNameOf(claim) ?? "")
      const hasVolume = view.of("persistentvolumes").get(nameFor(claim)) !== undefined
      if (!wantsVolume(claim, drivers) || hasVolume) return undefined
      if (storageClass === undefined) return yield* Effect.fail(new NotYet("its StorageClass"))
      const waitsForConsumer = storageClass.volumeBindingMode === "WaitForFirstConsumer"
        && annotationOf(claim, selectedNode) === undefined
      if (waitsForConsumer) return undefined
      sync.acts()
      const zone = yield* Effect.catchTag(zoneFor(claim, storageClass, client), "NotFound", () => Effect.succeed(null))
      if (zone === null) {
        yield* sync.write({ verb: "patch", resource: "persistentvolumeclaims", uid: claim.metadata.uid },
          clearSelection(claim, client))
        return undefined
      }
      yield* checkAttributesClass(claim, storageClass, client)
      const handle = yield* orRetry(storage.create(nameFor(claim), claim.spec.resources.requests["storage"]!))
      const csi = { driver: yield* driverFor(storageClass, drivers, client), volumeHandle: handle }
      yield* Effect.catchTag(sync.write({ verb: "create", resource: "persistentvolumes" },
        client.create("persistentvolumes", volumeFor(claim, storageClass, csi, zone))), "AlreadyExists", () =>
          Effect.void)
      return undefined
    })
  })()
