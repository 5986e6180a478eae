/**
 * The type and validation of a stored PersistentVolumeClaim. Spec: model/controllers/persistent-volume.ts.
 *
 * Source: kubernetes apis/core/v1/defaults.go SetDefaults_PersistentVolumeClaim; apis/core/validation
 * ValidatePersistentVolumeClaim and related, v1.36.
 * Deviates: The error for a changed spec of a claim contains no diff. No property sees this, because a trace has only
 * the code and the reason of a rejection.
 */
import { type Causes, each, forbidden, immutable, invalidValue, oneOf, required } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import { ifPresent, invalidIf, optionalText, requiredFields, unchanged } from "#model/objects/field-rules.ts"
import { validateLabelSelector } from "#model/objects/label-selector.ts"
import type { NamespacedMeta, Quantities, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsLabel, dnsSubdomain } from "#model/objects/names.ts"
import { validateAccessModes, volumeModes } from "#model/objects/persistent-volume.ts"
import { quantity } from "#model/objects/quantity.ts"

export type GivenPersistentVolumeClaim = Schemas["io.k8s.api.core.v1.PersistentVolumeClaim"]
export type PersistentVolumeClaimSpec = Replace<
  With<Schemas["io.k8s.api.core.v1.PersistentVolumeClaimSpec"], "accessModes" | "volumeMode">,
  { readonly resources: { readonly requests: Quantities; readonly limits?: Quantities } }
>
export type PersistentVolumeClaimStatus = Replace<
  With<Schemas["io.k8s.api.core.v1.PersistentVolumeClaimStatus"], "phase">,
  { readonly capacity?: Quantities }
>
export interface PersistentVolumeClaim {
  readonly apiVersion: "v1"
  readonly kind: "PersistentVolumeClaim"
  readonly metadata: NamespacedMeta
  readonly spec: PersistentVolumeClaimSpec
  readonly status: PersistentVolumeClaimStatus
}

export const guaranteedPersistentVolumeClaim: ReadonlyArray<string> = [
  "metadata.namespace",
  "spec.accessModes",
  "spec.resources.requests.storage",
  "spec.volumeMode",
  "status.phase"
]

export const defaultPersistentVolumeClaim = (given: PersistentVolumeClaim): PersistentVolumeClaim => ({
  ...given,
  spec: { ...given.spec, volumeMode: given.spec?.volumeMode ?? "Filesystem" },
  status: { ...given.status, phase: given.status?.phase ?? "Pending" }
})

const storageOf = ({ resources }: PersistentVolumeClaimSpec): string | undefined => resources?.requests?.["storage"]

export const betaClassAnnotation = "volume.beta.kubernetes.io/storage-class"
type DataSource = NonNullable<PersistentVolumeClaimSpec["dataSourceRef"]>

const isClaimOrSnapshot = ({ apiGroup = "", kind }: DataSource): boolean =>
  ["/PersistentVolumeClaim", "snapshot.storage.k8s.io/VolumeSnapshot"].includes(`${apiGroup}/${kind}`)

/**
 * Fills in dataSource and dataSourceRef from each other. A reference to another namespace needs a feature gate and is
 * dropped, as is a lone dataSource of another kind. Source: kubernetes pkg/api/persistentvolumeclaim/util.go, v1.36.
 */
export const withDataSources = (
  claim: PersistentVolumeClaim,
  existing?: PersistentVolumeClaim
): PersistentVolumeClaim => {
  const { dataSource, dataSourceRef, ...spec } = claim.spec
  if (dataSource === undefined && dataSourceRef === undefined) return claim
  if (dataSourceRef !== undefined && !dataSourceRef.namespace) {
    const { namespace: _namespace, ...local } = dataSourceRef
    return { ...claim, spec: { ...spec, dataSource: dataSource ?? local, dataSourceRef } }
  }
  if (dataSource === undefined || !(isClaimOrSnapshot(dataSource) || existing?.spec.dataSource))
    return { ...claim, spec }
  return { ...claim, spec: { ...spec, dataSource, dataSourceRef: dataSource } }
}

const validateDataSource = (source: DataSource, field: string): Causes => [
  ...requiredFields(source, field, "name", "kind"),
  ...invalidIf(
    !source.apiGroup && source.kind !== "PersistentVolumeClaim",
    field,
    source.kind,
    "must be 'PersistentVolumeClaim' when referencing the default apiGroup"
  ),
  ...optionalText(`${field}.apiGroup`, source.apiGroup || undefined, dnsSubdomain),
  ...optionalText(`${field}.namespace`, source.namespace || undefined, dnsLabel)
]

