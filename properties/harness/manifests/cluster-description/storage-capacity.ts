/** Makes the CSIStorageCapacities of some manifests apply, although the simulated driver has replaced their driver. */
import { driver, replacedProvisioner } from "#model/objects/volume-constants.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"

type Objects = ReadonlyArray<ManifestObject>

const apiVersion = "storage.k8s.io/v1"

export const hasPublishedCapacity = ({ metadata }: ManifestObject, all: Objects): boolean =>
  all.some((other) => other.kind === "CSIStorageCapacity" && other["storageClassName"] === metadata.name)

const isTracked = ({ metadata }: ManifestObject, all: Objects): boolean =>
  all.some(
    (other) =>
      other.kind === "CSIDriver" &&
      other.metadata.name === metadata.annotations?.[replacedProvisioner] &&
      fieldOf(other, "spec.storageCapacity") === true
  )

const unlimitedCapacity = (name: string): ManifestObject => ({
  apiVersion,
  kind: "CSIStorageCapacity",
  metadata: { name, namespace: "kube-system" },
  storageClassName: name,
  nodeTopology: {},
  capacity: "1Ei"
})

/** If any class is limited, the simulated driver tracks capacity, and has no limit for the other classes. */
export const capacityObjectsFor = (all: Objects): Objects => {
  const classes = all.filter(({ kind }) => kind === "StorageClass")
  const unlimited = classes.filter((one) => !isTracked(one, all) || !hasPublishedCapacity(one, all))
  if (unlimited.length === classes.length) return []
  const csiDriver = { apiVersion, kind: "CSIDriver", metadata: { name: driver }, spec: { storageCapacity: true } }
  return [csiDriver, ...Array.from(new Set(unlimited.map(({ metadata }) => metadata.name)), unlimitedCapacity)]
}
