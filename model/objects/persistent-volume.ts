/**
 * The type and validation of a stored PersistentVolume. Spec: model/controllers/persistent-volume.ts.
 *
 * Source: kubernetes apis/core/v1/defaults.go SetDefaults_PersistentVolume; apis/core/validation
 * ValidatePersistentVolume and related, v1.36.
 * Deviates: Of a PersistentVolume's sources only `hostPath` and `csi` are validated. The error for a changed source
 * contains no diff.
 */
import {
  type Causes, each, forbidden, immutable, invalidValue, notSupported, oneOf, required
} from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import type { ObjectMeta, Quantities, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import { quantity } from "#model/objects/quantity.ts"
import { timeOf } from "#model/objects/time.ts"

export type GivenPersistentVolume = Schemas["io.k8s.api.core.v1.PersistentVolume"]
export type AccessMode = "ReadOnlyMany" | "ReadWriteMany" | "ReadWriteOnce" | "ReadWriteOncePod"
export type PersistentVolumeSpec = Replace<
  With<Schemas["io.k8s.api.core.v1.PersistentVolumeSpec"], "accessModes" | "persistentVolumeReclaimPolicy" |
    "volumeMode">, { readonly capacity: Quantities }>
export type PersistentVolumeStatus = With<Schemas["io.k8s.api.core.v1.PersistentVolumeStatus"], "phase">
export interface PersistentVolume {
  readonly apiVersion: "v1"
  readonly kind: "PersistentVolume"
  readonly metadata: ObjectMeta
  readonly spec: PersistentVolumeSpec
  readonly status: PersistentVolumeStatus
}

export const guaranteedPersistentVolume: ReadonlyArray<string> = ["spec.accessModes", "spec.capacity.storage",
  "spec.persistentVolumeReclaimPolicy", "spec.volumeMode", "status.phase"]

export const accessModes: ReadonlyArray<AccessMode> = ["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce",
  "ReadWriteOncePod"]
export const volumeModes = ["Block", "Filesystem"] as const
const reclaimPolicies = ["Delete", "Recycle", "Retain"]
/** The spec's fields that name a volume source, as opposed to those that describe the volume. */
const besidesSource = new Set(["accessModes", "capacity", "claimRef", "mountOptions", "nodeAffinity",
  "persistentVolumeReclaimPolicy", "storageClassName", "volumeAttributesClassName", "volumeMode"])

export const defaultPersistentVolume = (given: PersistentVolume): PersistentVolume => {
  const spec = given.spec ?? {}
  return {
    ...given, status: { ...given.status, phase: given.status?.phase ?? "Pending" },
    spec: { ...spec, persistentVolumeReclaimPolicy: spec.persistentVolumeReclaimPolicy ?? "Retain",
      volumeMode: spec.volumeMode ?? "Filesystem",
      ...(spec.hostPath === undefined ? {} : { hostPath: { ...spec.hostPath, type: spec.hostPath.type ?? "" } }) }
  }
}

export const newStatus = (volume: PersistentVolume, now_ms: number): PersistentVolume =>
  ({ ...volume, status: { phase: "Pending", lastPhaseTransitionTime: timeOf(now_ms) } })

/** Defaults lastPhaseTransitionTime. Source: persistentvolumeStatusStrategy.PrepareForUpdate. */
export const withTransition = (
  next: PersistentVolume, existing: PersistentVolume, now_ms: number
): PersistentVolume => {
  const { lastPhaseTransitionTime: before, phase } = existing.status
  const { lastPhaseTransitionTime: said } = next.status
  const isSame = next.status.phase === phase
  if (said !== undefined && (isSame || said !== before)) return next
  const at = isSame ? before : timeOf(now_ms)
  return at === undefined ? next : { ...next, status: { ...next.status, lastPhaseTransitionTime: at } }
}

export const validateAccessModes = (modes: ReadonlyArray<string>, field: string): Causes => [
  ...modes.flatMap((mode) => oneOf(field, mode, accessModes)),
  ...(modes.includes("ReadWriteOncePod") && new Set(modes).size > 1
    ? [forbidden(field, "may not use ReadWriteOncePod with other access modes")] : [])
]

const validateCapacity = (capacity: Quantities): Causes => [
  ...(Object.keys(capacity).length === 0 ? [required("spec.capacity")] : []),
  ...(capacity["storage"] === undefined || Object.keys(capacity).length > 1
    ? [notSupported("spec.capacity", capacity, ["storage"])] : []),
  ...Object.entries(capacity).filter(([, text]) => quantity(text) <= 0)
    .map(([name, text]) => invalidValue(`spec.capacity[${name}]`, text, "must be greater than zero"))
]

const sourceOf = (spec: PersistentVolumeSpec): object =>
  Object.fromEntries(Object.entries(spec).filter(([field]) => !besidesSource.has(field)))

const validateSource = (spec: PersistentVolumeSpec): Causes => {
  const [first, ...others] = Object.keys(sourceOf(spec))
  const { csi, hostPath } = spec
  return [
    ...others.map((field) => forbidden(`spec.${field}`, "may not specify more than 1 volume type")),
    ...(hostPath?.path === "" ? [required("spec.hostPath.path")] : []),
    ...(csi?.driver === "" ? [required("spec.csi.driver")] : []),
    ...(csi?.volumeHandle === "" ? [required("spec.csi.volumeHandle")] : []),
    ...(first === undefined ? [required("spec", "must specify a volume type")] : []),
    ...(hostPath?.path === "/" && spec.persistentVolumeReclaimPolicy === "Recycle"
      ? [forbidden("spec.persistentVolumeReclaimPolicy", "may not be 'recycle' for a hostPath mount of '/'")] : [])
  ]
}

const validateSpec = (spec: PersistentVolumeSpec): Causes => {
  const { accessModes: modes = [], storageClassName = "" } = spec
  return [
    ...(modes.length === 0 ? [required("spec.accessModes")] : []),
    ...validateAccessModes(modes, "spec.accessModes"),
    ...validateCapacity(spec.capacity ?? {}),
    ...oneOf("spec.persistentVolumeReclaimPolicy", spec.persistentVolumeReclaimPolicy, reclaimPolicies),
    ...validateSource(spec),
    ...(storageClassName === "" ? [] : each("spec.storageClassName", storageClassName, dnsSubdomain(storageClassName))),
    ...oneOf("spec.volumeMode", spec.volumeMode, volumeModes)
  ]
}

export const validatePersistentVolume = ({ metadata, spec }: PersistentVolume): Causes =>
  [...validateMeta(metadata, false, dnsSubdomain, true), ...validateSpec(spec)]

/** Validates the volume again, as Kubernetes does. Its source and volumeMode are immutable. */
export const validatePersistentVolumeUpdate = (volume: PersistentVolume, existing: PersistentVolume): Causes => {
  const causes = validatePersistentVolume(volume)
  return [
    ...causes, ...causes,
    ...(equal(sourceOf(volume.spec), sourceOf(existing.spec)) ? [] : [forbidden("spec.persistentvolumesource",
      "spec.persistentvolumesource is immutable after creation")]),
    ...(volume.spec.volumeMode === existing.spec.volumeMode ? []
      : [invalidValue("volumeMode", volume.spec.volumeMode, immutable)])
  ]
}

export const validatePersistentVolumeStatusUpdate = (volume: PersistentVolume, existing: PersistentVolume): Causes =>
  validateMetaUpdate(volume.metadata, existing.metadata)
