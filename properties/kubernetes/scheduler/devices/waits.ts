/**
 * The changes that free devices, and for which kube-scheduler requeues no pod. After one of these a pod with
 * ResourceClaims may wait for the periodic flush. Source: EventsToRegister in plugins/dynamicresources, v1.36.
 */
import type { Line } from "#model/events.ts"
import { hasDeviceClaims } from "#model/objects/devices.ts"
import type { Pod } from "#model/objects/pod.ts"
import { type History, isChange } from "#properties/framework/history.ts"
import { inventoryResources } from "#properties/framework/obstacles/devices.ts"
import type { Exemption } from "#properties/framework/property.ts"

export const changesInventory = ({ event }: Line): boolean =>
  isChange(event) && inventoryResources.some((resource) => resource === event.resource)

interface OmittedWakeUp {
  readonly exemption: Exemption
  readonly at_ms: number
}

/** The known defect of this name describes it. */
const deletedClaim: Exemption = { name: "no-wake-up-for-deleted-claim" }

const abandonedAllocation: Exemption = {
  name: "no-wake-up-for-abandoned-allocation",
  reason: "kube-scheduler holds devices while it writes their claim, and requeues no other pod if that write fails."
}

/** The claims that were gone before the scheduler saw them without their devices. */
const deletedClaims = ({ now, views }: History, since_ms: number): ReadonlyArray<OmittedWakeUp> => {
  const { namespaces, resourceclaims } = now
  const uids = namespaces
    .all()
    .flatMap(({ metadata }) => [...resourceclaims.changedBy("namespace", metadata.name, since_ms)])
  return uids.flatMap((uid) => {
    // The index also has an object that is created only after this moment.
    const last = resourceclaims.versions(uid).at(-1)
    if (last === undefined || last.object !== undefined) return []
    const { at_ms } = last
    const hadDevices = resourceclaims.known(uid)!.status.allocation !== undefined
    return hadDevices || views.mayHaveMissedLastChange("resourceclaims", uid) ? { exemption: deletedClaim, at_ms } : []
  })
}

/** The other pods whose last attempt failed after the choice of a node. */
const abandonedAllocations = ({ now }: History, pod: Pod, since_ms: number): ReadonlyArray<OmittedWakeUp> => {
  const uids = now.namespaces
    .all()
    .flatMap(({ metadata }) => [...now.pods.changedBy("namespace", metadata.name, since_ms)])
  return uids.flatMap((uid) => {
    const other = now.pods.known(uid)
    if (other === undefined || uid === pod.metadata.uid || !hasDeviceClaims(other) || other.spec.nodeName) return []
    const versions = now.pods.versions(uid)
    const placed = versions.findLastIndex(({ object }) => object?.status.nominatedNodeName)
    return placed < 0
      ? []
      : { exemption: abandonedAllocation, at_ms: (versions[placed + 1] ?? versions[placed]!).at_ms }
  })
}

/** The simulated scheduler omits none. */
export const deviceWaits = (history: History, pod: Pod): ReadonlyArray<OmittedWakeUp> => {
  if (!hasDeviceClaims(pod) || !history.views.isReal("scheduler")) return []
  const created_ms = history.now.pods.first(pod.metadata.uid)!.at_ms
  const since_ms = history.able.observedUntil_ms("scheduler", "resourceclaims", created_ms)
  return [...deletedClaims(history, since_ms), ...abandonedAllocations(history, pod, since_ms)]
}
