/**
 * Chooses devices for a pod's claims on one node, by a depth-first search in the order of the requests.
 * Source: Allocate and allocateOne in dynamic-resource-allocation/structured, v1.36.
 */
import type { NodeDevices, PoolDevice } from "#impl/scheduler/devices/pools.ts"
import { keyOf } from "#model/kinds.ts"
import { allocatedDevices_max } from "#model/limits/devices.ts"
import { type Allocation, type DeviceClass, deviceId, type ResourceClaim } from "#model/objects/devices.ts"
import { attributeOf, evaluateSelectors } from "#model/objects/devices/selectors.ts"
import { equal } from "#model/objects/equality.ts"

export interface Demand {
  readonly claims: ReadonlyArray<ResourceClaim>
  readonly classOf: (name: string) => DeviceClass | undefined
  /** The ids of the devices that other claims have. */
  readonly allocated: ReadonlySet<string>
}

/** It ends the scheduling cycle, whatever the other nodes offer. */
export class AllocationError extends Error {}

interface Request {
  readonly claim: ResourceClaim
  readonly name: string
  readonly deviceClass: DeviceClass
  readonly count: number
  readonly takesAll: boolean
  /** By the index of a device: the result of the selectors. An error counts only if the search reaches the device. */
  readonly matches: ReadonlyArray<boolean | string>
  /** The indexes of its devices so far, in ascending order. */
  readonly chosen: Array<number>
}

const isMatch = (claim: ResourceClaim, result: boolean | string): boolean => {
  if (typeof result === "string") throw new AllocationError(`claim ${keyOf(claim)}: CEL runtime error: ${result}`)
  return result
}

const requestsOf = (
  claim: ResourceClaim,
  { classOf }: Demand,
  { devices, unusablePool }: NodeDevices
): ReadonlyArray<Request> => {
  const requests: Array<Request> = []
  let total = 0
  for (const { exactly, name } of claim.spec.devices?.requests ?? []) {
    if (exactly === undefined || exactly.adminAccess === true) continue
    const takesAll = exactly.allocationMode === "All"
    if (takesAll && unusablePool !== undefined) {
      throw new AllocationError(`claim ${keyOf(claim)} asks for all devices, but pool ${unusablePool} is not ready`)
    }
    const deviceClass = classOf(exactly.deviceClassName)!
    const selectors = [...(deviceClass.spec.selectors ?? []), ...(exactly.selectors ?? [])]
    const matches = devices.map(({ device, driver }) => evaluateSelectors(selectors, driver, device))
    const count = (takesAll ? matches.filter((result) => isMatch(claim, result)).length : exactly.count) || 1
    total += count
    requests.push({ claim, name, deviceClass, count, takesAll, matches, chosen: [] })
  }
  if (total > allocatedDevices_max) {
    throw new AllocationError(`claim ${keyOf(claim)}: ${total} devices exceed the limit of ${allocatedDevices_max}`)
  }
  return requests
}

class Search {
  readonly #requests: ReadonlyArray<Request>
  readonly #devices: ReadonlyArray<PoolDevice>
  readonly #isFree: Array<boolean>
  /** Devices with one signature are interchangeable, so the search tries only the first that is free. */
  readonly #signatures: ReadonlyArray<string>

  constructor(requests: ReadonlyArray<Request>, devices: ReadonlyArray<PoolDevice>, { allocated, claims }: Demand) {
    this.#requests = requests
    this.#devices = devices
    this.#isFree = devices.map((one) => !allocated.has(deviceId({ ...one, device: one.device.name })))
    const constraints = claims.flatMap(({ spec }) => spec.devices?.constraints ?? [])
    this.#signatures = devices.map((_, index) =>
      JSON.stringify([
        requests.map(({ matches }) => matches[index]),
        constraints.map(({ matchAttribute = "" }) => this.#attribute(index, matchAttribute))
      ])
    )
  }

