/**
 * A pod in the scheduling queue. Part of model/scheduler.ts, whose header also applies to this chart.
 *
 * States: absent, gated, active, backoff, unschedulable, inFlight, gone.
 * Time:   `backoffEnded` and `flushed` are timer events; the guards check them against the limits on the actor's clock.
 * Errors: none of its own.
 * Source: pkg/scheduler/backend/queue/{scheduling_queue,backoff_queue}.go, v1.36.
 */
import { emit, setup } from "xstate"
import { exponentialBackoff_ms } from "#model/backoff.ts"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import * as defaults from "#model/limits/scheduler.ts"

export interface QueueLimits {
  readonly podInitialBackoff_ms: number
  readonly podMaxBackoff_ms: number
  readonly backoffOrderingWindow_ms: number
  readonly unschedulableStay_ms_max: number
}

export interface QueuePod {
  readonly limits: QueueLimits
  readonly attempts: number
  readonly reason: "unschedulable" | "error"
  /** The numbers of consecutive attempts that ended as unschedulable, and in an error. */
  readonly unschedulable: number
  readonly errors: number
  /** When the last attempt ended, and when its back-off ends, on the actor's clock. */
  readonly returned_ms: number
  readonly backoffUntil_ms: number
}

const backoff = (limits: QueueLimits, failures: number): number =>
  exponentialBackoff_ms(limits.podInitialBackoff_ms, limits.podMaxBackoff_ms, failures - 1)

