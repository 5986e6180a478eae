/**
 * A running member: connects raft, the store and the watches to disk, network and clock. Spec: model/etcd.ts.
 *
 * After each input, `drain` processes raft's outputs in etcd's order: persist, send, commit, apply. Outputs that depend
 * on durability wait for `persist`, which writes everything pending as one record and one sync per round.
 */
import { Effect } from "effect"
import type { DiskFailed, Mailbox, Timer } from "#impl/ports.ts"
import type { Response } from "#impl/ports/etcd.ts"
import type { SmallMap } from "#model/objects/small-map.ts"
import { noLeaderWatchCancel_ms } from "#model/limits/etcd.ts"
import { nextTick_ms, tick } from "#impl/etcd/election.ts"
import * as Log from "#impl/etcd/log.ts"
import type { Command, Entry, Message, Outbound } from "#impl/etcd/messages.ts"
import * as Mvcc from "#impl/etcd/mvcc.ts"
import { checkpoint_entries, type ReplayCache, remember } from "#impl/etcd/wal-replay-cache.ts"
import { needsSync, takeBatch, type Batch, type Fact, type Raft, type Role } from "#impl/etcd/raft.ts"
import * as Snapshot from "#impl/etcd/snapshot.ts"
import { step, synced } from "#impl/etcd/step.ts"
import type { Wal } from "#impl/etcd/wal.ts"
import * as Watch from "#impl/etcd/watch.ts"

export interface Member extends Snapshot.Owner {
  /** Applies a transaction. It must depend only on the store and the command, or members diverge. */
  readonly apply: (store: Mvcc.Store, transaction: Extract<Command, { readonly type: "txn" }>) => Response
  readonly replayCache: ReplayCache | undefined
  /** Callbacks for proposals from this member's clients, called when the proposal is applied. */
  readonly waiters: SmallMap<string, (response: Response) => void>
  /** Called when a read is confirmed, and after entries are applied. */
  onRead: (id: number, index: number) => void
  onApplied: () => void
  journalledRole: Role
  readonly wake: Mailbox<true>
  isPersisting: boolean
  timer: Timer | undefined
  timerDue_ms: number
  leaderlessTimer: Timer | undefined
}

export const receive = (member: Member, from: string, message: Message): void => {
  if (message.type === "bootstrapQuery") {
    // After any election, the member that lost its data may have voted in it: a vote may still be in flight.
    // Deviates: A member with an empty disk may not join once a peer knows of any election. etcd checks instead whether
    // the member has published its client URLs (`isMemberBootstrapped` in etcdserver/bootstrap.go, v3.8), which happens
    // after its first vote, so a member that loses its disk in between can vote twice. (row etcd-members)
    const known = member.raft.term > 0
    sendTo(member, from, { type: "bootstrapAnswer", nonce: message.nonce, known })
    return
  }
  step(member.raft, from, message, member.process.monotonic_ms())
  drain(member)
}

/** Processes all of raft's pending outputs. */
export const drain = (member: Member): void => {
  const { raft } = member
  flushFacts(member)
  flushMessages(member)
  if (hasPersistentWork(raft)) wake(member)
  applyCommitted(member)
  if (Snapshot.isDue(member)) wake(member)
  if (raft.snapshotRequests.length > 0) Snapshot.sendRequested(member)
  if (raft.readStates.length > 0) for (const { id, index } of raft.readStates.splice(0)) member.onRead(id, index)
  watchLeader(member)
  arm(member)
}

const wake = (member: Member): void => {
  if (member.isPersisting) return
  member.isPersisting = true
  member.wake.send(true)
}

const flushFacts = (member: Member): void => {
  const facts = member.raft.facts
  if (facts.length === 0) return
  member.raft.facts = []
  journalFacts(member, facts)
}

/** Journals the events recorded during the sync of term and vote, provided that no newer change is unsynced. */
const flushDurableFacts = (member: Member): void => {
  const { raft } = member
  if (raft.hardStateIsUnsynced || raft.factsAfterSync.length === 0) return
  const facts = raft.factsAfterSync
  raft.factsAfterSync = []
  journalFacts(member, facts)
}

const journalFacts = (member: Member, facts: ReadonlyArray<Fact>): void => {
  for (const fact of facts) {
    member.journalledRole = fact.state
    member.journal.wrote("etcd.raft", member.process.name, fact.event, fact.state)
  }
}

const flushMessages = (member: Member): void => {
  const messages = member.raft.outbox
  if (messages.length === 0) return
  member.raft.outbox = []
  deliver(member, messages)
}

/** The message type is the key of the network's random stream. */
export const sendTo = (member: Member, to: string, message: Message): void =>
  member.network.send(to, message, message.type)

const deliver = (member: Member, messages: ReadonlyArray<Outbound>): void => {
  for (const { message, to } of messages) {
    if (to === member.raft.id) step(member.raft, to, message, member.process.monotonic_ms())
    else sendTo(member, to, message)
  }
}

const hasPersistentWork = (raft: Raft): boolean =>
  needsSync(raft) || raft.outboxAfterSync.length > 0 || raft.factsAfterSync.length > 0

