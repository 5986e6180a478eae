/**
 * hardware: a machine's lifecycle: power, boot chain and management controller (BMC). Spec: model/hardware.ts.
 *
 * A machine starts out serving, or is switched on during a run. A power loss stops it immediately and a panic reboots
 * it after a timeout; both lose memory and keep the disk. Unless it is gone permanently, it comes back by itself
 * through the whole boot chain, with a new boot id. An administrator is assumed: a host that hangs or waits for a
 * repair is reset through its BMC when that can help.
 */
import { Bmc } from "#impl/hardware/bmc.ts"
import { Components } from "#impl/hardware/components.ts"
import { Cooling } from "#impl/hardware/cooling.ts"
import { defaultParts, Host, type Parts as HostParts } from "#impl/hardware/host.ts"
import { MachineState, type State } from "#impl/hardware/state.ts"
import type { Chassis } from "#impl/ports/hardware.ts"

/** Override points for planted bugs. The defaults are in hardware/host.ts. */
export interface Parts extends HostParts {}

export class Hardware {
  readonly host: Host
  readonly bmc: Bmc
  readonly cooling: Cooling
  readonly components: Components
  readonly #chassis: Chassis
  readonly #state: MachineState

  constructor(chassis: Chassis, parts: Partial<Parts> = {}) {
    this.#chassis = chassis
    this.#state = new MachineState(chassis)
    this.host = new Host(chassis, this.#state, { ...defaultParts, ...parts })
    this.bmc = new Bmc(chassis, this.#state, this.host)
    this.cooling = new Cooling(chassis, this.#state, this.host, this.bmc)
    this.components = new Components(chassis, this.#state)
  }

  get power(): State["power"] {
    return this.#state.now.power
  }

  /** Removes the machine and its disk permanently. */
  vanish(): void {
    if (this.#state.now.power === "gone") return
    this.bmc.losePower()
    this.host.interrupt()
    this.#chassis.emptyDisk()
    this.#state.record({ type: "machine.vanished" }, { power: "gone" })
  }

  /** Fails or replaces the memory modules. An uncorrectable error kills the process or kernel that it hits. */
  setDimms(dimms: State["dimms"], hits?: "process" | "kernel"): void {
    this.components.setDimms(dimms)
    if (dimms === "ok") this.bmc.reconcile()
    if (hits === "kernel") this.host.panic()
    else if (hits === "process") this.#chassis.damage()
  }
}
