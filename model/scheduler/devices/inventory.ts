/**
 * The devices that a scheduler can allocate, and what a claim asks of them.
 * Source: k8s.io/api/resource/v1; GatherPools in dynamic-resource-allocation/structured, v1.36.
 */
import { hasClaims } from "#model/controllers/volume-protection.ts"
import {
  type Device,
  type DeviceClass,
  deviceId,
  type DeviceRequest,
  exclusiveDevices,
  hasDeviceClaims,
  type ResourceClaim,
  type ResourceSlice
} from "#model/objects/devices.ts"
import { attributeOf, evaluateSelectors } from "#model/objects/devices/selectors.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isSelectedBy } from "#model/scheduler/fit.ts"

/** True if the scheduler reads and writes PVCs or ResourceClaims before it binds the pod. */
export const hasAnyClaims = (pod: Pod): boolean => hasClaims(pod) || hasDeviceClaims(pod)

export interface Inventory {
  readonly claims: ReadonlyArray<ResourceClaim>
  readonly classes: ReadonlyArray<DeviceClass>
  readonly slices: ReadonlyArray<ResourceSlice>
}

export interface Offered {
  readonly id: string
  readonly driver: string
  readonly device: Device
}

export type Request = NonNullable<DeviceRequest["exactly"]> & { readonly name: string }

/** For each request, the ways to meet it. An alternative has the name REQUEST/ALTERNATIVE, as in an allocation. */
export const alternativesIn = ({ spec }: ResourceClaim): ReadonlyArray<ReadonlyArray<Request>> =>
  (spec.devices?.requests ?? []).map(({ exactly, firstAvailable = [], name }) =>
    exactly ? [{ ...exactly, name }] : firstAvailable.map((one) => ({ ...one, name: `${name}/${one.name}` }))
  )

/** The requests and their alternatives. */
export const requestsIn = (claim: ResourceClaim): ReadonlyArray<Request> => alternativesIn(claim).flat()

/** True if a constraint or a configuration with these names of requests applies to the request. */
export const appliesTo = (names: ReadonlyArray<string> | undefined, { name }: Pick<Request, "name">): boolean =>
  names === undefined || names.length === 0 || names.includes(name) || names.includes(name.split("/")[0]!)

export const devicesIn = ({ spec: { devices = [], driver, pool } }: ResourceSlice): ReadonlyArray<Offered> =>
  devices.map((device) => ({ id: deviceId({ driver, pool: pool.name, device: device.name }), driver, device }))

export const isCurrent = (all: ReadonlyArray<ResourceSlice>, { spec: { driver, pool } }: ResourceSlice): boolean => {
  const ofPool = all.filter(({ spec }) => spec.driver === driver && spec.pool.name === pool.name)
  if (ofPool.some(({ spec }) => spec.pool.generation > pool.generation)) return false
  const newest = ofPool.filter(({ spec }) => spec.pool.generation === pool.generation)
  const ids = newest.flatMap(devicesIn).map(({ id }) => id)
  return newest.length === pool.resourceSliceCount && new Set(ids).size === ids.length
}

const reaches = ({ spec: { allNodes, nodeName, nodeSelector } }: ResourceSlice, node: string | Node): boolean => {
  if (typeof node === "string") return allNodes === true || nodeName === node
  if (nodeSelector !== undefined) return isSelectedBy(nodeSelector.nodeSelectorTerms, node)
  return allNodes === true || nodeName === node.metadata.name
}

/** Given only the node's name, this leaves out the slices with a nodeSelector. */
export const offeredOn = ({ slices }: Inventory, node: string | Node): ReadonlyArray<Offered> =>
  slices.filter((slice) => reaches(slice, node) && isCurrent(slices, slice)).flatMap(devicesIn)

export const allocatedIds = (claims: ReadonlyArray<ResourceClaim>): ReadonlySet<string> =>
  new Set(claims.flatMap(({ status }) => exclusiveDevices(status.allocation)))

/** A string is the error of a selector. */
export const selection = ({ classes }: Inventory, request: Request, { device, driver }: Offered): boolean | string => {
  const deviceClass = classes.find(({ metadata }) => metadata.name === request.deviceClassName)
  if (deviceClass === undefined) return false
  return evaluateSelectors([...(deviceClass.spec.selectors ?? []), ...(request.selectors ?? [])], driver, device)
}

export interface Constraint {
  readonly attribute: string
  readonly requests: ReadonlyArray<string>
}

export const constraintsOf = (claim: ResourceClaim): ReadonlyArray<Constraint> =>
  (claim.spec.devices?.constraints ?? []).flatMap(({ matchAttribute: attribute, requests = [] }) => {
    if (attribute === undefined) return []
    const constrained = requestsIn(claim).filter((request) => appliesTo(requests, request))
    return { attribute, requests: constrained.map(({ name }) => name) }
  })

/** The type and the value of the attribute as one string. Undefined if the device lacks it. */
export const valueOf = ({ device, driver }: Offered, attribute: string): string | undefined =>
  JSON.stringify(attributeOf(driver, device, attribute))
