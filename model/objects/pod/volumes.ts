/** Validates a pod's volumes. Source: ValidateVolumes and its callees in apis/core/validation, v1.36. */
import { type Cause, type Causes, forbidden, oneOf, required } from "#model/objects/causes.ts"
import {
  duplicateIf,
  eachItem,
  forbiddenIf,
  ifPresent,
  invalidIf,
  optionalText,
  requiredFields,
  requiredIf,
  requiredText
} from "#model/objects/field-rules.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { validateAnnotations, validateLabels } from "#model/objects/metadata-rules.ts"
import { dnsLabel, dnsSubdomain } from "#model/objects/names.ts"
import { type PersistentVolumeClaimSpec, validateClaimSpec } from "#model/objects/persistent-volume-claim.ts"
import { validateFieldSelector, validateResourceSelector, volumeFields } from "#model/objects/pod/downward-api.ts"
import { quantity } from "#model/objects/quantity.ts"
import { descendingPath, projectedPath, validateFileMode } from "#model/objects/volume/paths.ts"
import {
  sharedSources,
  type SourceRules,
  validateDriverName,
  validateInitiatorLength,
  validateSoleSource
} from "#model/objects/volume/sources.ts"

type Volume = Schemas["io.k8s.api.core.v1.Volume"]
type DownwardFile = Schemas["io.k8s.api.core.v1.DownwardAPIVolumeFile"]
type KeyedSource = NonNullable<Volume["configMap"]>

export const pullPolicies = ["Always", "IfNotPresent", "Never"]

const validateFile = ({ mode, path }: Pick<DownwardFile, "mode" | "path">, field: string): Causes => [
  ...requiredText(`${field}.path`, path, projectedPath),
  ...validateFileMode(`${field}.mode`, mode)
]

const validateKeys = ({ defaultMode, items }: KeyedSource, field: string): Causes => [
  ...validateFileMode(`${field}.defaultMode`, defaultMode),
  ...eachItem(items, `${field}.items`, (item, at) => [...requiredFields(item, at, "key"), ...validateFile(item, at)])
]
const validateNamedKeys = (source: KeyedSource, field: string): Causes => [
  ...requiredFields(source, field, "name"),
  ...validateKeys(source, field)
]

const validateFileContent = ({ fieldRef, resourceFieldRef }: DownwardFile, field: string): Causes => {
  if (fieldRef !== undefined) {
    return [
      ...validateFieldSelector(fieldRef, `${field}.fieldRef`, volumeFields),
      ...invalidIf(
        resourceFieldRef !== undefined,
        field,
        "resource",
        "fieldRef and resourceFieldRef can not be specified simultaneously"
      )
    ]
  }
  if (resourceFieldRef === undefined) return [required(field, "one of fieldRef and resourceFieldRef is required")]
  if (!resourceFieldRef.containerName) return [required(`${field}.resourceFieldRef.containerName`)]
  return validateResourceSelector(resourceFieldRef, `${field}.resourceFieldRef`)
}

const validateDownward = ({ defaultMode, items = [] }: NonNullable<Volume["downwardAPI"]>, field: string): Causes => [
  ...validateFileMode(`${field}.defaultMode`, defaultMode),
  ...items.flatMap((file) => [...validateFile(file, field), ...validateFileContent(file, field)])
]

export const validateTokenLifetime = (lifetime_s: number, field: string): Causes => [
  ...invalidIf(lifetime_s < 600, field, lifetime_s, "may not specify a duration less than 10 minutes"),
  ...invalidIf(lifetime_s > 2 ** 32, field, lifetime_s, "may not specify a duration larger than 2^32 seconds")
]

