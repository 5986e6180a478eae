/**
 * etcd.raft: the Raft role of one member, and the state that it must persist.
 *
 * States: down, follower, preCandidate, candidate, leader (initial: down).
 * Time:   an election starts, and CheckQuorum deposes a leader, no earlier than electionTimeout_ms after the last event
 *         that resets the election timer (heartbeats reset it too but emit no event, so this is a lower bound).
 * Errors: a crash or stop is the machine's `process.crashed` or `process.stopped`; term, vote and log survive it.
 * Source: etcd-io/raft raft.go; Ongaro's thesis 3.4-3.6, 6.4, 9.6.
 */
import { setup } from "xstate"
import { assigning, type Condition, described, guardOf, type Rule } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import * as limits from "#model/limits/etcd.ts"
import { typed } from "#model/typed.ts"

type Chosen = Pick<typeof limits, "electionTimeout_ms">
export interface Context {
  readonly limits: Chosen
  readonly term: number
  /** "" for none in this term. */
  readonly vote: string
  /** The leader that this member followed in this term; "" while none is known. */
  readonly leader: string
  readonly members: number
  /** The index applied since the last start, its term, and the highest index that this member ever applied. */
  readonly applied: number
  readonly appliedTerm: number
  readonly appliedEver: number
  readonly revision: number
  readonly quietSince_ms: number
}

type Installed = Extract<EventOf<"snapshot">, { readonly type: "snapshot.installed" }>
export type Event = Judged<EventOf<"raft" | "vote" | "entry" | "process"> | Installed>

const { take, when } = typed<Context, Event>()

type Of<Type> = Extract<Event, { readonly type: Type }>
const guard = guardOf<Context, Event>

const isInTerm: Condition<Context, { readonly term: number }> = {
  requires: "event.term equals context.term",
  holds: (context, { term }) => term === context.term
}
const timeout: Rule<Context, Event & { readonly term: number }> = {
  isInTerm,
  hasBeenQuiet: {
    requires: `the election timeout is over: event.clock_ms − context.quietSince_ms ≥
      context.limits.electionTimeout_ms`,
    holds: (context, { clock_ms }) => clock_ms - context.quietSince_ms >= context.limits.electionTimeout_ms
  }
}
const majority: Rule<Context, Of<"raft.campaigned" | "raft.elected">> = {
  isMajority: {
    requires: "event.voters has no duplicates, and has more than half of context.members",
    holds: ({ members }, { voters }) => new Set(voters).size === voters.length && voters.length * 2 > members
  },
  includesItself: {
    requires: "event.voters contains event.actor",
    holds: (_, { actor, voters }) => voters.includes(actor)
  }
}
const recovery: Rule<Context, Of<"raft.recovered">> = {
  keptTerm: { requires: "event.term ≥ context.term", holds: (context, { term }) => term >= context.term },
  keptVote: {
    requires: "in the same term, event.vote equals context.vote unless that is empty",
    holds: (context, { term, vote }) => term > context.term || context.vote === "" || vote === context.vote
  },
  keptLog: {
    requires: "event.lastIndex is at least context.appliedEver and event.applied",
    holds: ({ appliedEver }, { applied, lastIndex }) => lastIndex >= appliedEver && lastIndex >= applied
  },
  isAppliedValid: {
    requires: "event.appliedTerm ≤ event.term, and event.revision ≥ 1",
    holds: (_, { appliedTerm, revision, term }) => appliedTerm <= term && revision >= 1
  },
  keptMembers: {
    requires: "event.members equals context.members unless that is 0",
    holds: (context, { members }) => context.members === 0 || members === context.members
  }
}
const following: Rule<Context, Of<"raft.followed">> = {
  isInTerm,
  namesLeader: {
    requires: "event.leader is neither empty nor event.actor",
    holds: (_, { actor, leader }) => leader !== "" && leader !== actor
  },
  isOnlyLeader: {
    requires: "event.leader equals context.leader unless that is empty",
    holds: (context, { leader }) => context.leader === "" || context.leader === leader
  }
}
const voting: Rule<Context, Of<"vote.granted">> = {
  isInTerm,
  isForAnother: {
    requires: "event.candidate is not event.actor",
    holds: (_, { actor, candidate }) => candidate !== actor
  },
  isFirstVote: { requires: "context.vote is empty", holds: ({ vote }) => vote === "" }
}
const applying: Rule<Context, Of<"entry.applied">> = {
  isNext: { requires: "event.index is context.applied + 1", holds: ({ applied }, { index }) => index === applied + 1 },
  isOfKnownTerm: {
    requires: "event.term is between context.appliedTerm and context.term",
    holds: (context, { term }) => term >= context.appliedTerm && term <= context.term
  },
  countsRevision: {
    requires: "event.revision equals context.revision, or is one more and event.proposal is not empty",
    holds: (context, { proposal, revision }) =>
      revision === context.revision || (proposal !== "" && revision === context.revision + 1)
  }
}

