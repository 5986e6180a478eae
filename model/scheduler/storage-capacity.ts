/**
 * Whether a CSI driver has the capacity for a claim's new volume on a node.
 * Source: hasEnoughCapacity in plugins/volumebinding/binder.go, v1.36.
 */
import type { Node } from "#model/objects/node.ts"
import type { PersistentVolumeClaim as Claim } from "#model/objects/persistent-volume-claim.ts"
import { quantity } from "#model/objects/quantity.ts"
import type { StorageCapacity } from "#model/objects/stored/storage.ts"
import { classNameOf } from "#model/objects/volume-constants.ts"
import { matchesSelector } from "#model/scheduler/fit.ts"

/** The states that a scheduler may have read for one StorageClass. */
export interface Capacity {
  /** For each state of the provisioner's CSIDriver: whether it exists and has storageCapacity. */
  readonly isTracked: ReadonlyArray<boolean>
  /** The states of each CSIStorageCapacity. Undefined stands for its absence. */
  readonly pools: ReadonlyArray<ReadonlyArray<StorageCapacity | undefined>>
}

const suffices = (pool: StorageCapacity | undefined, claim: Claim, node: Node): boolean => {
  const { spec } = claim
  if (!pool || pool.storageClassName !== classNameOf(claim) || !matchesSelector(pool.nodeTopology, node)) return false
  const largest = pool.maximumVolumeSize ?? pool.capacity
  return largest !== undefined && quantity(String(largest)) >= quantity(spec.resources.requests["storage"] ?? "0")
}

export const mayHaveCapacity = (capacity: Capacity | undefined, claim: Claim, node: Node): boolean =>
  capacity === undefined ||
  capacity.isTracked.includes(false) ||
  capacity.pools.flat().some((pool) => suffices(pool, claim, node))

export const surelyHasCapacity = (capacity: Capacity | undefined, claim: Claim, node: Node): boolean =>
  capacity === undefined ||
  !capacity.isTracked.includes(true) ||
  capacity.pools.some((states) => states.every((pool) => suffices(pool, claim, node)))
