/**
 * The quota usage of PersistentVolumeClaims and ResourceClaims.
 *
 * Source: kubernetes pkg/quota/v1/evaluator/core/{persistent_volume_claims,resource_claims}.go, v1.36.
 */
import type { Quantities, Schemas } from "#model/objects/metadata.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import { compareQuantities, quantity } from "#model/objects/quantity.ts"
import { classNameOf } from "#model/objects/volume-constants.ts"

export type ResourceClaim = Schemas["io.k8s.api.resource.v1.ResourceClaim"]

export const isOfVolumeClaims = (name: string): boolean =>
  /(^|\.storageclass\.storage\.k8s\.io\/)(persistentvolumeclaims|requests\.storage)$/.test(name)

/** After a failed expansion is undone, the claim still counts with the larger size. */
const storageOf = ({ spec, status }: PersistentVolumeClaim): string => {
  const requested = String(spec.resources.requests?.["storage"] ?? 0)
  const allocated = String(status.allocatedResources?.["storage"] ?? 0)
  const size = compareQuantities(allocated, requested) > 0 ? allocated : requested
  return Number.isInteger(quantity(size)) ? size : String(Math.ceil(quantity(size)))
}

export const storageClassOf = (claim: PersistentVolumeClaim): string => classNameOf(claim) ?? ""

export const volumeClaimUsage = (claim: PersistentVolumeClaim): Quantities => {
  const className = storageClassOf(claim)
  const usage: Record<string, string> = {}
  for (const prefix of className === "" ? [""] : ["", `${className}.storageclass.storage.k8s.io/`]) {
    usage[`${prefix}persistentvolumeclaims`] = "1"
    usage[`${prefix}requests.storage`] = storageOf(claim)
  }
  return usage
}

export const attributesClassesOf = ({ spec, status }: PersistentVolumeClaim): ReadonlyArray<string> =>
  [
    spec.volumeAttributesClassName,
    status.currentVolumeAttributesClassName,
    status.modifyVolumeStatus?.targetVolumeAttributesClassName
  ].flatMap((name) => name || [])

export const devicesSuffix = ".deviceclass.resource.k8s.io/devices"
/** AllocationResultsMaxSize. */
const devices_max = 32

/** Of a request's alternatives, the largest of each class counts. */
export const deviceClaimUsage = ({ spec }: ResourceClaim): Quantities => {
  const total = new Map<string, number>()
  for (const { exactly, firstAvailable = [] } of spec?.devices?.requests ?? []) {
    const largest = new Map<string, number>()
    for (const { allocationMode, count = 1, deviceClassName } of exactly === undefined ? firstAvailable : [exactly]) {
      const devices = allocationMode === "All" ? devices_max : count
      largest.set(deviceClassName, Math.max(devices, largest.get(deviceClassName) ?? 0))
    }
    for (const [name, devices] of largest) total.set(name, devices + (total.get(name) ?? 0))
  }
  return Object.fromEntries([...total].map(([name, devices]) => [name + devicesSuffix, String(devices)]))
}
