/** Turns the devices of a cluster description into those of its machines, and into their DeviceClasses. */
import type { MachineDevice } from "#model/events/node-template.ts"
import type { ClusterDescription, DeviceGroup } from "#harness/manifests/cluster-description/schema.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"

type Value = NonNullable<DeviceGroup["attributes"]>[string]

const attributeOf = (value: Value): NonNullable<MachineDevice["attributes"]>[string] => {
  if (typeof value === "string") return { string: value }
  if (typeof value === "number") return { int: value }
  return typeof value === "boolean" ? { bool: value } : value
}

/** The devices of a node are numbered across its groups. */
export const machineDevices = (groups: ReadonlyArray<DeviceGroup>): ReadonlyArray<MachineDevice> =>
  groups
    .flatMap((group) => Array.from({ length: group.count ?? 1 }, () => group))
    .map(({ attributes = {}, capacity = {}, driver }, index) => ({
      driver,
      name: `device-${index}`,
      attributes: Object.fromEntries(Object.entries(attributes).map(([name, value]) => [name, attributeOf(value)])),
      capacity: Object.fromEntries(Object.entries(capacity).map(([name, value]) => [name, { value: String(value) }]))
    }))

/** Each driver installs a class of its own name, unless the manifests have one. */
export const deviceClassesFor = (
  objects: ReadonlyArray<ManifestObject>,
  { nodes }: ClusterDescription
): ReadonlyArray<ManifestObject> => {
  const groups = typeof nodes === "object" ? nodes.flatMap(({ devices = [] }) => devices) : []
  return [...new Set(groups.map(({ driver }) => driver))]
    .filter((name) => !objects.some(({ kind, metadata }) => kind === "DeviceClass" && metadata.name === name))
    .map((name) => ({
      apiVersion: "resource.k8s.io/v1",
      kind: "DeviceClass",
      metadata: { name },
      spec: { selectors: [{ cel: { expression: `device.driver == "${name}"` } }] }
    }))
}
