/**
 * Takes, sends, saves and installs a member's snapshots, and compacts its log. Spec: model/etcd.ts, chart
 * etcd.snapshot.
 *
 * A snapshot is first made durable in its own file, and counts once the WAL names it. A crash before that leaves the
 * previous snapshot with the whole WAL after it.
 * Source: etcd-io/etcd server/etcdserver/server.go, raft.go and snapshot_merge.go, v3.6.
 * Deviates: A member compacts the log in its memory only after it has saved a snapshot, as etcd 3.5 does. etcd 3.6 also
 * compacts it every 100 entries, so a follower needs a snapshot as soon as it lags by the catch-up entries.
 * (row etcd-members)
 * Deviates: A snapshot is sent as one datagram, and the leader learns of its loss only by a timeout. etcd streams it
 * over HTTP, and notices a broken connection at once. (row etcd-members)
 */
import { Effect } from "effect"
import type { Journal } from "#impl/journal.ts"
import type { Disk, DiskFailed, Network, Process } from "#impl/ports.ts"
import { keyDigest } from "#model/events/etcd-snapshot.ts"
import { compactionPause_ms, proposalsRemembered_max, snapshotResponse_ms } from "#model/limits/etcd.ts"
import * as Log from "#impl/etcd/log.ts"
import type { Snapshot } from "#impl/etcd/messages.ts"
import * as Mvcc from "#impl/etcd/mvcc.ts"
import type { Batch, Raft } from "#impl/etcd/raft.ts"
import { Recent } from "#impl/etcd/recent.ts"
import { reportSnapshot } from "#impl/etcd/replication.ts"
import * as SnapshotFile from "#impl/etcd/snapshot-file.ts"
import type { Wal } from "#impl/etcd/wal.ts"
import * as Watch from "#impl/etcd/watch.ts"

/** The state machine, as of the entry `applied`. */
export interface Applied {
  readonly store: Mvcc.Store
  applied: number
  appliedTerm: number
  /**
   * Ids of the most recently applied proposals, so that a duplicated datagram does not take effect twice. The set is
   * the same on every member, since all apply the same entries.
   */
  appliedProposals: Recent
}

/** Override points for planted bugs. */
export interface SnapshotParts {
  /** Copies the state machine. Later entries must not change the copy. */
  readonly snapshotOf: (state: Applied) => Snapshot
  /** Makes the snapshots durable. */
  readonly saveSnapshots: typeof SnapshotFile.save
  /** Tells raft that the transfer of a snapshot is over. */
  readonly reportSnapshot: typeof reportSnapshot
  /** The revision at which a watch continues after a snapshot replaced the store. */
  readonly watchResume: Watch.WatchResume
}
export const defaultSnapshotParts: SnapshotParts = {
  snapshotOf: ({ applied, appliedProposals, appliedTerm, store }) =>
    ({ index: applied, term: appliedTerm, store: Mvcc.copyOf(store), proposals: appliedProposals.ids() }),
  saveSnapshots: SnapshotFile.save, reportSnapshot, watchResume: Watch.watchResume
}

export interface Snapshots {
  readonly parts: SnapshotParts
  readonly disk: Disk["Service"]
  /** --snapshot-count; Infinity for a member that takes no snapshots. */
  readonly count: number
  /** --snapshot-catchup-entries. */
  readonly catchUpEntries: number
  /** The snapshot that the WAL names. */
  current: Snapshot | undefined
  /** How far the member is with its latest snapshot: the state of the chart while it leads. */
  stage: "taken" | "saved" | "current"
  /** A follower needs the entries after the snapshot that it was sent, so the log is kept for a while. */
  compactsFrom_ms: number
}

/** The part of a member that snapshots concern. */
export interface Owner extends Applied {
  readonly process: Process["Service"]
  readonly network: Network["Service"]
  readonly journal: Journal["Service"]
  readonly raft: Raft
  readonly hub: Watch.Hub
  readonly snapshots: Snapshots
}

/** The fields with which events describe a snapshot. */
export const contentOf = ({ index, store, term }: Omit<Snapshot, "proposals">) => {
  let digest = 0
  for (const { key, modRevision } of Mvcc.all(store)) digest = (digest + keyDigest(key, modRevision)) >>> 0
  return { index, term, revision: store.revision, digest }
}

