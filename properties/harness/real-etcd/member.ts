/** One real etcd member during a run: its process on its machine, and the link between that and its relay. */
import { basename } from "node:path"
import type { ClientFrame } from "#impl/ports/etcd.ts"
import { BadInput } from "#properties/harness/read/files/bad-input.ts"
import { clientPort } from "#properties/harness/real-etcd/command.ts"
import type { CommittedHistory } from "#properties/harness/real-etcd/history.ts"
import { MemberLink } from "#properties/harness/real-etcd/link.ts"
import type { MemberOutput } from "#properties/harness/generators/member-output.ts"
import type { EtcdRelay } from "#properties/harness/run/etcd-relay.ts"
import type { BlockReader } from "#properties/harness/serve/block-reader.ts"
import type { LiveCluster } from "#properties/harness/serve/live-cluster.ts"
import { LogExcerpt } from "#properties/harness/serve/log-excerpt.ts"
import type { Machines } from "#properties/harness/virtual-time/machines.ts"
import {
  type Delays,
  type Exited,
  type MachineProcess,
  setDelays
} from "#properties/harness/virtual-time/machines/machine-process.ts"
import type { VirtualProcess } from "#properties/harness/virtual-time/process.ts"

/** What the members of a run share. */
export interface Ensemble {
  readonly cluster: LiveCluster
  readonly machines: Machines
  readonly history: CommittedHistory
  /** Present if the program has counters. */
  readonly blocks: BlockReader | undefined
  readonly onLine: (member: string, text: string) => void
  readonly onFailure: (error: unknown) => void
}

const quoted_max = 300

export class RealMember {
  /** The clients' requests so far. */
  requests = 0
  readonly #index: number
  readonly #name: string
  readonly #program: string
  readonly #ensemble: Ensemble
  readonly #placed: MachineProcess
  readonly #excerpt = new LogExcerpt()
  #delays: Delays | undefined
  #link: MemberLink | undefined
  #starts = 0
  #hasServed = false

  constructor(
    index: number,
    relay: EtcdRelay,
    command: ReadonlyArray<string>,
    delays: Delays | undefined,
    ensemble: Ensemble
  ) {
    const { cluster, machines, onLine } = ensemble
    const { standIn } = relay
    this.#index = index
    this.#name = standIn.name
    this.#program = basename(command[0]!)
    this.#ensemble = ensemble
    this.#delays = delays
    relay.listener = (connection, frame) => cluster.clock.defer(() => this.#fromClient(connection, frame))
    this.#placed = machines.place({
      standIn,
      command,
      onStart: (started) => this.#onStart(started),
      onLine: (text) => {
        this.#excerpt.add(text)
        onLine(this.#name, text)
      },
      onSync: (file) => {
        if (this.#hasServed) this.#emit({ type: "observed", event: { type: "member.syncing", file } })
      },
      onExit: (exited) => this.#onExit(exited),
      beforeHalt: (running) => this.#readBlocks(running)
    })
  }

  /** Observes the member. With `probe`, it also tries the write of that name. */
  poll(probe: string | undefined): void {
    const running = this.#placed.current
    if (running === undefined || running.isPaused || !running.sockets.ports.has(clientPort)) return
    if (this.#link?.isOpen !== true) {
      const isCurrent = (): boolean => this.#placed.current === running
      const connection = running.sockets.connect(clientPort)
      this.#link = new MemberLink(connection, this.#ensemble.history, (output) => this.#emit(output), isCurrent)
    }
    this.#link.poll()
    this.#hasServed ||= this.#link.isServing
    if (probe !== undefined) this.#link.probe(probe, `${this.#name} at ${this.#ensemble.cluster.elapsed_ms} ms`)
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

  #emit(output: MemberOutput): void {
    this.#ensemble.cluster.addOutput(this.#index, output)
  }

  #onStart(started: VirtualProcess): void {
    this.#starts++
    this.#link?.close()
    this.#excerpt.processStarts()
    if (this.#delays !== undefined) setDelays(started, this.#delays)
  }

  #fromClient(connection: number, frame: ClientFrame | undefined): void {
    if (frame !== undefined) this.requests++
    if (this.#link?.isServing === true) this.#link.fromClient(connection, frame)
    else if (frame !== undefined) this.#emit({ type: "closed", connection })
  }

  /** etcd exits, or panics, by design if its disk fails. */
  #onExit({ hadDiskFailure, how, wasAsked }: Exited): void {
    const { cluster, onFailure } = this.#ensemble
    const { hasPanic, lines } = this.#excerpt
    const quoted = lines.map((line) => line.slice(0, quoted_max))
    const isAllowed = hadDiskFailure || (wasAsked && !hasPanic)
    if (!isAllowed && this.#starts <= 1 && this.#link === undefined) {
      const log = quoted.map((line) => `\n  ${line}`).join("")
      const message = `${this.#program} exited ${how} at its start; it must take etcd's flags`
      return onFailure(new BadInput({ message: message + (log && `\nIts last output:${log}`) }))
    }
    if (!isAllowed) {
      const message = `${this.#name} exited ${how}: ${(hasPanic ? quoted[0] : quoted.at(-1)) ?? "no output"}`
      cluster.note({ type: "operator.violated", id: "operator.keeps-running", message })
    }
    this.#emit({ type: "exited" })
  }
}
