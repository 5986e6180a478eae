/**
 * The type and validation of a stored PersistentVolume. Spec: model/controllers/persistent-volume.ts.
 *
 * Source: kubernetes apis/core/v1/defaults.go SetDefaults_PersistentVolume; apis/core/validation
 * ValidatePersistentVolume and related, v1.36.
 * Deviates: The error for a changed source of a PersistentVolume contains no diff. No property sees this, because a
 * trace has only the code and the reason of a rejection.
 */
import { betaNodeLabels } from "#model/objects/beta-node-labels.ts"
import {
  type Causes,
  each,
  forbidden,
  immutable,
  invalidValue,
  notSupported,
  oneOf,
  required
} from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import { forbiddenIf, ifPresent, invalidIf, requiredIf, requiredText } from "#model/objects/field-rules.ts"
import type { ObjectMeta, Quantities, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import { validateNodeSelector } from "#model/objects/pod/placement.ts"
import { quantity } from "#model/objects/quantity.ts"
import { timeOf } from "#model/objects/time.ts"
import { persistentSources } from "#model/objects/volume/persistent-sources.ts"
import { validateInitiatorLength, validateSoleSource } from "#model/objects/volume/sources.ts"

export type GivenPersistentVolume = Schemas["io.k8s.api.core.v1.PersistentVolume"]
export type AccessMode = "ReadOnlyMany" | "ReadWriteMany" | "ReadWriteOnce" | "ReadWriteOncePod"
export type PersistentVolumeSpec = Replace<
  With<
    Schemas["io.k8s.api.core.v1.PersistentVolumeSpec"],
    "accessModes" | "persistentVolumeReclaimPolicy" | "volumeMode"
  >,
  { readonly capacity: Quantities }
>
export type PersistentVolumeStatus = With<Schemas["io.k8s.api.core.v1.PersistentVolumeStatus"], "phase">
export interface PersistentVolume {
  readonly apiVersion: "v1"
  readonly kind: "PersistentVolume"
  readonly metadata: ObjectMeta
  readonly spec: PersistentVolumeSpec
  readonly status: PersistentVolumeStatus
}

export const guaranteedPersistentVolume: ReadonlyArray<string> = [
  "spec.accessModes",
  "spec.capacity.storage",
  "spec.persistentVolumeReclaimPolicy",
  "spec.volumeMode",
  "status.phase"
]

export const accessModes: ReadonlyArray<AccessMode> = [
  "ReadOnlyMany",
  "ReadWriteMany",
  "ReadWriteOnce",
  "ReadWriteOncePod"
]
export const volumeModes = ["Block", "Filesystem"] as const
const reclaimPolicies = ["Delete", "Recycle", "Retain"]
/** The spec's fields that name a volume source, as opposed to those that describe the volume. */
const besidesSource = new Set([
  "accessModes",
  "capacity",
  "claimRef",
  "mountOptions",
  "nodeAffinity",
  "persistentVolumeReclaimPolicy",
  "storageClassName",
  "volumeAttributesClassName",
  "volumeMode"
])

export const defaultPersistentVolume = (given: PersistentVolume): PersistentVolume => {
  const spec = given.spec ?? {}
  return {
    ...given,
    status: { ...given.status, phase: given.status?.phase ?? "Pending" },
    spec: {
      ...spec,
      persistentVolumeReclaimPolicy: spec.persistentVolumeReclaimPolicy ?? "Retain",
      volumeMode: spec.volumeMode ?? "Filesystem",
      ...(spec.hostPath === undefined ? {} : { hostPath: { ...spec.hostPath, type: spec.hostPath.type ?? "" } })
    }
  }
}

export const newStatus = (volume: PersistentVolume, now_ms: number): PersistentVolume => ({
  ...volume,
  status: { phase: "Pending", lastPhaseTransitionTime: timeOf(now_ms) }
})

/** Defaults lastPhaseTransitionTime. Source: persistentvolumeStatusStrategy.PrepareForUpdate. */
export const withTransition = (
  next: PersistentVolume,
  existing: PersistentVolume,
  now_ms: number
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
  ...(modes.includes("ReadWriteOncePod") && accessModes.filter((mode) => modes.includes(mode)).length > 1
    ? [forbidden(field, "may not use ReadWriteOncePod with other access modes")]
    : [])
]

const validateCapacity = (capacity: Quantities): Causes => [
  ...(Object.keys(capacity).length === 0 ? [required("spec.capacity")] : []),
  ...(capacity["storage"] === undefined || Object.keys(capacity).length > 1
    ? [notSupported("spec.capacity", capacity, ["storage"])]
    : []),
  ...Object.entries(capacity)
    .filter(([, text]) => quantity(text) <= 0)
    .map(([name, text]) => invalidValue(`spec.capacity[${name}]`, text, "must be greater than zero"))
]

const sourceOf = (spec: object): object =>
  Object.fromEntries(Object.entries(spec).filter(([field]) => !besidesSource.has(field)))

const validateSource = (spec: PersistentVolumeSpec): Causes => {
  const { csi, hostPath, local, nodeAffinity, volumeAttributesClassName: attributesClass } = spec
  return [
    ...requiredIf(
      nodeAffinity !== undefined && !nodeAffinity.required,
      "spec.nodeAffinity.required",
      "must specify required node constraints"
    ),
    ...ifPresent(nodeAffinity?.required, "spec.nodeAffinity.required", validateNodeSelector),
    ...validateSoleSource<NonNullable<GivenPersistentVolume["spec"]>>(spec, persistentSources, "spec"),
    ...requiredIf(local !== undefined && !nodeAffinity, "spec.nodeAffinity", "Local volume requires node affinity"),
    ...ifPresent(attributesClass, "spec.volumeAttributesClassName", (name, at) => [
      ...requiredText(at, name, dnsSubdomain, "an empty string is disallowed"),
      ...requiredIf(csi === undefined, "spec.csi", "has to be specified when using volumeAttributesClassName")
    ]),
    ...(hostPath?.path === "/" && spec.persistentVolumeReclaimPolicy === "Recycle"
      ? [forbidden("spec.persistentVolumeReclaimPolicy", "may not be 'recycle' for a hostPath mount of '/'")]
      : [])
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

export const validatePersistentVolume = ({ metadata, spec }: PersistentVolume): Causes => [
  ...validateMeta(metadata, false, dnsSubdomain, true),
  ...validateSpec(spec),
  ...validateInitiatorLength(spec, metadata.name, "spec.iscsi.targetportal")
]

/** The secret for expansion may be added. */
const keepsSource = (spec: PersistentVolumeSpec, existing: PersistentVolumeSpec): boolean => {
  const csi = existing.csi && { controllerExpandSecretRef: spec.csi?.controllerExpandSecretRef, ...existing.csi }
  return equal(sourceOf(spec), sourceOf({ ...existing, csi }))
}

/** A beta label may be replaced by its successor. */
const keepsAffinity = (spec: PersistentVolumeSpec, existing: PersistentVolumeSpec): boolean => {
  const termsOf = ({ nodeAffinity }: PersistentVolumeSpec): unknown =>
    nodeAffinity?.required?.nodeSelectorTerms.map((term) => ({
      ...term,
      matchExpressions: term.matchExpressions?.map(({ key, ...rest }) => ({
        ...rest,
        key: betaNodeLabels.get(key)?.successor ?? key
      }))
    }))
  return existing.nodeAffinity === undefined || equal(termsOf(spec), termsOf(existing))
}

/** Validates the volume again, as Kubernetes does. Its source and volumeMode are immutable. */
export const validatePersistentVolumeUpdate = (volume: PersistentVolume, existing: PersistentVolume): Causes => {
  const causes = validatePersistentVolume(volume)
  return [
    ...causes,
    ...causes,
    ...(keepsSource(volume.spec, existing.spec)
      ? []
      : [forbidden("spec.persistentvolumesource", "spec.persistentvolumesource is immutable after creation")]),
    ...(volume.spec.volumeMode === existing.spec.volumeMode
      ? []
      : [invalidValue("volumeMode", volume.spec.volumeMode, immutable)]),
    ...invalidIf(
      !keepsAffinity(volume.spec, existing.spec),
      "nodeAffinity",
      volume.spec.nodeAffinity,
      "field is immutable, except for updating from beta label to GA"
    ),
    ...forbiddenIf(
      existing.spec.volumeAttributesClassName !== undefined && !volume.spec.volumeAttributesClassName,
      "spec.volumeAttributesClassName",
      "update from non-nil value to nil is forbidden"
    )
  ]
}

export const validatePersistentVolumeStatusUpdate = (volume: PersistentVolume, existing: PersistentVolume): Causes =>
  validateMetaUpdate(volume.metadata, existing.metadata)