  /** Returns true once every request has its devices. */
  run(): boolean {
    const request = this.#requests.find(({ chosen, count }) => chosen.length < count)
    if (request === undefined) return true
    if (request.takesAll) return this.#takeNext(request)
    const { chosen, claim, matches } = request
    const tried = new Set<string>()
    for (let index = (chosen.at(-1) ?? -1) + 1; index < this.#devices.length; index++) {
      const signature = this.#signatures[index]!
      if (!this.#isFree[index] || tried.has(signature) || !isMatch(claim, matches[index]!)) continue
      tried.add(signature)
      chosen.push(index)
      this.#isFree[index] = false
      if (this.#meetsConstraints(claim) && this.run()) return true
      this.#isFree[index] = true
      chosen.pop()
    }
    return false
  }

  /** A request for all devices has no choice, so a constraint that excludes one of them is an error. */
  #takeNext({ chosen, claim, matches, name }: Request): boolean {
    const index = matches.indexOf(true, (chosen.at(-1) ?? -1) + 1)
    if (this.#isFree[index] !== true) return false
    chosen.push(index)
    this.#isFree[index] = false
    if (!this.#meetsConstraints(claim)) {
      const { device, driver, pool } = this.#devices[index]!
      const id = deviceId({ driver, pool, device: device.name })
      throw new AllocationError(
        `claim ${keyOf(claim)}, request ${name}: cannot add device ${id} ` +
          "because a claim constraint would not be satisfied"
      )
    }
    if (this.run()) return true
    this.#isFree[index] = true
    chosen.pop()
    return false
  }

  #attribute(index: number, name: string): unknown {
    const { device, driver } = this.#devices[index]!
    return attributeOf(driver, device, name)
  }

  #meetsConstraints(claim: ResourceClaim): boolean {
    return (claim.spec.devices?.constraints ?? []).every(({ matchAttribute, requests: names = [] }) => {
      if (matchAttribute === undefined) return true
      const values = this.#requests
        .filter((request) => request.claim === claim && (names.length === 0 || names.includes(request.name)))
        .flatMap(({ chosen }) => chosen.map((index) => this.#attribute(index, matchAttribute)))
      return values.every((value) => value !== undefined && equal(value, values[0]))
    })
  }
}

const allocationOf = (
  claim: ResourceClaim,
  all: ReadonlyArray<Request>,
  node: string,
  { devices }: NodeDevices
): Allocation => {
  const requests = all.filter((request) => request.claim === claim)
  const results = requests.flatMap(({ chosen, name }) =>
    chosen.map((index) => ({ request: name, ...devices[index]!, device: devices[index]!.device.name }))
  )
  const ofClasses = requests.flatMap(({ deviceClass, name }) =>
    (deviceClass.spec.config ?? []).map((one) => ({ ...one, source: "FromClass" as const, requests: [name] }))
  )
  const ofClaim = (claim.spec.devices?.config ?? []).map((one) => ({ ...one, source: "FromClaim" as const }))
  const term = { matchFields: [{ key: "metadata.name", operator: "In" as const, values: [node] }] }
  return {
    devices: { results, config: [...ofClasses, ...ofClaim] },
    ...(results.length > 0 && { nodeSelector: { nodeSelectorTerms: [term] } })
  }
}

/** The allocations by the uids of the claims, or undefined if the node lacks devices. Throws an AllocationError. */
export const allocate = (
  demand: Demand,
  node: string,
  offer: NodeDevices = { devices: [] }
): ReadonlyMap<string, Allocation> | undefined => {
  // A claim that is listed twice needs its devices twice, and gets those of its first entry.
  const claims = demand.claims.map((claim) => ({ ...claim }))
  const requests = claims.flatMap((claim) => requestsOf(claim, demand, offer))
  if (!new Search(requests, offer.devices, demand).run()) return undefined
  return new Map(
    claims
      .filter((claim, index) => claims.findIndex(({ metadata }) => metadata === claim.metadata) === index)
      .map((claim) => [claim.metadata.uid, allocationOf(claim, requests, node, offer)])
  )
}
