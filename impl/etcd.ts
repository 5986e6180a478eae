/**
 * etcd: one member of the replicated key-value store, with a full raft implementation under an MVCC store. Spec:
 * model/etcd.ts.
 *
 * Files: raft.ts (state), step.ts (messages), election.ts, replication.ts, log.ts; wal.ts (durability), mvcc.ts (the
 * store and compaction), snapshot.ts and snapshot-file.ts, wal-replay-cache.ts (fast restarts), watch.ts, member.ts
 * (disk, network and clock), server.ts (clients). Leases and membership changes are not implemented.
 */
import { Effect } from "effect"
import { Journal } from "#impl/journal.ts"
import { Disk, Draws, Network, Process } from "#impl/ports.ts"
import { SmallMap } from "#model/objects/small-map.ts"
import { bootstrapQuery_ms, proposalsRemembered_max, snapshotCatchUp_entries } from "#model/limits/etcd.ts"
import * as Log from "#impl/etcd/log.ts"
import { applyEntry, drain, persist, receive, recordPersisted, type Member } from "#impl/etcd/member.ts"
import type { Message, Snapshot } from "#impl/etcd/messages.ts"
import * as Mvcc from "#impl/etcd/mvcc.ts"
import * as Raft from "#impl/etcd/raft.ts"
import { Recent } from "#impl/etcd/recent.ts"
import * as ReplayCache from "#impl/etcd/wal-replay-cache.ts"
import * as Server from "#impl/etcd/server.ts"
import { contentOf, defaultSnapshotParts, type SnapshotParts } from "#impl/etcd/snapshot.ts"
import * as SnapshotFile from "#impl/etcd/snapshot-file.ts"
import { defaultRaftParts } from "#impl/etcd/step.ts"
import * as Wal from "#impl/etcd/wal.ts"
import * as Watch from "#impl/etcd/watch.ts"

export interface Config {
  /** The process names of all members, including this one. */
  readonly members: ReadonlyArray<string>
  readonly id: string
  /** --snapshot-count. Without it the member takes no snapshots and keeps its whole log. */
  readonly snapshotCount?: number | undefined
  /** --snapshot-catchup-entries, if it is not the default. */
  readonly catchUpEntries?: number | undefined
  /** The revisions that an unsynced watch is sent in one round. Without it a watch catches up when it is opened. */
  readonly watchBatch?: number | undefined
  /** The most entries in one append message. */
  readonly appendBatch?: number | undefined
}

/** Override points for planted bugs. Each is a place where a real store had a bug. */
export interface Parts extends Raft.RaftParts, SnapshotParts, Watch.WatchParts {
  readonly apply: Member["apply"]
}
export const defaultParts: Parts =
  { ...defaultRaftParts, ...defaultSnapshotParts, ...Watch.defaultWatchParts, apply: Mvcc.txn }

type World = Process | Network | Disk | Draws | Journal

export const program = (config: Config, parts: Partial<Parts> = {}): Effect.Effect<never, never, World> =>
  Effect.gen(function* () {
    const network = yield* Network
    const recovered = yield* recover(config)
    const member = yield* makeMember(config, { ...defaultParts, ...parts }, recovered)
    const server = Server.make(member)
    network.receive((from, message) => receive(member, from, message))
    network.listen((connection) => Server.accept(server, connection))
    drain(member)
    return yield* persist(member, Wal.open(yield* Disk, recovered.lastChecksum))
  }).pipe(Effect.catchTag("DiskFailed", (failure) => Effect.gen(function* () {
    const process = yield* Process
    const journal = yield* Journal
    journal.wrote("etcd.member", process.name, { type: "wal.failed", reason: failure.reason }, "failed")
    return yield* process.exit(`wal: ${failure.reason}`)
  })))

interface Recovered {
  readonly snapshot: Snapshot | undefined
  readonly state: Wal.Replayed
  readonly lastChecksum: number
  readonly replayCache: ReplayCache.ReplayCache | undefined
}

/** Reads the WAL and its snapshot, or creates a new WAL. Never returns if this member's data is lost. */
const recover = (config: Config) => Effect.gen(function* () {
  const disk = yield* Disk
  const journal = yield* Journal
  const { incarnation, name } = yield* Process
  const file = yield* disk.read(Wal.file)
  const found = ReplayCache.read(file)
  if (found.isCorrupt) return yield* stayOut("corrupt")
  const { base, released } = found.state
  const snapshot = base.index === 0 ? undefined : yield* SnapshotFile.load(disk, base.index)
  if (base.index > 0 && snapshot === undefined) return yield* stayOut("corrupt")
  const records = released + found.records
  // A torn first record is not a truncation: wal.Create writes it in a temporary directory and renames that.
  if (found.torn > 0 && found.records > 0) {
    const truncated = { type: "wal.truncated", records, cut: found.torn } as const
    journal.wrote("etcd.member", name, truncated, "torn")
  }
  // Replayed records must be durable before the member acts on them.
  yield* disk.sync(Wal.file)
  if (found.records === 0) {
    // --initial-cluster-state is "new" at the first start. Later, an empty directory may mean that data was lost.
    if (incarnation > 1 && (yield* isKnownToPeers(config))) return yield* stayOut("empty")
    const record = { type: "metadata", member: config.id, members: config.members } as const
    yield* Wal.open(disk, found.lastChecksum).save(record)
    journal.wrote("etcd.member", name,
      { type: "member.bootstrapped", members: config.members, isUnknownToPeers: incarnation > 1 }, "running")
    const { replayCache } = ReplayCache.read(yield* disk.read(Wal.file))
    const recovered: Recovered =
      { replayCache, snapshot, state: Wal.nothing, lastChecksum: Wal.checksum(found.lastChecksum, record) }
    return recovered
  }
  const { replayCache, state } = found
  if (snapshot !== undefined) {
    journal.wrote("etcd.snapshot", name, { type: "snapshot.loaded", ...contentOf(snapshot) }, "current")
    journal.wrote("etcd.disk", name, { type: "wal.began", ...base, found: true }, "read")
  }
  journal.wrote("etcd.member", name,
    { type: "member.recovered", lastIndex: base.index + state.entries.length, records }, "running")
  const recovered: Recovered = { replayCache, snapshot, state, lastChecksum: found.lastChecksum }
  return recovered
})

