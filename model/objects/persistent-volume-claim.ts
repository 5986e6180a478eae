/**
 * The type and validation of a stored PersistentVolumeClaim. Spec: model/controllers/persistent-volume.ts.
 *
 * Source: kubernetes apis/core/v1/defaults.go SetDefaults_PersistentVolumeClaim; apis/core/validation
 * ValidatePersistentVolumeClaim and related, v1.36.
 * Deviates: A claim's data sources are not validated. The error for a changed spec contains no diff.
 */
import { type Causes, each, forbidden, immutable, invalidValue, oneOf, required } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import { validateLabelSelector } from "#model/objects/label-selector.ts"
import type { NamespacedMeta, Quantities, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import { validateAccessModes, volumeModes } from "#model/objects/persistent-volume.ts"
import { quantity } from "#model/objects/quantity.ts"

export type GivenPersistentVolumeClaim = Schemas["io.k8s.api.core.v1.PersistentVolumeClaim"]
export type PersistentVolumeClaimSpec = Replace<
  With<Schemas["io.k8s.api.core.v1.PersistentVolumeClaimSpec"], "accessModes" | "volumeMode">,
  { readonly resources: { readonly requests: Quantities; readonly limits?: Quantities } }>
export type PersistentVolumeClaimStatus = Replace<
  With<Schemas["io.k8s.api.core.v1.PersistentVolumeClaimStatus"], "phase">, { readonly capacity?: Quantities }>
export interface PersistentVolumeClaim {
  readonly apiVersion: "v1"
  readonly kind: "PersistentVolumeClaim"
  readonly metadata: NamespacedMeta
  readonly spec: PersistentVolumeClaimSpec
  readonly status: PersistentVolumeClaimStatus
}

export const guaranteedPersistentVolumeClaim: ReadonlyArray<string> = ["metadata.namespace", "spec.accessModes",
  "spec.resources.requests.storage", "spec.volumeMode", "status.phase"]

export const defaultPersistentVolumeClaim = (given: PersistentVolumeClaim): PersistentVolumeClaim => ({
  ...given, spec: { ...given.spec, volumeMode: given.spec?.volumeMode ?? "Filesystem" },
  status: { ...given.status, phase: given.status?.phase ?? "Pending" }
})

const storageOf = ({ resources }: PersistentVolumeClaimSpec): string | undefined => resources?.requests?.["storage"]

export const validateClaimSpec = (spec: PersistentVolumeClaimSpec): Causes => {
  const { accessModes = [], selector, storageClassName = "", volumeMode } = spec
  const storage = storageOf(spec)
  return [
    ...(accessModes.length === 0 ? [required("spec.accessModes", "at least 1 access mode is required")] : []),
    ...(selector === undefined ? [] : validateLabelSelector(selector, "spec.selector")),
    ...validateAccessModes(accessModes, "spec.accessModes"),
    ...(storage === undefined ? [required("spec.resources[storage]")]
      : quantity(storage) > 0 ? [] : [invalidValue("spec.resources[storage]", storage, "must be greater than zero")]),
    ...(storageClassName === "" ? [] : each("spec.storageClassName", storageClassName, dnsSubdomain(storageClassName))),
    ...oneOf("spec.volumeMode", volumeMode, volumeModes)
  ]
}

export const validatePersistentVolumeClaim = ({ metadata, spec }: PersistentVolumeClaim): Causes =>
  [...validateMeta(metadata, true, dnsSubdomain, true), ...validateClaimSpec(spec)]

/** volumeName and storageClassName may be set once, and a bound claim's size may grow. */
const comparable = (claim: PersistentVolumeClaim, existing: PersistentVolumeClaim): PersistentVolumeClaimSpec => {
  const { spec } = claim
  const { spec: { resources, storageClassName, volumeName = "" } } = existing
  const { storageClassName: _class, volumeName: _name, ...rest } = spec
  return {
    ...rest,
    ...(volumeName === "" ? existing.spec.volumeName === undefined ? {} : { volumeName }
      : spec.volumeName === undefined ? {} : { volumeName: spec.volumeName }),
    ...(storageClassName === undefined || spec.storageClassName === undefined ? {}
      : { storageClassName: spec.storageClassName }),
    ...(existing.status.phase === "Bound" ? { resources } : {})
  }
}

const unchangeable = "spec is immutable after creation except resources.requests and volumeAttributesClassName for "
  + "bound claims"

export const validatePersistentVolumeClaimUpdate = (
  claim: PersistentVolumeClaim, existing: PersistentVolumeClaim
): Causes => {
  const [now, before] = [quantity(storageOf(claim.spec) ?? "0"), quantity(storageOf(existing.spec) ?? "0")]
  return [
    ...validateMetaUpdate(claim.metadata, existing.metadata), ...validatePersistentVolumeClaim(claim),
    ...(equal(comparable(claim, existing), existing.spec) ? [] : [forbidden("spec", unchangeable)]),
    ...(now < before && now <= quantity(existing.status.capacity?.["storage"] ?? "0")
      ? [forbidden("spec.resources.requests.storage", "field can not be less than status.capacity")] : []),
    ...(claim.spec.volumeMode === existing.spec.volumeMode ? []
      : [invalidValue("volumeMode", claim.spec.volumeMode, immutable)])
  ]
}

export const validatePersistentVolumeClaimStatusUpdate = (
  claim: PersistentVolumeClaim, existing: PersistentVolumeClaim
): Causes => validateMetaUpdate(claim.metadata, existing.metadata)
