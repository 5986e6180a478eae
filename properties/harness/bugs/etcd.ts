/** Planted bugs of etcd. */
import { mayVote } from "#impl/etcd/election.ts"
import * as Log from "#impl/etcd/log.ts"
import type { Store } from "#impl/etcd/mvcc.ts"
import { answerRead } from "#impl/etcd/replication.ts"
import { defaultSnapshotParts } from "#impl/etcd/snapshot.ts"
import { write } from "#impl/etcd/snapshot-file.ts"
import type { Bug } from "#harness/bugs/bug.ts"

/** Takes the last transaction out of a copy of the store. */
const dropLastRevision = (store: Store): void => {
  const last = store.revisions.pop()
  if (last === undefined) return
  store.revision--
  for (const { kv: { key }, previous } of last.events) {
    store.versions.delete(key)
    if (previous !== undefined) store.versions.set(key, [{ revision: previous.modRevision, kv: previous }])
  }
  const keys = [...store.versions].filter(([, versions]) => versions.at(-1)!.kv !== undefined).map(([key]) => key)
  store.live.length = 0
  for (const key of keys.sort()) store.live.push(key)
}

export const bugs: ReadonlyArray<Bug> = [{
  id: "ETCD-18",
  about: "elections",
  source: "Jepsen: etcd 0.4.1 (2014)",
  mechanism: "the leader serves reads locally without confirming with a majority that it is still leader",
  violates: ["S-LIN"],
  names: [2, 25],
  parts: { etcd: { readIndex: (raft, from, id) => answerRead(raft, from, id, raft.commit) } }
}, {
  id: "RAFT-03",
  about: "elections",
  source: "Ongaro and Ousterhout 2014, figure 8; CCF NSDI'25, commit advance for a previous term",
  mechanism: "a leader commits an entry of an earlier term by counting its replicas",
  violates: ["S-RAFT-LC", "S-DURABLE"],
  names: [11],
  charts: ["etcd.raft"],
  parts: { etcd: { mayCommit: () => true } }
}, {
  id: "RAFT-07",
  about: "elections",
  source: "CCF, tests/raft_scenarios/former_candidate_double_vote",
  mechanism: "a candidate that stepped down votes again in the same term",
  violates: ["S-RAFT-ELECT"],
  names: [10],
  charts: ["etcd.raft"],
  parts: {
    etcd: {
      mayVote: (raft, from, message) =>
        mayVote(raft, from, message) || (raft.role === "follower" && raft.vote === raft.id && raft.leader === "")
    }
  }
}, {
  id: "ETCD-01",
  about: "elections",
  source: "etcd-io/etcd#13766",
  mechanism: "the applied index is saved without the last entry's transaction, so recovery skips that entry",
  simplified: "every snapshot lacks its last transaction, so no crash is needed",
  violates: ["S-SMS", "S-DURABLE"],
  names: ["etcd.snapshot-matches-committed-state"],
  parts: {
    etcd: {
      snapshotOf: (state) => {
        const snapshot = defaultSnapshotParts.snapshotOf(state)
        dropLastRevision(snapshot.store)
        return snapshot
      }
    }
  }
}, {
  id: "ETCD-06",
  about: "elections",
  source: "etcd-io/etcd#15271",
  mechanism: "after a member is caught up by a snapshot, its open watches deliver old revisions again",
  violates: ["W-ORD", "W-UNIQ"],
  names: [3, 4],
  charts: ["etcd.watch"],
  parts: { etcd: { watchResume: (start) => start } }
}, {
  id: "SNAP-01",
  about: "elections",
  source: "Ongaro's thesis 5.1; the order of SaveSnap and Release in etcd's server/etcdserver/server.go",
  mechanism: "the WAL is released before the snapshot file is synced, so a power loss leaves the member with neither",
  violates: ["S-DURABLE"],
  names: ["etcd.data-loss-needs-fault", "etcd.snapshot-survives-restart"],
  parts: { etcd: { saveSnapshots: write } }
}, {
  id: "SNAP-02",
  about: "elections",
  source: "the contract of ReportSnapshot in etcd-io/raft node.go",
  mechanism: "the loss of a snapshot in transit is not reported to raft, so the leader never sends that follower more",
  violates: ["L-LEAD"],
  names: ["etcd.lagging-member-caught-up", "etcd.members-caught-up"],
  parts: { etcd: { reportSnapshot: () => {} } }
}, {
  id: "ETCD-26",
  about: "elections",
  source: "etcd-io/raft, testdata/async_storage_writes_append_aba_race.txt",
  mechanism: "the disk's acknowledgement of entries that were truncated meanwhile counts for those that replaced them",
  violates: ["S-RAFT-LC", "S-DURABLE"],
  names: [11],
  parts: { etcd: { persistedTo: (log, index) => {
    log.persisted = Math.max(log.persisted, Math.min(index, Log.lastIndex(log)))
  } } }
}, {
  id: "RAFT-04",
  about: "elections",
  source: "CCF NSDI'25, truncation from an early AppendEntries",
  mechanism: "a follower truncates its log before it appends entries, also for a late append that has no conflict",
  violates: ["S-DURABLE"],
  names: [11],
  parts: { etcd: { acceptEntries: ({ commit, log }, { entries, prevIndex }) => {
    const kept = Math.max(prevIndex, commit)
    if (entries.length > 0 && kept < Log.lastIndex(log)) Log.truncateFrom(log, kept + 1)
    Log.accept(log, entries)
  } } }
}, {
  id: "RAFT-05",
  about: "elections",
  source: "CCF NSDI'25, inaccurate acknowledgement of an AppendEntries",
  mechanism: "a follower acknowledges its last index instead of the append's, so a stale suffix counts as replicated",
  violates: ["S-RAFT-LC"],
  names: [11],
  parts: { etcd: { ackIndex: ({ log }) => Log.lastIndex(log) } }
}]
