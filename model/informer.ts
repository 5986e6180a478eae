/**
 * informer: a reflector, which keeps a store in sync with a resource through an initial list and then a watch.
 *
 * States: idle, listing, listBackoff, watching, disconnected, watchBackoff (initial: idle).
 * Time:   a retry waits for the back-off: 800 ms, doubled up to 30 s, and reset by the first failure that comes more
 *         than two minutes after the last reset.
 * Errors: every failure is `reflector.failed`, with the step that is tried next. A list whose resourceVersion the
 *         server does not have may be repeated at once, as a consistent read.
 * Source: client-go tools/cache/reflector.go v0.37.
 */
import { setup } from "xstate"
import { nextBackoff_ms } from "#model/backoff.ts"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import {
  clockGrain_ms, reflectorBackoff_max_ms, reflectorBackoff_ms, reflectorBackoffReset_ms
} from "#model/limits/client.ts"

const limits = { reflectorBackoff_ms, reflectorBackoff_max_ms, reflectorBackoffReset_ms }
type ReflectorEvent = Judged<EventOf<"reflector">>
interface Context {
  readonly limits: typeof limits
  /** The last resourceVersion in an event; 0 before the initial list and after the watch history expired. */
  readonly resourceVersion: number
  /** The store's version in the last list or report. A report must exceed it. */
  readonly reported: number
  /** The shortest wait after the next failure. */
  readonly backoff_ms: number
  /** When the back-off was last reset, or the reflector started. */
  readonly resetAt_ms: number
  readonly notBefore_ms: number
  /** Whether the current list asks for a minimum resourceVersion. */
  readonly listsFromVersion: boolean
}

/** The server has compacted the requested resourceVersion, or has not reached it. */
const hasLostHistory = (event: ReflectorEvent): boolean => event.type === "reflector.failed"
  && (event.reason === "Expired" || event.reason === "Gone" || (event.step === "list" && event.reason === "Timeout"))
const versionOf = (event: ReflectorEvent): number => "resourceVersion" in event ? event.resourceVersion : 0

const relists = { guard: "needsList", target: "listBackoff", actions: "backOff" } as const
const resumes = { guard: "canResume", target: "watchBackoff", actions: "backOff" } as const

