/** The simulator's lowest services, on which the node network and the storage are built. */
import type { Cloud } from "#impl/sim/cloud.ts"
import type { Chance } from "#impl/sim/draws.ts"
import type { Lines } from "#impl/sim/journal.ts"
import type { Kernel } from "#impl/sim/kernel.ts"
import type { SimNetwork } from "#impl/sim/network.ts"

export interface CoreServices {
  readonly kernel: Kernel
  readonly chance: Chance
  readonly network: SimNetwork
  readonly cloud: Cloud
  readonly lines: Lines
}
