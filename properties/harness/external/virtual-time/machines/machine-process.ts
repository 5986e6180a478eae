/** A real process that follows its stand-in: it is started, paused, asked to stop and killed with that. */
import { constants } from "node:os"
import { Effect, Exit, Scope } from "effect"
import type { SimProcess } from "#impl/sim/process.ts"
import { decodeChange, decodeFileId } from "#harness/external/virtual-time/disk/changes.ts"
import type { MachineFiles } from "#harness/external/virtual-time/machines/machine-files.ts"
import type { Incarnation, StandIn } from "#harness/run/stand-in.ts"
import type { Act } from "#harness/external/virtual-time/machines/tcp.ts"
import type { Timebase, VirtualProcess } from "#harness/external/virtual-time/process.ts"
import { type Frame, kinds, noBytes } from "#harness/external/virtual-time/protocol.ts"
import type { Simulation } from "#harness/external/virtual-time/simulation.ts"
import type { Network } from "#harness/external/virtual-time/sockets.ts"

/** One goroutine in `odds` waits before it takes a lock or changes a file. */
export interface Delays {
  readonly odds: number
  readonly longest_ms: number
}

export interface Exited {
  /** "with code 1" or "by SIGTERM". */
  readonly how: string
  /** It had received SIGTERM. */
  readonly wasAsked: boolean
  /** Its disk has returned errors at some time since its start. */
  readonly hadDiskFailure: boolean
}

export interface Placement {
  readonly standIn: StandIn
  /** It runs in the machine's directory, and only the files there are on the simulated disk. */
  readonly command: ReadonlyArray<string>
  readonly variables?: Readonly<Record<string, string>>
  /** Its timers fire only at multiples of this, as with a kernel's timer slack. That saves turns if it has many. */
  readonly timerSlack_ms?: number
  readonly onLine: (text: string) => void
  /** The process has ended by itself. The owner tells the stand-in, so that a replay can do the same. */
  readonly onExit: (exited: Exited) => void
  readonly onStart?: (started: VirtualProcess) => void
  /** The process has begun to sync the file with this name. */
  readonly onSync?: (name: string) => void
  /** Is awaited before the process is paused or killed, and may give it a turn. */
  readonly beforeHalt?: (running: VirtualProcess) => Promise<void>
}

/** What a process gets from its machine. */
export interface Surroundings {
  readonly scope: Scope.Scope
  readonly simulation: Simulation
  readonly simulated: SimProcess
  readonly address: string
  readonly files: MachineFiles
  readonly timebase: Timebase
  readonly unix_ms: () => number
  readonly networkOf: (incarnation: Incarnation) => Network
  readonly act: Act
}

interface Running {
  readonly incarnation: Incarnation
  readonly scope: Scope.Closeable
  readonly process: VirtualProcess
  hasExited: boolean
  isTerminating: boolean
  diskFailure: number
  hadDiskFailure: boolean
}

/**
 * The size of the environment shifts a process's addresses, which decide the order in which etcd closes connections.
 * So a process on a machine inherits no variable, apart from PATH if its command needs that.
 */
const withoutHostVariables = ([program = ""]: ReadonlyArray<string>): NodeJS.ProcessEnv => {
  const names = Object.keys(process.env).filter((name) => name !== "PATH" || program.includes("/"))
  return Object.fromEntries(names.map((name) => [name, undefined]))
}

export class MachineProcess {
  readonly surroundings: Surroundings
  readonly #placement: Placement
  #running: Running | undefined
  #started: Incarnation | undefined

  constructor(placement: Placement, surroundings: Surroundings) {
    this.#placement = placement
    this.surroundings = surroundings
  }

  /** Undefined while no real process runs for the current start of the stand-in. */
  get current(): VirtualProcess | undefined {
    return this.mustEnd ? undefined : this.#running?.process
  }

