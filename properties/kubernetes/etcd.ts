/**
 * Properties of etcd: a single history, Raft's safety, complete watches, and progress while a majority works.
 * linearizability.ts checks linearizability. Invariants 1 and 3 to 12 of model/invariants.ts.
 */
import type { Line } from "#model/events.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import {
  changeOf, revisionEvents, memberEvents, watchEvents, Members, Revisions, Watches
} from "#properties/kubernetes/etcd/history.ts"
import { durable } from "#properties/kubernetes/etcd/durable.ts"
import { healthy } from "#properties/kubernetes/etcd/health.ts"
import { properties as lease } from "#properties/kubernetes/etcd/lease.ts"
import { majority } from "#properties/kubernetes/etcd/majority.ts"
import { members } from "#properties/kubernetes/etcd/members.ts"
import { notifications } from "#properties/kubernetes/etcd/notifications.ts"
import { order } from "#properties/kubernetes/etcd/order.ts"
import { snapshots } from "#properties/kubernetes/etcd/snapshots.ts"
import { elects_ms, properties as pace } from "#properties/kubernetes/etcd/latency.ts"
import {
  about, always, eventually, leadsTo, needing, type Obligation, type Property, satisfied, sharing, sometimes,
  type Traits
} from "#properties/framework/property.ts"
import { slack_ms, slow, sync_ms } from "#properties/framework/history/bounds.ts"
import { needsOf } from "#properties/framework/required-events.ts"

/** An election after several split votes, on a slow clock. */
const election_ms = slow(elects_ms) + slack_ms

/** The property reads the committed revisions from the history. It needs no exits, which only end watches. */
const ofRevisions = (property: Property): Property =>
  needing(["objects", ...needsOf(property).filter((need) => need !== "processes" || property.kind !== "always")],
    property)

const revisions: ReadonlyArray<Property> = [
  always("etcd.revision-increments",
    "the etcd revision increases by exactly one with every transaction that changes a key", [1], () => {
      let last: number | undefined
      return (line) => {
        const change = changeOf(line)
        if (change === undefined) return undefined
        const before = last
        last = change.revision
        return before === undefined || change.revision === before || change.revision === before + 1 ? satisfied
          : `revision ${change.revision} of ${change.key} follows revision ${before}; expected ${before + 1}`
      }
    }, revisionEvents),

  always("etcd.revision-atomic",
    "an etcd revision changes a key at most once, creates only absent keys, and changes only existing ones",
    [9], () => {
      const exists = new Set<string>()
      let revision = 0
      const keys = new Set<string>()
      return (line) => {
        const change = changeOf(line)
        if (change === undefined) return undefined
        if (change.revision !== revision) keys.clear()
        revision = change.revision
        if (keys.has(change.key)) return `revision ${revision} changed ${change.key} twice`
        keys.add(change.key)
        if (line.event.type === "history.marked") return undefined
        const had = exists.has(change.key)
        if (line.event.type === "object.deleted") exists.delete(change.key)
        else exists.add(change.key)
        return had === (line.event.type !== "object.created") ? satisfied
          : `${line.event.type} of ${change.key} at revision ${revision}, which ${had ? "exists" : "does not exist"}`
      }
    }, revisionEvents),

  ofRevisions(always("etcd.acknowledged-write-durable",
    "a write that etcd acknowledged is committed at the acknowledged revision", [11], (history) => {
      const committed = history.part(Revisions)
      const writes = new ByActor<string>()
      return (line) => {
        const { actor, event } = line
        if (event.type === "kv.invoked") {
          if (event.kind === "put" || event.kind === "txn") writes.set(actor, event.id, event.key)
          return undefined
        }
        if (event.type !== "kv.returned") return undefined
        const key = writes.take(actor, event.id)
        if (key === undefined || event.outcome !== "ok") return undefined
        return committed.has(event.revision, key) ? satisfied
          : `a write of ${key} was acknowledged at revision ${event.revision}, which does not contain it`
      }
    }, ["kv."]))
]

