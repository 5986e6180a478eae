/**
 * Real processes on the simulator's machines. Each has its machine's address, clocks and disk, and reaches the others
 * over the simulated network.
 */
import { join } from "node:path"
import { Effect, type Scope } from "effect"
import type { SimMachine } from "#impl/sim/machine.ts"
import type { World } from "#impl/sim/world.ts"
import { temporaryDirectory } from "#harness/processes/temporary-directory.ts"
import type { BadInput } from "#harness/files/bad-input.ts"
import type { Member } from "#harness/external/virtual-time/clock.ts"
import { MachineFiles } from "#harness/external/virtual-time/machines/machine-files.ts"
import { MachineProcess, type Placement } from "#harness/external/virtual-time/machines/machine-process.ts"
import type { Incarnation } from "#harness/run/stand-in.ts"
import { type Act, carrierTo, serveConnection } from "#harness/external/virtual-time/machines/tcp.ts"
import type { Timebase } from "#harness/external/virtual-time/process.ts"
import type { Simulation } from "#harness/external/virtual-time/simulation.ts"
import type { Network } from "#harness/external/virtual-time/sockets.ts"

/** A simulator that follows the virtual clock. */
export interface Stage {
  readonly world: World
  readonly simulation: Simulation
  /** The reading of the virtual clock at simulated time 0. */
  readonly zero_ms: number
  /** Runs the simulator up to the present, and then the task and what that sets off at once. */
  act(task: () => void): void
}

/** The monotonic clock and the wall clock of a process on this machine. */
export const clocksOf = (stage: Stage, machine: string): { timebase: Timebase; unix_ms: () => number } => {
  const { simulation, world, zero_ms } = stage
  const host = world.machines.get(machine)!
  const now_us = (): number => (simulation.clock.now_ms() - zero_ms) * 1_000
  return {
    timebase: {
      now_ms: () => host.clock.monotonic_ms(now_us()),
      instantOf: (at_ms) => zero_ms + Math.ceil(host.clock.instantOf(at_ms * 1_000) / 1_000)
    },
    unix_ms: () => host.clock.wall_ms(now_us())
  }
}

const loopback = /^(?:127(?:\.\d+){3}|0\.0\.0\.0|)$/

export class Machines implements Member {
  readonly #stage: Stage
  readonly #scope: Scope.Scope
  readonly #directory: string
  readonly #files = new Map<string, MachineFiles>()
  /** By the names of their stand-ins. */
  readonly #processes = new Map<string, MachineProcess>()
  /** What the processes have asked of the simulator in their last turn. */
  readonly #tasks: Array<() => void> = []
  readonly #act: Act = (task) => void this.#tasks.push(task)

  constructor(stage: Stage, scope: Scope.Scope, directory: string) {
    this.#stage = stage
    this.#scope = scope
    this.#directory = directory
    // An earlier member of the clock goes first, so no process has a turn after its stand-in has ended.
    stage.simulation.clock.members.add(this)
  }

  addressOf(machine: string): string {
    const number = [...this.#stage.world.machines.keys()].indexOf(machine) + 1
    return `10.0.${number >> 8}.${number & 0xff}`
  }

  /** The stand-in must be a process of the simulator. */
  place(placement: Placement): MachineProcess {
    const { standIn } = placement
    const { simulation, world } = this.#stage
    const simulated = world.processes.get(standIn.name)!
    const machine = world.machines.get(simulated.machine.name)!
    const address = this.addressOf(machine.name)
    const placed = new MachineProcess(placement, {
      scope: this.#scope,
      simulation,
      simulated,
      address,
      files: this.#filesOf(machine),
      ...clocksOf(this.#stage, machine.name),
      networkOf: (incarnation) => this.#networkOf(incarnation, address),
      act: this.#act
    })
    this.#processes.set(standIn.name, placed)
    standIn.acceptors.unshift((connection) => {
      if (!this.#processes.has(connection.peer)) return false
      serveConnection(connection, () => placed.current?.sockets, this.#act)
      return true
    })
    return placed
  }

  get due_ms(): number {
    if (this.#tasks.length > 0) return 0
    for (const placed of this.#processes.values()) {
      if (placed.mustEnd || placed.surroundings.files.isOutdated || placed.isBehind) return 0
    }
    return Infinity
  }

  turn(): Promise<void> | void {
    if (this.#tasks.length === 0) return this.#follow()
    const tasks = this.#tasks.splice(0)
    this.#stage.act(() => {
      for (const task of tasks) task()
    })
  }

  /** Takes one step. A disk loses its cache after the old processes have ended, and before new ones start. */
  async #follow(): Promise<void> {
    const processes = [...this.#processes.values()]
    const ending = processes.find(({ mustEnd }) => mustEnd)
    if (ending !== undefined) return ending.end()
    for (const files of this.#files.values()) if (files.isOutdated) files.recover()
    await processes.find(({ isBehind }) => isBehind)?.follow()
  }

  #filesOf(machine: SimMachine): MachineFiles {
    const known = this.#files.get(machine.name)
    if (known !== undefined) return known
    const draws = this.#stage.world.chance.stream("disk/powerLoss", machine.name)
    const files = new MachineFiles(machine, join(this.#directory, machine.name), () => draws.unit())
    this.#files.set(machine.name, files)
    return files
  }

  #networkOf(from: Incarnation, local: string): Network {
    return {
      resolve: (name) => {
        if (name === "localhost") return "127.0.0.1"
        return this.#files.has(name) ? this.addressOf(name) : undefined
      },
      serverAt: (target) => {
        const separator = target.lastIndexOf(":")
        const [host, port] = [target.slice(0, separator), Number(target.slice(separator + 1))]
        const remote = loopback.test(host) ? local : host
        const there = [...this.#processes].filter(([, { surroundings }]) => surroundings.address === remote)
        // If none listens, any of them shows whether the machine refuses the connection or is silent.
        const [process] = there.find(([, { current }]) => current?.sockets.ports.has(port) === true) ?? there[0] ?? []
        return process === undefined
          ? undefined
          : carrierTo({ process, port, ends: { local, remote } }, from, this.#act)
      }
    }
  }
}

/** Closing the scope kills the processes, and removes their files. The clock must have stopped before. */
export const openMachines = (stage: Stage): Effect.Effect<Machines, BadInput, Scope.Scope> =>
  Effect.gen(function* () {
    const directory = yield* temporaryDirectory("machines")
    return new Machines(stage, yield* Effect.scope, directory)
  })
