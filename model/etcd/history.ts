/**
 * etcd.history: the revision up to which the API servers have compacted etcd's history. Part of model/etcd.ts.
 *
 * States: whole, marked (initial: whole).
 * Time:   none; the interval is a flag of the API servers.
 * Errors: the compaction that follows a mark may fail; the next one covers its revisions.
 * Source: apiserver storage/etcd3/compact.go, v1.36.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"

export interface Context {
  /** The revision of the last mark. */
  readonly revision: number
}
interface Args { readonly context: Context; readonly event: Judged<EventOf<"history">> }

const isNext = ({ context, event }: Args): boolean => event.key === event.entity && event.revision > context.revision

export const chart = setup({
  types: { context: {} as Context, events: {} as Judged<EventOf<"history">> },
  guards: {
    /** The first mark has no earlier revision to compact to. */
    isFirst: described(
      "event.key equals event.entity, event.revision exceeds context.revision, and event.compacted is 0.",
      (args: Args) => isNext(args) && args.event.compacted === 0
    ),
    /** Compacts at least to the previous mark, but nothing written since the API server last read the key. */
    leavesAnInterval: described(
      "event.key equals event.entity, and context.revision ≤ event.compacted < event.revision.",
      (args: Args) => isNext(args)
        && args.event.compacted >= args.context.revision && args.event.compacted < args.event.revision
    )
  },
  actions: {
    remember: assigning("Sets context.revision to event.revision.", ({ event }) => ({ revision: event.revision }))
  }
}).createMachine({
  id: "etcd.history",
  context: { revision: 0 },
  initial: "whole",
  states: {
    whole: {
      description: "Nothing is compacted: every revision can be read.",
      on: { "history.marked": { guard: "isFirst", target: "marked", actions: "remember" } }
    },
    marked: {
      description: "The API servers take turns to compact.",
      on: { "history.marked": { guard: "leavesAnInterval", target: "marked", actions: "remember" } }
    }
  }
})
