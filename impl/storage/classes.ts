/**
 * storage/classes: the StorageClasses that the driver's manifests would install. They are created when the kube-system
 * namespace is observed, and the next leader re-creates any that were deleted.
 */
import { Effect } from "effect"
import { controller as make } from "#impl/controller.ts"
import { driverWorkers } from "#model/limits/storage.ts"
import { defaultClassAnnotation, type GivenStorageClass } from "#model/objects/storage-class.ts"
import { byLabel, driver, inOneZone } from "#model/objects/volume-constants.ts"

const classOf = (name: string, fields: Partial<GivenStorageClass>, isDefault = false): GivenStorageClass => ({
  apiVersion: "storage.k8s.io/v1", kind: "StorageClass", provisioner: driver, ...fields,
  metadata: { name, ...(isDefault ? { annotations: { [defaultClassAnnotation]: "true" } } : {}) }
})
const storageClasses: ReadonlyArray<GivenStorageClass> = [
  classOf("standard", { volumeBindingMode: "WaitForFirstConsumer", allowVolumeExpansion: true }, true),
  classOf("immediate", { volumeBindingMode: "Immediate" }),
  classOf("zonal", { volumeBindingMode: "WaitForFirstConsumer", parameters: { [inOneZone]: "true" } }),
  classOf("zonal-kept", { volumeBindingMode: "WaitForFirstConsumer", reclaimPolicy: "Retain",
    parameters: { [inOneZone]: "true" } }),
  classOf("labelled", { volumeBindingMode: "WaitForFirstConsumer", parameters: { [inOneZone]: byLabel } }),
  classOf("kept", { volumeBindingMode: "Immediate", reclaimPolicy: "Retain" })
]
const triggerNamespace = "kube-system"

export const classes = make<"namespaces">("csi-driver", {
  queue: "csi-classes", of: "namespaces", workers: driverWorkers, parts: {},
  wakes: ({ metadata }) => metadata.name === triggerNamespace, also: { storageclasses: () => [] },
  act: (sync, { view }) => Effect.gen(function*() {
    for (const one of storageClasses) {
      if (view.of("storageclasses").get(one.metadata!.name!) !== undefined) continue
      sync.acts()
      yield* Effect.catchTag(sync.make("storageclasses", one), "AlreadyExists", () => Effect.void)
    }
    return undefined
  })
})()
