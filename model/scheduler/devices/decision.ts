/**
 * scheduler: what the scheduling of one pod may write to ResourceClaims.
 *
 * States: idle, claiming, skipping (initial: idle).
 * Time:   none. The binding of the pod is the work that is due.
 * Errors: after a failed write or binding the scheduler removes the pod's reservations, and keeps the allocations.
 * Source: PreBind, Unreserve and PostFilter in pkg/scheduler/framework/plugins/dynamicresources, v1.36.
 * Deviates: The rules for devices allow any alternative of a request, and do not compare a slice's nodeSelector with
 * the labels of the one node that an allocation names. The cases of the suite check both. No property sees this,
 * because these rules only check the simulator, and do not decide what it does.
 */
import { decisionChart } from "#model/decision-chart.ts"
import type { Condition, Rule } from "#model/described.ts"
import {
  type AllocatedDevice,
  type Allocation,
  deviceId,
  type ResourceClaim,
  type ResourceSlice
} from "#model/objects/devices.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import {
  allocatedIds,
  alternativesIn,
  appliesTo,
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
import { claimsIn } from "#model/scheduler/devices/satisfiable.ts"
import { isWaiting } from "#model/scheduler/view.ts"
import type { Specification } from "#model/specification.ts"

export interface View extends Inventory {
  readonly pod: Pod
}

interface OfClaim {
  readonly name: string
  readonly uids: ReadonlyArray<string>
}

interface Allocating extends OfClaim {
  readonly type: "claim.allocated"
  readonly node: string
  readonly results: ReadonlyArray<AllocatedDevice>
  readonly isProtected: boolean
  readonly requirements?: ReadonlyArray<unknown> | undefined
  readonly config?: NonNullable<Allocation["devices"]>["config"] | undefined
}

export type Write = Allocating | (OfClaim & { readonly type: "claim.reserved" | "claim.released" })

const claimOf = (view: View, { name }: OfClaim): ResourceClaim | undefined =>
  claimsIn(view, view.pod).find((claim) => claim?.metadata.name === name)

const resultsFor = ({ results }: Allocating, requests: ReadonlyArray<string>): ReadonlyArray<string> =>
  results.filter(({ request }) => requests.includes(request)).map(deviceId)

const isSelectedFor = ({ node, requirements = [] }: Allocating, { spec: { nodeSelector } }: ResourceSlice): boolean => {
  const [term] = nodeSelector?.nodeSelectorTerms ?? []
  if (term === undefined) return false
  const needed = [...(term.matchExpressions ?? []), ...(term.matchFields ?? [])]
  return node !== "" || needed.every((one) => requirements.some((given) => equal(given, one)))
}

const offeredFor = (view: View, write: Allocating): ReadonlyArray<Offered> => [
  ...offeredOn(view, write.node),
  ...view.slices.filter((slice) => isSelectedFor(write, slice) && isCurrent(view.slices, slice)).flatMap(devicesIn)
]

/**
 * The view lacks the node's labels. A slice's nodeSelector still selects the node if the allocation requires its terms,
 * or has a device of a slice with the same selector.
 */
const certainlyOfferedFor = (view: View, write: Allocating): ReadonlyArray<Offered> => {
  const ids = write.results.map(deviceId)
  const current = view.slices.filter((slice) => slice.spec.nodeSelector !== undefined && isCurrent(view.slices, slice))
  const used = current.filter((slice) => devicesIn(slice).some(({ id }) => ids.includes(id)))
  const selectsNode = (slice: ResourceSlice): boolean =>
    (write.node === "" && isSelectedFor(write, slice)) ||
    used.some(({ spec }) => equal(spec.nodeSelector, slice.spec.nodeSelector))
  return [...offeredOn(view, write.node), ...current.filter(selectsNode).flatMap(devicesIn)]
}

const devicesFor = (view: View, write: Allocating, requests: ReadonlyArray<string>): ReadonlyArray<Offered> =>
  offeredFor(view, write).filter(({ id }) => resultsFor(write, requests).includes(id))