  get mustEnd(): boolean {
    const running = this.#running
    return running !== undefined && (running.hasExited || !this.#isAlive(running.incarnation))
  }

  /** True if `follow` has something to do. */
  get isBehind(): boolean {
    const { files, simulated } = this.surroundings
    const running = this.#running
    if (running === undefined) {
      const { latest } = this.#placement.standIn
      return latest !== this.#started && this.#isAlive(latest!)
    }
    return (
      running.process.isPaused !== (simulated.state === "paused") ||
      running.isTerminating !== (simulated.state === "terminating") ||
      running.diskFailure !== files.failure
    )
  }

  /** Throws BadInput if the command cannot be started. */
  async follow(): Promise<void> {
    const running = this.#running ?? (await this.#start())
    const { files, simulated } = this.surroundings
    if (simulated.state === "paused" && !running.process.isPaused) await this.#placement.beforeHalt?.(running.process)
    running.process.isPaused = simulated.state === "paused"
    if (running.diskFailure !== files.failure) running.process.send(kinds.diskFailure, files.failure)
    running.diskFailure = files.failure
    running.hadDiskFailure ||= files.failure !== 0
    if (simulated.state === "terminating" && !running.isTerminating) {
      running.isTerminating = true
      running.process.send(kinds.signal, constants.signals.SIGTERM)
    }
  }

  async end(): Promise<void> {
    const { hasExited, process, scope } = this.#running!
    if (!hasExited && !process.isPaused) await this.#placement.beforeHalt?.(process)
    this.#running = undefined
    await Effect.runPromise(Scope.close(scope, Exit.void))
  }

  #isAlive({ process }: Incarnation): boolean {
    const { incarnation, state } = this.surroundings.simulated
    return state !== "stopped" && incarnation === process.incarnation
  }

  async #start(): Promise<Running> {
    const { command, onExit, onLine, onStart, standIn, timerSlack_ms = 1, variables } = this.#placement
    const { address, files, networkOf, simulation, timebase, unix_ms } = this.surroundings
    const incarnation = (this.#started = standIn.latest!)
    const scope = Scope.forkUnsafe(this.surroundings.scope)
    const start = simulation.start({
      command,
      identity: simulation.identityOf(`${standIn.name} ${incarnation.process.incarnation}`),
      directory: files.directory,
      logPath: `${files.directory}.log`,
      variables: {
        ...withoutHostVariables(command),
        ...variables,
        PLIMSOLL_HOSTNAME: incarnation.process.machine,
        PLIMSOLL_ADDRESS: address
      },
      network: networkOf(incarnation),
      timebase: {
        now_ms: () => timebase.now_ms(),
        instantOf: (at_ms) => Math.ceil(timebase.instantOf(at_ms) / timerSlack_ms) * timerSlack_ms
      },
      unix_ms,
      onDisk: (frame) => this.#onDisk(frame, running),
      onLine,
      onExit: (how) => {
        running.hasExited = true
        if (this.#isAlive(incarnation))
          onExit({ how, wasAsked: running.isTerminating, hadDiskFailure: running.hadDiskFailure })
      }
    })
    const process = await Effect.runPromise(Scope.provide(start, scope))
    const running: Running = {
      incarnation,
      scope,
      process,
      hasExited: false,
      isTerminating: false,
      diskFailure: 0,
      hadDiskFailure: false
    }
    this.#running = running
    // The first turn has already begun, and takes no frames.
    await process.turn()
    if (!running.hasExited) onStart?.(process)
    return running
  }

  #onDisk(frame: Frame, { incarnation, process }: Running): void {
    const { act, files, simulation } = this.surroundings
    if (frame.kind === kinds.change) return files.apply(decodeChange(frame))
    const respond = (error: number): void =>
      process.send(kinds.sync, frame.id, error === 0 ? noBytes : Buffer.of(error))
    const file = decodeFileId(frame.bytes)
    const sync = Effect.map(files.beginSync(file, incarnation), respond)
    act(() => incarnation.process.fork(sync))
    const name = files.nameOf(file)
    // The turn may still be open.
    simulation.clock.after(0, () => name !== undefined && this.current === process && this.#placement.onSync?.(name))
  }
}

/** From the next turn on. */
export const setDelays = (process: VirtualProcess, { longest_ms, odds }: Delays): void => {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32LE(longest_ms)
  process.send(kinds.delays, odds, bytes)
}
