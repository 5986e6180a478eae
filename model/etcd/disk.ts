/**
 * etcd.disk: the part of the Raft log that is persisted on a member's disk. Part of model/etcd.ts.
 *
 * States: unread, read (initial: unread).
 * Time:   none; an fsync takes as long as the disk needs.
 * Errors: a crash or stop is the machine's `process.crashed` or `process.stopped`; the next start reads the log again.
 * Source: etcd-io/etcd server/storage/wal, v3.8; raft §5.3: a follower overwrites what conflicts with its leader's log.
 */
import { assign, setup } from "xstate"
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
interface Args { readonly context: Context; readonly event: Event }

const { take, when } = typed<Context, Event>()

const acceptedIn = ({ inTerm, term }: Persisted): number => inTerm ?? term
const isValidRange = (event: Persisted): boolean =>
  event.from <= event.to && event.term >= 1 && acceptedIn(event) >= event.term
const follows = ({ context, event }: Args): boolean =>
  event.type === "entry.persisted" && isValidRange(event) && event.from === context.last + 1

const machine = setup({
  types: { context: {} as Context, events: {} as Event, input: {} as object | undefined },
  guards: {
    isFirst: when("entry.persisted", (_context, event) => isValidRange(event) && event.from === 1),
    /** The log found at startup is reported in ranges, each with a later term. */
    isFound: (args: Args) => follows(args) && args.event.type === "entry.persisted" && args.event.found === true &&
      args.context.acceptedIn === 0 && args.event.term > args.context.lastTerm,
    isNext: (args: Args) => follows(args) && args.event.type === "entry.persisted" && args.event.found !== true &&
      acceptedIn(args.event) >= args.context.acceptedIn,
    /** A leader never retracts entries that it sent; only a leader of a later term overwrites them. */
    isConflict: when("entry.persisted", (context, event) => isValidRange(event) && event.found !== true &&
      event.from <= context.last && acceptedIn(event) > context.acceptedIn),
    /** After start-up, only a leader's snapshot replaces the log. */
    isReceived: when("wal.began", (_context, { found }) => found !== true)
  },
  actions: {
    hold: assign(take("entry.persisted", (_context, event) => ({
      last: event.to, lastTerm: event.term, acceptedIn: event.found === true ? 0 : acceptedIn(event)
    }))),
    rebase: assign(take("wal.began", (_context, { index }) => ({ last: index, lastTerm: 0 }))),
    forget: assign({ last: 0, lastTerm: 0, acceptedIn: 0 })
  }
})

const ended = {
  "process.crashed": { target: "unread", actions: "forget" },
  "process.stopped": { target: "unread", actions: "forget" }
} as const

export const chart = machine.createMachine({
  id: "etcd.disk",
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
