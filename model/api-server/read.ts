/**
 * api-server.read: one list request, from its arrival to its response.
 *
 * States: idle, requested, served, refused (initial: idle).
 * Time:   the server responds within its request timeout.
 * Errors: 504 when the cache does not reach the revision in time, 410 when etcd has compacted it.
 * Source: apiserver storage/cacher/delegator, v1.36.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { waitForRevision_ms } from "#model/limits/api-server.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import { requestTimeout_ms } from "#model/limits.ts"

const limits = { requestTimeout_ms, waitForRevision_ms }
type Event = Judged<EventOf<"read"> | Extract<EventOf<"process">, { readonly type: "process.resumed" }>>
export interface Context {
  readonly limits: typeof limits
  readonly mode: string
  readonly asked: number
  readonly since_ms: number
  /** When the server last resumed from a pause. Deadlines that passed during the pause take effect then. */
  readonly resumed_ms: number
}
interface Args { readonly context: Context; readonly event: Event }

/** The wait for the cache may end just before the request to etcd, which then gets the remaining time. */
const isInTime = ({ limits, resumed_ms, since_ms }: Context, event: Event): boolean =>
  event.clock_ms <= Math.max(since_ms + limits.requestTimeout_ms, resumed_ms) + limits.waitForRevision_ms
    + clockGrain_ms

export const read = setup({
  types: {
    context: {} as Context,
    input: {} as { readonly limits?: Partial<typeof limits> },
    events: {} as Event
  },
  guards: {
    isReasonable: described(
      `event.asked is 0 if event.mode is "consistent" or "any", and otherwise positive.`,
      ({ event }: Args) => event.type === "read.requested"
        && (event.mode === "consistent" || event.mode === "any" ? event.asked === 0 : event.asked > 0)
    ),
    isWhatWasAsked: described(
      `The response is in time, and event.versions ≤ event.count × event.revision. If context.mode is "exact",
        event.revision equals context.asked and event.source is "etcd". Otherwise event.revision ≥ context.asked.`,
      ({ context, event }: Args) => event.type === "read.served" && isInTime(context, event)
        && event.versions <= event.count * event.revision && (context.mode === "exact"
          ? event.revision === context.asked && event.source === "etcd" : event.revision >= context.asked)
    ),
    isRefusal: described(
      "The response is in time, and event.code ≥ 400.",
      ({ context, event }: Args) => event.type === "read.refused" && isInTime(context, event) && event.code >= 400
    )
  },
  actions: {
    begin: assigning(
      `Sets context.mode to event.mode, context.asked to event.asked. Sets context.since_ms to event.clock_ms, and
        context.resumed_ms to 0.`,
      ({ context, event }) => event.type === "read.requested"
        ? { mode: event.mode, asked: event.asked, since_ms: event.clock_ms, resumed_ms: 0 } : context
    ),
    rememberResumption: assigning(
      "Sets context.resumed_ms to event.clock_ms.",
      { resumed_ms: ({ event }) => event.clock_ms }
    )
  }
}).createMachine({
  id: "read",
  meta: {
    terms: {
      "in time": `event.clock_ms ≤ max(context.since_ms + context.limits.requestTimeout_ms, context.resumed_ms) +
        context.limits.waitForRevision_ms + clockGrain_ms.`
    }
  },
  context: ({ input }) => ({ limits: { ...limits, ...input?.limits }, mode: "", asked: 0, since_ms: 0, resumed_ms: 0 }),
  initial: "idle",
  states: {
    idle: {
      description: "The request has not arrived.",
      on: { "read.requested": { guard: "isReasonable", target: "requested", actions: "begin" } }
    },
    requested: {
      description: "The server handles the request, and may wait for etcd's revision or for the cache.",
      on: {
        "read.served": { guard: "isWhatWasAsked", target: "served" },
        "read.refused": { guard: "isRefusal", target: "refused" },
        "process.resumed": { actions: "rememberResumption" }
      }
    },
    served: { description: "The response is a snapshot at one revision.", type: "final", tags: "gone" },
    refused: { description: "The response is an error Status.", type: "final", tags: "gone" }
  }
})
