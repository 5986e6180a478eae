/** A machine's cooling. When it fails the CPUs are throttled, and may trip. Spec: model/hardware.ts. */
import { Effect } from "effect"
import type { Bmc } from "#impl/hardware/bmc.ts"
import type { Host } from "#impl/hardware/host.ts"
import type { MachineState } from "#impl/hardware/state.ts"
import type { Chassis, Running } from "#impl/ports/hardware.ts"
import * as limits from "#model/limits/hardware.ts"

/**
 * Throttles the CPUs.
 * Deviates: A thermally throttled processor pauses at intervals; a real one runs evenly slower. (row slow-machines)
 */
const throttle = ({ draw, stall }: Chassis): Effect.Effect<never> => Effect.gen(function* () {
  while (true) {
    yield* Effect.sleep(draw("throttled run", limits.throttledRun_ms_min, limits.throttledRun_ms_max))
    stall(true)
    yield* Effect.sleep(draw("throttled stall", limits.throttledStall_ms_min, limits.throttledStall_ms_max))
    stall(false)
  }
})

export class Cooling {
  readonly #chassis: Chassis
  readonly #state: MachineState
  readonly #host: Host
  readonly #bmc: Bmc
  /** The running effects of overheating: throttling and the thermal trip. */
  #heat: Array<Running> = []

  constructor(chassis: Chassis, state: MachineState, host: Host, bmc: Bmc) {
    this.#chassis = chassis
    this.#state = state
    this.#host = host
    this.#bmc = bmc
  }

  /** Cooling fails and throttles the CPUs. With `trips`, they overheat further and cut the power. */
  overheat(trips: boolean): void {
    if (this.#state.now.cpu === "throttled" || this.#state.now.power === "gone") return
    this.#state.record({ type: "machine.cpuChanged", cpu: "throttled" }, { cpu: "throttled" })
    this.#heat = [this.#chassis.run(throttle(this.#chassis))]
    if (!trips) return
    this.#heat.push(this.#chassis.run(Effect.gen({ self: this }, function* () {
      yield* this.#host.delay("trip", limits.trip_ms_min, limits.trip_ms_max)
      if (this.#state.now.power === "off" || this.#state.now.power === "gone") return
      this.#host.interrupt()
      this.#bmc.cancelSoftOff()
      this.#host.cutPower({ type: "machine.powerLost", by: "heat" }, { power: "off" })
    })))
  }
  coolDown(): void {
    if (this.#state.now.cpu === "ok") return
    for (const running of this.#heat) running.interrupt()
    this.#chassis.stall(false)
    this.#state.record({ type: "machine.cpuChanged", cpu: "ok" }, { cpu: "ok" })
    this.#bmc.reconcile()
  }
}
