/**
 * hardware: a machine's components other than power and boot chain: NIC, disk, memory modules, resource pressure and
 * clocks. This file only tracks and journals their states; the simulator applies the consequences.
 */
import { Effect } from "effect"
import type { MachineState, State } from "#impl/hardware/state.ts"
import type { Chassis, Running } from "#impl/ports/hardware.ts"
import * as limits from "#model/limits/hardware.ts"

export type Nic = Exclude<State["nic"], object> | "flapping"
export type Disk = State["disk"]
export type Dimms = State["dimms"]
export type Resource = "memory" | "disk" | "pid"

export class Components {
  readonly #chassis: Chassis
  readonly #state: MachineState
  #flapping: Running | undefined

  constructor(chassis: Chassis, state: MachineState) {
    this.#chassis = chassis
    this.#state = state
  }

  /** The failure of one of the two power supplies has no other effect. */
  setSupply(supply: State["supply"]): void {
    if (supply === this.#state.now.supply) return
    this.#state.record({ type: "machine.supplyChanged", delivering: supply === "single" ? 1 : 2 }, { supply })
  }

  setNic(nic: Nic): void {
    const before = this.#state.now.nic
    if (nic === (typeof before === "object" ? "flapping" : before)) return
    this.#flapping?.interrupt()
    this.#state.record({ type: "machine.nicChanged", nic }, { nic: nic === "flapping" ? { flapping: "lost" } : nic })
    if (nic === "flapping") this.#flapping = this.#chassis.run(this.#flaps())
  }
  #flaps(): Effect.Effect<never> {
    const { carrier, draw } = this.#chassis
    return Effect.gen({ self: this }, function* () {
      while (true) {
        carrier(false)
        yield* Effect.sleep(draw("carrier", limits.carrierLost_ms_min, limits.carrierLost_ms_max))
        this.#state.record({ type: "machine.carrierFound" }, { nic: { flapping: "found" } })
        carrier(true)
        yield* Effect.sleep(draw("carrier", limits.carrierFound_ms_min, limits.carrierFound_ms_max))
        this.#state.record({ type: "machine.carrierLost" }, { nic: { flapping: "lost" } })
      }
    })
  }

  setDisk(disk: Disk): void {
    if (disk !== this.#state.now.disk) this.#state.record({ type: "machine.diskChanged", disk }, { disk })
  }
  setDimms(dimms: Dimms): void {
    const before = this.#state.now.dimms
    // Uncorrectable errors persist until the module is replaced.
    if (dimms === before || (before === "uncorrected" && dimms !== "ok")) return
    this.#state.record({ type: "machine.dimmsChanged", dimms }, { dimms })
  }
  setPressure(resource: Resource, present: boolean): void {
    const region = resource === "memory" ? "memory" : resource === "disk" ? "space" : "pids"
    const value = present ? "pressure" : "ok"
    if (this.#state.now[region] === value) return
    this.#state.record({ type: "machine.pressureChanged", resource, present }, { [region]: value })
  }
  clockJumped(by_ms: number): void {
    this.#state.record({ type: "machine.clockJumped", by_ms }, {})
  }
  clockRateChanged(rate: number): void {
    this.#state.record({ type: "machine.clockRateChanged", rate }, { clock: rate === 1 ? "steady" : "drifting" })
  }
}
