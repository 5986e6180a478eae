/**
 * The eviction of a pod from a tainted node. Part of model/controllers/node-lifecycle.ts.
 *
 * States: none, waiting, evicting (initial: none).
 * Time:   a pod waits for its shortest tolerationSeconds since the taint was observed, on the controller's clock.
 * Errors: a failed eviction is `taintEviction.failed`, and is retried.
 * Source: pkg/controller/tainteviction/taint_eviction.go v1.36.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { clockGrain_ms } from "#model/limits/client.ts"

type EvictionEvent = Judged<EventOf<"taintEviction">>
export interface EvictionContext {
  readonly since_ms: number
  readonly seconds: number
}

export const evictionTimer = setup({
  types: { context: {} as EvictionContext, events: {} as EvictionEvent },
  guards: {
    isTolerated: described(
      "The pod tolerates the taint for some time: event.seconds is positive.",
      ({ event }) => event.type === "taintEviction.scheduled" && event.seconds > 0
    ),
    isNotTolerated: described(
      `event.why is "not tolerated".`,
      ({ event }) => event.type === "taintEviction.started" && event.why === "not tolerated"
    ),
    timeIsOver: described(
      `event.why is "time over", and event.clock_ms − context.since_ms + clockGrain_ms ≥ context.seconds × 1,000.`,
      ({ context, event }) => event.type === "taintEviction.started" && event.why === "time over"
        && event.clock_ms - context.since_ms + clockGrain_ms >= context.seconds * 1000
    )
  },
  actions: {
    startTimer: assigning(
      "Sets context.since_ms to event.clock_ms. Sets context.seconds to event.seconds.",
      ({ event }) => event.type !== "taintEviction.scheduled" ? {}
        : { since_ms: event.clock_ms, seconds: event.seconds }
    ),
    noteFailure: () => {}
  }
}).createMachine({
  id: "evictionTimer",
  context: { since_ms: 0, seconds: 0 },
  initial: "none",
  states: {
    none: {
      description: "No eviction is scheduled for the pod.",
      tags: ["gone"],
      on: {
        "taintEviction.scheduled": { guard: "isTolerated", target: "waiting", actions: "startTimer" },
        "taintEviction.started": { guard: "isNotTolerated", target: "evicting" }
      }
    },
    waiting: {
      description: "The pod tolerates the taints for a limited time, counted from when they were observed.",
      on: {
        "taintEviction.started": [
          { guard: "timeIsOver", target: "evicting" },
          { guard: "isNotTolerated", target: "evicting" }
        ],
        "taintEviction.cancelled": "none"
      }
    },
    evicting: {
      description: "The controller writes the DisruptionTarget condition and deletes the pod gracefully, by name.",
      on: {
        "taintEviction.done": "none",
        "taintEviction.failed": { actions: "noteFailure" },
        "taintEviction.cancelled": "none"
      }
    }
  }
})
