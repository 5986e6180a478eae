/**
 * The in-memory raft log, and the index up to which it is durable. Spec: model/etcd.ts.
 *
 * The log begins after `base`. A snapshot covers the entries up to there.
 */
import type { Entry, Position, Snapshot } from "#impl/etcd/messages.ts"

export interface Log {
  /** The last entry that was compacted. */
  base: Position
  /** entries[i] has index base.index + i + 1. */
  readonly entries: Array<Entry>
  /** The leader's snapshot at `base`, until it is handed to the disk. */
  unstableSnapshot: Snapshot | undefined
  /** Everything up to here is durable. */
  persisted: number
  /** The first entry that was not yet handed to the disk. */
  unstableFrom: number
  /** The member's current term, recorded in `acceptedIn` for each appended entry. */
  term: number
  /** The terms in which the entries from `unstableFrom` on were accepted. */
  acceptedIn: Array<number>
}

/** The base of a log that was never compacted. */
export const origin: Position = { index: 0, term: 0 }

export const make = (entries: ReadonlyArray<Entry>, term = 0, base = origin): Log => {
  const persisted = base.index + entries.length
  return { base, entries: [...entries], unstableSnapshot: undefined, persisted, unstableFrom: persisted + 1, term,
    acceptedIn: [] }
}

export const lastIndex = (log: Log): number => log.base.index + log.entries.length

/** The entry at an index that is in the log. */
export const entryAt = (log: Log, index: number): Entry => log.entries[index - log.base.index - 1]!

/** The term of an entry: -1 before the base and beyond the last. */
export const termAt = (log: Log, index: number): number =>
  index === log.base.index ? log.base.term
    : index < log.base.index || index > lastIndex(log) ? -1 : entryAt(log, index).term

export const lastTerm = (log: Log): number => termAt(log, lastIndex(log))

export const slice = (log: Log, from: number, count: number): ReadonlyArray<Entry> =>
  log.entries.slice(from - log.base.index - 1, from - log.base.index - 1 + count)

/** Raft §5.4.1: the log whose last entry has the later term, or else the longer log, is the more up to date. */
export const isUpToDate = (log: Log, index: number, term: number): boolean => {
  const ownLastTerm = lastTerm(log)
  return term > ownLastTerm || (term === ownLastTerm && index >= lastIndex(log))
}

export const append = (log: Log, entry: Entry): void => {
  log.entries.push(entry)
  log.acceptedIn.push(log.term)
}

/** Drops every entry from `index` on. */
export const truncateFrom = (log: Log, index: number): void => {
  log.entries.length = index - log.base.index - 1
  log.persisted = Math.min(log.persisted, index - 1)
  log.acceptedIn.length = Math.max(0, index - log.unstableFrom)
  log.unstableFrom = Math.min(log.unstableFrom, index)
}

/**
 * Appends a leader's entries after `prevIndex`, which is known to match. Only a real conflict truncates: a stale
 * message that covers a shorter prefix must not remove later entries.
 */
export const accept = (log: Log, entries: ReadonlyArray<Entry>): void => {
  for (const entry of entries) {
    const term = termAt(log, entry.index)
    if (term === entry.term) continue
    if (term !== -1) truncateFrom(log, entry.index)
    append(log, entry)
  }
}

/** The largest index up to `index` whose term is at most `term`: where the leader retries after a rejection. */
export const conflictHint = (log: Log, index: number, term: number): number => {
  let at = Math.min(index, lastIndex(log))
  while (at > 0 && termAt(log, at) > term) at--
  return at
}

/** Drops the entries up to `index`, which must be applied. */
export const compact = (log: Log, index: number): void => {
  const base = { index, term: termAt(log, index) }
  log.entries.splice(0, index - log.base.index)
  log.base = base
}

/** Replaces the whole log with a leader's snapshot. Only the entries up to `commit` are known to agree with it. */
export const restore = (log: Log, snapshot: Snapshot, commit: number): void => {
  log.base = { index: snapshot.index, term: snapshot.term }
  log.entries.length = 0
  log.unstableSnapshot = snapshot
  log.persisted = Math.min(log.persisted, commit)
  log.unstableFrom = snapshot.index + 1
  log.acceptedIn = []
}

export interface Unstable {
  /** If present, it replaces the log on disk, and the entries follow it. */
  readonly snapshot: Snapshot | undefined
  readonly entries: ReadonlyArray<Entry>
  readonly acceptedIn: ReadonlyArray<number>
}

/** Takes the entries that must be written to disk next. */
export const takeUnstable = (log: Log): Unstable => {
  const { acceptedIn, unstableSnapshot: snapshot } = log
  const entries = log.entries.slice(log.unstableFrom - log.base.index - 1)
  log.unstableSnapshot = undefined
  log.unstableFrom = lastIndex(log) + 1
  log.acceptedIn = []
  return { snapshot, entries, acceptedIn }
}

/** Marks the log durable up to this entry, unless the entry was truncated during the write. */
export const persistedTo = (log: Log, index: number, term: number): void => {
  if (termAt(log, index) === term) log.persisted = index
}