const save = (member: Member, wal: Wal, batch: Batch): Effect.Effect<void, DiskFailed> => batch.snapshot === undefined
  ? wal.save({ type: "save", hardState: batch.hardState, entries: batch.entries })
  : Snapshot.receive(member, wal, batch.snapshot, batch)

/** The member's only fiber, which waits for the disk. Never returns; a failed write exits, as etcd panics. */
export const persist = (member: Member, wal: Wal): Effect.Effect<never> => Effect.gen(function* () {
  for (;;) {
    yield* member.wake.take
    for (;;) {
      if (Snapshot.isDue(member)) {
        yield* Effect.catch(Snapshot.take(member, wal), (failure) => fail(member, failure.reason))
      } else if (!hasPersistentWork(member.raft)) break
      const hasData = needsSync(member.raft)
      const batch = takeBatch(member.raft)
      if (hasData) yield* Effect.catch(save(member, wal, batch), (failure) => fail(member, failure.reason))
      synced(member.raft, batch, member.process.monotonic_ms())
      journalFacts(member, batch.facts)
      flushDurableFacts(member)
      recordPersisted(member, batch.entries, batch.acceptedIn)
      if (batch.snapshot !== undefined) {
        Snapshot.install(member, batch.snapshot, member.journalledRole)
        member.onApplied()
      }
      deliver(member, batch.messages)
      drain(member)
    }
    member.isPersisting = false
  }
})

/** Journals durable entries: one event for each range of entries with the same term and the same accepting term. */
export const recordPersisted = (
  { journal, process }: Member, entries: ReadonlyArray<Entry>, acceptedIn: ReadonlyArray<number>, isFound = false
): void => {
  for (let first = 0, next = 1; first < entries.length; first = next++) {
    const { index, term } = entries[first]!
    const inTerm = acceptedIn[first]!
    while (next < entries.length && entries[next]!.term === term && acceptedIn[next] === inTerm) next++
    const baseEvent = { type: "entry.persisted", from: index, to: entries[next - 1]!.index, term } as const
    const event = inTerm === term ? baseEvent : { ...baseEvent, inTerm }
    journal.wrote("etcd.disk", process.name, isFound ? { ...event, found: true } : event, "read")
  }
}

const fail = (member: Member, reason: string): Effect.Effect<never> => Effect.suspend(() => {
  member.journal.wrote("etcd.member", member.process.name, { type: "wal.failed", reason }, "failed")
  return member.process.exit(`wal: ${reason}`)
})

/** Applies the entries that are both committed and durable on this member. */
const applyCommitted = (member: Member): void => {
  const { log } = member.raft
  const end = Math.min(member.raft.commit, log.persisted)
  // A log that begins after the applied entries waits for its snapshot to be installed.
  if (member.applied >= end || member.applied < log.base.index) return
  while (member.applied < end) {
    const entry = Log.entryAt(log, member.applied + 1)
    const response = applyEntry(member, entry)
    member.journal.wrote("etcd.raft", member.process.name, { type: "entry.applied", index: entry.index,
      term: entry.term, revision: member.store.revision, proposal: entry.proposal }, member.journalledRole)
    const waiter = member.waiters.get(entry.proposal)
    if (waiter !== undefined && response !== undefined) waiter(response)
    if (entry.index % checkpoint_entries === 0) {
      remember(member.replayCache, { entry, proposals: member.appliedProposals, store: member.store })
    }
  }
  member.onApplied()
}

export const applyEntry = (member: Member, entry: Entry): Response | undefined => {
  member.applied = entry.index
  member.appliedTerm = entry.term
  if (entry.command === undefined || member.appliedProposals.has(entry.proposal)) return undefined
  member.appliedProposals.add(entry.proposal)
  const before = member.store.revision
  const { command } = entry
  const response = command.type === "compact" ? Mvcc.compacted(member.store, command)
    : member.apply(member.store, command)
  if (member.store.revision > before) {
    const revision = member.store.revisions[member.store.revisions.length - 1]!
    member.journal.committed(revision.revision, Mvcc.changes(revision))
    Watch.notify(member.hub, revision)
  }
  return response
}

const watchLeader = (member: Member): void => {
  if (member.raft.leader !== "") {
    if (member.leaderlessTimer === undefined) return
    member.leaderlessTimer.cancel()
    member.leaderlessTimer = undefined
  } else if (member.leaderlessTimer === undefined) {
    member.leaderlessTimer = member.process.after(noLeaderWatchCancel_ms, () => Watch.cancelAll(member.hub))
  }
}

/** One timer for all of raft. It may fire early, because a follower's deadline moves with each heartbeat. */
const arm = (member: Member): void => {
  const due_ms = nextTick_ms(member.raft)
  if (due_ms === Infinity) return
  if (member.timer !== undefined) {
    if (member.timerDue_ms <= due_ms) return
    member.timer.cancel()
  }
  member.timerDue_ms = due_ms
  const delay_ms = Math.max(0, due_ms - member.process.monotonic_ms())
  member.timer = member.process.after(delay_ms, () => {
    member.timer = undefined
    tick(member.raft, member.process.monotonic_ms())
    drain(member)
  })
}
