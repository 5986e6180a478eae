/**
 * Chooses devices for a pod's claims on one node, by a depth-first search in the order of the requests.
 * Source: Allocate and allocateOne in dynamic-resource-allocation/structured, v1.36.
 */
import { allocationOf, type Chosen } from "#impl/scheduler/devices/allocation.ts"
import type { NodeDevices, PoolDevice } from "#impl/scheduler/devices/pools.ts"
import { keyOf } from "#model/kinds.ts"
import { allocatedDevices_max } from "#model/limits/devices.ts"
import {
  type Allocation,
  type DeviceClass,
  deviceId,
  type DeviceRequest,
  type ResourceClaim
} from "#model/objects/devices.ts"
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

/** An exact request, or one alternative of a request. */
interface Option extends Omit<Chosen, "devices"> {
  readonly claim: ResourceClaim
  readonly count: number
  readonly takesAll: boolean
  /** By the index of a device: the result of the selectors. An error counts only if the search reaches the device. */
  readonly matches: ReadonlyArray<boolean | string>
  /** The indexes of its devices so far, in ascending order. */
  readonly chosen: Array<number>
}

/** Its options, the preferred one first. */
type Request = ReadonlyArray<Option>

const idOf = ({ device, driver, pool }: PoolDevice): string => deviceId({ driver, pool, device: device.name })

const isMatch = (claim: ResourceClaim, result: boolean | string): boolean => {
  if (typeof result === "string") throw new AllocationError(`claim ${keyOf(claim)}: CEL runtime error: ${result}`)
  return result
}

const requestsOf = (claim: ResourceClaim, { classOf }: Demand, offer: NodeDevices): ReadonlyArray<Request> => {
  const { devices, unusablePool } = offer
  const optionOf = (wanted: NonNullable<DeviceRequest["exactly"]>, ...names: ReadonlyArray<string>): Option => {
    const takesAll = wanted.allocationMode === "All"
    if (takesAll && unusablePool !== undefined) {
      throw new AllocationError(`claim ${keyOf(claim)} asks for all devices, but pool ${unusablePool} is not ready`)
    }
    const deviceClass = classOf(wanted.deviceClassName)!
    const selectors = [...(deviceClass.spec.selectors ?? []), ...(wanted.selectors ?? [])]
    const matches = devices.map(({ device, driver }) => evaluateSelectors(selectors, driver, device))
    const count = (takesAll ? matches.filter((result) => isMatch(claim, result)).length : wanted.count) || 1
    const isAdmin = wanted.adminAccess === true
    return { claim, name: names.join("/"), base: names[0]!, deviceClass, isAdmin, count, takesAll, matches, chosen: [] }
  }
  const requests = (claim.spec.devices?.requests ?? []).map(({ exactly, firstAvailable = [], name }) =>
    exactly ? [optionOf(exactly, name)] : firstAvailable.map((one) => optionOf(one, name, one.name))
  )
  const least = requests.reduce((sum, options) => sum + Math.min(...options.map(({ count }) => count)), 0)
  if (least > allocatedDevices_max) {
    throw new AllocationError(`claim ${keyOf(claim)}: ${least} devices exceed the limit of ${allocatedDevices_max}`)
  }
  return requests
}

class Search {
  /** For each request that the search has reached, the option that it is trying. */
  readonly options: Array<Option> = []
  readonly #requests: ReadonlyArray<Request>
  readonly #devices: ReadonlyArray<PoolDevice>
  readonly #isAllocated: ReadonlyArray<boolean>
  /** Devices with one signature are interchangeable, so the search tries only the first that is free. */
  readonly #signatures: ReadonlyArray<string>

  constructor(requests: ReadonlyArray<Request>, devices: ReadonlyArray<PoolDevice>, { allocated, claims }: Demand) {
    this.#requests = requests
    this.#devices = devices
    this.#isAllocated = devices.map((one) => allocated.has(idOf(one)))
    const constraints = claims.flatMap(({ spec }) => spec.devices?.constraints ?? [])
    this.#signatures = devices.map((_, index) =>
      JSON.stringify([
        this.#isAllocated[index],
        requests.flat().map(({ matches }) => matches[index]),
        constraints.map(({ matchAttribute = "" }) => this.#attribute(index, matchAttribute))
      ])
    )
  }

