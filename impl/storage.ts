/**
 * storage: the network storage driver. It provisions volumes for claims, attaches and detaches them according to
 * VolumeAttachments, and deletes released volumes. Spec: model/storage.ts.
 *
 * It corresponds to a CSI driver with external-provisioner, external-attacher and external-resizer, here combined in
 * one leader-elected process.
 * Deviates: The storage backend is reachable from every zone, whichever zone a volume declares.
 * (row attach-in-other-zone)
 * Source: kubernetes-csi/sig-storage-lib-external-provisioner controller.go, external-attacher csi_handler.go, v4.
 */
import { Effect } from "effect"
import { runManager } from "#impl/controller/manager.ts"
import { make as makeInformers } from "#impl/informer.ts"
import type { Journal } from "#impl/journal.ts"
import { type Draws, type Network, Process } from "#impl/ports.ts"
import { Storage } from "#impl/ports/storage.ts"
import { attacher } from "#impl/storage/attacher.ts"
import { classes } from "#impl/storage/classes.ts"
import { deleter, type Parts as DeleterParts } from "#impl/storage/deleter.ts"
import { modifier, type Parts as ModifierParts } from "#impl/storage/modifier.ts"
import { type Drivers, provisioner } from "#impl/storage/provisioner.ts"
import { resizer } from "#impl/storage/resizer.ts"
import { driverNameOf } from "#model/objects/storage-drivers.ts"
import { driver } from "#model/objects/volume-constants.ts"

export interface Parts extends DeleterParts {
  readonly resizer: Parameters<typeof resizer>[1]
  readonly modifier: Partial<ModifierParts>
  /** The name of the Lease. A different name for each process disables the mutual exclusion. */
  readonly lease: (process: string) => string
}
const lease: Parts["lease"] = () => "csi-driver"

/** Real kubelets have only the simulated driver's own plugin. */
export const driversWith = (others: ReadonlyArray<string>, hasRealKubelets = false): Drivers => {
  const names = others.map(driverNameOf)
  return {
    served: new Set([driver, ...others, ...names]), mountable: new Set([driver, ...hasRealKubelets ? [] : names])
  }
}

export const program = (
  replaced: Partial<Parts> = {}, installsClasses = true, leaderElect = true, drivers: Drivers = driversWith([])
): Effect.Effect<never, never, Process | Network | Journal | Draws | Storage> => Effect.gen(function*() {
  const process = yield* Process
  const storage = yield* Storage
  return yield* runManager({
    name: (replaced.lease ?? lease)(process.name), informers: makeInformers(), leaderElect,
    controllers: [...installsClasses ? [classes] : [], provisioner(storage, drivers),
      deleter(storage, replaced), attacher(storage, drivers), resizer(storage, replaced.resizer),
      modifier(storage, replaced.modifier)],
    onStartedLeading: () => {}, onControllerStarted: () => {}
  })
})
