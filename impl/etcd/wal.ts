/**
 * The write-ahead log: raft's durable state, protected by a checksum chain. Spec: model/etcd.ts, chart etcd.member.
 *
 * Each record is one batch and one sync, so only the last record can be torn. It was never acknowledged and is skipped.
 * Damage anywhere else means that acknowledged state is lost, and the member must not participate again.
 * Deviates: One atomic rewrite records a snapshot in the WAL and releases the entries before it. etcd appends a record,
 * and later deletes whole 64 MB segments. No property sees this, because it changes only how a member stores its data.
 */
import { Effect } from "effect"
import { recordHeader_bytes, valueSize_bytes } from "#model/limits/etcd.ts"
import type { Disk, DiskFailed, DiskRecord } from "#impl/ports.ts"
import { origin } from "#impl/etcd/log.ts"
import type { Entry, HardState, Position } from "#impl/etcd/messages.ts"

export const file = "etcd/wal"

export type WalRecord =
  | { readonly type: "metadata"; readonly member: string; readonly members: ReadonlyArray<string> }
  | { readonly type: "save"; readonly hardState: HardState; readonly entries: ReadonlyArray<Entry> }
  /** The first record of a released WAL. It names the snapshot, and stands for `released` earlier records too. */
  | { readonly type: "snapshot"; readonly base: Position; readonly released: number; readonly hardState: HardState
      readonly entries: ReadonlyArray<Entry> }

const mix = (hash: number, value: number): number => Math.imul(hash ^ value, 0x01000193) >>> 0

const mixText = (hash: number, text: string): number => {
  let mixed = mix(hash, text.length)
  for (let i = 0; i < text.length; i++) mixed = mix(mixed, text.charCodeAt(i))
  return mixed
}

/** A proposal id is unique, so it is hashed in place of the command. */
const mixEntry = (hash: number, entry: Entry): number =>
  mixText(mix(mix(hash, entry.index), entry.term), entry.proposal)

/** FNV-1a over the record, seeded with the previous record's checksum, so that a lost record breaks the chain. */
export const checksum = (previous: number, record: WalRecord): number => {
  if (record.type === "metadata") return record.members.reduce(mixText, mixText(previous, record.member))
  const { commit, term, vote } = record.hardState
  const start = record.type === "snapshot" ? mix(mix(previous, record.base.index), record.base.term) : previous
  return record.entries.reduce(mixEntry, mixText(mix(mix(start, term), commit), vote))
}

/** 2166136261 is FNV's offset basis. */
export const seed = 2_166_136_261

export interface Replay {
  /** The valid records. */
  readonly records: ReadonlyArray<DiskRecord>
  /** The number of torn records skipped at the end. */
  readonly torn: number
  readonly isCorrupt: boolean
  readonly lastChecksum: number
}

/** A torn record lacks its tail, so a record that has its last field is complete. */
const isComplete = (data: unknown): data is WalRecord => {
  const { entries, members } = (data ?? {}) as { readonly entries?: unknown; readonly members?: unknown }
  return entries !== undefined || members !== undefined
}

const matches = (previous: number, { checksum: stored, data }: DiskRecord): boolean =>
  isComplete(data) && checksum(previous, data) === stored

/**
 * A torn record stays in the file. The next record is chained to the one before it, which proves that its writer had
 * skipped the torn one. Any other mismatching record is corruption, unless it is the very last.
 */
export const verify = (records: ReadonlyArray<DiskRecord>, initialChecksum = seed): Replay => {
  const valid: Array<DiskRecord> = []
  let lastChecksum = initialChecksum
  let torn = 0
  for (const [i, record] of records.entries()) {
    if (matches(lastChecksum, record)) {
      valid.push(record)
      lastChecksum = record.checksum
      torn = 0
      continue
    }
    const isEnd = torn === 0 && i === records.length - 1
    const previous = lastChecksum
    if (isComplete(record.data) && !isEnd && !records.slice(i + 1).some((later) => matches(previous, later))) {
      return { records: valid, torn: 0, isCorrupt: true, lastChecksum }
    }
    torn++
  }
  return { records: valid, torn, isCorrupt: false, lastChecksum }
}

export interface Replayed {
  /** The snapshot that the entries follow. */
  readonly base: Position
  /** The number of records that were released. */
  readonly released: number
  readonly hardState: HardState
  readonly entries: ReadonlyArray<Entry>
}

export const nothing: Replayed = { base: origin, released: 0, hardState: { term: 0, vote: "", commit: 0 }, entries: [] }

/** Replays records on top of `before`. An entry replaces the one at its index and all entries after it. */
export const replay = (records: ReadonlyArray<DiskRecord>, before = nothing): Replayed => {
  let { base, hardState, released } = before
  const entries = [...before.entries]
  for (const { data } of records) {
    const record = data as WalRecord
    if (record.type === "metadata") continue
    if (record.type === "snapshot") ({ base, released } = record)
    hardState = record.hardState
    for (const entry of record.entries) {
      entries.length = Math.min(entries.length, entry.index - base.index - 1)
      entries.push(entry)
    }
  }
  return { base, released, hardState, entries }
}

export interface Wal {
  /** Appends one record and makes it durable. */
  readonly save: (record: WalRecord) => Effect.Effect<void, DiskFailed>
  /**
   * Durably drops the entries up to a saved snapshot. `instead`: the state that follows a leader's snapshot, which
   * replaces the later entries too.
   */
  readonly release: (
    base: Position, instead?: Pick<Replayed, "hardState" | "entries">
  ) => Effect.Effect<void, DiskFailed>
}

const size_bytes = (record: WalRecord): number =>
  recordHeader_bytes + (record.type === "metadata" ? 0 : record.entries.length * valueSize_bytes)

export const open = (disk: Disk["Service"], lastChecksum: number): Wal => {
  let previous = lastChecksum
  return {
    save: (record) => Effect.suspend(() => {
      previous = checksum(previous, record)
      const append = disk.append(file, { data: record, checksum: previous }, size_bytes(record))
      return Effect.andThen(append, disk.sync(file))
    }),
    release: (base, instead) => Effect.flatMap(disk.read(file), (stored) => {
      const { records } = verify(stored)
      const found = replay(records)
      const { entries, hardState } = instead ?? found
      // The commit index is saved only with entries, so it may be behind what was applied.
      const record: WalRecord = { type: "snapshot", base, released: found.released + records.length,
        hardState: { ...hardState, commit: Math.max(hardState.commit, base.index) },
        entries: entries.filter(({ index }) => index > base.index) }
      previous = checksum(seed, record)
      const replace = disk.replace(file, [{ data: record, checksum: previous }], size_bytes(record))
      return Effect.andThen(replace, disk.sync(file))
    })
  }
}
