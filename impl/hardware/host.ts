/**
 * A machine's host: the boot chain and the running kernel, with its panics, hangs and reboots. Spec: model/hardware.ts.
 */
import { Effect } from "effect"
import type { MachineState, State } from "#impl/hardware/state.ts"
import type { Chassis, Running } from "#impl/ports/hardware.ts"
import type { EventOf } from "#model/events.ts"
import * as limits from "#model/limits/hardware.ts"

/** Override points for planted bugs. */
export interface Parts {
  /** The boot id of the kernel that is starting. */
  readonly bootId: (chassis: Chassis, previous: string) => string
  /** What happens to memory on a power loss. */
  readonly powerLost: (chassis: Chassis) => void
}
export const defaultParts: Parts = {
  bootId: (chassis) => chassis.newBootId(),
  powerLost: (chassis) => chassis.loseMemory("power lost")
}

export class Host {
  bootId = ""
  machineId = ""
  /** The kernel hangs and the administrator has requested a reset. */
  isResetRequested = false
  readonly #chassis: Chassis
  readonly #state: MachineState
  readonly #parts: Parts
  /** The boot, shutdown or timeout in progress. */
  #transition: Running | undefined
  #diskIsLost = false

  constructor(chassis: Chassis, state: MachineState, parts: Parts) {
    this.#chassis = chassis
    this.#state = state
    this.#parts = parts
  }

  get #kernelRuns(): boolean {
    return ["kernel", "os", "serving", "shuttingDown"].includes(this.#state.now.power)
  }

  /** Starts the machine as already booted at the beginning of the run. */
  join(): void {
    this.bootId = this.#parts.bootId(this.#chassis, this.bootId)
    this.machineId = this.#chassis.newMachineId()
    this.#state.record({ type: "machine.joined", bootId: this.bootId, machineId: this.machineId }, { power: "serving" })
    this.#chassis.appeared()
    this.#chassis.online(true)
    this.#chassis.startUnits()
  }

  /** Switches on a new machine, with an empty disk, for the first time. */
  switchOn(): void {
    this.machineId = this.#chassis.newMachineId()
    this.#chassis.appeared()
    this.#state.record({ type: "machine.poweredOn" }, { power: "post" })
    this.run(this.#boot())
  }

  /** Powers the host on and returns its boot. */
  powerOn(): Effect.Effect<void> {
    this.#replaceDisk()
    this.#state.record({ type: "machine.poweredOn" }, { power: "post" })
    return this.#boot()
  }

  cutPower(event: EventOf<"machine">, change: Partial<State>): void {
    this.#state.record(event, change)
    this.#chassis.online(false)
    this.#parts.powerLost(this.#chassis)
  }

  reset(by: "bmc" | "watchdog"): Effect.Effect<void> {
    return Effect.suspend(() => {
      this.isResetRequested = false
      this.#chassis.loseMemory("reset")
      this.#state.record({ type: "machine.reset", by }, { power: "post" })
      return this.#boot()
    })
  }

  /** Hangs the kernel. If `isWatched`, the watchdog resets the machine after its timeout. */
  hang(isWatched: boolean): void {
    if (!this.#kernelRuns) return
    this.interrupt()
    this.#state.record({ type: "machine.hung" }, { power: "stuck" })
    this.#chassis.online(false)
    this.#chassis.freeze()
    if (!isWatched) return
    this.run(Effect.gen({ self: this }, function* () {
      yield* Effect.sleep(limits.watchdogTimeout_ms)
      yield* this.reset("watchdog")
    }))
  }

  panic(): void {
    if (!this.#kernelRuns) return
    this.interrupt()
    this.#state.record({ type: "machine.panicked" }, { power: "panicked" })
    this.#chassis.online(false)
    this.#chassis.loseMemory("kernel panic")
    this.run(Effect.gen({ self: this }, function* () {
      yield* Effect.sleep(limits.panicTimeout_ms)
      this.#replaceDisk()
      this.#state.record({ type: "machine.panicTimedOut" }, { power: "post" })
      yield* this.#boot()
    }))
  }

  /** A soft reboot: units are stopped in order, then the host resets. */
  reboot(): void {
    if (this.#state.now.power !== "serving") return
    this.#state.record({ type: "machine.shutdownBegan" }, { power: "shuttingDown" })
    this.run(Effect.gen({ self: this }, function* () {
      yield* this.#chassis.stopUnits
      this.#chassis.online(false)
      this.#state.record({ type: "machine.reset" }, { power: "post" })
      yield* this.#boot()
    }))
  }

  /** Fails the disk. A running kernel panics, and an empty disk is installed before the next kernel loads. */
  loseDisk(): void {
    this.#diskIsLost = true
    if (this.#kernelRuns) this.panic()
  }

  #boot(): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      yield* this.delay("post", limits.post_ms_min, limits.post_ms_max)
      if (this.#state.now.dimms === "uncorrected") {
        return this.#state.record({ type: "machine.postFailed" }, { power: "halted" })
      }
      this.#state.record({ type: "machine.postPassed" }, { power: "boot" })
      yield* this.delay("boot loader", limits.bootLoader_ms_min, limits.bootLoader_ms_max)
      this.#replaceDisk()
      this.bootId = this.#parts.bootId(this.#chassis, this.bootId)
      const { bootId, machineId } = this
      this.#state.record({ type: "machine.kernelLoaded", bootId, machineId }, { power: "kernel" })
      yield* this.delay("kernel", limits.kernel_ms_min, limits.kernel_ms_max)
      this.#state.record({ type: "machine.initStarted" }, { power: "os" })
      this.#chassis.online(true)
      yield* this.delay("units", limits.units_ms_min, limits.units_ms_max)
      this.#state.record({ type: "machine.unitsStarted" }, { power: "serving" })
      this.#chassis.startUnits()
    })
  }

  /** Sleeps for a random duration, drawn under the name `what`. */
  delay(what: string, min: number, max: number): Effect.Effect<void> {
    return Effect.suspend(() => Effect.sleep(this.#chassis.draw(what, min, max)))
  }

  #replaceDisk(): void {
    if (!this.#diskIsLost) return
    this.#diskIsLost = false
    this.#chassis.emptyDisk()
    this.machineId = this.#chassis.newMachineId()
    this.#state.record({ type: "machine.diskReplaced" }, {})
  }

  /** Replaces the transition in progress. */
  run(transition: Effect.Effect<void>): void {
    this.interrupt()
    this.#transition = this.#chassis.run(transition)
  }
  interrupt(): void {
    this.#transition?.interrupt()
  }
}
