/** The services shared by all parts of the simulator: time, randomness, the network, the registry and the journal. */
import type { Draws } from "#impl/ports.ts"
import type { CoreServices } from "#impl/sim/core-services.ts"
import type { Fabric } from "#impl/sim/node-network/fabric.ts"
import type { SimStorage } from "#impl/sim/storage.ts"
import type { Registry } from "#impl/sim/registry.ts"

export interface Surroundings extends CoreServices {
  readonly draws: Draws["Service"]
  readonly registry: Registry
  /** The network of pods and Services. */
  readonly fabric: Fabric
  /** The network storage. */
  readonly storage: SimStorage
  /** Called when a process's own code throws. */
  readonly panicked: (process: string, error: unknown) => void
}