export const chart = setup({
  types: {
    context: {} as QueuePod,
    events: {} as Judged<EventOf<"schedulingQueue">>,
    input: {} as { readonly limits?: Partial<QueueLimits> } | undefined,
    emitted: {} as {
      readonly type: string; readonly entity: string; readonly chart: string; readonly within_ms: number
    }
  },
  guards: {
    isGated: described(
      "The pod has scheduling gates, or lacks a ResourceClaim: event.gated is true.",
      ({ event }) => event.type === "schedulingQueue.added" && event.gated
    ),
    isNextAttempt: described(
      "event.attempts is context.attempts + 1.",
      ({ context, event }) => event.type === "schedulingQueue.popped" && event.attempts === context.attempts + 1
    ),
    /** A pod may be popped before its back-off ends, unless the back-off follows an error. */
    mayPopEarly: described(
      `event.attempts is context.attempts + 1, and the back-off does not follow an error: context.reason is
        "unschedulable".`,
      ({ context, event }) => event.type === "schedulingQueue.popped" &&
        event.attempts === context.attempts + 1 && context.reason === "unschedulable"
    ),
    isError: described(
      `event.reason is "error", and event.failures is context.errors + 1.`,
      ({ context, event }) => event.type === "schedulingQueue.returned" && event.reason === "error" &&
        event.failures === context.errors + 1
    ),
    isWoken: described(
      `event.reason is "unschedulable", event.failures is context.unschedulable + 1, and event.woken is true.`,
      ({ context, event }) => event.type === "schedulingQueue.returned" && event.reason === "unschedulable" &&
        event.woken && event.failures === context.unschedulable + 1
    ),
    isUnschedulable: described(
      `event.reason is "unschedulable", event.failures is context.unschedulable + 1, event.woken is false, and
        event.plugins is not empty.`,
      ({ context, event }) => event.type === "schedulingQueue.returned" &&
        event.reason === "unschedulable" && !event.woken && event.plugins.length > 0 &&
        event.failures === context.unschedulable + 1
    ),
    backoffIsOver: described(
      "event.clock_ms ≥ context.backoffUntil_ms.",
      ({ context, event }) => event.clock_ms >= context.backoffUntil_ms
    ),
    /** The end of a preemption may activate its pod regardless of the back-off (Activate, after a failure). */
    mayBeActivated: described(
      `event.backingOff is not true. Either event.clock_ms ≥ context.backoffUntil_ms, or event.backingOff is present and
        event.by is "preemptionEnded".`,
      ({ context, event }) => event.type === "schedulingQueue.woken" && event.backingOff !== true &&
        (event.clock_ms >= context.backoffUntil_ms || event.backingOff === false && event.by === "preemptionEnded")
    ),
    /** A back-off may last until the end of the one-second window in which it expires (isPodBackingoff). */
    mayBeBackingOff: described(
      `event.backingOff is true or absent, and event.clock_ms < context.backoffUntil_ms +
        context.limits.backoffOrderingWindow_ms.`,
      ({ context, event }) => event.type === "schedulingQueue.woken" && event.backingOff !== false &&
        event.clock_ms < context.backoffUntil_ms + context.limits.backoffOrderingWindow_ms
    ),
    stayedTooLong: described(
      "event.clock_ms − context.returned_ms ≥ context.limits.unschedulableStay_ms_max.",
      ({ context, event }) => event.clock_ms - context.returned_ms >= context.limits.unschedulableStay_ms_max
    )
  },
  actions: {
    attempt: assigning("Adds 1 to context.attempts.", { attempts: ({ context }) => context.attempts + 1 }),
    fail: assigning(
      `If event.reason is "error", adds 1 to context.errors. Otherwise adds 1 to context.unschedulable and sets
        context.errors to 0. Sets context.reason to event.reason, and context.returned_ms to event.clock_ms. With N the
        count that rose, sets context.backoffUntil_ms to event.clock_ms + min(context.limits.podInitialBackoff_ms × 2^(N
        − 1), context.limits.podMaxBackoff_ms).`,
      ({ context, event }) => {
        if (event.type !== "schedulingQueue.returned") return context
        const isError = event.reason === "error"
        const failures = isError ? context.errors + 1 : context.unschedulable + 1
        return {
          ...context,
          reason: event.reason,
          errors: isError ? failures : 0,
          unschedulable: isError ? context.unschedulable : failures,
          returned_ms: event.clock_ms,
          backoffUntil_ms: event.clock_ms + backoff(context.limits, failures)
        }
      }
    ),
    popped: emit(() => ({ type: "scheduling.began", entity: "cycle", chart: "scheduler.cycle", within_ms: 0 }))
  }
}).createMachine({
  id: "scheduler.queuePod",
  context: ({ input }) => ({
    limits: { ...defaults, ...input?.limits },
    attempts: 0, reason: "unschedulable", unschedulable: 0, errors: 0, returned_ms: 0, backoffUntil_ms: 0
  }),
  initial: "absent",
  states: {
    absent: {
      description: "The queue has not seen the pod.",
      on: {
        "schedulingQueue.added": [{ guard: "isGated", target: "gated" }, { target: "active" }]
      }
    },
    gated: {
      description: "Scheduling gates hold the pod back until they are all removed.",
      on: {
        "schedulingQueue.ungated": { target: "active" },
        "schedulingQueue.removed": { target: "gone" }
      }
    },
    active: {
      description: "The pod is ready for an attempt, ordered by priority and then age.",
      on: {
        "schedulingQueue.popped": { guard: "isNextAttempt", target: "inFlight", actions: ["attempt", "popped"] },
        "schedulingQueue.removed": { target: "gone" }
      }
    },
    backoff: {
      description: "The pod backs off after a failed attempt. If the active queue is empty it may be popped early, " +
        "except after an error.",
      on: {
        "schedulingQueue.popped": { guard: "mayPopEarly", target: "inFlight", actions: ["attempt", "popped"] },
        "schedulingQueue.backoffEnded": { guard: "backoffIsOver", target: "active" },
        "schedulingQueue.removed": { target: "gone" }
      }
    },
    unschedulable: {
      description: "No node passed the filters, and nothing that could change this has happened since.",
      on: {
        "schedulingQueue.woken": [
          { guard: "mayBeActivated", target: "active" },
          { guard: "mayBeBackingOff", target: "backoff" }
        ],
        "schedulingQueue.flushed": { guard: "stayedTooLong", target: "active" },
        "schedulingQueue.removed": { target: "gone" }
      }
    },
    inFlight: {
      description: "The pod is in a scheduling or binding cycle.",
      on: {
        "schedulingQueue.returned": [
          { guard: "isError", target: "backoff", actions: "fail" },
          { guard: "isWoken", target: "backoff", actions: "fail" },
          { guard: "isUnschedulable", target: "unschedulable", actions: "fail" }
        ],
        "schedulingQueue.removed": { target: "gone" }
      }
    },
    gone: { description: "The pod is bound, deleted, or no longer this scheduler's.", type: "final", tags: "gone" }
  }
})
