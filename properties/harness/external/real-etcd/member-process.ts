/**
 * The process of one real etcd member on its machine, over all its starts. It knows nothing of the member's clients.
 */
import { basename } from "node:path"
import type { Duplex } from "node:stream"
import { BadInput } from "#harness/files/bad-input.ts"
import { clientPort } from "#harness/external/real-etcd/command.ts"
import type { StandIn } from "#harness/run/stand-in.ts"
import type { BlockReader } from "#harness/external/server/block-reader.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import { LogExcerpt } from "#harness/external/server/log-excerpt.ts"
import type { Machines } from "#harness/external/virtual-time/machines.ts"
import {
  type Delays,
  type Exited,
  type MachineProcess,
  setDelays
} from "#harness/external/virtual-time/machines/machine-process.ts"
import type { VirtualProcess } from "#harness/external/virtual-time/process.ts"

/** What the members of a run share. */
export interface Ensemble {
  readonly cluster: LiveCluster
  readonly machines: Machines
  /** Present if the program has counters. */
  readonly blocks: BlockReader | undefined
  readonly onLine: (member: string, text: string) => void
  readonly onFailure: (error: unknown) => void
}

export interface MemberSetup {
  readonly standIn: StandIn
  readonly command: ReadonlyArray<string>
  readonly delays: Delays | undefined
  readonly onStart: () => void
  readonly onSync: (file: string) => void
  /** The process has ended by itself. The owner tells the stand-in. */
  readonly onExit: () => void
}

export interface ClientConnection {
  readonly stream: Duplex
  /** False once the process at the other end has ended. */
  readonly isCurrent: () => boolean
}

const quoted_max = 300

export class MemberProcess {
  readonly #setup: MemberSetup
  readonly #ensemble: Ensemble
  readonly #placed: MachineProcess
  readonly #excerpt = new LogExcerpt()
  #delays: Delays | undefined
  /** A Go program names an unknown flag before its whole usage. */
  #firstLine = ""
  #starts = 0
  #wasConnected = false

  constructor(setup: MemberSetup, ensemble: Ensemble) {
    const { command, delays, onSync, standIn } = setup
    this.#setup = setup
    this.#ensemble = ensemble
    this.#delays = delays
    this.#placed = ensemble.machines.place({
      standIn,
      command,
      onStart: (started) => this.#onStart(started),
      onLine: (text) => {
        this.#firstLine ||= text.slice(0, quoted_max)
        this.#excerpt.add(text)
        ensemble.onLine(standIn.name, text)
      },
      onSync,
      onExit: (exited) => this.#onExit(exited),
      beforeHalt: (running) => this.#readBlocks(running)
    })
  }

  /** True while the process runs, is not paused, and has its port for clients. */
  get isListening(): boolean {
    const running = this.#placed.current
    return running !== undefined && !running.isPaused && running.sockets.ports.has(clientPort)
  }

  /** The member must be listening. No fault of the network affects this connection. */
  connect(): ClientConnection {
    const running = this.#placed.current!
    this.#wasConnected = true
    return { stream: running.sockets.connect(clientPort), isCurrent: () => this.#placed.current === running }
  }

  endDelays(): void {
    const running = this.#placed.current
    if (running !== undefined && this.#delays !== undefined) setDelays(running, { odds: 0, longest_ms: 0 })
    this.#delays = undefined
  }

  /** Call this inside `clock.onHost`. */
  async readBlocks(): Promise<void> {
    const running = this.#placed.current
    if (running !== undefined && !running.isPaused) await this.#readBlocks(running)
  }

  async #readBlocks(running: VirtualProcess): Promise<void> {
    const { blocks, cluster } = this.#ensemble
    blocks?.add(await running.coverage(), cluster.elapsed_ms)
  }

  #onStart(started: VirtualProcess): void {
    this.#starts++
    this.#setup.onStart()
    this.#excerpt.processStarts()
    if (this.#delays !== undefined) setDelays(started, this.#delays)
  }

  /** etcd exits, or panics, by design if its disk fails. */
  #onExit({ hadDiskFailure, how, wasAsked }: Exited): void {
    const { cluster, onFailure } = this.#ensemble
    const { command, onExit, standIn } = this.#setup
    const { hasPanic, lines } = this.#excerpt
    const quoted = lines.map((line) => line.slice(0, quoted_max))
    const isAllowed = hadDiskFailure || (wasAsked && !hasPanic)
    if (!isAllowed && this.#starts <= 1 && !this.#wasConnected) {
      const ends = new Set([this.#firstLine, ...quoted].filter((line) => line.trim() !== ""))
      const log = Array.from(ends, (line) => `\n  ${line}`).join("")
      const message = `${basename(command[0]!)} exited ${how} at its start; it must take etcd's flags`
      return onFailure(new BadInput({ message: message + (log && `\nIts first and last output:${log}`) }))
    }
    if (!isAllowed) {
      const message = `${standIn.name} exited ${how}: ${(hasPanic ? quoted[0] : quoted.at(-1)) ?? "no output"}`
      cluster.note({ type: "operator.violated", id: "operator.keeps-running", message })
    }
    onExit()
  }
}
