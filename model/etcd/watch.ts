/**
 * etcd.watch: one watch as the member serves it.
 *
 * States: opening, fresh, live, canceled, closed (initial: opening).
 * Time:   none; a committed change is sent as soon as the member applies it.
 * Errors: `etcdWatch.canceled` if the next revision was compacted, or the member has had no leader for too long.
 * Source: etcd-io/etcd tests/robustness/validate/watch.go, v3.8; server/storage/mvcc/watcher_group.go, v3.6.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { typed } from "#model/typed.ts"

export interface Context {
  readonly prefix: string
  /** The start revision, or the one after the last that was sent. A progress notification does not move it. */
  readonly next: number
  /** The highest revision that the watcher has received. */
  readonly told: number
  readonly start: number
}
export type Event = Judged<EventOf<"etcdWatch">>

const { take, when } = typed<Context, Event>()

const machine = setup({
  types: { context: {} as Context, events: {} as Event },
  guards: {
    isPossible: described(
      "event.revision ≥ 1, and event.startRevision ≥ 0.",
      when("etcdWatch.opened", (_context, { revision, startRevision }) => revision >= 1 && startRevision >= 0)
    ),
    /** Ordered, Unique, Atomic, Filter: the revision is later than all earlier ones, and has only watched keys. */
    isNextRevision: described(
      `event.revision > context.told. event.keys is not empty, has no duplicates, and each key begins with
        context.prefix.`,
      when("etcdWatch.sent", (context, { keys, revision }) =>
        revision > context.told && keys.length > 0 && new Set(keys).size === keys.length &&
        keys.every((key) => key.startsWith(context.prefix)))
    ),
    /**
     * Bookmarkable: progress is never behind a revision already sent or notified, or the one before the start. A
     * notification that was queued before the watch existed says nothing about it (v3rpc/watch.go, sendLoop).
     */
    isNotBehind: described(
      "event.mayPredateWatch is true, or event.revision ≥ context.told.",
      when("etcdWatch.progressed", (context, { mayPredateWatch, revision }) =>
        mayPredateWatch === true || revision >= context.told)
    ),
    hasNoLeader: described(
      `event.reason is "noLeader".`,
      when("etcdWatch.canceled", (_context, { reason }) => reason === "noLeader")
    ),
    /**
     * A slow watcher can fall behind a compaction at any time (watcherGroup.chooseAll). So can one that has been
     * notified of a later revision, if its member then installs a snapshot (watchableStore.Restore).
     */
    isCompacted: described(
      `event.reason is "compacted", and event.compactRevision exceeds context.next.`,
      when("etcdWatch.canceled", (context, { compactRevision, reason }) =>
        reason === "compacted" && context.next < compactRevision)
    )
  },
  actions: {
    open: assigning(
      `Sets context.prefix to event.prefix, and context.start to event.startRevision. Sets context.next to
        event.startRevision, or to event.revision + 1 if that is 0, and context.told to one less.`,
      take("etcdWatch.opened", (_context, { prefix, revision, startRevision }) => {
        const next = startRevision === 0 ? revision + 1 : startRevision
        return { prefix, start: startRevision, next, told: next - 1 }
      })
    ),
    send: assigning(
      "Sets context.next to event.revision + 1, and raises context.told to event.revision.",
      take("etcdWatch.sent", (context, { revision }) =>
        ({ next: revision + 1, told: Math.max(context.told, revision) }))
    ),
    tell: assigning(
      "Sets context.told to event.revision, unless event.mayPredateWatch is true.",
      take("etcdWatch.progressed", (context, { mayPredateWatch, revision }) =>
        ({ told: mayPredateWatch === true ? context.told : revision }))
    )
  }
})

const follows = {
  "etcdWatch.sent": { guard: "isNextRevision", target: "live", actions: "send" },
  "etcdWatch.progressed": { guard: "isNotBehind", target: "live", actions: "tell" },
  "etcdWatch.canceled": [{ guard: "hasNoLeader", target: "canceled" }, { guard: "isCompacted", target: "canceled" }],
  "etcdWatch.closed": { target: "closed" }
} as const

export const chart = machine.createMachine({
  id: "etcd.watch",
  context: { prefix: "", next: 0, told: 0, start: 0 },
  initial: "opening",
  states: {
    opening: {
      description: "The watch is requested but not yet confirmed.",
      on: { "etcdWatch.opened": { guard: "isPossible", target: "fresh", actions: "open" } }
    },
    fresh: {
      description: "The watch is confirmed and has sent nothing. Its start revision may still turn out to be " +
        "compacted.",
      on: follows
    },
    live: {
      description: "Every change from the start revision on is sent, each revision in one response.",
      on: follows
    },
    canceled: { description: "The member canceled the watch and gave a reason.", type: "final", tags: "gone" },
    closed: { description: "The client closed the watch, or its connection broke.", type: "final", tags: "gone" }
  }
})