const machine = setup({
  types: {
    context: {} as Context, events: {} as Event, input: {} as { readonly limits?: Partial<Chosen> } | undefined
  },
  guards: {
    /** The term, the vote and every applied entry survived the restart. */
    keptItsPromises: guard(recovery),
    electionIsDue: guard(timeout),
    wonPreVote: guard({
      isNextTerm: {
        requires: "event.term is context.term + 1",
        holds: (context, { term }: Of<"raft.campaigned">) => term === context.term + 1
      },
      ...majority
    }),
    wonVote: guard({
      isInTerm,
      votedForItself: {
        requires: "context.vote equals event.actor",
        holds: ({ vote }, { actor }: Event) => vote === actor
      },
      ...majority
    }),
    isOutvotedInTerm: guard({ isInTerm }),
    quorumIsGone: guard(timeout),
    isLaterTerm: described(
      "event.term exceeds context.term, and event.leader is not event.actor.",
      when("raft.followed", (context, { actor, leader, term }) => term > context.term && leader !== actor)
    ),
    /** A term has at most one leader. */
    isLeaderOfTerm: guard(following),
    isFreshLeader: described(
      "event.term equals context.term, and event.leader is neither empty nor event.actor. context.leader is empty.",
      when("raft.followed", (context, { actor, leader, term }) =>
        term === context.term && leader !== "" && leader !== actor && context.leader === "")
    ),
    hasItsVoteLeft: guard(voting),
    /** Committed entries are applied in order, in every role. */
    isNextEntry: guard(applying),
    /** A snapshot stands for entries that the member has not applied. Each of them makes at most one revision. */
    isAhead: described(
      `event.index exceeds context.applied, and event.term is between context.appliedTerm and context.term.
        event.revision − context.revision is between 0 and event.index − context.applied.`,
      when("snapshot.installed", (context, { index, revision, term }) =>
        index > context.applied && term >= context.appliedTerm && term <= context.term &&
        revision >= context.revision && revision - context.revision <= index - context.applied)
    )
  },
  actions: {
    recover: assigning(
      `Sets context.term to event.term, context.vote to event.vote, context.members to event.members, context.applied to
        event.applied, context.appliedTerm to event.appliedTerm, context.revision to event.revision. Raises
        context.appliedEver to event.applied. Sets context.leader to "", and context.quietSince_ms to event.clock_ms.`,
      take("raft.recovered", (context, event) => {
        const { applied, appliedTerm, clock_ms, members, revision, term, vote } = event
        return { term, vote, leader: "", members, applied, appliedTerm, revision,
          appliedEver: Math.max(context.appliedEver, applied), quietSince_ms: clock_ms }
      })
    ),
    restartClock: assigning(
      `Sets context.leader to "", and context.quietSince_ms to event.clock_ms.`,
      ({ event }) => ({ leader: "", quietSince_ms: event.clock_ms })
    ),
    voteForItself: assigning(
      `Sets context.term to event.term, and context.vote to event.actor. Sets context.leader to "", and
        context.quietSince_ms to event.clock_ms.`,
      take("raft.campaigned", (_context, { actor, clock_ms, term }) =>
        ({ term, vote: actor, leader: "", quietSince_ms: clock_ms }))
    ),
    lead: assigning(
      "Sets context.leader to event.actor. Sets context.quietSince_ms to event.clock_ms.",
      ({ event }) => ({ leader: event.actor, quietSince_ms: event.clock_ms })
    ),
    stepDown: assigning(
      `Sets context.leader to "", and context.quietSince_ms to event.clock_ms.`,
      ({ event }) => ({ leader: "", quietSince_ms: event.clock_ms })
    ),
    enterTerm: assigning(
      `Sets context.term to event.term, context.leader to event.leader. Sets context.vote to "". Sets
        context.quietSince_ms to event.clock_ms.`,
      take("raft.followed", (_context, { clock_ms, leader, term }) =>
        ({ term, vote: "", leader, quietSince_ms: clock_ms }))
    ),
    follow: assigning(
      "Sets context.leader to event.leader. Sets context.quietSince_ms to event.clock_ms.",
      take("raft.followed", (_context, { clock_ms, leader }) => ({ leader, quietSince_ms: clock_ms }))
    ),
    vote: assigning(
      "Sets context.vote to event.candidate. Sets context.quietSince_ms to event.clock_ms.",
      take("vote.granted", (_context, { candidate, clock_ms }) =>
        ({ vote: candidate, quietSince_ms: clock_ms }))
    ),
    apply: assigning(
      `Sets context.applied to event.index, context.appliedTerm to event.term, and context.revision to event.revision.
        Raises context.appliedEver to event.index.`,
      take("entry.applied", (context, { index, revision, term }) =>
        ({ applied: index, appliedTerm: term, appliedEver: Math.max(context.appliedEver, index), revision }))
    ),
    install: assigning(
      `Sets context.applied to event.index, context.appliedTerm to event.term, and context.revision to event.revision.
        Raises context.appliedEver to event.index.`,
      take("snapshot.installed", (context, { index, revision, term }) =>
        ({ applied: index, appliedTerm: term, appliedEver: Math.max(context.appliedEver, index), revision }))
    )
  }
})

