/**
 * Whether a pod's ResourceClaims can be met on a node. Once each constraint has a value, that is a bipartite matching
 * of the requested units to the devices.
 * Source: PreFilter, Filter and PostFilter in plugins/dynamicresources, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { keyOf } from "#model/kinds.ts"
import { allocatedDevices_max, consumers_max } from "#model/limits/devices.ts"
import { claimFor, consumersOf, entriesOf, type ResourceClaim } from "#model/objects/devices.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import {
  allocatedIds,
  alternativesIn,
  type Constraint,
  constraintsOf,
  devicesIn,
  type Inventory,
  isCurrent,
  type Offered,
  offeredOn,
  type Request,
  requestsIn,
  selection,
  valueOf
} from "#model/scheduler/devices/inventory.ts"
import { isSelectedBy } from "#model/scheduler/fit.ts"

/** One requested device. */
interface Unit {
  readonly candidates: ReadonlyArray<Offered>
  readonly constraints: ReadonlyArray<Constraint>
}

const hasMatching = (units: ReadonlyArray<Unit>): boolean => {
  const holders = new Map<string, Unit>()
  const augment = (unit: Unit, visited: Set<string>): boolean => {
    for (const { id } of unit.candidates) {
      if (visited.has(id)) continue
      visited.add(id)
      if (holders.has(id) && !augment(holders.get(id)!, visited)) continue
      holders.set(id, unit)
      return true
    }
    return false
  }
  return units.every((unit) => augment(unit, new Set()))
}

const withValue = (unit: Unit, constraint: Constraint, value: string): Unit => {
  if (!unit.constraints.includes(constraint)) return unit
  return {
    candidates: unit.candidates.filter((device) => valueOf(device, constraint.attribute) === value),
    constraints: unit.constraints.filter((other) => other !== constraint)
  }
}

const isSolvable = (units: ReadonlyArray<Unit>): boolean => {
  if (!hasMatching(units)) return false
  const constrained = units.find(({ constraints }) => constraints.length > 0)
  if (constrained === undefined) return true
  const constraint = constrained.constraints[0]!
  const values = new Set(constrained.candidates.flatMap((device) => valueOf(device, constraint.attribute) ?? []))
  return [...values].some((value) => isSolvable(units.map((unit) => withValue(unit, constraint, value))))
}

/** For each request of the claim, the units of each of its alternatives. */
type Choices = ReadonlyArray<ReadonlyArray<ReadonlyArray<Unit>>>

/** `idForAdmin` says with which other units one with administrative access competes for a device. */
const choicesOf = (
  inventory: Inventory,
  claim: ResourceClaim,
  node: Node,
  idForAdmin: (id: string) => string
): Choices => {
  const [ofClaim, taken] = [constraintsOf(claim), allocatedIds(inventory.claims)]
  const offered = offeredOn(inventory, node)
  const unitsOf = (request: Request): ReadonlyArray<Unit> => {
    const selected = offered.filter((device) => selection(inventory, request, device) === true)
    const count = request.allocationMode === "All" ? Math.max(1, selected.length) : (request.count ?? 1)
    const unit: Unit = {
      candidates: request.adminAccess
        ? selected.map((device) => ({ ...device, id: idForAdmin(device.id) }))
        : selected.filter(({ id }) => !taken.has(id)),
      constraints: ofClaim.filter(({ requests }) => requests.includes(request.name))
    }
    return Array.from({ length: Math.min(count, allocatedDevices_max + 1) }, () => unit)
  }
  return alternativesIn(claim).map((alternatives) => alternatives.map(unitsOf))
}

/** True if the claims can be met beside `chosen`, of which `ofClaim` units belong to the first claim. */
const hasSolution = (claims: ReadonlyArray<Choices>, chosen: ReadonlyArray<Unit> = [], ofClaim = 0): boolean => {
  if (ofClaim > allocatedDevices_max || !isSolvable(chosen)) return false
  const [claim, ...others] = claims
  if (claim === undefined) return true
  const [alternatives, ...later] = claim
  if (alternatives === undefined) return hasSolution(others, chosen)
  return alternatives.some((units) => hasSolution([later, ...others], [...chosen, ...units], ofClaim + units.length))
}

/** An error on any node ends the whole scheduling cycle. */
const mayCauseError = (inventory: Inventory, claim: ResourceClaim): boolean => {
  const { slices } = inventory
  return requestsIn(claim).some((request) => {
    if (request.allocationMode === "All" && !slices.every((slice) => isCurrent(slices, slice))) return true
    if (request.allocationMode === "All" && constraintsOf(claim).length > 0) return true
    return slices.flatMap(devicesIn).some((device) => typeof selection(inventory, request, device) === "string")
  })
}

export const isAvailableOn = ({ status: { allocation } }: ResourceClaim, node: Node): boolean =>
  allocation !== undefined &&
  (allocation.nodeSelector === undefined || isSelectedBy(allocation.nodeSelector.nodeSelectorTerms, node))

export const claimsIn = ({ claims }: Inventory, pod: Pod): ReadonlyArray<ResourceClaim | undefined> =>
  entriesOf(pod).map((entry) => claimFor(pod, entry, (key) => claims.find((claim) => keyOf(claim) === key)))

const isUsable = (claim: ResourceClaim | undefined): claim is ResourceClaim =>
  claim !== undefined && !hasDeletionTimestamp(claim) && consumersOf(claim).length < consumers_max

/** The scheduler needs the class of every alternative, even of one that it would not choose. */
const hasClasses = ({ classes }: Inventory, claim: ResourceClaim): boolean =>
  requestsIn(claim).every(({ deviceClassName }) => classes.some(({ metadata }) => metadata.name === deviceClassName))

/** False if the claims surely exclude the node as they are. */
export const mayMeetClaims = (inventory: Inventory, pod: Pod, node: Node): boolean => {
  const claims = [...new Set(claimsIn(inventory, pod))]
  if (!claims.every((claim) => claim !== undefined)) return false
  const open = claims.filter((claim) => !isAvailableOn(claim, node))
  if (open.some(({ status }) => status.allocation !== undefined)) return false
  // Administrative access can share a device with another claim.
  return hasSolution(open.map((claim) => choicesOf(inventory, claim, node, (id) => `${keyOf(claim)} ${id}`)))
}

/** True if the claims surely allow the node. The scheduler deallocates a claim elsewhere that no other pod uses. */
export const canMeetClaims = (inventory: Inventory, pod: Pod, node: Node): boolean => {
  const claims = claimsIn(inventory, pod)
  if (!claims.every(isUsable)) return false
  const open = claims.filter((claim) => !isAvailableOn(claim, node))
  if (open.flatMap(consumersOf).some(({ uid }) => uid !== pod.metadata.uid)) return false
  if (open.some((claim) => !hasClasses(inventory, claim) || mayCauseError(inventory, claim))) return false
  return hasSolution(open.map((claim) => choicesOf(inventory, claim, node, (id) => id)))
}
