/**
 * hardware: the life of a machine: its power, its boot chain, and who switches it. Spec: model/hardware.ts.
 *
 * A machine begins serving, or is switched on in the midst of a run. Power loss stops it at once and a panic after its
 * time-out; both lose memory and keep the disk. It comes back by itself, through the whole boot chain, with a new boot
 * id, unless it is gone for good. Somebody looks after it: a host that stands still, or waits for a part to be mended,
 * is reset by its management controller when that may help.
 */
import { Effect } from "effect"
import { Components } from "#impl/hardware/components.ts"
import { throttled } from "#impl/hardware/throttled.ts"
import type { StateOf } from "#impl/journal.ts"
import type { Chassis, Running } from "#impl/ports/hardware.ts"
import type { EventOf } from "#model/events.ts"
import type * as model from "#model/hardware.ts"
import * as limits from "#model/limits/hardware.ts"

export type State = StateOf<typeof model.machine>

/** What a planted bug may replace. */
export interface Parts {
  /** The boot id of the kernel that starts now. */
  readonly bootId: (chassis: Chassis, previous: string) => string
  /** What becomes of memory when the power fails. */
  readonly powerLost: (chassis: Chassis) => void
}
export const defaultParts: Parts = {
  bootId: (chassis) => chassis.newBootId(),
  powerLost: (chassis) => chassis.loseMemory("power lost")
}

