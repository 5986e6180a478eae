/** The scheduler's safety properties for ResourceClaims. eventually-runs.ts covers a pod whose claims can be met. */
import { consumersOf, entriesOf, hasDeviceClaims, type ResourceClaim } from "#model/objects/devices.ts"
import { isAvailableOn } from "#model/scheduler/devices/satisfiable.ts"
import { hasDefaultScheduler, nodeOf } from "#model/scheduler/fit.ts"
import { writersAndFaults } from "#properties/controller/decisions.ts"
import { reservationsOf } from "#properties/framework/claim-changes.ts"
import { always, type Property, sharing, sometimes } from "#properties/framework/property.ts"
import { claimWritesAreAllowed } from "#properties/scheduler/devices/allowed.ts"
import { deviceIsAllocatedOnce } from "#properties/scheduler/devices/exclusive.ts"
import { preemptorHasDevices } from "#properties/scheduler/devices/preemption.ts"

const reservedBeforeBinding = always({
  id: "scheduler.claims-reserved-first",
  says: "the scheduler binds a pod only after its ResourceClaims were allocated on that node and reserved for it",
  each: "pods.updated",
  needs: ["resourceclaims", "nodes", writersAndFaults],
  while: (pod, { history, line, previous }) =>
    hasDeviceClaims(pod) &&
    nodeOf(pod) !== nodeOf(previous) &&
    hasDefaultScheduler(pod) &&
    history.views.isBy(line, "scheduler"),
  check: (pod, { now }) => {
    const nodes = [...now.nodes.history(nodeOf(pod))].flatMap(({ object }) => object ?? [])
    const isOnNode = (claim: ResourceClaim): boolean => nodes.some((node) => isAvailableOn(claim, node))
    const entry = entriesOf(pod).find((one) => !reservationsOf(now, pod, one).some(isOnNode))
    return entry === undefined || `was bound to ${nodeOf(pod)}, where its claim ${entry.name} was never reserved for it`
  }
})

export const devices: ReadonlyArray<Property> = sharing({ leftOutWith: "devices" }, [
  claimWritesAreAllowed,
  deviceIsAllocatedOnce,
  reservedBeforeBinding,
  preemptorHasDevices,
  sometimes({
    id: "scheduler.claim-shared",
    says: "a ResourceClaim is reserved for two pods",
    each: "resourceclaims.updated",
    while: (claim) => consumersOf(claim).length > 1
  })
])