const validateDataSources = ({ dataSource, dataSourceRef }: PersistentVolumeClaimSpec): Causes => {
  const reference = dataSourceRef && { ...dataSourceRef, namespace: dataSourceRef.namespace || undefined }
  return [
    ...ifPresent(dataSource, "spec.dataSource", validateDataSource),
    ...ifPresent(dataSourceRef, "spec.dataSourceRef", validateDataSource),
    ...invalidIf(
      dataSource !== undefined && reference !== undefined && !equal(dataSource, reference),
      "spec",
      "spec.dataSource",
      "must match dataSourceRef"
    )
  ]
}

export const validateClaimSpec = (spec: PersistentVolumeClaimSpec): Causes => {
  const { accessModes = [], selector, storageClassName = "", volumeMode } = spec
  const storage = storageOf(spec)
  return [
    ...(accessModes.length === 0 ? [required("spec.accessModes", "at least 1 access mode is required")] : []),
    ...(selector === undefined ? [] : validateLabelSelector(selector, "spec.selector")),
    ...validateAccessModes(accessModes, "spec.accessModes"),
    ...(storage === undefined
      ? [required("spec.resources[storage]")]
      : quantity(storage) > 0
        ? []
        : [invalidValue("spec.resources[storage]", storage, "must be greater than zero")]),
    ...(storageClassName === "" ? [] : each("spec.storageClassName", storageClassName, dnsSubdomain(storageClassName))),
    ...oneOf("spec.volumeMode", volumeMode, volumeModes),
    ...validateDataSources(spec),
    ...optionalText("spec.volumeAttributesClassName", spec.volumeAttributesClassName || undefined, dnsSubdomain)
  ]
}

export const validatePersistentVolumeClaim = ({ metadata, spec }: PersistentVolumeClaim): Causes => [
  ...validateMeta(metadata, true, dnsSubdomain, true),
  ...validateClaimSpec(spec)
]

/** volumeName and storageClassName may be set once, and a bound claim's size and attributes class may change. */
const comparable = ({ spec }: PersistentVolumeClaim, existing: PersistentVolumeClaim): object => {
  const { storageClassName, volumeAttributesClassName, volumeName } = existing.spec
  const requests = { ...spec.resources?.requests, storage: storageOf(existing.spec) }
  return {
    ...spec,
    ...(!volumeName && { volumeName }),
    ...(storageClassName === undefined && { storageClassName }),
    ...(existing.status.phase === "Bound" && { resources: { ...spec.resources, requests }, volumeAttributesClassName })
  }
}

/** The annotation may only give way to the field. */
const validateClassAnnotation = (claim: PersistentVolumeClaim, existing: PersistentVolumeClaim): Causes => {
  const after = claim.metadata.annotations?.[betaClassAnnotation] ?? ""
  const before = existing.metadata.annotations?.[betaClassAnnotation] ?? ""
  const isMoved = after === "" && existing.spec.storageClassName === undefined && claim.spec.storageClassName === before
  return isMoved ? [] : unchanged(`metadata.annotations.${betaClassAnnotation}`, after, before)
}

/** A claim cannot give up a VolumeAttributesClass once its volume has one. */
const validateAttributesClassUpdate = ({ spec }: PersistentVolumeClaim, existing: PersistentVolumeClaim): Causes => {
  const name = spec.volumeAttributesClassName
  const isRemoved = !name && name !== existing.spec.volumeAttributesClassName
  if (!isRemoved || existing.status.currentVolumeAttributesClassName === undefined) return []
  const value = name === undefined ? "nil" : "empty string"
  const detail = `update to ${value} is forbidden when status.currentVolumeAttributesClassName is not nil`
  return [forbidden("spec.volumeAttributesClassName", detail)]
}

const unchangeable =
  "spec is immutable after creation except resources.requests and volumeAttributesClassName for " + "bound claims"

export const validatePersistentVolumeClaimUpdate = (
  claim: PersistentVolumeClaim,
  existing: PersistentVolumeClaim
): Causes => {
  const [now, before] = [quantity(storageOf(claim.spec) ?? "0"), quantity(storageOf(existing.spec) ?? "0")]
  return [
    ...validateMetaUpdate(claim.metadata, existing.metadata),
    ...validatePersistentVolumeClaim(claim),
    ...validateClassAnnotation(claim, existing),
    ...(equal(comparable(claim, existing), existing.spec) ? [] : [forbidden("spec", unchangeable)]),
    ...(now < before && now <= quantity(existing.status.capacity?.["storage"] ?? "0")
      ? [forbidden("spec.resources.requests.storage", "field can not be less than status.capacity")]
      : []),
    ...(claim.spec.volumeMode === existing.spec.volumeMode
      ? []
      : [invalidValue("volumeMode", claim.spec.volumeMode, immutable)]),
    ...validateAttributesClassUpdate(claim, existing)
  ]
}

export const validatePersistentVolumeClaimStatusUpdate = (
  claim: PersistentVolumeClaim,
  existing: PersistentVolumeClaim
): Causes => validateMetaUpdate(claim.metadata, existing.metadata)
