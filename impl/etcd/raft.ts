/**
 * Raft as a pure state machine, with no clock, network or disk of its own. Spec: model/etcd.ts, chart etcd.raft.
 *
 * The caller passes in messages (`step` in step.ts) and the time (`tick` in election.ts), and collects the outputs to
 * send, persist and journal. No output that depends on unsynced state is released before that state is durable.
 * Source: etcd-io/raft raft.go; Ongaro's thesis 3, 6.4 (ReadIndex), 9.6 (pre-vote); check-quorum as in etcd.
 * Deviates: Raft reads a clock instead of counting ticks, so an idle follower needs no timer every 100 ms. No property
 * sees this, because the timeouts are the same.
 */
import type { EventOf } from "#model/events.ts"
import type { StateOf } from "#impl/journal.ts"
import type { charts } from "#model/etcd.ts"
import { electionTimeout_ms, entriesPerMessage_max, heartbeat_ms, proposalsRemembered_max } from "#model/limits/etcd.ts"
import * as Log from "#impl/etcd/log.ts"
import type { Append, Entry, HardState, Message, Outbound, Position, VoteRequest } from "#impl/etcd/messages.ts"
import { Recent } from "#impl/etcd/recent.ts"

export type Role = Exclude<StateOf<(typeof charts)["etcd.raft"]>, "down">

/** Override points for planted bugs. The defaults are defined next to the code that uses them. */
export interface RaftParts {
  /** Handles the expiry of the election timer on a member that is not the leader. */
  readonly startElection: (raft: Raft, now_ms: number) => void
  /** Whether this member drops a request for its vote (or pre-vote) in a later term without responding. */
  readonly ignoresVote: (raft: Raft, message: VoteRequest, now_ms: number) => boolean
  /** Whether this member may grant its vote (or pre-vote) to `from`, apart from the log comparison. */
  readonly mayVote: (raft: Raft, from: string, message: VoteRequest) => boolean
  /** Handles a read on the leader. It must not respond before a majority has confirmed its leadership. */
  readonly readIndex: (raft: Raft, from: string, id: number) => void
  /** Check-quorum: whether a leader that heard from `active` members, including itself, remains the leader. */
  readonly maintainsQuorum: (raft: Raft, active: number) => boolean
  /** Appends a leader's entries to the log, after the message's previous entry matched. */
  readonly acceptEntries: (raft: Raft, message: Append) => void
  /** The index up to which an accepted append proves that the logs match. */
  readonly ackIndex: (raft: Raft, message: Append) => number
  /** Whether the leader may commit this entry, which a majority has, by counting replicas. */
  readonly mayCommit: (raft: Raft, index: number) => boolean
  /** Handles the disk's acknowledgement of a write that ended with the entry of this index and term. */
  readonly persistedTo: (log: Log.Log, index: number, term: number) => void
}

/** The leader's view of a follower. It probes with one append at a time until the logs match, then replicates. */
export interface Progress {
  match: number
  next: number
  replicating: boolean
  /** A probe is in flight. The leader waits for its response or for the next heartbeat response. */
  paused: boolean
  /** The index of the snapshot in flight, during which the leader sends no appends; 0 for none. */
  pendingSnapshot: number
  recentlyActive: boolean
  /** The latest read that this follower's heartbeat responses have confirmed. */
  readAck: number
}

export interface PendingRead {
  readonly sequence: number
  readonly from: string
  readonly id: number
  readonly index: number
}

export interface Fact {
  readonly event: EventOf<"raft" | "vote">
  readonly state: Role
}

export interface Raft {
  readonly id: string
  readonly members: ReadonlyArray<string>
  readonly peers: ReadonlyArray<string>
  readonly parts: RaftParts
  /** An integer in [0, n) for the random part of the election timeout. */
  readonly random: (n: number) => number
  readonly log: Log.Log
  readonly entriesPerMessage_max: number
  role: Role
  term: number
  vote: string
  /** The id of the leader, or "" while it is unknown. */
  leader: string
  commit: number
  /** The responses to the current candidacy, by member. */
  readonly votes: Map<string, boolean>
  readonly progress: Map<string, Progress>
  /** The start of the election timer: the last message from the leader, granted vote or role change. */
  quietSince_ms: number
  electionTimeout_ms: number
  heartbeatDue_ms: number
  quorumCheckDue_ms: number
  /** Reads that wait for a heartbeat round, oldest first, and those that wait for the term's first commit. */
  reads: Array<PendingRead>
  earlyReads: Array<{ readonly from: string; readonly id: number }>
  readSequence: number
  /** The latest proposals that this leader appended, so that a duplicated datagram does not become two entries. */
  readonly proposed: Recent

  // Outputs, collected by the caller.
  /** The term or vote changed and is not durable yet. */
  hardStateIsUnsynced: boolean
  hardStateIsDirty: boolean
  /** Messages to send immediately. */
  outbox: Array<Outbound>
  /** Messages to send once the current state is durable. */
  outboxAfterSync: Array<Outbound>
  /** The followers to which the caller must send a snapshot. */
  readonly snapshotRequests: Array<string>
  facts: Array<Fact>
  factsAfterSync: Array<Fact>
  /** This member's confirmed reads. Each is served once `index` is applied. */
  readStates: Array<{ readonly id: number; readonly index: number }>
}

