/**
 * api-server.write: a write with a client precondition, or a deletion, from its arrival to its response; and the
 * decision to delete an object when its last finalizer is removed.
 *
 * States: write: idle, requested, done, refused, unknown (initial: idle); finalization: held, emptied (initial: held).
 * Time:   the server responds within its request timeout.
 * Errors: the outcome is unknown if etcd did not respond.
 * Source: apiserver registry/generic/registry/store.go, v1.36.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import { requestTimeout_ms } from "#model/limits.ts"

const limits = { requestTimeout_ms }
type Event = Judged<EventOf<"write"> | Extract<EventOf<"process">, { readonly type: "process.resumed" }>>
export interface Context {
  readonly limits: typeof limits
  readonly verb: string
  readonly expected: number
  readonly uid: string
  readonly since_ms: number
  /** When the server last resumed from a pause. Deadlines that passed during the pause take effect then. */
  readonly resumed_ms: number
}
interface Args { readonly context: Context; readonly event: Event }
const isInTime = ({ limits, resumed_ms, since_ms }: Context, event: Event): boolean =>
  event.clock_ms <= Math.max(since_ms + limits.requestTimeout_ms, resumed_ms) + clockGrain_ms

export const write = setup({
  types: {
    context: {} as Context,
    input: {} as { readonly limits?: Partial<typeof limits> },
    events: {} as Event
  },
  guards: {
    isConditional: described(
      `event.key is not empty, and either event.verb is "delete" or event.expected is positive.`,
      ({ event }: Args) => event.type === "write.requested"
        && (event.verb === "delete" || event.expected > 0) && event.key !== ""
    ),
    /** The write hit the intended UID, not a new object with the same name, at no older revision than expected. */
    isAsDemanded: described(
      `The response is in time. event.uid is not empty, and equals context.uid unless that is empty. event.revision is
        positive and at least context.expected.`,
      ({ context, event }: Args) => event.type === "write.done" && isInTime(context, event)
        && (context.uid === "" || event.uid === context.uid) && event.uid !== ""
        && event.revision >= context.expected && event.revision > 0
    ),
    isRefusal: described(
      "The response is in time, and event.code is at least 400 and not 504.",
      ({ context, event }: Args) =>
        event.type === "write.refused" && isInTime(context, event) && event.code >= 400 && event.code !== 504
    ),
    isLost: described(
      "The response is in time.",
      ({ context, event }: Args) => event.type === "write.outcomeUnknown" && isInTime(context, event)
    )
  },
  actions: {
    begin: assigning(
      `Sets context.verb to event.verb, context.expected to event.expected, context.uid to event.uid. Sets
        context.since_ms to event.clock_ms.`,
      ({ context, event }) => event.type === "write.requested"
        ? { ...context, verb: event.verb, expected: event.expected, uid: event.uid, since_ms: event.clock_ms }
        : context
    ),
    rememberResumption: assigning(
      "Sets context.resumed_ms to event.clock_ms.",
      { resumed_ms: ({ event }) => event.clock_ms }
    )
  }
}).createMachine({
  id: "write",
  meta: {
    terms: {
      "in time": `event.clock_ms ≤ max(context.since_ms + context.limits.requestTimeout_ms, context.resumed_ms) +
        clockGrain_ms.`
    }
  },
  context: ({ input }) => ({
    limits: { ...limits, ...input?.limits }, verb: "", expected: 0, uid: "", since_ms: 0, resumed_ms: 0
  }),
  initial: "idle",
  states: {
    idle: {
      description: "The request has not arrived.",
      on: { "write.requested": { guard: "isConditional", target: "requested", actions: "begin" } }
    },
    requested: {
      description: "The server reads, modifies and writes the object, and retries after concurrent writes.",
      on: {
        "write.done": { guard: "isAsDemanded", target: "done" },
        "write.refused": { guard: "isRefusal", target: "refused" },
        "write.outcomeUnknown": { guard: "isLost", target: "unknown" },
        "process.resumed": { actions: "rememberResumption" }
      }
    },
    done: { description: "The write succeeded; the response shows the stored object.", type: "final", tags: "gone" },
    refused: { description: "The write had no effect.", type: "final", tags: "gone" },
    unknown: { description: "The write may have taken effect, or still may.", type: "final", tags: "gone" }
  }
})

type FinalizationEvent = Judged<EventOf<"finalizers">>
export const finalization = setup({
  types: { events: {} as FinalizationEvent },
  guards: {
    /** Any revision is valid: of two concurrent updates, the slower one is based on an older version. */
    isOnSomethingCommitted: described(
      "event.revision is positive.",
      ({ event }: { readonly event: FinalizationEvent }) => event.revision > 0
    )
  }
}).createMachine({
  id: "finalization",
  initial: "held",
  states: {
    held: {
      description: "Finalizers block the object's removal.",
      on: { "finalizers.emptied": { guard: "isOnSomethingCommitted", target: "emptied" } }
    },
    emptied: {
      description: "An update removed the last finalizer, and goes on to delete the object.",
      on: { "finalizers.emptied": { guard: "isOnSomethingCommitted", target: "emptied" } }
    }
  }
})
