/** The committed devices and their claims, and why those may keep a bound pod from starting. */
import {
  claimFor,
  entriesOf,
  exclusiveDevices,
  hasDeviceClaims,
  isReservedFor,
  type ResourceClaim
} from "#model/objects/devices.ts"
import type { Pod } from "#model/objects/pod.ts"
import { devicesIn, type Inventory } from "#model/scheduler/devices/inventory.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { firstUncovered } from "#properties/framework/obstacles/coverage.ts"
import type { Obstacle } from "#properties/framework/obstacles/obstacle.ts"

export const inventoryResources = ["resourceclaims", "deviceclasses", "resourceslices"] as const

export const inventoryOf = (store: Pick<Stored, (typeof inventoryResources)[number]>): Inventory => ({
  claims: store.resourceclaims.all(),
  classes: store.deviceclasses.all(),
  slices: store.resourceslices.all()
})

const claimsOf = (now: Stored, pod: Pod): ReadonlyArray<ResourceClaim | undefined> =>
  entriesOf(pod).map((entry) => claimFor(pod, entry, (key) => now.resourceclaims.named(key)))

export const waitsForClaim = {
  name: "waits-for-resource-claim",
  reason: "A ResourceClaim of the pod is missing or terminating."
}

export const lacksDeviceClaim = (now: Stored, pod: Pod): boolean =>
  hasDeviceClaims(pod) &&
  claimsOf(now, pod).some((claim) => claim === undefined || claim.metadata.deletionTimestamp !== undefined)

/** Says which of these resources the input lacks for a pod with ResourceClaims. */
export const needsForDevices =
  (...resources: ReadonlyArray<string>): NonNullable<Obstacle<Pod>["undecidedBy"]> =>
  (pod, state) =>
    hasDeviceClaims(pod) ? firstUncovered(state, resources, pod.metadata.namespace) : undefined

export const toPreparation: ReadonlyArray<Obstacle<Pod>> = [
  {
    name: "claim-not-reserved",
    reason: "A kubelet starts no pod whose ResourceClaim is not reserved for it. Only the scheduler allocates a claim.",
    reads: { resourceclaims: "namespace" },
    undecidedBy: needsForDevices("resourceclaims"),
    applies: (pod, { now }) =>
      hasDeviceClaims(pod) && claimsOf(now, pod).some((claim) => !claim || !isReservedFor(claim, pod))
  },
  {
    name: "device-gone",
    reason: "A device of the pod has left its ResourceSlice, and Kubernetes does not move a bound pod.",
    reads: { resourceslices: "cluster" },
    undecidedBy: needsForDevices("resourceclaims", "resourceslices"),
    applies: (pod, { now }) => {
      if (!hasDeviceClaims(pod)) return false
      const listed = new Set(
        now.resourceslices
          .all()
          .flatMap(devicesIn)
          .map(({ id }) => id)
      )
      return claimsOf(now, pod).some((claim) =>
        exclusiveDevices(claim?.status.allocation).some((id) => !listed.has(id))
      )
    }
  }
]