export interface Recovered extends HardState {
  /** The snapshot that the entries follow, if any. */
  readonly base?: Position
  readonly entries: ReadonlyArray<Entry>
}

export const make = (
  id: string, members: ReadonlyArray<string>, recovered: Recovered, now_ms: number,
  random: (n: number) => number, parts: RaftParts, perMessage_max: number = entriesPerMessage_max
): Raft => {
  const raft: Raft = {
    id, members, peers: members.filter((member) => member !== id), parts, random,
    log: Log.make(recovered.entries, recovered.term, recovered.base),
    entriesPerMessage_max: perMessage_max, role: "follower", term: recovered.term, vote: recovered.vote, leader: "",
    commit: recovered.commit,
    votes: new Map(), progress: new Map(), quietSince_ms: now_ms, electionTimeout_ms, heartbeatDue_ms: 0,
    quorumCheckDue_ms: 0, reads: [], earlyReads: [], readSequence: 0, proposed: new Recent(proposalsRemembered_max),
    hardStateIsUnsynced: false, hardStateIsDirty: false, outbox: [], outboxAfterSync: [], snapshotRequests: [],
    facts: [], factsAfterSync: [], readStates: []
  }
  resetElectionTimer(raft, now_ms)
  return raft
}

export const isQuorum = (raft: Raft, count: number): boolean => count * 2 > raft.members.length

/** Random in [T, 2T - 1 heartbeat]: raft counts ticks of one heartbeat. */
export const resetElectionTimer = (raft: Raft, now_ms: number): void => {
  raft.quietSince_ms = now_ms
  raft.electionTimeout_ms = electionTimeout_ms + heartbeat_ms * raft.random(electionTimeout_ms / heartbeat_ms)
}

/** Queues a message. A message that depends on unsynced state waits for the sync. */
export const send = (raft: Raft, to: string, message: Message): void => {
  const claimsUnsynced = raft.hardStateIsUnsynced ||
    (message.type === "appendResponse" && !message.rejected && message.index > raft.log.persisted)
  if (claimsUnsynced) raft.outboxAfterSync.push({ to, message })
  else raft.outbox.push({ to, message })
}

export const record = (raft: Raft, event: Fact["event"]): void => {
  const fact = { event, state: raft.role }
  if (raft.hardStateIsUnsynced) raft.factsAfterSync.push(fact)
  else raft.facts.push(fact)
}

export const setTermAndVote = (raft: Raft, term: number, vote: string): void => {
  if (raft.term === term && raft.vote === vote) return
  raft.term = term
  raft.log.term = term
  raft.vote = vote
  raft.hardStateIsDirty = true
  raft.hardStateIsUnsynced = true
}

const leaveRole = (raft: Raft): void => {
  raft.votes.clear()
  raft.proposed.clear()
  raft.snapshotRequests.length = 0
  raft.reads = []
  raft.earlyReads = []
}

/**
 * Becomes a follower of `leader` ("" if unknown) in `term`. `eventType` is the event to record in place of
 * raft.followed.
 */
export const becomeFollower = (
  raft: Raft, term: number, leader: string, now_ms: number, eventType?: "raft.outvoted" | "raft.quorumLost"
): void => {
  leaveRole(raft)
  if (term !== raft.term) setTermAndVote(raft, term, "")
  raft.role = "follower"
  raft.leader = leader
  resetElectionTimer(raft, now_ms)
  record(raft, eventType === undefined ? { type: "raft.followed", term, leader } : { type: eventType, term })
}

export const becomePreCandidate = (raft: Raft, now_ms: number): void => {
  leaveRole(raft)
  raft.role = "preCandidate"
  raft.leader = ""
  resetElectionTimer(raft, now_ms)
  record(raft, { type: "raft.electionTimedOut", term: raft.term })
}

export const becomeCandidate = (raft: Raft, voters: ReadonlyArray<string>, now_ms: number): void => {
  leaveRole(raft)
  setTermAndVote(raft, raft.term + 1, raft.id)
  raft.role = "candidate"
  raft.leader = ""
  resetElectionTimer(raft, now_ms)
  record(raft, { type: "raft.campaigned", term: raft.term, voters })
}

/** A batch for the disk: one record, one sync. */
export interface Batch extends Log.Unstable {
  readonly hardState: HardState
  readonly hardStateChanged: boolean
  readonly lastIndex: number
  readonly lastTerm: number
  readonly messages: ReadonlyArray<Outbound>
  readonly facts: ReadonlyArray<Fact>
}

export const needsSync = (raft: Raft): boolean =>
  raft.hardStateIsDirty || raft.log.unstableFrom <= Log.lastIndex(raft.log) || raft.log.unstableSnapshot !== undefined

export const takeBatch = (raft: Raft): Batch => {
  const { acceptedIn, entries, snapshot } = Log.takeUnstable(raft.log)
  const batch: Batch = {
    hardState: { term: raft.term, vote: raft.vote, commit: raft.commit },
    hardStateChanged: raft.hardStateIsDirty,
    snapshot, entries, acceptedIn, lastIndex: Log.lastIndex(raft.log), lastTerm: Log.lastTerm(raft.log),
    messages: raft.outboxAfterSync, facts: raft.factsAfterSync
  }
  raft.hardStateIsDirty = false
  raft.outboxAfterSync = []
  raft.factsAfterSync = []
  return batch
}
