/** No device is allocated twice. The API server does not enforce that, so it rests on what the scheduler knows. */
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { exclusiveDevices, type ResourceClaim } from "#model/objects/devices.ts"
import { writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { statusChangeOf } from "#properties/framework/claim-changes.ts"
import type { History } from "#properties/framework/history.ts"
import { always, type Exemption, type Property } from "#properties/framework/property.ts"

const allocationUnobserved: Exemption = {
  name: "allocation-unobserved",
  reason: "A scheduler knows an allocation only from its watch if another process made it, or if the response was lost."
}

const mayBeUnknown = ({ views }: History, line: Line, holder: ResourceClaim): boolean => {
  const possible = views.of(line)
  const commit = possible
    .uncertain("resourceclaims")
    .find((one) => one.uid === holder.metadata.uid && statusChangeOf(one).allocates)
  if (commit === undefined || possible.isAcknowledged(commit)) return false
  return possible.ownRequests(commit).length === 0 || possible.wasDelayed(line.at_ms)
}

export const deviceIsAllocatedOnce: Property = always({
  id: "scheduler.device-allocated-once",
  says: "the scheduler allocates no device that another ResourceClaim has",
  each: "resourceclaims.updated",
  needs: [writersAndFaults],
  while: (object, { history, line, previous }) =>
    statusChangeOf({ object, previous }).allocates && history.views.isBy(line, "scheduler"),
  check: (claim, { history, line, now }) => {
    const own = exclusiveDevices(claim.status.allocation)
    const sharedWith = (other: ResourceClaim): string | undefined =>
      exclusiveDevices(other.status.allocation).find((id) => own.includes(id))
    const holders = now.resourceclaims
      .all()
      .filter((other) => other.metadata.uid !== claim.metadata.uid && sharedWith(other))
    if (holders.length === 0) return true
    const known = holders.find((holder) => !mayBeUnknown(history, line, holder))
    return known === undefined ? allocationUnobserved : `got the device ${sharedWith(known)}, which ${keyOf(known)} has`
  }
})
