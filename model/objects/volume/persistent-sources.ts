/** Validates the source of a PersistentVolume. Source: ValidatePersistentVolumeSpec in apis/core/validation, v1.36. */
import type { Causes } from "#model/objects/causes.ts"
import { ifPresent, optionalText, requiredFields, requiredIf, requiredText } from "#model/objects/field-rules.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { dnsLabel, dnsSubdomain } from "#model/objects/names.ts"
import { withoutBacksteps } from "#model/objects/volume/paths.ts"
import {
  sharedSources,
  type SourceRules,
  validateDriverName,
  validateSecretName
} from "#model/objects/volume/sources.ts"

type SecretReference = Schemas["io.k8s.api.core.v1.SecretReference"]

const validateSecretNamespace = ({ secretRef }: { readonly secretRef?: SecretReference }, field: string): Causes =>
  requiredIf(secretRef !== undefined && !secretRef.namespace, `${field}.secretRef.namespace`)

const validateCsiSecret = ({ name, namespace }: SecretReference, field: string): Causes => [
  ...requiredText(`${field}.name`, name, dnsSubdomain),
  ...requiredText(`${field}.namespace`, namespace, dnsLabel)
]

const csiSecrets = [
  "controllerPublishSecretRef",
  "controllerExpandSecretRef",
  "nodePublishSecretRef",
  "nodeExpandSecretRef"
] as const

export const persistentSources: SourceRules<Schemas["io.k8s.api.core.v1.PersistentVolumeSpec"]> = {
  ...sharedSources,
  glusterfs: (share, field) => [
    ...sharedSources.glusterfs(share, field),
    ...optionalText(`${field}.endpointsNamespace`, share.endpointsNamespace, dnsLabel)
  ],
  iscsi: (disk, field) => [...sharedSources.iscsi(disk, field), ...validateSecretName(disk, field)],
  cinder: (disk, field) => [...sharedSources.cinder(disk, field), ...validateSecretNamespace(disk, field)],
  storageos: (disk, field) => [...sharedSources.storageos(disk, field), ...validateSecretNamespace(disk, field)],
  azureFile: (share, field) => [
    ...sharedSources.azureFile(share, field),
    ...requiredIf(share.secretNamespace === "", `${field}.secretNamespace`)
  ],
  local: ({ path }, field) => requiredText(`${field}.path`, path, withoutBacksteps),
  csi: (disk, field) => [
    ...validateDriverName(`${field}.driver`, disk.driver),
    ...requiredFields(disk, field, "volumeHandle"),
    ...csiSecrets.flatMap((key) => ifPresent(disk[key], `${field}.${key}`, validateCsiSecret))
  ]
}