/** The requests and alternatives that have devices. */
const chosenIn = (claim: ResourceClaim, write: Allocating): ReadonlyArray<Request> =>
  requestsIn(claim).filter(({ name }) => resultsFor(write, [name]).length > 0)

const hasCount = (request: Request, view: View, write: Allocating): boolean => {
  const ids = resultsFor(write, [request.name])
  if (request.allocationMode !== "All") return ids.length === (request.count ?? 1)
  return certainlyOfferedFor(view, write).every(
    (device) => selection(view, request, device) !== true || ids.includes(device.id)
  )
}

const hasConfiguration = (request: Request, claim: ResourceClaim, view: View, { config = [] }: Allocating): boolean => {
  const ofClass = view.classes.find(({ metadata }) => metadata.name === request.deviceClassName)?.spec.config ?? []
  const ofClaim = (claim.spec.devices?.config ?? []).filter(({ requests }) => appliesTo(requests, request))
  const expected = [
    ...ofClass.map(({ opaque }) => ({ source: "FromClass", opaque })),
    ...ofClaim.map(({ opaque }) => ({ source: "FromClaim", opaque }))
  ]
  const given = config
    .filter(({ requests }) => appliesTo(requests, request))
    .map(({ opaque, source }) => ({ source, opaque }))
  // The property scheduler.configuration-copied-once checks the number of copies.
  const isAmong = (list: typeof expected, one: unknown): boolean => list.some((other) => equal(other, one))
  return expected.every((one) => isAmong(given, one)) && given.every((one) => isAmong(expected, one))
}

/** It holds for a claim that the view lacks, which `isOwnClaim` reports. */
const ofEachRequest = (
  requires: string,
  holds: (request: Request, view: View, write: Allocating) => boolean
): Condition<View, Allocating> => ({
  requires,
  holds: (view, write) => {
    const claim = claimOf(view, write)
    return claim === undefined || requestsIn(claim).every((request) => holds(request, view, write))
  }
})

const forPod: Rule<View, OfClaim> = {
  isOwnClaim: {
    requires: "event.name is a claim of the pod",
    holds: (view, write) => claimOf(view, write) !== undefined
  },
  isForPod: {
    requires: "event.uids has only the pod's uid",
    holds: ({ pod }, { uids }) => equal(uids, [pod.metadata.uid])
  }
}

const allocation: Rule<View, Allocating> = {
  ...forPod,
  isProtected: { requires: "event.isProtected is true", holds: (_, { isProtected }) => isProtected },
  areOffered: ofEachRequest("each device of a request is offered", ({ name }, view, write) =>
    resultsFor(write, [name]).every((result) => offeredFor(view, write).some(({ id }) => id === result))
  ),
  areFree: ofEachRequest(
    `no device of a request is in event.results twice. Unless the request has adminAccess, no other of context.claims
      has such a device without adminAccess`,
    ({ adminAccess, name }, view, write) => {
      const own = claimOf(view, write)
      const taken = allocatedIds(adminAccess ? [] : view.claims.filter((claim) => claim !== own))
      const ids = write.results.map(deviceId)
      return resultsFor(write, [name]).every((id) => !taken.has(id) && ids.indexOf(id) === ids.lastIndexOf(id))
    }
  ),
  areSelected: ofEachRequest("each request selects those of its devices that are offered", (request, view, write) =>
    devicesFor(view, write, [request.name]).every((device) => selection(view, request, device) === true)
  ),
  haveCounts: {
    requires: `each item of the claim's spec.devices.requests gives exactly one request that has devices. That has as
      many as its count. With the allocationMode All, it has all that it selects in the slices for event.node or for all
      nodes. It also has those in each slice whose nodeSelector is that of a slice with a device of event.results or, if
      event.node is empty, has only terms of event.requirements`,
    holds: (view, write) => {
      const claim = claimOf(view, write)
      return (claim === undefined ? [] : alternativesIn(claim)).every((alternatives) => {
        const chosen = alternatives.filter(({ name }) => resultsFor(write, [name]).length > 0)
        return chosen.length === 1 && hasCount(chosen[0]!, view, write)
      })
    }
  },
  stateAdminAccess: ofEachRequest(
    "the devices of a request have adminAccess in event.results if, and only if, the request has it",
    ({ adminAccess = false, name }, _, { results }) =>
      results.every((result) => result.request !== name || (result.adminAccess ?? false) === adminAccess)
  ),
  areConfigured: {
    requires: `for each request with devices, the items of event.config that apply to it are those of its class, with
      the source FromClass, and those of the claim that apply to it, with FromClaim`,
    holds: (view, write) => {
      const claim = claimOf(view, write)
      return claim === undefined || chosenIn(claim, write).every((one) => hasConfiguration(one, claim, view, write))
    }
  },
  matchAttributes: {
    requires: `for each constraint with a matchAttribute, the offered devices of the requests to which it applies have
      that attribute, with one type and value`,
    holds: (view, write) => {
      const claim = claimOf(view, write)
      return (claim === undefined ? [] : constraintsOf(claim)).every(({ attribute, requests }) => {
        const values = new Set(devicesFor(view, write, requests).map((device) => valueOf(device, attribute)))
        return values.size <= 1 && !values.has(undefined)
      })
    }
  }
}

