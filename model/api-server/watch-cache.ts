/**
 * api-server.watchCache: one resource in one server's memory, fed by a watch on etcd.
 *
 * States: uninitialised, ready (initial: uninitialised).
 * Time:   none; the cache's lag behind etcd is unbounded.
 * Errors: a broken stream is resumed after the last revision; when etcd has compacted it the cache is reset.
 * Source: apiserver storage/cacher/{cacher,watch_cache}.go, v1.36.
 */
import { assign, setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"

type Event = Judged<EventOf<"watchCache"> | EventOf<"process">>
export interface Context {
  /** The newest revision that the cache is known to have reached. Kept across restarts, as a fact about etcd. */
  readonly revision: number
}
interface Args { readonly context: Context; readonly event: Event }
const isOwn = (event: Event): boolean => "resource" in event && event.resource === event.entity

export const watchCache = setup({
  types: { context: {} as Context, events: {} as Event },
  guards: {
    /** The initial list is linearizable, so it is never older than a revision seen before. */
    isFilled: described(
      `event.resource equals event.entity, and event.revision ≥ context.revision and ≥ 1. event.versions is positive
        exactly if event.count is, and is at most event.count × event.revision.`,
      ({ context, event }: Args) => event.type === "watchCache.initialised" && isOwn(event)
        && event.revision >= Math.max(1, context.revision) && (event.count > 0) === (event.versions > 0)
        && event.versions <= event.count * event.revision
    ),
    goesOn: described(
      "event.resource equals event.entity, and event.revision ≥ context.revision.",
      ({ context, event }: Args) =>
        event.type === "watchCache.resumed" && isOwn(event) && event.revision >= context.revision
    ),
    isBehindCompaction: described(
      `event.resource equals event.entity, and event.revision ≥ context.revision. event.compacted exceeds
        event.revision.`,
      ({ context, event }: Args) => event.type === "watchCache.reset" && isOwn(event)
        && event.revision >= context.revision && event.compacted > event.revision
    )
  },
  actions: {
    remember: assigning(
      "Sets context.revision to event.revision.",
      ({ context, event }) => ("revision" in event ? { revision: event.revision } : context)
    ),
    loseMemory: assign({})
  }
}).createMachine({
  id: "watchCache",
  context: { revision: 0 },
  initial: "uninitialised",
  states: {
    uninitialised: {
      description: "The cache is empty. Lists go to etcd, and watches are told to retry.",
      on: {
        "watchCache.initialised": { guard: "isFilled", target: "ready", actions: "remember" },
        "process.crashed": { target: "uninitialised", actions: "loseMemory" },
        "process.stopped": { target: "uninitialised", actions: "loseMemory" }
      }
    },
    ready: {
      description: "The cache holds a consistent snapshot at some revision, and follows etcd.",
      on: {
        "watchCache.resumed": { guard: "goesOn", target: "ready", actions: "remember" },
        "watchCache.reset": { guard: "isBehindCompaction", target: "uninitialised", actions: "remember" },
        "process.crashed": { target: "uninitialised", actions: "loseMemory" },
        "process.stopped": { target: "uninitialised", actions: "loseMemory" }
      }
    }
  }
})
