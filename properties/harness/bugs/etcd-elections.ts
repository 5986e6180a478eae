/** Planted bugs that leave a majority of etcd members without a lasting leader. */
import { campaign, isInLease, startPreVote } from "#impl/etcd/election.ts"
import type { Bug } from "#harness/bugs/bug.ts"

const leaderless = ["etcd.connected-majority-keeps-leader", "etcd.majority-elects-leader", "etcd.dead-leader-replaced"]

export const bugs: ReadonlyArray<Bug> = [{
  id: "ETCD-21",
  about: "elections",
  source: "etcd-io/etcd#8334, #9586",
  mechanism: "a pre-candidate still counts its lost leader's lease, which each of its timeouts renews, so it ignores "
    + "the other members' pre-votes",
  violates: ["L-LEAD"],
  names: leaderless,
  parts: { etcd: { startElection: (raft, now_ms) => {
    // becomePreCandidate in raft.go draws no new timeout either, so members that time out together stay in step.
    const { electionTimeout_ms, leader } = raft
    startPreVote(raft, now_ms)
    if (raft.role === "preCandidate") Object.assign(raft, { electionTimeout_ms, leader })
  } } }
}, {
  id: "ETCD-23",
  about: "elections",
  source: "rabbitmq/ra#439, pull 442",
  mechanism: "a candidate stays one and ignores pre-votes, so neither it nor a member with a longer log is elected",
  violates: ["L-LEAD"],
  names: leaderless,
  parts: { etcd: {
    startElection: (raft, now_ms) => (raft.role === "candidate" ? campaign : startPreVote)(raft, now_ms),
    // A pre-vote carries the term after its sender's. One from a later term still gets through.
    ignoresVote: (raft, { term, type }, now_ms) =>
      isInLease(raft, now_ms) || (raft.role === "candidate" && type === "preVote" && term === raft.term + 1)
  } }
}, {
  id: "ETCD-25",
  about: "elections",
  source: "TigerBeetle, Simulation Testing For Liveness (2023)",
  mechanism: "one member's timeout is enough to begin a new term, so a member that can send but not receive deposes "
    + "every leader",
  violates: ["L-LEAD"],
  names: leaderless,
  parts: { etcd: { startElection: campaign, ignoresVote: () => false } }
}]
