/**
 * Describes the chosen devices of one claim as its allocation.
 * Source: Allocate and createNodeSelector in dynamic-resource-allocation/structured, v1.36.
 */
import type { PoolDevice } from "#impl/scheduler/devices/pools.ts"
import type { Allocation, DeviceClass, ResourceClaim } from "#model/objects/devices.ts"
import { equal } from "#model/objects/equality.ts"

/** How one request is met. */
export interface Chosen {
  /** For an alternative, REQUEST/ALTERNATIVE. */
  readonly name: string
  /** The name of the request alone. */
  readonly base: string
  readonly deviceClass: DeviceClass
  readonly isAdmin: boolean
  readonly devices: ReadonlyArray<PoolDevice>
}

type Configurations = NonNullable<NonNullable<Allocation["devices"]>["config"]>

const configurationsOf = (claim: ResourceClaim, chosen: ReadonlyArray<Chosen>): Configurations => {
  const ofClasses = [...new Set(chosen.map(({ deviceClass }) => deviceClass))].flatMap((deviceClass) => {
    const requests = chosen.filter((one) => one.deviceClass === deviceClass).map(({ name }) => name)
    return (deviceClass.spec.config ?? []).map((one) => ({ ...one, source: "FromClass" as const, requests }))
  })
  const ofClaim = (claim.spec.devices?.config ?? [])
    .filter(
      ({ requests = [] }) =>
        requests.length === 0 || chosen.some(({ base, name }) => requests.includes(base) || requests.includes(name))
    )
    .map((one) => ({ ...one, source: "FromClaim" as const }))
  return [...ofClasses, ...ofClaim]
}

const withoutRepeats = <T>(items: ReadonlyArray<T>): ReadonlyArray<T> =>
  items.filter((item, index) => items.findIndex((other) => equal(other, item)) === index)

/** Undefined if every node can reach all the devices. */
const nodeSelectorOf = (devices: ReadonlyArray<PoolDevice>, node: string): Allocation["nodeSelector"] => {
  if (devices.some(({ slice }) => slice.spec.nodeName !== undefined)) {
    return { nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: [node] }] }] }
  }
  const terms = devices.flatMap(({ slice }) => slice.spec.nodeSelector?.nodeSelectorTerms ?? [])
  if (terms.length === 0) return undefined
  const matchExpressions = withoutRepeats(terms.flatMap((term) => term.matchExpressions ?? []))
  const matchFields = withoutRepeats(terms.flatMap((term) => term.matchFields ?? []))
  return { nodeSelectorTerms: [{ matchExpressions, matchFields }] }
}

export const allocationOf = (claim: ResourceClaim, chosen: ReadonlyArray<Chosen>, node: string): Allocation => {
  const results = chosen.flatMap(({ devices, isAdmin, name }) =>
    devices.map(({ device, driver, pool }) => ({
      request: name,
      driver,
      pool,
      device: device.name,
      ...(isAdmin && { adminAccess: true })
    }))
  )
  const nodeSelector = nodeSelectorOf(
    chosen.flatMap(({ devices }) => devices),
    node
  )
  return { devices: { results, config: configurationsOf(claim, chosen) }, ...(nodeSelector && { nodeSelector }) }
}
