/**
 * The capacity that CSI drivers publish for new volumes.
 * Source: framework/plugins/volumebinding/binder.go hasEnoughCapacity, v1.36.
 */
import type { Effect } from "effect"
import { requestedBytes } from "#impl/controller/volume-matching.ts"
import { type Informer, type Informers, informerIfServed } from "#impl/informer.ts"
import type { Place } from "#impl/scheduler/volume-offer.ts"
import { selects } from "#model/objects/label-selector.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import { quantity } from "#model/objects/quantity.ts"
import type { Driver, StorageCapacity } from "#model/objects/stored/storage.ts"
import { classNameOf } from "#model/objects/volume-constants.ts"

const volumeLimit_bytes = ({ capacity, maximumVolumeSize }: StorageCapacity): number =>
  quantity(String(maximumVolumeSize ?? capacity ?? 0))

export class StorageCapacities {
  readonly #drivers: Informer<Driver> | undefined
  readonly #capacities: Informer<StorageCapacity> | undefined

  constructor(informers: Informers["Service"], served: ReadonlyArray<string>) {
    this.#drivers = informerIfServed(informers, served, "csidrivers")
    this.#capacities = informerIfServed(informers, served, "csistoragecapacities")
  }

  get synced(): ReadonlyArray<Effect.Effect<void>> {
    return [this.#drivers, this.#capacities].flatMap((informer) => (informer ? [informer.synced] : []))
  }

  /** Reports each StorageClass that gains capacity. As in Kubernetes, a change of a CSIDriver requeues no claim. */
  follow(grew: (storageClassName: string) => void): void {
    this.#capacities?.addHandlers({
      added: ({ storageClassName }) => grew(storageClassName),
      updated: (before, after) => {
        if (volumeLimit_bytes(after) > volumeLimit_bytes(before)) grew(after.storageClassName)
      }
    })
  }

  suffice(provisioner: string, claim: PersistentVolumeClaim, { labels }: Place): boolean {
    if (this.#drivers?.get(provisioner)?.spec.storageCapacity !== true) return true
    for (const capacity of this.#capacities?.values() ?? []) {
      const { nodeTopology, storageClassName } = capacity
      if (storageClassName !== classNameOf(claim) || nodeTopology === undefined) continue
      if (volumeLimit_bytes(capacity) >= requestedBytes(claim) && selects(nodeTopology, labels)) return true
    }
    return false
  }
}