export class Hardware {
  bootId = ""
  machineId = ""
  readonly components: Components
  readonly #chassis: Chassis
  readonly #parts: Parts
  #life: Running | undefined
  /** The management controller's own reset, and the time that it gives an operating system to switch off. */
  #bmc: Running | undefined
  #order: Running | undefined
  #isOffWanted = false
  /** Whether its operating system does as the power button says. */
  #heeds = true
  /** Stands still for good: somebody has it reset. */
  #isResetWanted = false
  /** Only a virtual machine can be without one. */
  #hasHost = true
  /** Has lost its host since it last ran: the next knows nothing of what it did, and has to be told to start it. */
  #hasMoved = false
  /** What heat does to it: it slows down, and trips. */
  #heat: Array<Running> = []
  #diskIsLost = false
  #state: State = {
    power: "off", supply: "redundant", bmc: "up", cpu: "ok", nic: "up", disk: "ok", dimms: "ok", memory: "ok",
    space: "ok", pids: "ok", clock: "steady"
  }

  constructor(chassis: Chassis, parts: Partial<Parts> = {}) {
    this.#chassis = chassis
    this.#parts = { ...defaultParts, ...parts }
    this.components = new Components(chassis, {
      state: () => this.#state, happened: (event, change) => this.#happened(event, change)
    })
  }

  get power(): State["power"] {
    return this.#state.power
  }
  get isSwitchedOff(): boolean {
    return this.#isOffWanted && this.#state.power === "off"
  }
  /** Whether a kernel runs, which can panic. */
  get kernelRuns(): boolean {
    return ["kernel", "os", "serving", "shuttingDown"].includes(this.#state.power)
  }

  /** The machine was up before the run began. */
  join(): void {
    this.bootId = this.#parts.bootId(this.#chassis, this.bootId)
    this.machineId = this.#chassis.newMachineId()
    this.#happened({ type: "machine.joined", bootId: this.bootId, machineId: this.machineId }, { power: "serving" })
    this.#chassis.appeared()
    this.#chassis.online(true)
    this.#chassis.startUnits()
  }

  /** It came into being with an empty disk, and is switched on for the first time. */
  switchOn(): void {
    this.machineId = this.#chassis.newMachineId()
    this.#chassis.appeared()
    this.#happened({ type: "machine.poweredOn" }, { power: "post" })
    this.#live(this.#boot())
  }

  /** It is gone for good, with its disk. */
  vanish(): void {
    if (this.#state.power === "gone") return
    this.losePower()
    this.#life?.interrupt()
    this.#chassis.emptyDisk()
    this.#happened({ type: "machine.vanished" }, { power: "gone" })
  }

  /** The mains fail. */
  losePower(): void {
    this.#life?.interrupt()
    this.#bmc?.interrupt()
    this.#dropOrder()
    if (this.#state.bmc === "down") return
    this.#goDark({ type: "machine.powerLost" }, { power: "off", bmc: "down" })
  }

  #goDark(event: EventOf<"machine">, change: Partial<State>): void {
    this.#happened(event, change)
    this.#chassis.online(false)
    this.#parts.powerLost(this.#chassis)
  }

  /** The mains are back: the BMC starts, then switches the host on, unless it is to be off. */
  restorePower(): void {
    if (this.#state.bmc !== "down" || this.#state.power === "gone") return
    // Whatever ends the host's life, or its host's, the controller starts.
    this.#bmc?.interrupt()
    this.#bmc = this.#chassis.run(Effect.gen({ self: this }, function* () {
      yield* this.#lasts("bmc start", limits.bmcStart_ms_min, limits.bmcStart_ms_max)
      this.#happened({ type: "machine.bmcStarted" }, { bmc: "up" })
      if (this.#mayStart) this.#live(this.#hasMoved ? this.#startOnCommand() : this.#start())
    }))
  }

  /** It is a virtual machine, and what carries it fails; another host takes it, if it is to run. */
  loseHost(): void {
    this.#hasHost = false
    this.#hasMoved = true
    this.#life?.interrupt()
    this.#dropOrder()
    this.#goDark({ type: "machine.powerLost", by: "host" }, { power: "off" })
  }
  findHost(): void {
    this.#hasHost = true
    this.#command()
  }

  /** The BMC answers nobody any more; the host runs on. */
  hangBmc(): void {
    if (this.#state.bmc === "up") this.#happened({ type: "machine.bmcHung" }, { bmc: "unreachable" })
  }

  /** Somebody resets it. What was wanted of it meanwhile it does when it is back. */
  resetBmc(): void {
    if (this.#state.bmc !== "unreachable") return
    this.#happened({ type: "machine.bmcReset" }, { bmc: "blind" })
    this.#bmc = this.#chassis.run(Effect.gen({ self: this }, function* () {
      yield* this.#lasts("bmc reset", limits.bmcReset_ms_min, limits.bmcReset_ms_max)
      this.#happened({ type: "machine.bmcStarted" }, { bmc: "up" })
      this.#command()
    }))
  }

  /** By its BMC: the operating system is asked first, and not waited for for ever. */
  switchOff(heeds: boolean): void {
    if (this.#isOffWanted) return
    this.#isOffWanted = true
    this.#heeds = heeds
    this.#command()
  }

  switchBackOn(): void {
    if (!this.#isOffWanted) return
    this.#isOffWanted = false
    this.#dropOrder()
    this.#command()
  }

  get #mayStart(): boolean {
    return !this.#isOffWanted && this.#state.bmc === "up" && this.#state.cpu === "ok" && this.#hasHost
  }
  /** It stands still until somebody has it reset, and that helps. */
  get #needsReset(): boolean {
    const { dimms, power } = this.#state
    return power === "halted" ? dimms !== "uncorrected" : power === "stuck" && this.#isResetWanted
  }

  /** Has the BMC do what is wanted of the host, if it answers. */
  #command(): void {
    const { bmc, power } = this.#state
    if (bmc !== "up" || power === "gone") return
    if (this.#isOffWanted) {
      if (power !== "off") this.#askOff()
    } else if (power === "off" && this.#mayStart) this.#live(this.#startOnCommand())
    else if (this.#needsReset) this.#live(this.#resetOnCommand())
  }

  #askOff(): void {
    if (this.#order !== undefined) return
    this.#happened({ type: "machine.softOffAsked" }, {})
    this.#order = this.#chassis.run(Effect.gen({ self: this }, function* () {
      yield* Effect.sleep(limits.softOffTimeout_ms)
      this.#order = undefined
      if (this.#state.power === "off" || this.#state.bmc !== "up") return
      this.#life?.interrupt()
      this.#goDark({ type: "machine.powerLost", by: "bmc" }, { power: "off" })
    }))
    if (!this.#heeds || this.#state.power !== "serving") return
    this.#happened({ type: "machine.shutdownBegan" }, { power: "shuttingDown" })
    this.#live(Effect.gen({ self: this }, function* () {
      yield* this.#chassis.stopUnits
      this.#dropOrder()
      this.#chassis.online(false)
      this.#happened({ type: "machine.poweredOff" }, { power: "off" })
      // It may have been wanted back meanwhile.
      if (this.#mayStart) yield* this.#startOnCommand()
    }))
  }

  #dropOrder(): void {
    this.#order?.interrupt()
    this.#order = undefined
  }

  #startOnCommand(): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      yield* this.#lasts("bmc command", limits.bmcCommand_ms_min, limits.bmcCommand_ms_max)
      if (this.#mayStart) yield* this.#start()
    })
  }
  #resetOnCommand(): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      yield* this.#lasts("bmc command", limits.bmcCommand_ms_min, limits.bmcCommand_ms_max)
      if (this.#state.bmc === "up" && this.#needsReset) yield* this.#reset("bmc")
    })
  }
  #reset(by: "bmc" | "watchdog"): Effect.Effect<void> {
    return Effect.suspend(() => {
      this.#isResetWanted = false
      this.#chassis.loseMemory("reset")
      this.#happened({ type: "machine.reset", by }, { power: "post" })
      return this.#boot()
    })
  }

  #start(): Effect.Effect<void> {
    return Effect.suspend(() => {
      this.#hasMoved = false
      this.#replaceDisk()
      this.#happened({ type: "machine.poweredOn" }, { power: "post" })
      return this.#boot()
    })
  }

  /** Nothing executes any more. A watchdog that is armed sees it. */
  hang(isWatched: boolean): void {
    if (!this.kernelRuns) return
    this.#life?.interrupt()
    this.#happened({ type: "machine.hung" }, { power: "stuck" })
    this.#chassis.online(false)
    this.#chassis.freeze()
    if (!isWatched) return
    this.#live(Effect.gen({ self: this }, function* () {
      yield* Effect.sleep(limits.watchdogTimeout_ms)
      yield* this.#reset("watchdog")
    }))
  }
  /** Somebody has noticed that it stands still. */
  wake(): void {
    if (this.#state.power !== "stuck") return
    this.#isResetWanted = true
    this.#command()
  }

  /** Its cooling fails. `trips`: it gets so hot that its processors cut the power. */
  overheat(trips: boolean): void {
    if (this.#state.cpu === "throttled" || this.#state.power === "gone") return
    this.#happened({ type: "machine.cpuChanged", cpu: "throttled" }, { cpu: "throttled" })
    this.#heat = [this.#chassis.run(throttled(this.#chassis))]
    if (!trips) return
    this.#heat.push(this.#chassis.run(Effect.gen({ self: this }, function* () {
      yield* this.#lasts("trip", limits.trip_ms_min, limits.trip_ms_max)
      if (this.#state.power === "off" || this.#state.power === "gone") return
      this.#life?.interrupt()
      this.#dropOrder()
      this.#goDark({ type: "machine.powerLost", by: "heat" }, { power: "off" })
    })))
  }
  coolDown(): void {
    if (this.#state.cpu === "ok") return
    for (const running of this.#heat) running.interrupt()
    this.#chassis.stall(false)
    this.#happened({ type: "machine.cpuChanged", cpu: "ok" }, { cpu: "ok" })
    this.#command()
  }

  /** Its memory fails, and is replaced. What cannot be corrected ends whatever stood there. */
  setDimms(dimms: State["dimms"], hits?: "process" | "kernel"): void {
    this.components.setDimms(dimms)
    if (dimms === "ok") this.#command()
    if (hits === "kernel") this.panic()
    else if (hits === "process") this.#chassis.damage()
  }

  panic(): void {
    if (!this.kernelRuns) return
    this.#life?.interrupt()
    this.#happened({ type: "machine.panicked" }, { power: "panicked" })
    this.#chassis.online(false)
    this.#chassis.loseMemory("kernel panic")
    this.#live(Effect.gen({ self: this }, function* () {
      yield* Effect.sleep(limits.panicTimeout_ms)
      this.#replaceDisk()
      this.#happened({ type: "machine.panicTimedOut" }, { power: "post" })
      yield* this.#boot()
    }))
  }

  /** A soft reboot: units are stopped in order, then the host resets. */
  reboot(): void {
    if (this.#state.power !== "serving") return
    this.#happened({ type: "machine.shutdownBegan" }, { power: "shuttingDown" })
    this.#live(Effect.gen({ self: this }, function* () {
      yield* this.#chassis.stopUnits
      this.#chassis.online(false)
      this.#happened({ type: "machine.reset" }, { power: "post" })
      yield* this.#boot()
    }))
  }

  /** The disk dies; an empty one takes its place before a kernel is loaded next, and a running one panics. */
  loseDisk(): void {
    this.#diskIsLost = true
    if (this.kernelRuns) this.panic()
  }

  #boot(): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      yield* this.#lasts("post", limits.post_ms_min, limits.post_ms_max)
      if (this.#state.dimms === "uncorrected") {
        return this.#happened({ type: "machine.postFailed" }, { power: "halted" })
      }
      this.#happened({ type: "machine.postPassed" }, { power: "boot" })
      yield* this.#lasts("boot loader", limits.bootLoader_ms_min, limits.bootLoader_ms_max)
      this.#replaceDisk()
      this.bootId = this.#parts.bootId(this.#chassis, this.bootId)
      const { bootId, machineId } = this
      this.#happened({ type: "machine.kernelLoaded", bootId, machineId }, { power: "kernel" })
      yield* this.#lasts("kernel", limits.kernel_ms_min, limits.kernel_ms_max)
      this.#happened({ type: "machine.initStarted" }, { power: "os" })
      this.#chassis.online(true)
      yield* this.#lasts("units", limits.units_ms_min, limits.units_ms_max)
      this.#happened({ type: "machine.unitsStarted" }, { power: "serving" })
      this.#chassis.startUnits()
    })
  }

  #lasts(what: string, min: number, max: number): Effect.Effect<void> {
    return Effect.suspend(() => Effect.sleep(this.#chassis.draw(what, min, max)))
  }

  #replaceDisk(): void {
    if (!this.#diskIsLost) return
    this.#diskIsLost = false
    this.#chassis.emptyDisk()
    this.machineId = this.#chassis.newMachineId()
    this.#happened({ type: "machine.diskReplaced" }, {})
  }

  #live(life: Effect.Effect<void>): void {
    this.#life?.interrupt()
    this.#life = this.#chassis.run(life)
  }

  #happened(event: EventOf<"machine">, change: Partial<State>): void {
    this.#state = { ...this.#state, ...change }
    this.#chassis.wrote(event, this.#state)
  }
}