export const isDue = ({ applied, snapshots }: Owner): boolean =>
  applied - (snapshots.current?.index ?? 0) > snapshots.count

/** Makes the snapshot durable, and then has the WAL name it. `received`: the batch that brought it from the leader. */
const save = Effect.fnUntraced(function* (owner: Owner, wal: Wal, snapshot: Snapshot, received?: Batch) {
  const { journal, process: { name }, snapshots } = owner
  const { index, term } = snapshot
  yield* snapshots.parts.saveSnapshots(snapshots.disk,
    snapshots.current === undefined ? [snapshot] : [snapshots.current, snapshot])
  snapshots.stage = "saved"
  journal.wrote("etcd.snapshot", name, { type: "snapshot.saved", index }, "saved")
  yield* wal.release({ index, term }, received)
  snapshots.current = snapshot
  snapshots.stage = "current"
  journal.wrote("etcd.snapshot", name, { type: "snapshot.walReleased", index }, "current")
})

/** Saves a snapshot of the member's own store, and compacts the log. */
export const take = Effect.fnUntraced(function* (owner: Owner, wal: Wal) {
  const { journal, process, raft, snapshots } = owner
  const snapshot = snapshots.parts.snapshotOf(owner)
  journal.wrote("etcd.snapshot", process.name, { type: "snapshot.taken", ...contentOf(snapshot) }, "taken")
  snapshots.stage = "taken"
  yield* save(owner, wal, snapshot)
  const index = snapshot.index - snapshots.catchUpEntries
  if (index <= raft.log.base.index || process.monotonic_ms() < snapshots.compactsFrom_ms) return
  Log.compact(raft.log, index)
  journal.wrote("etcd.snapshot", process.name, { type: "snapshot.logCompacted", index }, "current")
})

/** Saves the leader's snapshot together with the rest of its batch, in place of the whole WAL. */
export const receive = (owner: Owner, wal: Wal, snapshot: Snapshot, batch: Batch): Effect.Effect<void, DiskFailed> =>
  Effect.gen(function* () {
    const { journal, process: { name } } = owner
    journal.wrote("etcd.snapshot", name, { type: "snapshot.received", ...contentOf(snapshot) }, "received")
    yield* save(owner, wal, snapshot, batch)
    journal.wrote("etcd.disk", name, { type: "wal.began", index: snapshot.index, term: snapshot.term }, "read")
  })

/** Replaces the state machine with a saved snapshot, and brings the watches up to date. */
export const install = (owner: Owner, snapshot: Snapshot, role: Raft["role"]): void => {
  const { hub, journal, process, store } = owner
  const before = store.revision
  Mvcc.restore(store, snapshot.store)
  owner.applied = snapshot.index
  owner.appliedTerm = snapshot.term
  owner.appliedProposals = Recent.of(snapshot.proposals, proposalsRemembered_max)
  journal.wrote("etcd.raft", process.name, { type: "snapshot.installed", ...contentOf({ ...snapshot, store }) }, role)
  Watch.resumeAll(hub, before, owner.snapshots.parts.watchResume)
}

/** Sends the store as it is now to each follower for which raft has requested a snapshot. */
export const sendRequested = (owner: Owner): void => {
  const { journal, network, process, raft, snapshots } = owner
  for (const to of raft.snapshotRequests.splice(0)) {
    const { term } = raft
    const snapshot = snapshots.parts.snapshotOf(owner)
    const { index } = snapshot
    raft.progress.get(to)!.pendingSnapshot = index
    snapshots.compactsFrom_ms = process.monotonic_ms() + compactionPause_ms
    journal.wrote("etcd.snapshot", process.name, { type: "snapshot.sent", to, ...contentOf(snapshot) }, snapshots.stage)
    network.send(to, { type: "snapshot", term, snapshot }, "snapshot")
    process.after(snapshotResponse_ms, () => {
      if (raft.term === term) snapshots.parts.reportSnapshot(raft, to, index)
    })
  }
}
