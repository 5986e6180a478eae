/**
 * The state of one scheduling cycle of a pod with ResourceClaims.
 *
 * Source: PreFilter, Filter, PostFilter and Score in plugins/dynamicresources/dynamicresources.go, v1.36.
 * Deviates: If the allocation of devices ends in an error, such as that of a CEL selector, the pod is reported as
 * Unschedulable. Kubernetes reports a SchedulerError, and retries with a back-off.
 * (row allocation-error-as-unschedulable)
 */
import type { Devices } from "#impl/scheduler/devices.ts"
import { allocate, AllocationError, type Demand } from "#impl/scheduler/devices/allocator.ts"
import type { NodeInfo } from "#impl/scheduler/node-info.ts"
import { keyOf } from "#model/kinds.ts"
import { subRequests_max } from "#model/limits/devices.ts"
import { type Allocation, consumersOf, type ResourceClaim } from "#model/objects/devices.ts"
import { matchesTerm } from "#model/objects/node-selector.ts"
import type { Pod } from "#model/objects/pod.ts"

const obstacleTo = (devices: Devices, claim: ResourceClaim): string | undefined => {
  if (devices.isInFlight(claim)) return `resource claim ${keyOf(claim)} is in the process of being allocated`
  const request = (claim.spec.devices?.requests ?? [])
    .flatMap(({ exactly, firstAvailable = [], name }) =>
      exactly ? { ...exactly, name } : firstAvailable.map((one) => ({ ...one, name: `${name}/${one.name}` }))
    )
    .find(({ deviceClassName }) => !devices.classOf(deviceClassName))
  return request && `request ${request.name}: device class ${request.deviceClassName} does not exist`
}

const excludes = ({ status }: ResourceClaim, { labels, name }: NodeInfo): boolean =>
  status.allocation?.nodeSelector?.nodeSelectorTerms.every((term) => !matchesTerm(term, labels, name)) === true

export class DeviceAttempt {
  readonly devices: Devices
  readonly pod: Pod
  readonly claims: ReadonlyArray<ResourceClaim>
  /** Why the pod can go to no node at all. A node's filter may set it. */
  rejection: string | undefined
  /** By node: the allocations for the claims that have none, by their uids. */
  readonly allocations = new Map<string, ReadonlyMap<string, Allocation>>()
  readonly #demand: Demand
  readonly #unavailable = new Set<ResourceClaim>()

  constructor(devices: Devices, pod: Pod) {
    const found = devices.claimsOf(pod)
    this.devices = devices
    this.pod = pod
    const ofEntries = typeof found === "string" ? [] : found
    this.claims = [...new Set(ofEntries)]
    const pending = ofEntries.filter(({ status }) => status.allocation === undefined)
    this.rejection =
      typeof found === "string" ? found : pending.map((claim) => obstacleTo(devices, claim)).find(Boolean)
    this.#demand = { claims: pending, classOf: devices.classOf, allocated: devices.allocated() }
  }

  /** Why the node cannot meet the claims, if it cannot. */
  filter(node: NodeInfo): string | undefined {
    try {
      const allocations = allocate(this.#demand, node.name, this.devices.on(node))
      if (allocations === undefined) return "cannot allocate all claims"
      this.allocations.set(node.name, allocations)
    } catch (error) {
      if (!(error instanceof AllocationError)) throw error
      this.rejection = error.message
      return error.message
    }
    const elsewhere = this.claims.filter((claim) => excludes(claim, node))
    for (const claim of elsewhere) this.#unavailable.add(claim)
    return elsewhere.length > 0 ? "resourceclaim not available on the node" : undefined
  }

  /** Each request adds more, the earlier the alternative is that it gets on the node. */
  preferenceFor({ name: node }: NodeInfo): number {
    let sum = 0
    for (const { metadata, spec, status } of this.claims) {
      const results = (status.allocation ?? this.allocations.get(node)?.get(metadata.uid))?.devices?.results ?? []
      for (const { firstAvailable = [], name } of spec.devices?.requests ?? []) {
        const index = firstAvailable.findIndex((one) =>
          results.some(({ request }) => request === `${name}/${one.name}`)
        )
        if (index >= 0) sum += subRequests_max - index
      }
    }
    return sum
  }

  /** A claim that has kept the pod off a node, and that no other consumer has. */
  get claimToDeallocate(): ResourceClaim | undefined {
    return [...this.#unavailable].find((claim) => consumersOf(claim).every(({ uid }) => uid === this.pod.metadata.uid))
  }
}
