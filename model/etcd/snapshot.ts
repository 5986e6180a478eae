/**
 * etcd.snapshot: a member's snapshots, and the compaction of its log. Part of model/etcd.ts.
 *
 * States: none, taken, received, saved, current (initial: none).
 * Time:   none; snapshots follow the number of applied entries (--snapshot-count).
 * Errors: a crash or stop is the machine's `process.crashed` or `process.stopped`. The next start loads the snapshot
 *         that the WAL names, which is the previous one if the new one was not yet recorded there.
 * Source: etcd-io/etcd server/etcdserver/server.go (snapshot, compactRaftLog), raft.go and bootstrap.go
 *         (recoverSnapshot), v3.6; Ongaro's thesis 5.1.
 */
import { assign, setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { typed } from "#model/typed.ts"

export interface Context {
  /** The index up to which the WAL is released; 0 if it is whole. */
  readonly released: number
  /** The index of the snapshot that was last taken or received, and of the one that was last saved. */
  readonly pending: number
  readonly saved: number
  /** The last index that the log in memory no longer has. */
  readonly compacted: number
  /** The index of the snapshot that this process last sent. */
  readonly sent: number
}
export type Event = Judged<Exclude<EventOf<"snapshot">, { readonly type: "snapshot.installed" }> | EventOf<"process">>
interface Args { readonly context: Context; readonly event: Event }

const { take, when } = typed<Context, Event>()

const isNewer = ({ context, event }: Args): boolean => "index" in event && event.index > context.released

const machine = setup({
  types: { context: {} as Context, events: {} as Event },
  guards: {
    /** A member that has released a part of its WAL cannot run without the snapshot. */
    isFirst: described(
      "context.released is 0, and event.index exceeds it.",
      (args: Args) => args.context.released === 0 && isNewer(args)
    ),
    isNewer: described("event.index exceeds context.released.", isNewer),
    /** A crash may come after the WAL names the saved snapshot, and before the event that reports it. */
    isNamedByWal: described(
      "event.index is at least 1 and context.released, and equals context.released or context.saved.",
      when("snapshot.loaded", ({ released, saved }, { index }) =>
        index >= Math.max(1, released) && (index === released || index === saved))
    ),
    isPending: described(
      "event.index equals context.pending.",
      when("snapshot.saved", ({ pending }, { index }) => index === pending)
    ),
    isSaved: described(
      "event.index equals context.saved.",
      when("snapshot.walReleased", ({ saved }, { index }) => index === saved)
    ),
    isCovered: described(
      "event.index exceeds context.compacted, and is at most context.released.",
      when("snapshot.logCompacted", ({ compacted, released }, { index }) => index > compacted && index <= released)
    ),
    /** The leader must be able to continue with entries after the snapshot, and its store never goes back. */
    reachesLog: described(
      "event.to is not event.actor, and event.index is at least context.compacted and context.sent.",
      when("snapshot.sent", ({ compacted, sent }, { actor, index, to }) =>
        to !== actor && index >= Math.max(compacted, sent))
    )
  },
  actions: {
    load: assigning(
      "Sets context.released and context.compacted to event.index.",
      take("snapshot.loaded", (_context, { index }) => ({ released: index, compacted: index }))
    ),
    begin: assigning(
      "Sets context.pending to event.index.",
      take("snapshot.taken", (_context, { index }) => ({ pending: index }))
    ),
    replaceLog: assigning(
      "Sets context.pending and context.compacted to event.index.",
      take("snapshot.received", (_context, { index }) => ({ pending: index, compacted: index }))
    ),
    save: assigning(
      "Sets context.saved to event.index.",
      take("snapshot.saved", (_context, { index }) => ({ saved: index }))
    ),
    release: assigning(
      "Sets context.released to event.index.",
      take("snapshot.walReleased", (_context, { index }) => ({ released: index }))
    ),
    compact: assigning(
      "Sets context.compacted to event.index.",
      take("snapshot.logCompacted", (_context, { index }) => ({ compacted: index }))
    ),
    send: assigning(
      "Sets context.sent to event.index.",
      take("snapshot.sent", (_context, { index }) => ({ sent: index }))
    ),
    forget: assign({ pending: 0, compacted: 0, sent: 0 })
  }
})

const ended = {
  "process.crashed": { target: "none", actions: "forget" },
  "process.stopped": { target: "none", actions: "forget" }
} as const
const saves = { "snapshot.saved": { guard: "isPending", target: "saved", actions: "save" } } as const
const sends = { "snapshot.sent": { guard: "reachesLog", actions: "send" } } as const

export const chart = machine.createMachine({
  id: "etcd.snapshot",
  context: { released: 0, pending: 0, saved: 0, compacted: 0, sent: 0 },
  initial: "none",
  states: {
    none: {
      description: "The member is down, or has neither loaded nor begun a snapshot since it started.",
      on: {
        ...ended,
        "snapshot.loaded": { guard: "isNamedByWal", target: "current", actions: "load" },
        "snapshot.taken": { guard: "isFirst", target: "taken", actions: "begin" },
        "snapshot.received": { guard: "isFirst", target: "received", actions: "replaceLog" }
      }
    },
    taken: {
      description: "The member writes a snapshot of its own store to its disk.",
      on: { ...ended, ...saves, ...sends }
    },
    received: {
      description: "The member writes its leader's snapshot to its disk, and has not acknowledged it yet.",
      on: { ...ended, ...saves }
    },
    saved: {
      description: "The new snapshot is durable, and the WAL still begins after the previous one.",
      on: { ...ended, ...sends, "snapshot.walReleased": { guard: "isSaved", target: "current", actions: "release" } }
    },
    current: {
      description: "The WAL begins after the member's latest snapshot.",
      on: {
        ...ended, ...sends,
        "snapshot.logCompacted": { guard: "isCovered", actions: "compact" },
        "snapshot.taken": { guard: "isNewer", target: "taken", actions: "begin" },
        "snapshot.received": { guard: "isNewer", target: "received", actions: "replaceLog" }
      }
    }
  }
})