const raft: ReadonlyArray<Property> = [
  always("etcd.one-leader-per-term", "etcd has at most one leader per term", [10], () => {
    const leaders = new Map<number, string>()
    return ({ actor, event }) => {
      if (event.type !== "raft.elected" && event.type !== "raft.followed") return undefined
      const leader = event.type === "raft.elected" ? actor : event.leader
      if (leader === "") return undefined
      const recorded = leaders.get(event.term)
      leaders.set(event.term, leader)
      return recorded === undefined || recorded === leader ? satisfied
        : `${recorded} and ${leader} both lead term ${event.term}`
    }
  }, ["raft."], { trust: "stated" }),

  always("etcd.one-vote-per-term", "an etcd member votes for at most one candidate per term", [10], () => {
    const votes = new Map<string, { readonly term: number; readonly candidate: string }>()
    return ({ actor, event }) => {
      if (event.type !== "vote.granted" && event.type !== "raft.campaigned") return undefined
      const candidate = event.type === "vote.granted" ? event.candidate : actor
      const last = votes.get(actor)
      votes.set(actor, { term: event.term, candidate })
      if (last === undefined || event.term > last.term) return satisfied
      return event.term === last.term && candidate === last.candidate ? satisfied
        : `${actor} voted for ${last.candidate} in term ${last.term}, then for ${candidate} in term ${event.term}`
    }
  }, ["vote.granted", "raft.campaigned"], { trust: "stated" }),

  always("etcd.leader-has-majority", "an etcd leader was granted the votes of a majority", [10], () => {
    const grantedVotes = new Set<string>()
    let members = 0
    return ({ actor, event }) => {
      if (event.type === "raft.recovered") {
        members = event.members
        // A member that is killed while it syncs a vote records no event, but may recover the vote and send it.
        grantedVotes.add(`${actor} ${event.term} ${event.vote}`)
      } else if (event.type === "vote.granted") grantedVotes.add(`${actor} ${event.term} ${event.candidate}`)
      else if (event.type === "raft.campaigned") grantedVotes.add(`${actor} ${event.term} ${actor}`)
      else if (event.type === "raft.elected") {
        const missing = event.voters.find((voter) => !grantedVotes.has(`${voter} ${event.term} ${actor}`))
        if (missing !== undefined) return `${actor} leads term ${event.term} with a vote that ${missing} did not grant`
        if (event.voters.length * 2 <= members) {
          return `${actor} leads term ${event.term} with only the votes of ${event.voters} among ${members} members`
        }
        return satisfied
      }
      return undefined
    }
  }, ["raft.", "vote.granted"], {
    trust: { taken: "the number of members and a recovered vote: its chart keeps both fixed, and another property "
      + "checks for two leaders in a term" }
  }),

  always("etcd.state-machine-safety", "etcd members apply the same entries in the same order, also across restarts",
    [11], () => {
      const entries: Array<{ readonly term: number; readonly revision: number; readonly proposal: string }> = []
      const proposals = new Set<string>()
      return ({ actor, event }) => {
        if (event.type === "raft.recovered" && event.applied > 0) {
          const recorded = entries[event.applied - 1]
          if (recorded === undefined) return undefined
          if (recorded.term === event.appliedTerm && recorded.revision === event.revision) return undefined
          return `${actor} recovered revision ${event.revision} of term ${event.appliedTerm} at entry ${
            event.applied}; before it was revision ${recorded.revision} of term ${recorded.term}`
        }
        if (event.type !== "entry.applied") return undefined
        const recorded = entries[event.index - 1]
        if (recorded === undefined) {
          const { proposal, revision, term } = event
          entries[event.index - 1] = { proposal, revision, term }
          const before = entries[event.index - 2]
          if (before !== undefined && term < before.term) {
            return `entry ${event.index} has term ${term}, lower than the previous entry's term ${before.term}`
          }
          if (proposal === "") return undefined
          // A proposal that reached the log twice, by a duplicated datagram, takes effect once.
          const isRepeated = proposals.has(proposal) && revision !== before?.revision
          proposals.add(proposal)
          return isRepeated ? `proposal ${proposal} took effect twice` : undefined
        }
        return recorded.term === event.term && recorded.proposal === event.proposal
          && recorded.revision === event.revision
          ? satisfied : `${actor} applied entry ${event.index} as ${event.proposal} of term ${event.term} at revision ${
            event.revision}; before it was ${recorded.proposal} of term ${recorded.term} at revision ${
            recorded.revision}`
      }
    }, ["raft.recovered", "entry.applied"], { trust: "stated" }),

  always("etcd.leader-completeness", "a new etcd leader has every entry that was applied before its election",
    [11], () => {
      /** The last applied entry of each term, in order. */
      const applied: Array<{ readonly term: number; index: number }> = [{ term: 0, index: 0 }]
      const owed = new Map<string, { readonly term: number; readonly index: number }>()
      return ({ actor, event }) => {
        if (event.type === "raft.elected") {
          // The election is emitted once it is on the leader's disk. Other members may apply its entries, or a later
          // leader's, before that. Other properties check the votes.
          owed.set(actor, { term: event.term, index: applied.findLast(({ term }) => term < event.term)!.index })
          return undefined
        }
        if (event.type !== "entry.applied") return undefined
        const last = applied.at(-1)!
        if (event.term > last.term) applied.push({ term: event.term, index: event.index })
        else if (event.term === last.term && event.index > last.index) last.index = event.index
        // The leader's first own entry comes after everything that was committed before its term.
        const debt = owed.get(actor)
        if (debt === undefined || event.term < debt.term) return undefined
        owed.delete(actor)
        return event.term > debt.term || event.index > debt.index ? satisfied
          : `${actor}'s first entry of term ${debt.term} is ${event.index}, but ${debt.index} was applied before`
      }
    }, ["raft.elected", "entry.applied"], { trust: "stated" })
]

