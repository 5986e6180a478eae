/**
 * The defaults and validation of CSIDrivers, CSIStorageCapacities and VolumeAttributesClasses.
 * Source: kubernetes apis/storage/v1/defaults.go, apis/storage/validation, v1.36.
 */
import { type Causes, each, oneOf } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import {
  duplicateIf,
  eachItem,
  forbiddenIf,
  ifPresent,
  invalidIf,
  isRepeated,
  requiredIf,
  requiredText,
  unchanged
} from "#model/objects/field-rules.ts"
import { validateLabelSelector } from "#model/objects/label-selector.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { dnsSubdomain, qualifiedName } from "#model/objects/names.ts"
import { validateTokenLifetime } from "#model/objects/pod/volumes.ts"
import { quantity } from "#model/objects/quantity.ts"
import { validateParameters } from "#model/objects/storage-class.ts"

export type Driver = Schemas["io.k8s.api.storage.v1.CSIDriver"]
export type StorageCapacity = Schemas["io.k8s.api.storage.v1.CSIStorageCapacity"]
type AttributesClass = Schemas["io.k8s.api.storage.v1.VolumeAttributesClass"]

export const defaultCsiDriver = (driver: Driver): Driver => ({
  ...driver,
  spec: {
    attachRequired: true,
    podInfoOnMount: false,
    storageCapacity: false,
    fsGroupPolicy: "ReadWriteOnceWithFSType",
    volumeLifecycleModes: ["Persistent"],
    requiresRepublish: false,
    seLinuxMount: false,
    ...driver.spec
  }
})

export const validateCsiDriver = ({ spec }: Driver, existing?: Driver): Causes => {
  const { nodeAllocatableUpdatePeriodSeconds: period_s, serviceAccountTokenInSecrets, tokenRequests = [] } = spec
  const before = existing?.spec ?? spec
  return [
    ...oneOf("spec.fsGroupPolicy", spec.fsGroupPolicy, ["File", "None", "ReadWriteOnceWithFSType"]),
    ...eachItem(tokenRequests, "spec.tokenRequests", ({ audience, expirationSeconds }, at, i) => [
      ...duplicateIf(isRepeated(tokenRequests, i, "audience"), `${at}.audience`, audience),
      ...ifPresent(expirationSeconds, `${at}.expirationSeconds`, validateTokenLifetime)
    ]),
    ...(spec.volumeLifecycleModes ?? []).flatMap((mode) =>
      oneOf("spec.volumeLifecycleModes", mode, ["Persistent", "Ephemeral"])
    ),
    ...invalidIf(
      period_s !== undefined && period_s < 10,
      "spec.nodeAllocatableUpdatePeriodSeconds",
      period_s,
      "must be greater than or equal to 10 seconds"
    ),
    ...invalidIf(
      serviceAccountTokenInSecrets !== undefined && tokenRequests.length === 0,
      "spec.serviceAccountTokenInSecrets",
      serviceAccountTokenInSecrets,
      "serviceAccountTokenInSecrets is set but no tokenRequests are specified"
    ),
    ...unchanged("spec.attachedRequired", spec.attachRequired, before.attachRequired),
    ...unchanged("spec.volumeLifecycleModes", spec.volumeLifecycleModes, before.volumeLifecycleModes)
  ]
}

export const validateStorageCapacity = (given: StorageCapacity, existing: StorageCapacity = given): Causes => {
  const { capacity = 0, nodeTopology, storageClassName = "" } = given
  return [
    ...validateLabelSelector(nodeTopology, "nodeTopology"),
    ...each("storageClassName", storageClassName, dnsSubdomain(storageClassName)),
    ...invalidIf(quantity(String(capacity)) < 0, "capacity", capacity, "must be greater than or equal to 0"),
    ...unchanged("nodeTopology", nodeTopology, existing.nodeTopology),
    ...unchanged("storageClassName", given.storageClassName, existing.storageClassName)
  ]
}

export const validateAttributesClass = (given: AttributesClass, existing: AttributesClass = given): Causes => [
  ...(["driverName", "parameters"] as const).flatMap((key) =>
    forbiddenIf(!equal(given[key], existing[key]), key, `updates to ${key} are forbidden.`)
  ),
  ...requiredText("driverName", given.driverName.toLowerCase(), qualifiedName),
  ...validateParameters(given.parameters),
  ...requiredIf(given.parameters === undefined, "parameters", "must contain at least one key/value pair")
]