/**
 * A member that lost its votes and acknowledgements would break raft's safety, so it stays out until a membership
 * change replaces it.
 * Deviates: A member that has lost its data stays up but silent, and cannot rejoin because there are no membership
 * changes. The real one exits, and its supervisor restarts it in vain. (row etcd-members)
 */
const stayOut = (reason: "empty" | "corrupt") => Effect.gen(function* () {
  const journal = yield* Journal
  const { name } = yield* Process
  journal.wrote("etcd.member", name, { type: "member.dataLost", reason }, "dataLost")
  return yield* Effect.never
})

/**
 * Whether any other member knows of an election. All of them must respond, because an unreachable one may be the leader
 * thanks to a vote that this member has lost. (etcd also asks its peers, but proceeds without them.)
 */
const isKnownToPeers = (config: Config) => Effect.gen(function* () {
  const process = yield* Process
  const network = yield* Network
  const result = process.cell<boolean>()
  const pendingPeers = new Set(config.members.filter((member) => member !== config.id))
  // A single member has no peer that relies on its earlier state.
  if (pendingPeers.size === 0) return false
  network.receive((from, message: Message) => {
    // A member that is itself querying or has lost its data knows of no election; a majority of the others does.
    if (message.type === "bootstrapQuery") {
      const reply: Message = { type: "bootstrapAnswer", nonce: message.nonce, known: false }
      network.send(from, reply, reply.type)
    }
    if (message.type !== "bootstrapAnswer" || message.nonce !== process.incarnation || result.isDone) return
    pendingPeers.delete(from)
    if (message.known) result.succeed(true)
    else if (pendingPeers.size === 0) result.succeed(false)
  })
  const queryPeers = (): void => {
    if (result.isDone) return
    const query: Message = { type: "bootstrapQuery", nonce: process.incarnation }
    for (const peer of pendingPeers) network.send(peer, query, query.type)
    process.after(bootstrapQuery_ms, queryPeers)
  }
  queryPeers()
  return yield* result.await
})

const makeMember = (config: Config, parts: Parts, recovered: Recovered) => Effect.gen(function* () {
  const { snapshot, state } = recovered
  const replayCache = config.snapshotCount === undefined ? recovered.replayCache : undefined
  const process = yield* Process
  const journal = yield* Journal
  const draws = yield* Draws
  const before = ReplayCache.appliedOf(replayCache, state)
  const store = before?.store ?? (snapshot === undefined ? Mvcc.make() : Mvcc.copyOf(snapshot.store))
  const raft = Raft.make(config.id, config.members, { ...state.hardState, base: state.base, entries: state.entries },
    process.monotonic_ms(), (n) => draws.below("etcd/electionTimeout", config.id, n), parts, config.appendBatch)
  const member: Member = {
    process, journal, raft, store, network: yield* Network, apply: parts.apply,
    hub: { store, journal, parts, batch: Watch.batchOf(config.watchBatch, process), byPrefix: new Map() },
    replayCache, applied: (before?.entry ?? state.base).index, appliedTerm: (before?.entry ?? state.base).term,
    appliedProposals: before?.proposals ?? Recent.of(snapshot?.proposals ?? [], proposalsRemembered_max),
    snapshots: { parts, disk: yield* Disk, count: config.snapshotCount ?? Infinity, current: snapshot, stage: "current",
      catchUpEntries: config.catchUpEntries ?? snapshotCatchUp_entries, compactsFrom_ms: -Infinity },
    waiters: new SmallMap(), onRead: () => {}, onApplied: () => {},
    journalledRole: "follower", wake: process.mailbox<true>(), isPersisting: false,
    timer: undefined, timerDue_ms: 0, leaderlessTimer: undefined
  }
  // Rebuild the store from the committed log. One `raft.recovered` event stands for all these entries.
  while (member.applied < raft.commit) applyEntry(member, Log.entryAt(raft.log, member.applied + 1))
  const entry = raft.log.entries[member.applied - state.base.index - 1]
  if (entry !== undefined) ReplayCache.remember(replayCache, { entry, proposals: member.appliedProposals, store })
  journal.wrote("etcd.raft", process.name, { type: "raft.recovered", term: raft.term, vote: raft.vote,
    lastIndex: Log.lastIndex(raft.log), applied: member.applied, appliedTerm: member.appliedTerm,
    revision: store.revision, members: config.members.length }, "follower")
  recordPersisted(member, raft.log.entries, raft.log.entries.map(() => raft.term), true)
  return member
})
