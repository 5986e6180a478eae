/**
 * A machine's disk: files of records behind a page cache. Writes go to the cache; a sync makes durable the records
 * written before it began. Losing the cache loses an unsynced suffix and may tear the record being written. A file is
 * replaced atomically (write a new file, sync, rename). Faults: slow, full, readonly, io, lost.
 */
import { Effect } from "effect"
import { DiskFailed, type DiskRecord } from "#impl/ports.ts"
import type { Chance, Stream } from "#impl/sim/draws.ts"
import type { ProcessScheduler } from "#impl/sim/scheduler.ts"
import { suspension } from "#impl/sim/suspension.ts"
import * as limits from "#model/limits/hardware.ts"

export type DiskState = "ok" | "slow" | "full" | "readonly" | "io"

interface File {
  records: Array<DiskRecord>
  size_bytes: number
  /** The number of durable records. */
  synced: number
  /** The previous durable content, kept until `records` is synced, because the rename may not be durable yet. */
  replaced: ReadonlyArray<DiskRecord> | undefined
  /** The number of records written by the replacement. They survive together or not at all. */
  renamed: number
  /** The random stream for this file's sync latency. */
  draws?: Stream
}

export class MachineDisk {
  state: DiskState = "ok"
  /** Is told when the page cache or the whole content is lost. It keeps the files of real processes. */
  onLoss: ((lost: "cache" | "content") => void) | undefined
  readonly #machine: string
  readonly #chance: Chance
  #files = new Map<string, File>()
  #used_bytes = 0
  /** Watchers of dead processes are never removed; notifying them has no effect. */
  readonly #watchers: Array<{ readonly file: string; readonly notify: () => void }> = []
  /** Counts cache losses. A sync that began before a loss makes nothing durable. */
  #cacheLosses = 0

  constructor(machine: string, chance: Chance) {
    this.#machine = machine
    this.#chance = chance
  }

  /** The Disk port for one process. */
  port(owner: ProcessScheduler) {
    return {
      append: (file: string, record: DiskRecord, size_bytes: number) => this.#append(file, record, size_bytes),
      replace: (file: string, records: ReadonlyArray<DiskRecord>, size_bytes: number) =>
        this.#replace(file, records, size_bytes),
      sync: (file: string) => this.#sync(file, owner),
      read: (file: string) => this.#read(file),
      watch: (file: string, task: () => void) => void this.#watchers.push({ file, notify: () => owner.schedule(task) })
    }
  }

  /** Edits and syncs a file from outside any process, as an administrator would. False if the disk rejects it. */
  place(name: string, change: (records: ReadonlyArray<DiskRecord>) => ReadonlyArray<DiskRecord>): boolean {
    if (this.#checkWritable(name, 0) !== undefined || this.state === "full") return false
    const file = this.#open(name)
    file.records = [...change(file.records)]
    file.synced = file.records.length
    file.replaced = undefined
    for (const watcher of this.#watchers) if (watcher.file === name) watcher.notify()
    return true
  }

  #append(name: string, record: DiskRecord, size_bytes: number): Effect.Effect<void, DiskFailed> {
    return Effect.suspend(() => {
      const failure = this.#checkWritable(name, size_bytes)
      if (failure !== undefined) return Effect.fail(failure)
      const file = this.#open(name)
      file.records.push(record)
      file.size_bytes += size_bytes
      this.#used_bytes += size_bytes
      return Effect.void
    })
  }

  #replace(
    name: string, records: ReadonlyArray<DiskRecord>, size_bytes: number
  ): Effect.Effect<void, DiskFailed> {
    return Effect.suspend(() => {
      const failure = this.#checkWritable(name, size_bytes)
      if (failure !== undefined) return Effect.fail(failure)
      const file = this.#open(name)
      this.#used_bytes += size_bytes - file.size_bytes
      file.replaced ??= file.records.slice(0, file.synced)
      file.records = [...records]
      file.size_bytes = size_bytes
      file.synced = 0
      file.renamed = records.length
      return Effect.void
    })
  }