const validateProjected = ({ defaultMode, sources = [] }: NonNullable<Volume["projected"]>, field: string): Causes => {
  const paths = sources.flatMap(({ configMap, downwardAPI, secret }) =>
    [...(secret?.items ?? []), ...(configMap?.items ?? []), ...(downwardAPI?.items ?? [])].map(({ path }) => path)
  )
  return [
    ...validateFileMode(`${field}.defaultMode`, defaultMode),
    ...eachItem(sources, `${field}.sources`, (source, at) => [
      ...ifPresent(source.secret, `${at}.secret`, validateNamedKeys),
      ...ifPresent(source.configMap, `${at}.configMap`, validateNamedKeys),
      ...ifPresent(source.downwardAPI, `${at}.downwardAPI`, validateDownward),
      ...ifPresent(
        source.serviceAccountToken?.expirationSeconds,
        `${at}.serviceAccountToken.expirationSeconds`,
        validateTokenLifetime
      ),
      ...ifPresent(source.serviceAccountToken, field, validateFile),
      ...forbiddenIf(Object.keys(source).length > 1, at, "may not specify more than 1 volume type per source")
    ]),
    ...paths.flatMap((path, i) =>
      invalidIf(path !== "" && paths.indexOf(path) < i, field, path, "conflicting duplicate paths")
    )
  ]
}

const validateEphemeral = ({ volumeClaimTemplate }: NonNullable<Volume["ephemeral"]>, field: string): Causes => {
  const at = `${field}.volumeClaimTemplate`
  if (volumeClaimTemplate === undefined) return [required(at)]
  const { annotations = {}, labels = {}, ...others } = volumeClaimTemplate.metadata ?? {}
  return [
    ...validateAnnotations(annotations, `${at}.metadata.annotations`),
    ...validateLabels(labels, `${at}.metadata.labels`),
    ...Object.keys(others).map((key) => forbidden(`${at}.metadata.${key}`, "cannot be set")),
    ...validateClaimSpec(volumeClaimTemplate.spec as PersistentVolumeClaimSpec).map((cause) => ({
      ...cause,
      field: `${at}.${cause.field}`
    }))
  ]
}

const sources: SourceRules<Volume> = {
  emptyDir: ({ sizeLimit = "0" }, field) =>
    forbiddenIf(
      quantity(`${sizeLimit}`) < 0,
      `${field}.sizeLimit`,
      "SizeLimit field must be a valid resource quantity"
    ),
  ...sharedSources,
  gitRepo: (source, field) => [
    ...requiredFields(source, field, "repository"),
    ...optionalText(`${field}.directory`, source.directory, descendingPath)
  ],
  secret: (source, field) => [...requiredFields(source, field, "secretName"), ...validateKeys(source, field)],
  persistentVolumeClaim: (source, field) => requiredFields(source, field, "claimName"),
  downwardAPI: validateDownward,
  configMap: validateNamedKeys,
  projected: validateProjected,
  csi: ({ driver, nodePublishSecretRef: secret }, field) => [
    ...validateDriverName(`${field}.driver`, driver),
    ...requiredIf(secret !== undefined && !secret.name, `${field}.nodePublishSecretRef.name`),
    ...optionalText(`${field}.name`, secret?.name || undefined, dnsSubdomain)
  ],
  ephemeral: validateEphemeral,
  image: ({ pullPolicy }, field) => oneOf(`${field}.pullPolicy`, pullPolicy, pullPolicies)
}

/** Containers can mount only the valid volumes. */
export const validateVolumes = (
  volumes: ReadonlyArray<Volume> | undefined,
  field: string
): { readonly causes: Causes; readonly validNames: ReadonlySet<string> } => {
  const validNames = new Set<string>()
  const causes = eachItem(volumes, field, (volume, at) => {
    const own: Array<Cause> = [
      ...validateSoleSource(volume, sources, at),
      ...validateInitiatorLength(volume, volume.name, `${at}.name`),
      ...requiredText(`${at}.name`, volume.name, dnsLabel),
      ...duplicateIf(validNames.has(volume.name), `${at}.name`, volume.name)
    ]
    if (own.length === 0) validNames.add(volume.name)
    return own
  })
  return { causes, validNames }
}