const chart = setup({
  types: {
    context: {} as Context,
    input: {} as { readonly limits?: Partial<typeof limits> },
    events: {} as ReflectorEvent
  },
  guards: {
    isInitialList: described(
      "The list is a consistent read: event.atLeast is 0.",
      ({ event }) => event.type === "reflector.listStarted" && event.atLeast === 0
    ),
    relistsInTime: described(
      `If event.atLeast is 0, so is context.resourceVersion; otherwise event.atLeast ≥ context.resourceVersion. Also the
        back-off is over: event.clock_ms + clockGrain_ms ≥ context.notBefore_ms.`,
      ({ context, event }) => event.type === "reflector.listStarted"
        && event.clock_ms + clockGrain_ms >= context.notBefore_ms
        && (event.atLeast === 0 ? context.resourceVersion === 0 : event.atLeast >= context.resourceVersion)
    ),
    isStreamedList: described(
      "event.isStreamed is true, and event.resourceVersion ≥ context.resourceVersion.",
      ({ context, event }) => event.type === "reflector.listed" && event.isStreamed
        && event.resourceVersion >= context.resourceVersion
    ),
    isNotOlder: described(
      "event.resourceVersion ≥ context.resourceVersion.",
      ({ context, event }) => versionOf(event) >= context.resourceVersion
    ),
    isNewer: described(
      "event.resourceVersion ≥ context.resourceVersion, and it exceeds context.reported.",
      ({ context, event }) => versionOf(event) >= context.resourceVersion && versionOf(event) > context.reported
    ),
    watchesAgainInTime: described(
      `event.resourceVersion ≥ context.resourceVersion, and the back-off is over: event.clock_ms + clockGrain_ms ≥
        context.notBefore_ms.`,
      ({ context, event }) => versionOf(event) >= context.resourceVersion
        && event.clock_ms + clockGrain_ms >= context.notBefore_ms
    ),
    needsList: described(
      `event.step is "list".`,
      ({ event }) => event.type === "reflector.failed" && event.step === "list"
    ),
    retriesWatchInTime: described(
      `event.step is "watch", and the back-off is over: event.clock_ms + clockGrain_ms ≥ context.notBefore_ms.`,
      ({ context, event }) => event.type === "reflector.failed" && event.step === "watch"
        && event.clock_ms + clockGrain_ms >= context.notBefore_ms
    ),
    givesUpWatchInTime: described(
      `event.step is "list", and the back-off is over: event.clock_ms + clockGrain_ms ≥ context.notBefore_ms.`,
      ({ context, event }) => event.type === "reflector.failed" && event.step === "list"
        && event.clock_ms + clockGrain_ms >= context.notBefore_ms
    ),
    lostHistory: described(
      `context.listsFromVersion is true, event.step is "list", and the history is lost.`,
      ({ context, event }) =>
        context.listsFromVersion && event.type === "reflector.failed" && event.step === "list" && hasLostHistory(event)
    ),
    canResume: described(
      `event.step is "watch".`,
      ({ event }) => event.type === "reflector.failed" && event.step === "watch"
    )
  },
  actions: {
    noteList: assigning(
      "Sets context.listsFromVersion to whether event.atLeast is positive.",
      { listsFromVersion: ({ event }) => event.type === "reflector.listStarted" && event.atLeast > 0 }
    ),
    start: assigning("Sets context.resetAt_ms to event.clock_ms.", { resetAt_ms: ({ event }) => event.clock_ms }),
    /** Leaves `resourceVersion` alone: a watch cannot resume from the store's version once its history has expired. */
    noteReport: assigning(
      "Sets context.reported to event.resourceVersion.",
      { reported: ({ event }) => versionOf(event) }
    ),
    remember: assigning(
      `Sets context.resourceVersion to event.resourceVersion. For reflector.listed and reflector.reported, also sets
        context.reported to it.`,
      ({ context, event }) => ({
        resourceVersion: versionOf(event),
        reported: event.type === "reflector.listed" || event.type === "reflector.reported" ? versionOf(event)
          : context.reported
      })
    ),
    /** client-go retries without touching its back-off. */
    forgetVersion: assigning(
      "Sets context.resourceVersion to 0, and context.notBefore_ms to event.clock_ms.",
      ({ event }) => ({ resourceVersion: 0, notBefore_ms: event.clock_ms })
    ),
    backOff: assigning(
      `If event.clock_ms − context.resetAt_ms exceeds context.limits.reflectorBackoffReset_ms, first sets
        context.resetAt_ms to event.clock_ms and context.backoff_ms to context.limits.reflectorBackoff_ms. Sets
        context.notBefore_ms to event.clock_ms + context.backoff_ms, then doubles context.backoff_ms, up to
        context.limits.reflectorBackoff_max_ms. If the history is lost, sets context.resourceVersion to 0.`,
      ({ context, event }) => {
        const { limits, resetAt_ms } = context
        const isReset = event.clock_ms - resetAt_ms > limits.reflectorBackoffReset_ms
        const wait_ms = isReset ? limits.reflectorBackoff_ms : context.backoff_ms
        return {
          resetAt_ms: isReset ? event.clock_ms : resetAt_ms,
          notBefore_ms: event.clock_ms + wait_ms,
          backoff_ms: nextBackoff_ms(wait_ms, limits.reflectorBackoff_max_ms),
          ...(hasLostHistory(event) ? { resourceVersion: 0 } : {})
        }
      }
    )
  }
}).createMachine({
  id: "reflector",
  meta: {
    terms: {
      "the history is lost": `The event is reflector.failed, and event.reason is "Expired" or "Gone", or it is "Timeout"
        and event.step is "list".`
    }
  },
  context: ({ input }) => ({
    limits: { ...limits, ...input?.limits },
    resourceVersion: 0, reported: 0, backoff_ms: input?.limits?.reflectorBackoff_ms ?? reflectorBackoff_ms,
    resetAt_ms: 0, notBefore_ms: 0, listsFromVersion: false
  }),
  initial: "idle",
  states: {
    idle: {
      description: "The reflector has not started.",
      on: { "reflector.listStarted": { guard: "isInitialList", target: "listing", actions: "start" } }
    },
    listing: {
      description: "The reflector waits for a complete list.",
      on: {
        "reflector.listed": [
          { guard: "isStreamedList", target: "watching", actions: "remember" },
          { guard: "isNotOlder", target: "disconnected", actions: "remember" }
        ],
        "reflector.failed": [{ guard: "lostHistory", target: "listBackoff", actions: "forgetVersion" }, relists],
        // Reading the stale store in the meantime also emits a report.
        "reflector.reported": { guard: "isNewer", actions: "noteReport" }
      }
    },
    listBackoff: {
      description: "The reflector backs off before it lists again.",
      on: {
        "reflector.listStarted": { guard: "relistsInTime", target: "listing", actions: "noteList" },
        "reflector.reported": { guard: "isNewer", actions: "noteReport" }
      }
    },
    watching: {
      description: "The store follows the watch.",
      on: {
        "reflector.reported": { guard: "isNewer", target: "watching", actions: "remember" },
        "reflector.watchEnded": { guard: "isNotOlder", target: "disconnected", actions: "remember" },
        "reflector.failed": [relists, resumes]
      }
    },
    disconnected: {
      description: "The store is filled but has no watch. The reflector requests one from the store's resourceVersion.",
      on: {
        "reflector.watched": { guard: "isNotOlder", target: "watching", actions: "remember" },
        "reflector.reported": { guard: "isNewer", target: "disconnected", actions: "remember" },
        "reflector.failed": [resumes, relists]
      }
    },
    watchBackoff: {
      description: "The reflector backs off before it watches again from the same resourceVersion.",
      on: {
        "reflector.watched": { guard: "watchesAgainInTime", target: "watching", actions: "remember" },
        "reflector.reported": { guard: "isNewer", target: "watchBackoff", actions: "remember" },
        "reflector.failed": [{ ...resumes, guard: "retriesWatchInTime" }, { ...relists, guard: "givesUpWatchInTime" }]
      }
    }
  }
})

export const charts = { "informer.reflector": chart } as const
