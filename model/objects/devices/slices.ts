/**
 * The validation of ResourceSlices.
 *
 * Source: pkg/apis/resource/validation/validation.go, v1.36.
 * Deviates: Of a ResourceSlice's devices, the API server validates only the attributes, and the names of the devices
 * and of their capacities. (row lenient-validation)
 */
import { attributeValue_max, deviceAttributes_max, sliceDevices_max } from "#model/limits/devices.ts"
import { type Causes, tooLong, tooMany } from "#model/objects/causes.ts"
import { parseSemver } from "#model/objects/cel/semvers.ts"
import type { Device, ResourceSlice } from "#model/objects/devices.ts"
import { validateQualifiedName } from "#model/objects/devices/configuration.ts"
import type { Attribute } from "#model/objects/devices/selectors.ts"
import {
  duplicateIf,
  eachItem,
  ifPresent,
  invalidIf,
  isRepeated,
  optionalText,
  requiredIf,
  requiredText,
  unchanged
} from "#model/objects/field-rules.ts"
import { dnsLabel, dnsSubdomain } from "#model/objects/names.ts"
import { validateNodeSelector } from "#model/objects/pod/placement.ts"
import { validateDriverName } from "#model/objects/volume/sources.ts"

type Spec = ResourceSlice["spec"]

const validateAttribute = (attribute: Attribute, field: string): Causes => {
  const { version } = attribute
  return [
    ...(["string", "version"] as const)
      .filter((type) => (attribute[type]?.length ?? 0) > attributeValue_max)
      .map((type) => tooLong(`${field}.${type}`, attributeValue_max)),
    ...invalidIf(Object.keys(attribute).length !== 1, field, attribute, "exactly one value must be specified"),
    ...invalidIf(
      version !== undefined && parseSemver(version) === undefined,
      `${field}.version`,
      version,
      "must be a string compatible with semver.org spec 2.0.0"
    )
  ]
}

const validateDevice = ({ attributes = {}, capacity = {}, name }: Device, field: string): Causes => {
  const count = Object.keys(attributes).length + Object.keys(capacity).length
  const detail = `the total number of attributes and capacities must not exceed ${deviceAttributes_max}`
  return [
    ...requiredText(`${field}.name`, name, dnsLabel),
    ...invalidIf(count > deviceAttributes_max, field, count, detail),
    ...Object.entries(attributes).flatMap(([key, value]) => [
      ...validateQualifiedName(key, `${field}.attributes[${key}]`),
      ...validateAttribute(value, `${field}.attributes[${key}]`)
    ]),
    ...Object.keys(capacity).flatMap((key) => validateQualifiedName(key, `${field}.capacity[${key}]`))
  ]
}

const validateDevices = ({ devices = [] }: Spec): Causes => {
  if (devices.length > sliceDevices_max) return [tooMany("spec.devices", devices.length, sliceDevices_max)]
  return eachItem(devices, "spec.devices", (device, at, index) => [
    ...validateDevice(device, at),
    ...duplicateIf(isRepeated(devices, index, "name"), at, device.name)
  ])
}

const validateNodes = (spec: Spec): Causes => {
  const given = (["nodeName", "nodeSelector", "allNodes", "perDeviceNodeSelection"] as const).filter(
    (name) => spec[name]
  )
  const oneForm = "exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required"
  return [
    ...requiredIf(given.length === 0, "spec", oneForm),
    ...invalidIf(given.length > 1, "spec", `{${given.join(", ")}}`, `${oneForm}, but multiple fields are set`),
    ...optionalText("spec.nodeName", spec.nodeName, dnsSubdomain),
    ...ifPresent(spec.nodeSelector, "spec.nodeSelector", validateNodeSelector),
    ...ifPresent(spec.nodeSelector?.nodeSelectorTerms, "spec.nodeSelector.nodeSelectorTerms", (terms, field) =>
      invalidIf(terms.length > 1, field, terms, "must have exactly one node selector term")
    )
  ]
}

const validatePool = ({ generation, name, resourceSliceCount }: Spec["pool"]): Causes => [
  ...requiredText("spec.pool.name", name, (text) => text.split("/").flatMap((part) => dnsSubdomain(part))),
  ...invalidIf(
    resourceSliceCount <= 0,
    "spec.pool.resourceSliceCount",
    resourceSliceCount,
    "must be greater than zero"
  ),
  ...invalidIf(generation < 0, "spec.pool.generation", generation, "must be greater than or equal to zero")
]

export const validateSlice = ({ spec }: Pick<ResourceSlice, "spec">, existing = { spec }): Causes => [
  ...validateDriverName("spec.driver", spec.driver),
  ...validatePool(spec.pool),
  ...unchanged("spec.pool.name", spec.pool.name, existing.spec.pool.name),
  ...unchanged("spec.driver", spec.driver, existing.spec.driver),
  ...unchanged("spec.nodeName", spec.nodeName, existing.spec.nodeName),
  ...validateNodes(spec),
  ...validateDevices(spec)
]
