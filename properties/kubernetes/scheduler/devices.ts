/** The scheduler's safety properties for ResourceClaims. eventually-runs.ts covers a pod whose claims can be met. */
import { consumersOf, entriesOf, hasDeviceClaims, type ResourceClaim } from "#model/objects/devices.ts"
import { equal } from "#model/objects/equality.ts"
import { isAvailableOn } from "#model/scheduler/devices/satisfiable.ts"
import { hasDefaultScheduler, nodeOf } from "#model/scheduler/fit.ts"
import { writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { reservationsOf } from "#properties/framework/claim-changes.ts"
import { always, type Property, sharing, sometimes } from "#properties/framework/property.ts"
import { claimWritesAreAllowed } from "#properties/kubernetes/scheduler/devices/allowed.ts"
import { deviceIsAllocatedOnce } from "#properties/kubernetes/scheduler/devices/exclusive.ts"
import { preemptorHasDevices } from "#properties/kubernetes/scheduler/devices/preemption.ts"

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

/** Source: k8s.io/dynamic-resource-allocation structured/internal/incubating/allocator_incubating.go, v1.37. */
const configurationIsCopiedOnce = always({
  id: "scheduler.configuration-copied-once",
  says: "a new allocation has each configuration of its ResourceClaim at most once",
  each: "resourceclaims.updated",
  while: ({ spec, status }, { previous }) =>
    spec.devices?.config !== undefined && status.allocation !== undefined && previous.status.allocation === undefined,
  check: ({ spec, status }) => {
    const copies = (status.allocation?.devices?.config ?? []).filter(({ source }) => source === "FromClaim")
    // From 1.37 on, a copy that applies to all requests names none, so only the parameters identify it.
    for (const { opaque } of spec.devices?.config ?? []) {
      const isSame = (other: { readonly opaque?: unknown }): boolean => equal(other.opaque, opaque)
      const found = copies.filter(isSame).length
      const expected = spec.devices!.config!.filter(isSame).length
      if (found > expected) return `has ${found} copies of a configuration for ${opaque?.driver}, expected ${expected}`
    }
    return true
  }
})

export const devices: ReadonlyArray<Property> = sharing({ leftOutWith: "devices" }, [
  claimWritesAreAllowed,
  deviceIsAllocatedOnce,
  reservedBeforeBinding,
  configurationIsCopiedOnce,
  preemptorHasDevices,
  sometimes({
    id: "scheduler.claim-shared",
    says: "a ResourceClaim is reserved for two pods",
    each: "resourceclaims.updated",
    while: (claim) => consumersOf(claim).length > 1
  })
])
