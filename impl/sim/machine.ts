/**
 * A simulated machine: clocks, disk, memory, NIC and processes. Its lifecycle (boot chain, power) is implemented by
 * impl/hardware.ts, which runs on the machine's firmware, a scheduler that survives every crash.
 */
import { Effect } from "effect"
import { Hardware, type Parts } from "#impl/hardware.ts"
import type { Nic, Resource } from "#impl/hardware/components.ts"
import { Devices } from "#impl/hardware/devices.ts"
import { VirtualMachine } from "#impl/hardware/virtual-machine.ts"
import type { Machine } from "#impl/ports.ts"
import type { Chassis } from "#impl/ports/hardware.ts"
import { MachineClock } from "#impl/sim/clock.ts"
import { Inhibitors } from "#impl/sim/inhibitors.ts"
import { MachineDisk } from "#impl/sim/disk.ts"
import { SimNodeNetwork } from "#impl/sim/node-network.ts"
import type { Program } from "#impl/sim/process.ts"
import { SimProcess } from "#impl/sim/process.ts"
import { ProcessScheduler } from "#impl/sim/scheduler.ts"
import type { Surroundings } from "#impl/sim/surroundings.ts"
import type { StateValue } from "#impl/journal.ts"
import type { EventOf } from "#model/events.ts"
import type { MachineDevice } from "#model/events/node-template.ts"
import * as limits from "#model/limits/hardware.ts"
import type { Taint } from "#model/objects/node.ts"

export interface MachineConfig {
  readonly name: string
  /** "outside" is the machine on which users run. It is not part of the cluster. */
  readonly role: "control-plane" | "worker" | "outside"
  readonly capacity: Readonly<Record<string, string>>
  readonly labels: Readonly<Record<string, string>>
  readonly taints?: ReadonlyArray<Taint>
  readonly devices?: ReadonlyArray<MachineDevice> | undefined
  readonly region?: string
  readonly isVirtual?: boolean
  /** Whether the machine has the network storage driver. */
  readonly hasStorage?: boolean
  readonly volumes_max?: number | undefined
  /** The offset of the machine's wall clock from simulated time at the start of the run, in ms. */
  readonly skew_ms?: number
}

export type Pressure = "hard" | "soft"
const none: ReadonlyMap<string, number> = new Map()
const noMemoryUsage = (): ReadonlyMap<string, number> => none

export class SimMachine {
  readonly name: string
  readonly config: MachineConfig
  readonly clock = new MachineClock()
  readonly disk: MachineDisk
  readonly hardware: Hardware
  readonly devices: Devices
  /** Undefined for a physical machine. */
  readonly vm: VirtualMachine | undefined
  readonly firmware: ProcessScheduler
  readonly nodeNetwork: SimNodeNetwork
  readonly processes: Array<SimProcess> = []
  /** Whether its kernel answers packets. */
  isOnline = false
  nic: Exclude<Nic, "flapping"> = "up"
  /** True while a VM migrates between hosts. It receives nothing, and senders retransmit. */
  isMoving = false
  runtimeLatency_ms = 0
  readonly #world: Surroundings
  readonly #memory = new Map<string, { readonly value: unknown; readonly kill: (value: never) => void }>()
  readonly #pressures = new Map<Resource, Pressure>()
  #memoryByPod: (container?: string) => ReadonlyMap<string, number> = noMemoryUsage
  /** The handlers to call when the containers are killed, by process. */
  readonly #containerHandlers = new Map<string, ReadonlyArray<() => void>>()
  #allStopped: (() => void) | undefined
  readonly #inhibitors = new Inhibitors()
  readonly #vmId: string

  constructor(world: Surroundings, config: MachineConfig, parts: Partial<Parts>) {
    this.#world = world
    this.config = config
    this.name = config.name
    this.clock.offset_ms += config.skew_ms ?? 0
    this.#vmId = config.isVirtual === true ? world.chance.uuid("hardware/machineId", config.name) : ""
    this.disk = new MachineDisk(config.name, world.chance)
    this.firmware = new ProcessScheduler(world.kernel, this.clock, `machine/${config.name}`, (error) => {
      // The firmware is part of Plimsoll, so an error in it is a simulator bug and not a simulated event.
      throw error
    })
    this.nodeNetwork = new SimNodeNetwork(this, world.fabric)
    const chassis = this.#chassis()
    this.hardware = new Hardware(chassis, parts)
    this.devices = new Devices(config.devices ?? [], (event, state) =>
      world.lines.wrote(`machine/${this.name}`, this.monotonic_ms, "hardware.device", event.name, event, state))
    this.vm = config.isVirtual === true ? new VirtualMachine(chassis, this.hardware) : undefined
  }