  #sync(name: string, owner: ProcessScheduler): Effect.Effect<void, DiskFailed> {
    return suspension<void, DiskFailed>((resume) => {
      const file = this.#open(name)
      const cacheLosses = this.#cacheLosses
      const { records } = file
      const written = records.length
      const draws = file.draws ??= this.#chance.stream("disk/sync", `${this.#machine} ${name}`)
      const [min, max] = this.state === "slow" ? [limits.slowSync_us_min, limits.slowSync_us_max]
        : [limits.sync_us_min, limits.sync_us_max]
      const u = draws.unit()
      const latency_us = min + Math.floor((max - min) * u * u * u)
      owner.kernel.at(owner.kernel.now_us + latency_us, () => {
        // The sync completes even if the calling process has died, but not if the page cache was lost.
        if (cacheLosses !== this.#cacheLosses) return
        if (this.state === "io") {
          return owner.schedule(() => resume(Effect.fail(new DiskFailed({ reason: "io", file: name }))))
        }
        if (file.records === records) {
          file.synced = Math.max(file.synced, written)
          file.replaced = undefined
        }
        owner.schedule(() => resume(Effect.void))
      })
      return () => {}
    })
  }

  #read(name: string): Effect.Effect<ReadonlyArray<DiskRecord>, DiskFailed> {
    return Effect.suspend(() => this.state === "io" ? Effect.fail(new DiskFailed({ reason: "io", file: name }))
      : Effect.succeed(this.#files.get(name)?.records.slice() ?? []))
  }

  /** Discards the page cache, and with it data that was not yet durable. */
  loseCache(): void {
    this.#cacheLosses++
    this.onLoss?.("cache")
    for (const [name, file] of this.#files) {
      if (file.replaced === undefined && file.synced === file.records.length) continue
      const draws = this.#chance.stream("disk/powerLoss", `${this.#machine} ${name}`)
      if (file.replaced !== undefined && draws.unit() < 0.5) {
        file.records = [...file.replaced]
      } else {
        const durable = file.replaced === undefined ? file.synced : file.renamed
        const survivorCount = durable + draws.below(file.records.length - durable + 1)
        const torn = survivorCount < file.records.length && draws.unit() < limits.tornProbability
        file.records = [...file.records.slice(0, survivorCount), ...(torn ? [tear(file.records[survivorCount]!)] : [])]
      }
      file.replaced = undefined
      file.synced = file.records.length
    }
  }

  /** Replaces the disk with an empty one. */
  replaceByEmpty(): void {
    this.#cacheLosses++
    this.onLoss?.("content")
    this.#files = new Map()
    this.#used_bytes = 0
  }

  #open(name: string): File {
    let file = this.#files.get(name)
    if (file === undefined) {
      this.#files.set(name, file = { records: [], size_bytes: 0, synced: 0, replaced: undefined, renamed: 0 })
    }
    return file
  }

  #checkWritable(file: string, size_bytes: number): DiskFailed | undefined {
    if (this.state === "full" || this.state === "readonly" || this.state === "io") {
      // An unlink needs no space.
      if (this.state !== "full" || size_bytes > 0) return new DiskFailed({ reason: this.state, file })
    }
    if (this.#used_bytes + size_bytes > limits.diskCapacity_bytes) return new DiskFailed({ reason: "full", file })
    return undefined
  }
}

/** A torn write: the tail of the data never reached the disk, and the checksum no longer matches. */
const tear = (record: DiskRecord): DiskRecord => ({ data: truncated(record.data), checksum: ~record.checksum })

const truncated = (data: unknown): unknown => {
  if (Array.isArray(data)) return data.slice(0, data.length >> 1)
  if (typeof data === "string") return data.slice(0, data.length >> 1)
  if (typeof data !== "object" || data === null) return undefined
  const fields = Object.entries(data)
  return Object.fromEntries(fields.slice(0, fields.length >> 1))
}
