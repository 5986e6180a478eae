/**
 * api-server.watch: one watch of one client, as the server records it.
 *
 * States: opening, waitingForBookmark, live, bookmarking, closed, refused (initial: opening).
 * Time:   a bookmark comes no earlier than bookmarkPeriod_ms after the last one, or bookmarkBeforeDeadline_ms before
 *         the deadline, less a second of rounding; a watch does not time out before its deadline.
 * Errors: a watch is rejected with Expired if its revision has left the history, and with Timeout if the cache does not
 *         reach it.
 * Source: apiserver storage/cacher/{cacher,cache_watcher}.go, v1.36.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { bookmarkBeforeDeadline_ms, bookmarkBucket_ms, bookmarkPeriod_ms } from "#model/limits/api-server.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import { typed } from "#model/typed.ts"

const limits = { bookmarkBeforeDeadline_ms, bookmarkPeriod_ms }
type Event = Judged<EventOf<"serverWatch">>
export interface Context {
  readonly limits: typeof limits
  /** All events up to this revision are known to have been sent. */
  readonly revision: number
  readonly required: number
  readonly bookmarkedAt_ms: number
  readonly deadline_ms: number
}
interface Args { readonly context: Context; readonly event: Event }

type Opened = Extract<Event, { readonly type: "serverWatch.opened" }>
const { take, when } = typed<Context, Event>()

const isOpening = ({ from, initial, timeout_ms }: Opened): boolean => timeout_ms > 0 && from >= 0
  && (initial === undefined || initial.versions <= initial.count * from)
const goesForward = (context: Context, event: Event): boolean =>
  "revision" in event && event.revision >= context.revision
const isDue = (at_ms: number, event: Event): boolean => event.clock_ms + clockGrain_ms >= at_ms

export const watch = setup({
  types: {
    context: {} as Context,
    input: {} as { readonly limits?: Partial<typeof limits> },
    events: {} as Event
  },
  guards: {
    opensLive: described(
      "The watch opens validly, event.required is 0, and event.bookmarks is false.",
      when("serverWatch.opened", (_context, event) => isOpening(event) && event.required === 0 && !event.bookmarks)
    ),
    opensWithBookmarks: described(
      "The watch opens validly, event.required is 0, and event.bookmarks is true.",
      when("serverWatch.opened", (_context, event) => isOpening(event) && event.required === 0 && event.bookmarks)
    ),
    /** Only a watch that sends initial events has an initial-events-end bookmark. */
    opensWithInitialEvents: described(
      "The watch opens validly, event.required is positive, event.initial is present, and event.bookmarks is true.",
      when("serverWatch.opened", (_context, event) =>
        isOpening(event) && event.required > 0 && event.initial !== undefined && event.bookmarks)
    ),
    isRightlyRefused: described(
      `If event.reason is "Expired", event.requested < event.oldest. If it is "Timeout", event.requested >
        event.current. Otherwise event.current is 0.`,
      ({ event }: Args) => event.type === "serverWatch.refused" && (
        event.reason === "Expired" ? event.requested < event.oldest
          : event.reason === "Timeout" ? event.requested > event.current : event.current === 0)
    ),
    hasReachedRequired: described(
      "event.revision is at least context.revision and context.required.",
      ({ context, event }: Args) => event.type === "serverWatch.synced"
        && goesForward(context, event) && event.revision >= context.required
    ),
    isBookmarkDue: described(
      `event.revision exceeds context.revision, and event.events is positive. event.clock_ms + clockGrain_ms +
        bookmarkBucket_ms has reached context.bookmarkedAt_ms + context.limits.bookmarkPeriod_ms, or context.deadline_ms
        − context.limits.bookmarkBeforeDeadline_ms.`,
      ({ context, event }: Args) => event.type === "serverWatch.bookmarked"
        && event.revision > context.revision && event.events > 0
        && (isDue(context.bookmarkedAt_ms + context.limits.bookmarkPeriod_ms - bookmarkBucket_ms, event)
          || isDue(context.deadline_ms - context.limits.bookmarkBeforeDeadline_ms - bookmarkBucket_ms, event))
    ),
    mayClose: described(
      `event.revision ≥ context.revision. If event.reason is "timeout", event.clock_ms + clockGrain_ms ≥
        context.deadline_ms.`,
      ({ context, event }: Args) => event.type === "serverWatch.closed" && goesForward(context, event)
        && (event.reason !== "timeout" || isDue(context.deadline_ms, event))
    )
  },
  actions: {
    begin: assigning(
      `Sets context.revision to event.from, context.required to event.required, context.bookmarkedAt_ms to
        event.clock_ms, and context.deadline_ms to event.clock_ms + event.timeout_ms.`,
      take("serverWatch.opened", (_context, { clock_ms, from, required, timeout_ms }) =>
        ({ revision: from, required, bookmarkedAt_ms: clock_ms, deadline_ms: clock_ms + timeout_ms }))
    ),
    noteSync: assigning(
      "Sets context.revision to event.revision.",
      ({ context, event }) => ("revision" in event ? { revision: event.revision } : context)
    ),
    noteBookmark: assigning(
      "Sets context.revision to event.revision. Sets context.bookmarkedAt_ms to event.clock_ms.",
      ({ context, event }) =>
        ("revision" in event ? { revision: event.revision, bookmarkedAt_ms: event.clock_ms } : context)
    )
  }
}).createMachine({
  id: "watch",
  meta: {
    terms: {
      "opens validly": `event.timeout_ms is positive, and event.from ≥ 0. If event.initial is present,
        event.initial.versions ≤ event.initial.count × event.from.`
    }
  },
  context: ({ input }) => ({
    limits: { ...limits, ...input?.limits }, revision: 0, required: 0, bookmarkedAt_ms: 0, deadline_ms: 0
  }),
  initial: "opening",
  states: {
    opening: {
      description: "The watch is requested, and may wait for the cache to catch up.",
      on: {
        "serverWatch.opened": [
          { guard: "opensLive", target: "live", actions: "begin" },
          { guard: "opensWithBookmarks", target: "bookmarking", actions: "begin" },
          { guard: "opensWithInitialEvents", target: "waitingForBookmark", actions: "begin" }
        ],
        "serverWatch.refused": { guard: "isRightlyRefused", target: "refused" }
      }
    },
    waitingForBookmark: {
      description: "The initial events are sent, but the cache has not reached the required revision.",
      on: {
        "serverWatch.synced": { guard: "hasReachedRequired", target: "bookmarking", actions: "noteSync" },
        "serverWatch.closed": { guard: "mayClose", target: "closed" }
      }
    },
    live: {
      description: "Each matching change is sent once, in revision order.",
      on: { "serverWatch.closed": { guard: "mayClose", target: "closed" } }
    },
    bookmarking: {
      description: "Each matching change is sent once, in revision order, with periodic bookmarks.",
      on: {
        "serverWatch.bookmarked": { guard: "isBookmarkDue", target: "bookmarking", actions: "noteBookmark" },
        "serverWatch.closed": { guard: "mayClose", target: "closed" }
      }
    },
    closed: { description: "The watch ended. The client resumes from its last revision.", type: "final", tags: "gone" },
    refused: { description: "The server rejected the watch.", type: "final", tags: "gone" }
  }
})