const watch: ReadonlyArray<Property> = [
  always("etcd.watch-ordered", "an etcd watch delivers revisions in strictly increasing order", [3, 4], () => {
    const last = new ByActor<number>()
    return ({ actor, entity, event }) => {
      if (event.type === "etcdWatch.opened") {
        last.set(actor, entity, event.startRevision === 0 ? event.revision : event.startRevision - 1)
      } else if (event.type === "etcdWatch.sent") {
        const before = last.get(actor, entity) ?? 0
        last.set(actor, entity, event.revision)
        return event.revision > before ? satisfied
          : `${actor} sent revision ${event.revision} after ${before} on ${entity}`
      } else if (event.type !== "etcdWatch.progressed") last.take(actor, entity)
      return undefined
    }
  }, ["etcdWatch."], { trust: "stated" }),
  ofRevisions(always("etcd.watch-complete",
    "an etcd watch delivers every change to its keys from its start revision on, each revision atomically",
    [5, 6, 7], (history) => {
      const watches = new Watches(history)
      return (line) => {
        const wrong = watches.onEvent(line)
        return wrong?.kind === "reliable" ? wrong.text : line.event.type === "etcdWatch.sent" ? satisfied : undefined
      }
    }, watchEvents, {
      trust: { taken: "where a watch began, and that it ended: it begins at an applied revision; informers must "
        + "match the committed state" }
    })),
  ofRevisions(always("etcd.progress-notification-ordered",
    "an etcd progress notification follows all events up to its revision", [8], (history) => {
      const watches = new Watches(history)
      return (line) => {
        const wrong = watches.onEvent(line)
        return wrong?.kind === "bookmarkable" ? wrong.text
          : line.event.type === "etcdWatch.progressed" ? satisfied : undefined
      }
    }, watchEvents, {
      trust: { taken: "where a watch began, and that it ended: it begins at an applied revision; informers must "
        + "match the committed state" }
    })),
  ofRevisions(eventually("etcd.watches-caught-up",
    "at quiescence every open watch on a working etcd member has delivered all committed changes", [5], (history) => {
      const watches = new Watches(history)
      const members = new Members()
      return {
        line: (line) => {
          watches.onEvent(line)
          members.onEvent(line)
        },
        holds: () => {
          for (const [member, name, open] of watches.open) {
            const due = members.isFree(member) ? watches.next(open) : undefined
            if (due !== undefined && history.at_ms - due.at_ms > sync_ms) {
              return about([], `${member} has not delivered revision ${due.revision} on watch ${name}`)
            }
          }
          return [...watches.open].length
        }
      }
    }, [...watchEvents, ...memberEvents], {
      trust: { taken: "that it works, or had no leader: a healthy cluster has one, and informers must catch up" }
    }))
]

/**
 * Tracks the members that were elected and have not stepped down, followed another or exited. True if one is removed.
 */
const followLeader = (leading: Map<string, number>, { actor, event }: Line): boolean => {
  switch (event.type) {
    case "raft.elected":
      leading.set(actor, event.term)
      return false
    case "raft.quorumLost":
    case "raft.followed":
      return leading.delete(actor)
    case "process.crashed":
    case "process.stopped":
      return leading.delete(event.process)
    default:
      return false
  }
}

