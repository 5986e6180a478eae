/** Reads the published capacity of a StorageClass from the history. */
import { keyOf } from "#model/kinds.ts"
import type { StorageClass } from "#model/objects/storage-class.ts"
import type { Driver, StorageCapacity } from "#model/objects/stored/storage.ts"
import type { Capacity } from "#model/scheduler/storage-capacity.ts"
import type { PossibleViews } from "#properties/framework/history/possible-views.ts"
import type { Stored } from "#properties/framework/history/store.ts"

const tracksCapacity = (driver: unknown): boolean => (driver as Driver | undefined)?.spec.storageCapacity === true

/** The states in all `views`, or else the committed state. Undefined if the driver has never tracked its capacity. */
export const capacityOf = (now: Stored, { provisioner }: StorageClass, views?: PossibleViews): Capacity | undefined => {
  if (![...now.csidrivers.history(provisioner)].some(({ object }) => tracksCapacity(object))) return undefined
  const statesOf = (resource: "csidrivers" | "csistoragecapacities", key: string): ReadonlyArray<unknown> =>
    views?.versions(resource as never, key) ?? [now[resource].named(key)]
  const changed = views?.uncertain("csistoragecapacities" as never).map(({ object }) => object) ?? []
  const keys = new Set([...now.csistoragecapacities.all(), ...changed].map(keyOf))
  return {
    isTracked: statesOf("csidrivers", provisioner).map(tracksCapacity),
    pools: Array.from(
      keys,
      (key) => statesOf("csistoragecapacities", key) as ReadonlyArray<StorageCapacity | undefined>
    )
  }
}
