/** Planted bugs of etcd. */
import { mayVote } from "#impl/etcd/election.ts"
import { answerRead } from "#impl/etcd/replication.ts"
import type { Bug } from "#properties/harness/strength/bugs/bug.ts"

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
}]
