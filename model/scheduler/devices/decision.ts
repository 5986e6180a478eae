/**
 * scheduler: what the scheduling of one pod may write to ResourceClaims.
 *
 * States: idle, claiming, skipping (initial: idle).
 * Time:   none. The binding of the pod is the work that is due.
 * Errors: after a failed write or binding the scheduler removes the pod's reservations, and keeps the allocations.
 * Source: PreBind, Unreserve and PostFilter in pkg/scheduler/framework/plugins/dynamicresources, v1.36.
 */
import { decisionChart } from "#model/decision-chart.ts"
import type { Condition, Rule } from "#model/described.ts"
import { type AllocatedDevice, deviceId, type ResourceClaim } from "#model/objects/devices.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import {
  allocatedIds,
  constraintsOf,
  type Inventory,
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
}

export type Write = Allocating | (OfClaim & { readonly type: "claim.reserved" | "claim.released" })

const claimOf = (view: View, { name }: OfClaim): ResourceClaim | undefined =>
  claimsIn(view, view.pod).find((claim) => claim?.metadata.name === name)

const resultsFor = ({ results }: Allocating, requests: ReadonlyArray<string>): ReadonlyArray<string> =>
  results.filter(({ request }) => requests.includes(request)).map(deviceId)

const devicesFor = (view: View, write: Allocating, requests: ReadonlyArray<string>): ReadonlyArray<Offered> =>
  offeredOn(view, write.node).filter(({ id }) => resultsFor(write, requests).includes(id))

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
  areOffered: ofEachRequest("event.node offers each device of a request", ({ name }, view, write) =>
    resultsFor(write, [name]).every((result) => offeredOn(view, write.node).some(({ id }) => id === result))
  ),
  areFree: ofEachRequest(
    "no device of a request is in event.results twice, or in the allocation of another of context.claims",
    ({ name }, view, write) => {
      const own = claimOf(view, write)
      const taken = allocatedIds(view.claims.filter((claim) => claim !== own))
      const ids = write.results.map(deviceId)
      return resultsFor(write, [name]).every((id) => !taken.has(id) && ids.indexOf(id) === ids.lastIndexOf(id))
    }
  ),
  areSelected: ofEachRequest("each request selects those of its devices that are offered", (request, view, write) =>
    devicesFor(view, write, [request.name]).every((device) => selection(view, request, device) === true)
  ),
  haveCounts: ofEachRequest(
    `each request has as many devices as its count. With the allocationMode All, it has as many as it selects on
      event.node, and at least one`,
    (request, view, write) => {
      const { length } = resultsFor(write, [request.name])
      if (request.allocationMode !== "All") return length === (request.count ?? 1)
      const selected = offeredOn(view, write.node).filter((device) => selection(view, request, device) === true)
      return length > 0 && length === selected.length
    }
  ),
  matchAttributes: {
    requires: `for each constraint with a matchAttribute, the offered devices of its requests have that attribute, with
      one type and value. A constraint without requests applies to all`,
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
      event.node is the one node that the allocation's nodeSelector names, or is empty. event.isProtected is true if the
      claim has the finalizer resource.kubernetes.io/delete-protection.`,
    "claim.reserved": "Adds the consumers with event.uids to status.reservedFor of the allocated claim event.name.",
    "claim.released": `Removes the consumers with event.uids from the claim event.name, and may remove its allocation.
      The scheduler does that after a failed binding, and if the pod fits on no node.`
  },
  work: {},
  terms: {
    "claim of the pod": `A claim in the pod's namespace that an item of spec.resourceClaims names. For an item with a
      template, status.resourceClaimStatuses names it, and the pod must be its controller.`,
    request: `An item of the claim's spec.devices.requests that has exactly and no adminAccess. Its devices are those of
      event.results that name it. A driver, a pool and a name identify a device.`,
    offers: `A node offers the devices of each slice with its nodeName and the highest generation of its pool. That
      generation must have resourceSliceCount slices, and must list no device twice.`,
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
