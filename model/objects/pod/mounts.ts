/**
 * Validates a container's mounts and devices.
 * Source: ValidateVolumeMounts, ValidateVolumeDevices in apis/core/validation, v1.36.
 */
import { type Causes, oneOf } from "#model/objects/causes.ts"
import {
  eachItem,
  forbiddenIf,
  invalidIf,
  isRepeated,
  notFound,
  optionalText,
  requiredFields
} from "#model/objects/field-rules.ts"
import type { Container, PodSpec } from "#model/objects/pod.ts"
import { descendingPath, withoutBacksteps } from "#model/objects/volume/paths.ts"

type Mount = NonNullable<Container["volumeMounts"]>[number]

/** Kubernetes reports these fields without the mount's index. */
const validateOptions = (mount: Mount, { securityContext }: Container, field: string): Causes => {
  const { mountPropagation = "None", readOnly, recursiveReadOnly } = mount
  const isRecursive = recursiveReadOnly === "Enabled" || recursiveReadOnly === "IfPossible"
  return [
    ...optionalText(`${field}.subPath`, mount.subPath, descendingPath),
    ...optionalText(`${field}.subPathExpr`, mount.subPathExpr, descendingPath),
    ...oneOf(`${field}.mountPropagation`, mountPropagation, ["Bidirectional", "HostToContainer", "None"]),
    ...forbiddenIf(
      mountPropagation === "Bidirectional" && !securityContext?.privileged,
      `${field}.mountPropagation`,
      "Bidirectional mount propagation is available only to privileged containers"
    ),
    ...oneOf(`${field}.recursiveReadOnly`, recursiveReadOnly, ["Disabled", "Enabled", "IfPossible"]),
    ...forbiddenIf(
      isRecursive && !readOnly,
      `${field}.recursiveReadOnly`,
      "may only be specified when readOnly is true"
    ),
    ...forbiddenIf(
      isRecursive && mountPropagation !== "None",
      `${field}.recursiveReadOnly`,
      "may only be specified when mountPropagation is None or not specified"
    )
  ]
}

export const validateMounts = (container: Container, volumes: ReadonlySet<string>, field: string): Causes => {
  const { volumeDevices: devices = [], volumeMounts: mounts = [] } = container
  return eachItem(mounts, field, (mount, at, i) => [
    ...requiredFields(mount, at, "name"),
    ...(volumes.has(mount.name) ? [] : [notFound(`${at}.name`, mount.name)]),
    ...requiredFields(mount, at, "mountPath"),
    ...invalidIf(isRepeated(mounts, i, "mountPath"), `${at}.mountPath`, mount.mountPath, "must be unique"),
    ...invalidIf(
      devices.some(({ name }) => name === mount.name),
      `${at}.name`,
      mount.name,
      "must not already exist in volumeDevices"
    ),
    ...invalidIf(
      devices.some(({ devicePath }) => devicePath === mount.mountPath),
      `${at}.mountPath`,
      mount.mountPath,
      "must not already exist as a path in volumeDevices"
    ),
    ...invalidIf(
      Boolean(mount.subPath && mount.subPathExpr),
      `${at}.subPathExpr`,
      mount.subPathExpr,
      "subPathExpr and subPath are mutually exclusive"
    ),
    ...validateOptions(mount, container, field)
  ])
}

export const validateDevices = (
  { volumeDevices: devices = [], volumeMounts: mounts = [] }: Container,
  spec: PodSpec,
  volumes: ReadonlySet<string>,
  field: string
): Causes =>
  eachItem(devices, field, (device, at, i) => {
    const { devicePath, name } = device
    const volume = spec.volumes?.find((candidate) => candidate.name === name)
    const pathField = `${at}.devicePath`
    return [
      ...requiredFields(device, at, "name", "devicePath"),
      ...invalidIf(isRepeated(devices, i, "name"), `${at}.name`, name, "must be unique"),
      ...(!volumes.has(name)
        ? [notFound(`${at}.name`, name)]
        : invalidIf(
            !volume?.persistentVolumeClaim && !volume?.ephemeral,
            `${at}.name`,
            name,
            "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode"
          )),
      ...invalidIf(isRepeated(devices, i, "devicePath"), pathField, devicePath, "must be unique"),
      ...invalidIf(withoutBacksteps(devicePath).length > 0, pathField, devicePath, "can not contain backsteps ('..')"),
      ...invalidIf(
        mounts.some((mount) => mount.name === name),
        `${at}.name`,
        name,
        "must not already exist in volumeMounts"
      ),
      ...invalidIf(
        mounts.some(({ mountPath }) => mountPath === devicePath),
        pathField,
        devicePath,
        "must not already exist as a path in volumeMounts"
      )
    ]
  })
