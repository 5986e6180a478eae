/** The interface through which a fault type affects the simulator. */
import type { Link } from "#impl/sim/network/link.ts"
import type { SimMachine } from "#impl/sim/machine.ts"
import type { SimProcess } from "#impl/sim/process.ts"
import type { Surroundings } from "#impl/sim/surroundings.ts"
import type { Fault, FaultOf } from "#model/events/faults.ts"

/** The parts of the simulator that a fault can act on. */
export interface Targets {
  readonly network: Surroundings["network"]
  readonly registry: Surroundings["registry"]
  readonly cloud: Surroundings["cloud"]
  readonly fabric: Surroundings["fabric"]
  readonly machine: (name: string) => SimMachine | undefined
  readonly process: (name: string) => SimProcess | undefined
  /** Resolves a process name to its machine. A machine name resolves to itself. */
  readonly machineOf: (name: string) => string
  /** The active faults of a type, oldest first. */
  readonly inForce: <Type extends Fault["type"]>(type: Type) => ReadonlyArray<FaultOf<Type>>
}

/** The effect of faults on a link. */
export interface Condition {
  readonly blocked: boolean
  readonly extra_ms: number
  readonly loss: number
}

export interface FaultEffect<F extends Fault> {
  /** Updates the fault's targets to match the active faults. Called when the fault begins and when it ends. */
  readonly apply: (fault: F, targets: Targets) => void
  /** Defers the injection until `begin` is called, with the fault's target resolved. Healing cancels the wait. */
  readonly arm?: (fault: F, targets: Targets, begin: (fault: F) => void) => void
  /** The fault's contribution to the condition of a link. */
  readonly onLink?: (fault: F, link: Link, targets: Pick<Targets, "machineOf">) => Partial<Condition>
  /** True if the fault degrades a link without cutting it completely. Healing any machine ends such a fault. */
  readonly isPartial?: (fault: F) => boolean
  /** A gray failure: the affected component still leads or serves others. Healing any machine ends it. */
  readonly isGray?: true
}
export type FaultEffects<Type extends Fault["type"] = Fault["type"]> =
  { readonly [T in Type]: FaultEffect<FaultOf<T>> }
