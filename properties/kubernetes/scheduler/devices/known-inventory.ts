/** The devices that a cycle without a feasible node has surely seen. */
import { consumersOf, hasDeviceClaims } from "#model/objects/devices.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Inventory } from "#model/scheduler/devices/inventory.ts"
import { claimsIn } from "#model/scheduler/devices/satisfiable.ts"
import { nodeOf } from "#model/scheduler/fit.ts"
import type { History } from "#properties/framework/history.ts"
import { inventoryOf, inventoryResources } from "#properties/framework/obstacles/devices.ts"
import { type Decision, waitingPods } from "#properties/kubernetes/scheduler/decisions.ts"

/** The scheduler holds the devices of another pod from its choice of a node, which no request shows. */
const mayHoldDevices = (history: History, decision: Decision, pod: Pod): boolean => {
  const isRival = (other: Pod): boolean =>
    hasDeviceClaims(other) && nodeOf(other) === "" && other.metadata.uid !== pod.metadata.uid
  return decision.views.wasDelayed(decision.line.at_ms) || waitingPods(history, decision, isRival).length > 0
}

const isSameInAllViews = ({ views }: Decision, pod: Pod): boolean =>
  inventoryResources.every((resource) => views.uncertain(resource).length === 0) &&
  views
    .versionsByUid("pods", pod.metadata.uid)
    .every((version) => !version || equal(version.status.resourceClaimStatuses, pod.status.resourceClaimStatuses))

/** The rules count on the deallocation of such a claim, but the cycle that deallocates it still fails. */
const mayNeedDeallocation = (inventory: Inventory, pod: Pod): boolean =>
  claimsIn(inventory, pod).some(
    (claim) => claim?.status.allocation !== undefined && consumersOf(claim).every(({ uid }) => uid === pod.metadata.uid)
  )

/** Undefined if it is not known. The pod's claims may then have excluded any node. */
export const knownInventory = (history: History, decision: Decision, pod: Pod): Inventory | undefined => {
  if (!hasDeviceClaims(pod) || decision.write.type === "pod.bound") return undefined
  if (!isSameInAllViews(decision, pod) || mayHoldDevices(history, decision, pod)) return undefined
  let known: Inventory | undefined
  decision.views.allow({ deviceclasses: {}, resourceslices: {}, resourceclaims: {} }, (caches) => {
    const inventory = inventoryOf(caches)
    if (!mayNeedDeallocation(inventory, pod)) known = inventory
    return true
  })
  return known
}
