/**
 * etcd/wal-replay-cache: caches the result of a member's last WAL replay, and periodic checkpoints of its store, so
 * that a restart reads only the new records. It is pure memoization: the same records give the same state. Without
 * it, a member that takes no snapshots would replay its whole log at every restart. The others need no checkpoints.
 */
import type { DiskRecord } from "#impl/ports.ts"
import type { Entry } from "#impl/etcd/messages.ts"
import * as Mvcc from "#impl/etcd/mvcc.ts"
import type { Recent } from "#impl/etcd/recent.ts"
import { seed, type Replay, type Replayed, nothing, replay, verify } from "#impl/etcd/wal.ts"

/** The store as of an entry. */
interface Applied {
  readonly entry: Entry
  readonly proposals: Recent
  readonly store: Mvcc.Store
}
export interface ReplayCache {
  /** The number of file records up to the last valid one, including torn records before it. */
  readonly records: number
  readonly last: DiskRecord
  /** The number of valid records among them. */
  readonly valid: number
  readonly state: Replayed
  applied?: Applied
}

/** Keyed by the first record of a WAL, so an entry lives as long as that record is on some disk. */
const byLog = new WeakMap<DiskRecord, ReplayCache>()

const cacheOf = (file: ReadonlyArray<DiskRecord>): ReplayCache | undefined => {
  const replayCache = file[0] && byLog.get(file[0])
  // If the disk lost the tail of the file, the records at that position differ now.
  return replayCache !== undefined && file[replayCache.records - 1] === replayCache.last ? replayCache : undefined
}

/** Copying the store takes milliseconds; replaying this many entries takes seconds. */
export const checkpoint_entries = 50_000 // ASSUMED: --snapshot-count is 10,000

export interface Read extends Pick<Replay, "torn" | "isCorrupt" | "lastChecksum"> {
  /** The number of valid records. */
  readonly records: number
  readonly state: Replayed
  /** Undefined if the file has no valid record. */
  readonly replayCache: ReplayCache | undefined
}

export const read = (file: ReadonlyArray<DiskRecord>): Read => {
  const replayCache = cacheOf(file)
  const { records: begin, valid: before, state: cachedState } = replayCache ?? { records: 0, valid: 0, state: nothing }
  const { isCorrupt, lastChecksum, records, torn } = verify(file.slice(begin), replayCache?.last.checksum ?? seed)
  const state = records.length === 0 ? cachedState : replay(records, cachedState)
  const valid = before + records.length
  const last = records.at(-1)
  if (isCorrupt || last === undefined) return { isCorrupt, lastChecksum, torn, records: valid, state, replayCache }
  const updated: ReplayCache = { records: file.length - torn, last, valid, state,
    ...(replayCache?.applied === undefined ? {} : { applied: replayCache.applied }) }
  byLog.set(file[0]!, updated)
  return { isCorrupt, lastChecksum, torn, records: valid, state, replayCache: updated }
}

/** A copy of the last checkpoint of these entries, or undefined if the store must be rebuilt from the start. */
export const appliedOf = (
  replayCache: ReplayCache | undefined, { entries, hardState }: Replayed
): Applied | undefined => {
  if (replayCache?.applied === undefined || replayCache.applied.entry.index > hardState.commit) return undefined
  const { entry, proposals, store } = replayCache.applied
  return entries[entry.index - 1] === entry ? { entry, proposals: proposals.copy(), store: Mvcc.copyOf(store) }
    : undefined
}
export const remember = (replayCache: ReplayCache | undefined, { entry, proposals, store }: Applied): void => {
  if (replayCache !== undefined) replayCache.applied = { entry, proposals: proposals.copy(), store: Mvcc.copyOf(store) }
}