const progress: ReadonlyArray<Property> = [
  leadsTo("etcd.majority-elects-leader", "a connected majority of etcd members eventually has a leader", [12], () => {
    const members = new Members()
    const leading = new Map<string, number>()
    let lost: Pick<Line, "at_ms" | "seq"> = { at_ms: 0, seq: 0 }
    return {
      line: (line) => {
        members.onEvent(line)
        if (followLeader(leading, line)) lost = line
        return lost === line || line.event.type === "phase.began" ? 1 : 0
      },
      open: (): ReadonlyArray<Obligation> => {
        // A machine that stays faulty in the core phase may be connected all the same.
        const mayLead = (leader: string): boolean => members.phase === "core" || members.isFree(leader)
        if (!members.canWork || [...leading.keys()].some(mayLead)) return []
        const { at_ms: since_ms, seq } = lost.at_ms >= members.since.at_ms ? lost : members.since
        return [{ objects: [], entity: "etcd", since_ms, seq, within_ms: election_ms }]
      }
    }
  }, memberEvents, {
    trust: { taken: "that members have recovered and one leads: the core must work, as the committed Leases show" },
      within: election_ms }),
  leadsTo("etcd.leader-commits-own-term", "an etcd leader eventually commits an entry of its own term", [12], () => {
    const members = new Members()
    const leading = new Map<string, number>()
    const owing = new Map<string, Obligation>()
    return {
      line: (line) => {
        members.onEvent(line)
        followLeader(leading, line)
        const { actor, at_ms, event, seq } = line
        if (event.type === "raft.elected") {
          owing.set(actor, { objects: [], entity: actor, since_ms: at_ms, within_ms: election_ms, seq, by: actor })
        } else if (event.type === "entry.applied" && event.term === leading.get(actor)) owing.delete(actor)
        return event.type === "raft.elected" ? 1 : 0
      },
      open: () => {
        if (!members.canWork) return []
        const { at_ms: since_ms, seq } = members.since
        return [...owing.values()].filter(({ entity }) => leading.has(entity) && members.isFree(entity))
          .map((debt) => debt.since_ms >= since_ms ? debt : { ...debt, since_ms, seq })
      }
    }
  }, memberEvents, {
    inCore: true,
    trust: { taken: "that members have recovered and one leads: the core must work, as the committed Leases show" },
      within: election_ms }),
  eventually("etcd.members-caught-up", "at quiescence every working etcd member has applied all committed entries",
    [12], (history) => {
      const members = new Members()
      const firstApplied_ms: Array<number> = []
      return {
        line: (line) => {
          members.onEvent(line)
          if (line.event.type === "entry.applied") firstApplied_ms[line.event.index] ??= line.at_ms
        },
        holds: () => {
          for (const [member, applied] of members.applied) {
            const next_ms = firstApplied_ms[applied + 1]
            if (members.isFree(member) && members.canWork && next_ms !== undefined
              && history.at_ms - next_ms > sync_ms) {
              return about([], `${member} has not applied committed entry ${applied + 1}`)
            }
          }
          return members.applied.size
        }
      }
    }, memberEvents, {
      trust: { unchecked: "that it has recovered: a trace does not show how long reading a log may take; only a "
        + "majority is required to work" }
    })
]

const reached: ReadonlyArray<Property> = [
  sometimes({ id: "etcd.leader-stepped-down", says: "an etcd leader loses its quorum and steps down",
    each: "raft.quorumLost" }),
  sometimes({ id: "etcd.leader-changed", says: "an etcd leader is elected in a term after the first",
    each: "raft.elected", while: ({ term }) => term > 1 }),
  sometimes({ id: "etcd.member-restarted-with-log", says: "an etcd member restarts with entries in its log",
    each: "member.recovered", while: ({ lastIndex }) => lastIndex > 0 }),
  sometimes({ id: "etcd.watch-from-past-revision", says: "an etcd watch starts from a past revision",
    each: "etcdWatch.opened", while: ({ revision, startRevision }) => startRevision > 0 && startRevision <= revision })
]

const traits: Traits = { checkedWith: "api-server" }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  ...revisions, ...raft, ...durable, ...watch, ...healthy, ...pace, ...lease, ...progress, ...notifications, ...order,
  ...majority, ...members, ...snapshots, ...reached
])
