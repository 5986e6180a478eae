/**
 * Validates the volume sources that pods and PersistentVolumes share.
 * Source: validateVolumeSource, ValidatePersistentVolumeSpec and their callees in apis/core/validation, v1.36.
 */
import { between, type Causes, forbidden, notSupported, oneOf, required, tooLong } from "#model/objects/causes.ts"
import {
  type Format,
  ifPresent,
  invalidIf,
  optionalText,
  requiredFields,
  requiredIf,
  requiredText
} from "#model/objects/field-rules.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { dnsLabel, dnsSubdomain } from "#model/objects/names.ts"
import { withoutBacksteps } from "#model/objects/volume/paths.ts"

export type SourceRules<T> = { readonly [K in keyof T]?: (source: NonNullable<T[K]>, field: string) => Causes }

const hostPathTypes = [
  "",
  "BlockDevice",
  "CharDevice",
  "Directory",
  "DirectoryOrCreate",
  "File",
  "FileOrCreate",
  "Socket"
]
const hostPorts = "must be a host:port pair or multiple pairs separated by commas"
const managedDisk = "/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}"
const blobDisk = "https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd"

const iscsiName: Format = (name) => {
  if (!/^(iqn|eui|naa)/.test(name)) return ["must be valid format starting with iqn, eui, or naa"]
  const isValid = /^(iqn\.\d{4}-\d\d\.[-.a-zA-Z\d]+:[^,;*&$|\s]+|eui.[a-zA-Z\d]{16}|naa.[a-zA-Z\d]{32})$/.test(name)
  return isValid ? [] : ["must be valid format"]
}
const registries: Format = (list) =>
  list
    .split(",")
    .filter((pair) => !/^(\[[^[\]]*\]|[^:[\]]*):[^:[\]]*$/.test(pair))
    .map(() => hostPorts)
const validatePartition = (field: string, partition = 0): Causes =>
  partition === 0 ? [] : between(`${field}.partition`, partition, 1, 255)

export const validateSecretName = (
  source: { readonly secretRef?: { readonly name?: string } },
  field: string
): Causes => ifPresent(source.secretRef, `${field}.secretRef`, (reference, at) => requiredFields(reference, at, "name"))

export const validateDriverName = (field: string, driver: string): Causes => [
  ...(driver.length > 63 ? [tooLong(field, 63)] : []),
  ...requiredText(field, driver, (name) => dnsSubdomain(name.toLowerCase()))
]

export const validateInitiatorLength = (
  { iscsi }: Pick<Schemas["io.k8s.api.core.v1.Volume"], "iscsi">,
  volumeName: string,
  field: string
): Causes =>
  invalidIf(
    iscsi?.initiatorName !== undefined && `${volumeName}:${iscsi.targetPortal}`.length > 64,
    field,
    volumeName,
    "Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters " +
      "if iscsi.initiatorName is specified."
  )