  get serves(): boolean {
    return this.hardware.power === "serving"
  }
  get monotonic_ms(): number {
    return this.clock.monotonic_ms(this.#world.kernel.now_us)
  }

  addProcess(name: string, program: Program): SimProcess {
    const process = new SimProcess(this.#world, this, name, program)
    this.processes.push(process)
    return process
  }

  wroteProcess(process: string, event: EventOf<"process">, state: StateValue): void {
    this.#world.lines.wrote(`machine/${this.name}`, this.monotonic_ms, "hardware.process", process, event, state)
  }

  processEnded(): void {
    if (this.processes.every(({ state }) => state === "stopped")) this.#allStopped?.()
  }

  forgetHandlers(process: string): void {
    this.#containerHandlers.delete(process)
    this.#inhibitors.drop(process)
  }

  killContainers(): void {
    for (const process of this.processes) {
      for (const handler of this.#containerHandlers.get(process.name) ?? []) process.schedule(handler)
    }
  }

  /** A flapping NIC reports its own carrier changes, through `Chassis.carrier`. */
  setNic(nic: Nic): void {
    if (nic !== "flapping") this.nic = nic
    this.hardware.components.setNic(nic)
  }
  setPressure(resource: Resource, pressure: Pressure | undefined): void {
    if (pressure === undefined) this.#pressures.delete(resource)
    else this.#pressures.set(resource, pressure)
    this.hardware.components.setPressure(resource, pressure !== undefined)
  }
  setDisk(state: MachineDisk["state"]): void {
    this.disk.state = state
    this.hardware.components.setDisk(state)
  }
  jumpClock(by_ms: number): void {
    this.clock.offset_ms += by_ms
    this.hardware.components.clockJumped(by_ms)
  }
  /** Armed timers stay due at the same reading of the machine's clock. */
  setClockRate(rate: number): void {
    if (rate === this.clock.rate) return
    const { kernel } = this.#world
    const due = new Map<object, number>()
    const isOnMachine = (owner: object): boolean => owner instanceof ProcessScheduler && owner.clock === this.clock
    kernel.retime(isOnMachine, (timer) => {
      due.set(timer, this.clock.monotonic_us(timer.time_us))
      return timer.time_us
    })
    this.clock.setRate(rate, kernel.now_us)
    kernel.retime(isOnMachine, (timer) => this.clock.instantOf(due.get(timer)!))
    this.hardware.components.clockRateChanged(rate)
  }

  /** What the program of a pod's container uses now, or 0 if it does not run here. */
  memory_bytes(uid: string, container: string): number {
    return this.#memoryByPod(container).get(uid) ?? 0
  }

  /** The Machine port for one incarnation of a process. */
  port(process: string, scheduler: ProcessScheduler): Machine["Service"] {
    return {
      name: this.name,
      bootId: () => this.hardware.host.bootId,
      machineId: () => this.hardware.host.machineId,
      capacity: this.config.capacity,
      labels: this.config.labels,
      taints: this.config.taints ?? [],
      devices: this.devices.all,
      hasDeviceFailed: (name) => this.devices.hasFailed(name),
      onDevicesChanged: (task) => {
        if (!scheduler.dead) this.devices.onChange = () => scheduler.schedule(task)
      },
      pressure: () => ({
        memory: this.#pressures.get("memory"), disk: this.#pressures.get("disk"), pid: this.#pressures.get("pid")
      }),
      memoryByPod: (container) => this.#memoryByPod(container),
      accounts: (memoryByPod) => {
        this.#memoryByPod = memoryByPod
      },
      runtimeLatency_ms: () => this.runtimeLatency_ms,
      delaysShutdown: (onShutdown) => {
        if (!scheduler.dead) this.#inhibitors.hold(process, onShutdown)
      },
      onContainersKilled: (task) => {
        if (scheduler.dead) return
        this.#containerHandlers.set(process, [...this.#containerHandlers.get(process) ?? [], task])
      },
      memory: <A>(key: string, make: () => A, kill: (value: A) => void): A => {
        const existing = this.#memory.get(key)
        if (existing !== undefined) return existing.value as A
        const value = make()
        this.#memory.set(key, { value, kill })
        return value
      }
    }
  }

  /** Runs the task for each process with the same cause, so that one process's event does not cause the next one's. */
  #eachProcess(task: (process: SimProcess) => void): void {
    const { kernel } = this.#world
    const { cause } = kernel
    for (const process of this.processes) {
      kernel.cause = cause
      task(process)
    }
    kernel.cause = cause
  }

  /** If `quietly` is set, network peers are not notified. */
  #clearMemory(quietly: boolean): void {
    const values = [...this.#memory.values()]
    this.#memory.clear()
    this.#memoryByPod = noMemoryUsage
    for (const { value, kill } of values) kill(value as never)
    this.nodeNetwork.forget(quietly)
    this.#world.storage.forget(this.name)
  }

  /** The chassis operations that stop all or part of a machine that still has power. */
  #interruptions(): Pick<Chassis, "carrier" | "damage" | "freeze" | "move" | "stall"> {
    const { chance, network } = this.#world
    return {
      move: (isMoving) => {
        this.isMoving = isMoving
        this.#eachProcess((process) => {
          if (isMoving) process.pause("move")
          else process.resume("move")
        })
        network.reviewLinks()
      },
      freeze: () => this.#eachProcess((process) => {
        if (process.state === "terminating") process.vanish("hung")
        else process.pause("freeze")
      }),
      stall: (isStalled) => this.#eachProcess((process) => {
        if (isStalled) process.pause("stall")
        else process.resume("stall")
      }),
      damage: () => {
        const running = this.processes.filter(({ state }) => state === "running")
        running[chance.stream("hardware/damage", this.name).below(running.length)]?.crash("SIGBUS")
      },
      carrier: (hasCarrier) => {
        this.nic = hasCarrier ? "up" : "down"
        network.reviewLinks()
      }
    }
  }

  #chassis(): Chassis {
    const { name } = this
    const world = this.#world
    const draws = (what: string) => world.chance.stream(`hardware/${what}`, name)
    return {
      name,
      run: (effect) => {
        const fiber = Effect.runForkWith(this.firmware.context(draws("random")))(effect)
        return { interrupt: () => fiber.interruptUnsafe() }
      },
      draw: (what, min, max) => draws(what).between(min, max),
      newBootId: () => world.chance.uuid("hardware/bootId", name),
      newMachineId: () => this.config.isVirtual === true ? this.#vmId : world.chance.uuid("hardware/machineId", name),
      wrote: (event, state) =>
        world.lines.wrote(`machine/${name}`, this.monotonic_ms, "hardware.machine", name, event, state),
      appeared: () => this.vm?.place(),
      wroteVm: (event, state) =>
        world.lines.wrote(`machine/${name}`, this.monotonic_ms, "hardware.virtualMachine", name, event, state),
      ...this.#interruptions(),
      online: (isOnline) => {
        this.isOnline = isOnline
      },
      loseMemory: (reason) => {
        this.#allStopped = undefined
        this.#inhibitors.forget()
        this.#eachProcess((process) => process.vanish(reason))
        this.#clearMemory(true)
        this.disk.loseCache()
      },
      startUnits: () => {
        for (const process of this.processes) {
          const delay_ms = world.kernel.now_us === 0 ? 0
            : world.chance.stream("hardware/unit", process.name).below(limits.unitStart_ms_max)
          this.firmware.after(delay_ms, () => process.start())
        }
      },
      stopUnits: Effect.callback<void>((resume) => {
        this.#allStopped = () => {
          this.#allStopped = undefined
          this.#clearMemory(false)
          this.firmware.schedule(() => resume(Effect.void))
        }
        const schedule = (name: string, task: () => void): void =>
          this.processes.find((one) => one.name === name)?.schedule(task)
        const timeout = this.firmware.after(limits.inhibitDelay_ms_max, () => this.#inhibitors.proceed())
        this.#inhibitors.notifyHolders(schedule, () => {
          timeout.cancel()
          // Deferred, because a lock holder may be exiting right now. The machine may have lost its memory by then.
          this.firmware.schedule(() => {
            if (this.#allStopped === undefined) return
            this.#eachProcess((process) => process.stop())
            this.processEnded()
          })
        })
        // The kernel may hang or panic before the shutdown completes.
        return Effect.sync(() => {
          this.#allStopped = undefined
          timeout.cancel()
        })
      }),
      emptyDisk: () => {
        this.disk.replaceByEmpty()
        world.storage.local.loseDisk(name)
      }
    }
  }
}
