/** Pod volumes on a machine's local disk: directories that pods write to, and files that the kubelet writes. */
import type { StateOf } from "#impl/journal.ts"
import type { Files, User } from "#impl/ports/storage.ts"
import type { CoreServices } from "#impl/sim/core-services.ts"
import type { EventOf } from "#model/events.ts"
import { record_bytes } from "#model/limits/storage.ts"
import { contentOf } from "#model/objects/volume-constants.ts"
import type { charts } from "#model/storage.ts"

const volumeKeyOf = (machine: string, podUid: string, volume: string): string => `${machine} ${podUid} ${volume}`

export class LocalVolumes {
  readonly #world: Pick<CoreServices, "kernel" | "lines">
  /** The record count of each directory, keyed by "<machine>:<path>". */
  readonly #directories = new Map<string, number>()
  readonly #bound = new Map<string, string>()
  readonly #files = new Map<string, Files>()
  /** The content that each container last read from each volume. */
  readonly #read = new Map<string, string>()

  constructor(world: Pick<CoreServices, "kernel" | "lines">) {
    this.#world = world
  }

  bind(machine: string, podUid: string, volume: string, path: string): void {
    this.#bound.set(volumeKeyOf(machine, podUid, volume), `${machine}:${path}`)
  }
  usedBytes(machine: string, podUid: string, volume: string): number {
    return (this.#directories.get(this.#bound.get(volumeKeyOf(machine, podUid, volume)) ?? "") ?? 0) * record_bytes
  }
  write(machine: string, podUid: string, volume: string, files: Files): void {
    this.#files.set(volumeKeyOf(machine, podUid, volume), files)
  }
  /** Removes the pod's private directories and files from the machine. */
  remove(machine: string, podUid: string): void {
    for (const [volumeKey, directory] of this.#bound) {
      if (!volumeKey.startsWith(`${machine} ${podUid} `)) continue
      this.#bound.delete(volumeKey)
      if (directory.includes(podUid)) this.#lose(directory)
    }
    for (const volumeKey of this.#files.keys()) {
      if (volumeKey.startsWith(`${machine} ${podUid} `)) this.#files.delete(volumeKey)
    }
  }
  loseDisk(machine: string): void {
    for (const directory of this.#directories.keys()) if (directory.startsWith(`${machine}:`)) this.#lose(directory)
  }
  #lose(directory: string): void {
    if (!this.#directories.delete(directory)) return
    this.#record("storage.directory", directory, { type: "directory.lost" }, "absent")
  }

  /** Performs the program's reads and writes. Returns false if the pod has no such local volume. */
  use(machine: string, { container, podUid, write_ms }: User, volume: string, isNew: boolean): boolean {
    const volumeKey = volumeKeyOf(machine, podUid, volume)
    const files = this.#files.get(volumeKey)
    const reader = `${container} ${volume}`
    const content = files && contentOf(files)
    if (content !== undefined && content !== this.#read.get(reader)) {
      this.#read.set(reader, content)
      this.#record("storage.files", reader, { type: "files.read", podUid, volume, content }, "read")
    }
    const directory = this.#bound.get(volumeKey)
    if (directory === undefined) return files !== undefined
    const by = { podUid, volume, container }
    const records = this.#directories.get(directory) ?? 0
    if (isNew) this.#record("storage.directory", directory, { type: "directory.read", ...by, records }, "there")
    if (write_ms !== undefined) {
      this.#directories.set(directory, records + 1)
      this.#record("storage.directory", directory, { type: "directory.written", ...by, records: records + 1 }, "there")
    }
    return true
  }

  #record<Name extends "storage.directory" | "storage.files">(
    chart: Name, entity: string, event: EventOf<"directory" | "files">, state: StateOf<(typeof charts)[Name]>
  ): void {
    const { kernel, lines } = this.#world
    lines.wrote("storage/disks", Math.floor(kernel.now_us / 1_000), chart, entity, event, state)
  }
}