export const sharedSources = {
  hostPath: ({ path, type }, field) => [
    ...requiredText(`${field}.path`, path, withoutBacksteps),
    ...oneOf(`${field}.type`, type, hostPathTypes)
  ],
  gcePersistentDisk: (disk, field) => {
    const at = field.replace(/gcePersistentDisk$/, "persistentDisk")
    return [...requiredFields(disk, at, "pdName"), ...validatePartition(at, disk.partition)]
  },
  awsElasticBlockStore: (disk, field) => [
    ...requiredFields(disk, field, "volumeID"),
    ...validatePartition(field, disk.partition)
  ],
  nfs: (share, field) => [
    ...requiredFields(share, field, "server", "path"),
    ...invalidIf(!share.path.startsWith("/"), `${field}.path`, share.path, "must be an absolute path")
  ],
  iscsi: (disk, field) => [
    ...requiredFields(disk, field, "targetPortal"),
    ...requiredText(`${field}.iqn`, disk.iqn, iscsiName),
    ...between(`${field}.lun`, disk.lun, 0, 255),
    ...requiredIf(Boolean(disk.chapAuthDiscovery || disk.chapAuthSession) && !disk.secretRef, `${field}.secretRef`),
    ...optionalText(`${field}.initiatorname`, disk.initiatorName, iscsiName)
  ],
  glusterfs: (share, field) => requiredFields(share, field, "endpoints", "path"),
  flocker: ({ datasetName = "", datasetUUID = "" }, field) => [
    ...requiredIf(datasetName === "" && datasetUUID === "", field, "one of datasetName and datasetUUID is required"),
    ...invalidIf(
      datasetName !== "" && datasetUUID !== "",
      field,
      "resource",
      "datasetName and datasetUUID can not be specified simultaneously"
    ),
    ...invalidIf(datasetName.includes("/"), `${field}.datasetName`, datasetName, "must not contain '/'")
  ],
  rbd: (disk, field) => requiredFields(disk, field, "monitors", "image"),
  cinder: (disk, field) => [...requiredFields(disk, field, "volumeID"), ...validateSecretName(disk, field)],
  cephfs: (share, field) => requiredFields(share, field, "monitors"),
  quobyte: (share, field) => [
    ...requiredText(`${field}.registry`, share.registry, registries, hostPorts),
    ...requiredIf(
      (share.tenant ?? "").length > 64,
      `${field}.tenant`,
      "must be a UUID and may not exceed a length of 64 characters"
    ),
    ...requiredFields(share, field, "volume")
  ],
  fc: ({ lun, targetWWNs, wwids }, field) => {
    const at = `${field}.targetWWNs`
    if (!targetWWNs) return requiredIf(!wwids, at, "must specify either targetWWNs or wwids, but not both")
    return [
      ...invalidIf(wwids !== undefined, at, targetWWNs, "targetWWNs and wwids can not be specified simultaneously"),
      ...requiredIf(lun === undefined, `${field}.lun`, "lun is required if targetWWNs is specified"),
      ...between(`${field}.lun`, lun ?? 0, 0, 255)
    ]
  },
  flexVolume: (source, field) => [
    ...requiredFields(source, field, "driver"),
    ...Object.keys(source.options ?? {}).flatMap((key) =>
      invalidIf(
        /^([^/]*\.)?(kubernetes|k8s)\.io(\/|$)/i.test(key),
        `${field}.options[${key}]`,
        key,
        "kubernetes.io and k8s.io namespaces are reserved"
      )
    )
  ],
  azureFile: (share, field) => requiredFields(share, field, "secretName", "shareName"),
  vsphereVolume: (disk, field) => requiredFields(disk, field, "volumePath"),
  photonPersistentDisk: (disk, field) => requiredFields(disk, field, "pdID"),
  portworxVolume: (disk, field) => requiredFields(disk, field, "volumeID"),
  azureDisk: (disk, field) => {
    const form = disk.kind === "Managed" ? managedDisk : blobDisk
    return [
      ...requiredFields(disk, field, "diskName", "diskURI"),
      ...oneOf(`${field}.cachingMode`, disk.cachingMode, ["None", "ReadOnly", "ReadWrite"]),
      ...oneOf(`${field}.kind`, disk.kind, ["Dedicated", "Managed", "Shared"]),
      ...(disk.diskURI.startsWith(form.split("{")[0]!) ? [] : [notSupported(`${field}.diskURI`, disk.diskURI, [form])])
    ]
  },
  storageos: (disk, field) => [
    ...requiredText(`${field}.volumeName`, disk.volumeName, dnsLabel),
    ...optionalText(`${field}.volumeNamespace`, disk.volumeNamespace, dnsLabel),
    ...validateSecretName(disk, field)
  ],
  scaleIO: (disk, field) => requiredFields(disk, field, "gateway", "system", "volumeName")
} satisfies SourceRules<Schemas["io.k8s.api.core.v1.Volume"]>

/** Kubernetes' spelling in the error about a further source. */
const spellings: Readonly<Record<string, string>> = { cephfs: "cephFS", downwardAPI: "downwarAPI" }

/** Validates the first source in the order of the rules. Any further one is an error. */
export const validateSoleSource = <T>(volume: T, rules: SourceRules<T>, field: string): Causes => {
  const [first, ...others] = (Object.keys(rules) as Array<keyof T & string>).filter((key) => volume[key] !== undefined)
  if (first === undefined) return [required(field, "must specify a volume type")]
  return [
    ...rules[first]!(volume[first]!, `${field}.${first}`),
    ...others.map((key) => forbidden(`${field}.${spellings[key] ?? key}`, "may not specify more than 1 volume type"))
  ]
}