  /** Returns true once every further request has its devices. */
  run(): boolean {
    const request = this.#requests[this.options.length]
    if (request === undefined) return true
    for (const option of request) {
      const earlier = this.options.filter(({ claim }) => claim === option.claim)
      if (earlier.reduce((sum, { count }) => sum + count, option.count) > allocatedDevices_max) continue
      this.options.push(option)
      if (this.#fill(option)) return true
      this.options.pop()
    }
    return false
  }

  #fill(option: Option): boolean {
    const { chosen, claim, count, matches, takesAll } = option
    if (chosen.length === count) return this.run()
    const first = (chosen.at(-1) ?? -1) + 1
    if (takesAll) {
      const next = matches.indexOf(true, first)
      return next >= 0 && this.#isFreeFor(option, next) && this.#tryDevice(option, next)
    }
    const tried = new Set<string>()
    for (let index = first; index < this.#devices.length; index++) {
      const signature = `${this.#signatures[index]} ${this.#holdersOf(index).length}`
      if (!this.#isFreeFor(option, index) || tried.has(signature) || !isMatch(claim, matches[index]!)) continue
      tried.add(signature)
      if (this.#tryDevice(option, index)) return true
    }
    return false
  }

  #tryDevice(option: Option, index: number): boolean {
    const { chosen, claim, name, takesAll } = option
    chosen.push(index)
    const isAllowed = this.#meetsConstraints(claim)
    if (!isAllowed && takesAll) {
      throw new AllocationError(
        `claim ${keyOf(claim)}, request ${name}: cannot add device ${idOf(this.#devices[index]!)} ` +
          "because a claim constraint would not be satisfied"
      )
    }
    if (isAllowed && this.#fill(option)) return true
    chosen.pop()
    return false
  }

  #holdersOf(index: number): ReadonlyArray<Option> {
    return this.options.filter(({ chosen }) => chosen.includes(index))
  }

  #isFreeFor({ claim, isAdmin }: Option, index: number): boolean {
    const holders = this.#holdersOf(index)
    if (isAdmin) return holders.every((holder) => holder.claim !== claim)
    return holders.length === 0 && !this.#isAllocated[index]
  }

  #attribute(index: number, name: string): unknown {
    const { device, driver } = this.#devices[index]!
    return attributeOf(driver, device, name)
  }

  #meetsConstraints(claim: ResourceClaim): boolean {
    return (claim.spec.devices?.constraints ?? []).every(({ matchAttribute, requests: names = [] }) => {
      if (matchAttribute === undefined) return true
      const values = this.options
        .filter((option) => option.claim === claim)
        .filter(({ base, name }) => names.length === 0 || names.includes(base) || names.includes(name))
        .flatMap(({ chosen }) => chosen.map((index) => this.#attribute(index, matchAttribute)))
      return values.every((value) => value !== undefined && equal(value, values[0]))
    })
  }
}

/** The allocations by the uids of the claims, or undefined if the node lacks devices. Throws an AllocationError. */
export const allocate = (
  demand: Demand,
  node: string,
  offer: NodeDevices
): ReadonlyMap<string, Allocation> | undefined => {
  // A claim that is listed twice needs its devices twice, and gets those of its first entry.
  const claims = demand.claims.map((claim) => ({ ...claim }))
  const search = new Search(
    claims.flatMap((claim) => requestsOf(claim, demand, offer)),
    offer.devices,
    demand
  )
  if (!search.run()) return undefined
  const allocations = new Map<string, Allocation>()
  for (const claim of claims) {
    if (allocations.has(claim.metadata.uid)) continue
    const chosen = search.options
      .filter((option) => option.claim === claim)
      .map((option) => ({ ...option, devices: option.chosen.map((index) => offer.devices[index]!) }))
    allocations.set(claim.metadata.uid, allocationOf(claim, chosen, node))
  }
  return allocations
}
