/**
 * resource-claim: generates a pod's ResourceClaims, and releases them after their last pod. The chart is the committed
 * lifecycle of a claim. The controller's rules are in resource-claim/, and the scheduler's in scheduler/devices/.
 *
 * States: absent, pending, allocated, reserved, terminating, removed (initial: absent).
 * Time:   none.
 * Errors: a failed write leaves the claim in its state, and is retried.
 * Source: resource/v1 ResourceClaimStatus; pkg/controller/resourceclaim, v1.36.
 */
import { setup } from "xstate"
import {
  absent,
  type Args,
  endings,
  hasDeletionTimestamp,
  isLive,
  live,
  objectActions,
  objectGuard,
  removed,
  terminating
} from "#model/api-server/life.ts"
import {
  isLawfulCreation,
  isLawfulSight,
  nothingRemembered,
  type ObjectEvent,
  type Remembered
} from "#model/api-server/object-laws.ts"
import { objectTerms } from "#model/api-server/object-terms.ts"
import { isLawfulUpdate } from "#model/api-server/object.ts"
import { consumersOf, type ResourceClaim } from "#model/objects/devices.ts"
import { equal } from "#model/objects/equality.ts"

type Stage = "pending" | "allocated" | "reserved"

/** Undefined for a claim that has consumers and no allocation. */
const stageOf = (claim: ResourceClaim): Stage | undefined => {
  const isUsed = consumersOf(claim).length > 0
  if (claim.status.allocation === undefined) return isUsed ? undefined : "pending"
  return isUsed ? "reserved" : "allocated"
}

const isIn = (stage: Stage, event: ObjectEvent): boolean =>
  isLive(event) && stageOf(event.object as ResourceClaim) === stage

const isValidChange = (before: ResourceClaim, after: ResourceClaim): boolean => {
  if (!equal(before.spec, after.spec) || stageOf(after) === undefined) return false
  const { allocation } = before.status
  if (allocation && after.status.allocation && !equal(allocation, after.status.allocation)) return false
  const earlier = new Set(consumersOf(before).map(({ uid }) => uid))
  return !hasDeletionTimestamp(before) || consumersOf(after).every(({ uid }) => earlier.has(uid))
}

const isValid = (args: Args): boolean => {
  const { event } = args
  if (event.type !== "object.updated" || !isLawfulUpdate(args)) return false
  return isValidChange(event.previous as ResourceClaim, event.object as ResourceClaim)
}

const terms = {
  pending: "The claim has neither a status.allocation nor an entry in status.reservedFor.",
  allocated: "The claim has a status.allocation, and no entry in status.reservedFor.",
  reserved: "The claim has a status.allocation, and an entry in status.reservedFor.",
  "valid change of a claim": `The claim is pending, allocated or reserved, and has the spec of event.previous. If both
    have a status.allocation, it is the same. If event.previous is not live, status.reservedFor has no new uid.`
}

type Guard = ReturnType<typeof objectGuard<Args>>

const isSeen = (stage: Stage): Guard =>
  objectGuard(
    `The event is a valid observation of a live object, which is ${stage}.`,
    ({ event }: Args) => isIn(stage, event) && isLawfulSight(event)
  )

const becomes = (stage: Stage): Guard =>
  objectGuard(
    `The event is a valid update and a valid change of a claim. The object is live and ${stage}.`,
    (args: Args) => isIn(stage, args.event) && isValid(args)
  )

const updates = { isPending: "pending", isAllocated: "allocated", isReserved: "reserved" }

const resourceClaim = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreated: objectGuard(
      "The event is a valid creation, and the object is pending.",
      ({ event }: Args) => isIn("pending", event) && isLawfulCreation(event)
    ),
    isSeenPending: isSeen("pending"),
    isSeenAllocated: isSeen("allocated"),
    isSeenReserved: isSeen("reserved"),
    isSeenTerminating: objectGuard(
      "The event is a valid observation of an object that is not live.",
      ({ event }: Args) => !isLive(event) && isLawfulSight(event)
    ),
    isPending: becomes("pending"),
    isAllocated: becomes("allocated"),
    isReserved: becomes("reserved"),
    ...endings(isValid, { requires: " and a valid change of a claim" })
  },
  actions: objectActions
}).createMachine({
  id: "resourceClaim",
  meta: { terms: { ...objectTerms, ...terms } },
  context: nothingRemembered,
  initial: "absent",
  states: {
    absent: absent(
      { isCreated: "pending" },
      {
        isSeenPending: "pending",
        isSeenAllocated: "allocated",
        isSeenReserved: "reserved",
        isSeenTerminating: "terminating"
      }
    ),
    pending: live("The claim has no devices. The scheduler allocates and reserves it for its first pod.", updates),
    allocated: live("The claim has devices and no consumer, for example after a failed binding.", updates),
    reserved: live("The listed pods may use the devices. The claim is deallocated after the last of them.", updates),
    terminating: { ...terminating, description: "The claim is deleted. It keeps its devices until its last pod ends." },
    removed
  }
})

export const charts = { "resource-claim.resourceClaim": resourceClaim } as const
