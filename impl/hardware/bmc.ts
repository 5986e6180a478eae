/**
 * A machine's baseboard management controller (BMC) and its mains power. The BMC brings the host to the desired power
 * state whenever it can. Spec: model/hardware.ts.
 */
import { Effect } from "effect"
import type { Host } from "#impl/hardware/host.ts"
import type { MachineState } from "#impl/hardware/state.ts"
import type { Chassis, Running } from "#impl/ports/hardware.ts"
import * as limits from "#model/limits/hardware.ts"

export class Bmc {
  readonly #chassis: Chassis
  readonly #state: MachineState
  readonly #host: Host
  /** The BMC's own start or reset, and the timeout that it gives the operating system for a soft power-off. */
  #startup: Running | undefined
  #softOffTimer: Running | undefined
  #isOffDesired = false
  /** Whether the operating system reacts to the power button. */
  #heedsButton = true
  /** Only a virtual machine can lack a hypervisor. */
  #hasHypervisor = true
  /** True if the VM lost its hypervisor since it last ran. The new one needs a start command. */
  #hasMoved = false

  constructor(chassis: Chassis, state: MachineState, host: Host) {
    this.#chassis = chassis
    this.#state = state
    this.#host = host
  }

  get isSwitchedOff(): boolean {
    return this.#isOffDesired && this.#state.now.power === "off"
  }

  /** Mains power fails. */
  losePower(): void {
    this.#host.interrupt()
    this.#startup?.interrupt()
    this.cancelSoftOff()
    if (this.#state.now.bmc === "down") return
    this.#host.cutPower({ type: "machine.powerLost" }, { power: "off", bmc: "down" })
  }

  /** Mains power returns. The BMC starts, then powers on the host unless it is meant to stay off. */
  restorePower(): void {
    if (this.#state.now.bmc !== "down" || this.#state.now.power === "gone") return
    // The BMC starts in a fiber of its own, so that nothing that stops the host or its hypervisor interrupts it.
    this.#startup?.interrupt()
    this.#startup = this.#chassis.run(Effect.gen({ self: this }, function* () {
      yield* this.#host.delay("bmc start", limits.bmcStart_ms_min, limits.bmcStart_ms_max)
      this.#state.record({ type: "machine.bmcStarted" }, { bmc: "up" })
      if (this.#mayStart) this.#host.run(this.#hasMoved ? this.#startOnCommand() : this.#start())
    }))
  }

  /** The hypervisor of this virtual machine fails. The machine stays off until `findHypervisor`. */
  loseHypervisor(): void {
    this.#hasHypervisor = false
    this.#hasMoved = true
    this.#host.interrupt()
    this.cancelSoftOff()
    this.#host.cutPower({ type: "machine.powerLost", by: "host" }, { power: "off" })
  }
  findHypervisor(): void {
    this.#hasHypervisor = true
    this.reconcile()
  }

  /** The BMC stops responding. The host keeps running. */
  hang(): void {
    if (this.#state.now.bmc === "up") this.#state.record({ type: "machine.bmcHung" }, { bmc: "unreachable" })
  }

  /** Resets a hung BMC. Once it is back, it executes the commands requested in the meantime. */
  reset(): void {
    if (this.#state.now.bmc !== "unreachable") return
    this.#state.record({ type: "machine.bmcReset" }, { bmc: "blind" })
    this.#startup = this.#chassis.run(Effect.gen({ self: this }, function* () {
      yield* this.#host.delay("bmc reset", limits.bmcReset_ms_min, limits.bmcReset_ms_max)
      this.#state.record({ type: "machine.bmcStarted" }, { bmc: "up" })
      this.reconcile()
    }))
  }

  /** Powers off through the BMC, which requests a soft shutdown first and cuts the power after a timeout. */
  switchOff(heeds: boolean): void {
    if (this.#isOffDesired) return
    this.#isOffDesired = true
    this.#heedsButton = heeds
    this.reconcile()
  }

  switchBackOn(): void {
    if (!this.#isOffDesired) return
    this.#isOffDesired = false
    this.cancelSoftOff()
    this.reconcile()
  }

  get #mayStart(): boolean {
    return !this.#isOffDesired && this.#state.now.bmc === "up" && this.#state.now.cpu === "ok" && this.#hasHypervisor
  }
  /** True if the machine is halted or hung, and a reset would recover it. */
  get #needsReset(): boolean {
    const { dimms, power } = this.#state.now
    return power === "halted" ? dimms !== "uncorrected" : power === "stuck" && this.#host.isResetRequested
  }

  /** Has the BMC, if it is up, bring the host to the desired power state. */
  reconcile(): void {
    const { bmc, power } = this.#state.now
    if (bmc !== "up" || power === "gone") return
    if (this.#isOffDesired) {
      if (power !== "off") this.#requestSoftOff()
    } else if (power === "off" && this.#mayStart) this.#host.run(this.#startOnCommand())
    else if (this.#needsReset) this.#host.run(this.#resetOnCommand())
  }

  #requestSoftOff(): void {
    if (this.#softOffTimer !== undefined) return
    this.#state.record({ type: "machine.softOffAsked" }, {})
    this.#softOffTimer = this.#chassis.run(Effect.gen({ self: this }, function* () {
      yield* Effect.sleep(limits.softOffTimeout_ms)
      this.#softOffTimer = undefined
      if (this.#state.now.power === "off" || this.#state.now.bmc !== "up") return
      this.#host.interrupt()
      this.#host.cutPower({ type: "machine.powerLost", by: "bmc" }, { power: "off" })
    }))
    if (!this.#heedsButton || this.#state.now.power !== "serving") return
    this.#state.record({ type: "machine.shutdownBegan" }, { power: "shuttingDown" })
    this.#host.run(Effect.gen({ self: this }, function* () {
      yield* this.#chassis.stopUnits
      this.cancelSoftOff()
      this.#chassis.online(false)
      this.#state.record({ type: "machine.poweredOff" }, { power: "off" })
      // The machine may have been switched back on in the meantime.
      if (this.#mayStart) yield* this.#startOnCommand()
    }))
  }

  cancelSoftOff(): void {
    this.#softOffTimer?.interrupt()
    this.#softOffTimer = undefined
  }

  #startOnCommand(): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      yield* this.#host.delay("bmc command", limits.bmcCommand_ms_min, limits.bmcCommand_ms_max)
      if (this.#mayStart) yield* this.#start()
    })
  }
  #resetOnCommand(): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      yield* this.#host.delay("bmc command", limits.bmcCommand_ms_min, limits.bmcCommand_ms_max)
      if (this.#state.now.bmc === "up" && this.#needsReset) yield* this.#host.reset("bmc")
    })
  }
  #start(): Effect.Effect<void> {
    return Effect.suspend(() => {
      this.#hasMoved = false
      return this.#host.powerOn()
    })
  }

  /** The administrator notices a hung machine and requests a reset. */
  requestReset(): void {
    if (this.#state.now.power !== "stuck") return
    this.#host.isResetRequested = true
    this.reconcile()
  }
}
