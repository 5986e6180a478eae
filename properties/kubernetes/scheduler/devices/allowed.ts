/** The scheduler's writes of ResourceClaims follow model/scheduler/devices/decision.ts. */
import { type Allocation, hasDeleteProtection, hasDeviceClaims, type ResourceClaim } from "#model/objects/devices.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { specification, type View, type Write } from "#model/scheduler/devices/decision.ts"
import { writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { statusChangeOf, uidsOf } from "#properties/framework/claim-changes.ts"
import { inventoryOf } from "#properties/framework/obstacles/devices.ts"
import type { Property } from "#properties/framework/property.ts"
import { cachedComponent, type Commit } from "#properties/framework/specification/cached.ts"
import { allowed } from "#properties/framework/specification/checks.ts"
import { schedulingQueue } from "#properties/kubernetes/scheduler/placements.ts"

/** Empty unless the allocation is for exactly one node. */
const nodeOf = ({ nodeSelector }: Allocation): string => {
  const name = nodeSelector?.nodeSelectorTerms[0]?.matchFields?.[0]?.values?.[0] ?? ""
  const term = { matchFields: [{ key: "metadata.name", operator: "In", values: [name] }] }
  return equal(nodeSelector?.nodeSelectorTerms, [term]) ? name : ""
}

const requirementsOf = (allocation: Allocation): { readonly requirements?: ReadonlyArray<unknown> } => {
  const [term, ...others] = allocation.nodeSelector?.nodeSelectorTerms ?? []
  if (term === undefined || others.length > 0 || nodeOf(allocation) !== "") return {}
  return { requirements: [...(term.matchExpressions ?? []), ...(term.matchFields ?? [])] }
}

const writeOf = (commit: Commit): Write | undefined => {
  if (commit.resource !== "resourceclaims") return undefined
  const claim = commit.object as ResourceClaim
  const { name } = claim.metadata
  const { added, allocates, removed } = statusChangeOf(commit)
  if (removed.length > 0) return { type: "claim.released", name, uids: uidsOf(removed) }
  if (!allocates) return added.length === 0 ? undefined : { type: "claim.reserved", name, uids: uidsOf(added) }
  const allocation = claim.status.allocation!
  const { config, results = [] } = allocation.devices ?? {}
  return {
    type: "claim.allocated",
    name,
    uids: uidsOf(added),
    node: nodeOf(allocation),
    results,
    ...(config !== undefined && { config }),
    ...requirementsOf(allocation),
    isProtected: hasDeleteProtection(claim)
  }
}

const deviceScheduler = cachedComponent<View, Write>({
  name: "the scheduler",
  decides: "devices",
  part: "scheduler",
  process: "scheduler",
  queues: [schedulingQueue],
  of: "pods",
  reads: ["pods", "resourceclaims", "deviceclasses", "resourceslices"],
  reaction_ms: 0,
  specification,
  isSubject: hasDeviceClaims,
  viewOf: (caches, pod: Pod) => ({ pod, ...inventoryOf(caches) }),
  writeOf,
  madeFor: (_, commit) => {
    const { added, removed } = statusChangeOf(commit)
    return `${commit.object.metadata.namespace}/${[...removed, ...added][0]?.name}`
  },
  // The claims of all namespaces hold devices.
  readsFor: () => ({ resourceclaims: {} })
})

export const claimWritesAreAllowed: Property = allowed(deviceScheduler, {
  id: "scheduler.allocation-meets-claim",
  says: "the scheduler gives a claim free devices that meet its requests, and reserves it only for its pod",
  needs: [writersAndFaults],
  conditions: { "claim.allocated": "all", "claim.reserved": "all", "claim.released": "all" }
})