const chart = decisionChart<View, Write>({
  view: {
    pod: "The pod of the cycle.",
    claims: "The cached ResourceClaims of all namespaces.",
    classes: "The cached DeviceClasses.",
    slices: "The cached ResourceSlices."
  },
  writes: {
    "claim.allocated": `Gives the claim event.name an allocation of event.results, and reserves it for event.uids.
      event.node is the one node that the allocation's nodeSelector names, or is empty. event.requirements has the items
      of a nodeSelector with one term, and event.config the allocation's configurations. event.isProtected is true if
      the claim has the finalizer resource.kubernetes.io/delete-protection.`,
    "claim.reserved": "Adds the consumers with event.uids to status.reservedFor of the allocated claim event.name.",
    "claim.released": `Removes the consumers with event.uids from the claim event.name, and may remove its allocation.
      The scheduler does that after a failed binding, and if the pod fits on no node.`
  },
  work: {},
  terms: {
    "claim of the pod": `A claim in the pod's namespace that an item of spec.resourceClaims names. For an item with a
      template, status.resourceClaimStatuses names it, and the pod must be its controller.`,
    request: `An item of the claim's spec.devices.requests that has exactly, or an item of its firstAvailable under the
      name REQUEST/ALTERNATIVE. Its devices are those of event.results that name it. A driver, a pool and a name
      identify a device.`,
    applies: `A constraint or a configuration applies to a request if its requests are empty, or name the request, or
      name the request of which that is an alternative.`,
    offered: `A slice offers its devices if it has allNodes, or event.node as its nodeName. One with a nodeSelector does
      if event.node is not empty, or event.requirements has all its items. The slice must have the highest generation
      of its pool. That generation must have resourceSliceCount slices, and must list no device twice.`,
    selects: `A request selects a device if its DeviceClass exists, and each CEL selector of the class and of the
      request is true. An attribute or a capacity whose name has no domain is in that of the driver.`
  },
  states: {
    claiming: {
      when: { requires: "the pod is waiting for this scheduler", holds: ({ pod }) => isWaiting(pod) },
      description: "The scheduler allocates the pod's claims on the chosen node, and reserves them before the binding.",
      allows: {
        "claim.allocated": { allocatesDevices: allocation },
        "claim.reserved": { reservesForPod: forPod },
        "claim.released": { releasesForPod: forPod }
      }
    },
    skipping: { description: "The pod does not wait for this scheduler, which writes none of its claims." }
  }
})

export const specification: Specification<View, Write> = { chart, due: () => [] }
