/**
 * etcd.disk: the part of the Raft log that is persisted on a member's disk. Part of model/etcd.ts.
 *
 * States: unread, read (initial: unread).
 * Time:   none; an fsync takes as long as the disk needs.
 * Errors: a crash or stop is the machine's `process.crashed` or `process.stopped`; the next start reads the log again.
 * Source: etcd-io/etcd server/storage/wal, v3.8; raft §5.3: a follower overwrites what conflicts with its leader's log.
 */
import { assign, setup } from "xstate"
import { assigning, described, guardOf, type Rule } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { typed } from "#model/typed.ts"

type Persisted = Extract<EventOf<"entry">, { readonly type: "entry.persisted" }>
type Began = Extract<EventOf<"wal">, { readonly type: "wal.began" }>
export interface Context {
  /** The last entry, and its term; 0 for the term if a snapshot covers that entry. */
  readonly last: number
  readonly lastTerm: number
  /** The term in which this incarnation accepted the last entry; 0 if the entry was read from disk at startup. */
  readonly acceptedIn: number
}
export type Event = Judged<Persisted | Began | EventOf<"process">>

const { take, when } = typed<Context, Event>()

const acceptedIn = ({ inTerm, term }: Persisted): number => inTerm ?? term
const range: Rule<Context, Persisted> = {
  isRange: { requires: "event.from ≤ event.to", holds: (_, { from, to }) => from <= to },
  isOfKnownTerm: {
    requires: "event.term is between 1 and the accepting term",
    holds: (_, event) => event.term >= 1 && acceptedIn(event) >= event.term
  }
}
const nextRange: Rule<Context, Persisted> = {
  ...range,
  leavesNoGap: { requires: "event.from is context.last + 1", holds: ({ last }, { from }) => from === last + 1 }
}
const first: Rule<Context, Persisted> = {
  ...range,
  isFirst: { requires: "event.from is 1", holds: (_, { from }) => from === 1 }
}
/** The log found at startup is reported in ranges, each with a later term. */
const found: Rule<Context, Persisted> = {
  applies: { requires: "event.found is true", holds: (_, event) => event.found === true },
  ...nextRange,
  isAtStartup: { requires: "context.acceptedIn is 0", holds: (context) => context.acceptedIn === 0 },
  isLaterTerm: { requires: "event.term exceeds context.lastTerm", holds: ({ lastTerm }, { term }) => term > lastTerm }
}
const appended: Rule<Context, Persisted> = {
  applies: {
    requires: "event.found is not true, and event.from exceeds context.last",
    holds: ({ last }, event) => event.found !== true && event.from > last
  },
  ...nextRange,
  isOfNoEarlierLeader: {
    requires: "the accepting term is at least context.acceptedIn",
    holds: (context, event) => acceptedIn(event) >= context.acceptedIn
  }
}
/** A leader never retracts entries that it sent; only a leader of a later term overwrites them. */
const overwritten: Rule<Context, Persisted> = {
  applies: {
    requires: "event.found is not true, and event.from ≤ context.last",
    holds: ({ last }, event) => event.found !== true && event.from <= last
  },
  ...range,
  isOfLaterLeader: {
    requires: "the accepting term exceeds context.acceptedIn",
    holds: (context, event) => acceptedIn(event) > context.acceptedIn
  }
}

const guard = guardOf<Context, Event>

const machine = setup({
  types: { context: {} as Context, events: {} as Event, input: {} as object | undefined },
  guards: {
    isFirst: guard(first),
    isFound: guard(found),
    isNext: guard(appended),
    isConflict: guard(overwritten),
    /** After start-up, only a leader's snapshot replaces the log. */
    isReceived: described("event.found is not true.", when("wal.began", (_context, { found }) => found !== true))
  },
  actions: {
    hold: assigning(
      `Sets context.last to event.to, context.lastTerm to event.term, and context.acceptedIn to 0 if event.found is
        true, and otherwise to the accepting term.`,
      take("entry.persisted", (_context, event) => ({
        last: event.to, lastTerm: event.term, acceptedIn: event.found === true ? 0 : acceptedIn(event)
      }))
    ),
    rebase: assigning(
      "Sets context.last to event.index, and context.lastTerm to 0.",
      take("wal.began", (_context, { index }) => ({ last: index, lastTerm: 0 }))
    ),
    forget: assign({ last: 0, lastTerm: 0, acceptedIn: 0 })
  }
})

const ended = {
  "process.crashed": { target: "unread", actions: "forget" },
  "process.stopped": { target: "unread", actions: "forget" }
} as const

export const chart = machine.createMachine({
  id: "etcd.disk",
  meta: { terms: { "the accepting term": "event.inTerm, or event.term if that is absent." } },
  context: { last: 0, lastTerm: 0, acceptedIn: 0 },
  initial: "unread",
  states: {
    unread: {
      description: "The member has not reported the content of its log since it started.",
      on: {
        ...ended,
        "entry.persisted": { guard: "isFirst", target: "read", actions: "hold" },
        "wal.began": { target: "read", actions: "rebase" }
      }
    },
    read: {
      description: "The persisted log is known. Entries are appended, overwritten, or replaced by a snapshot.",
      on: {
        ...ended,
        "entry.persisted": [
          { guard: "isFound", actions: "hold" },
          { guard: "isNext", actions: "hold" },
          { guard: "isConflict", actions: "hold" }
        ],
        "wal.began": { guard: "isReceived", actions: "rebase" }
      }
    }
  }
})