const laterTerm = { guard: "isLaterTerm", target: "follower", actions: "enterTerm" } as const
const ended = { "process.crashed": { target: "down" }, "process.stopped": { target: "down" } } as const
/** The transitions that all roles share. */
const whileUp = { ...ended, "entry.applied": { guard: "isNextEntry", actions: "apply" } } as const

export const chart = machine.createMachine({
  id: "etcd.raft",
  context: ({ input }) => ({
    limits: { electionTimeout_ms: limits.electionTimeout_ms, ...input?.limits },
    term: 0, vote: "", leader: "", members: 0, applied: 0, appliedTerm: 0, appliedEver: 0, revision: 1,
    quietSince_ms: 0
  }),
  initial: "down",
  states: {
    down: {
      description: "The member is not running. Its term, vote and log are on disk.",
      on: { ...ended, "raft.recovered": { guard: "keptItsPromises", target: "follower", actions: "recover" } }
    },
    follower: {
      description: "The member accepts entries from a leader, or waits for one.",
      on: {
        ...whileUp,
        // Only a follower accepts a snapshot, and it does not campaign before it has installed it (`promotable`).
        "snapshot.installed": { guard: "isAhead", actions: "install" },
        "raft.electionTimedOut": { guard: "electionIsDue", target: "preCandidate", actions: "restartClock" },
        "raft.followed": [laterTerm, { guard: "isFreshLeader", actions: "follow" }],
        "vote.granted": { guard: "hasItsVoteLeft", actions: "vote" }
      }
    },
    preCandidate: {
      description: "The member requests pre-votes without raising its term.",
      on: {
        ...whileUp,
        "raft.electionTimedOut": { guard: "electionIsDue", actions: "restartClock" },
        "raft.campaigned": { guard: "wonPreVote", target: "candidate", actions: "voteForItself" },
        "raft.outvoted": { guard: "isOutvotedInTerm", target: "follower", actions: "restartClock" },
        "raft.followed": [laterTerm, { guard: "isLeaderOfTerm", target: "follower", actions: "follow" }],
        "vote.granted": { guard: "hasItsVoteLeft", actions: "vote" }
      }
    },
    candidate: {
      description: "The member has voted for itself in a new term and requests votes.",
      on: {
        ...whileUp,
        "raft.electionTimedOut": { guard: "electionIsDue", target: "preCandidate", actions: "restartClock" },
        "raft.elected": { guard: "wonVote", target: "leader", actions: "lead" },
        "raft.outvoted": { guard: "isOutvotedInTerm", target: "follower", actions: "restartClock" },
        "raft.followed": [laterTerm, { guard: "isLeaderOfTerm", target: "follower", actions: "follow" }]
      }
    },
    leader: {
      description: "The member won a majority of votes, and orders the entries of its term.",
      on: {
        ...whileUp,
        "raft.quorumLost": { guard: "quorumIsGone", target: "follower", actions: "stepDown" },
        "raft.followed": laterTerm
      }
    }
  }
})
