/**
 * node-group: adds machines for unschedulable pods, and removes unneeded ones.
 *
 * States: group: steady, asking, growing, backedOff (initial: steady). node: needed, idle, draining (initial: needed).
 * Time:   a failed group backs off for backoff_ms, doubled after each consecutive failure; a Node is drained after it
 *         has been idle for unneeded_ms.
 * Errors: any cloud error or missing response is a failure of the group; its size is read again in each round.
 * Source: kubernetes/autoscaler cluster-autoscaler core/static_autoscaler.go, clusterstate/clusterstate.go, FAQ.md.
 */
import { assign, setup } from "xstate"
import { exponentialBackoff_ms } from "#model/backoff.ts"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import * as limits from "#model/limits/controllers/node-group.ts"
import { typed } from "#model/typed.ts"

type GroupEvent = Judged<EventOf<"nodeGroup">>
export interface Failing {
  /** Consecutive failures. */
  readonly failures: number
  readonly since_ms: number
}
const { when } = typed<Failing, GroupEvent>()
const slack_ms = 2 // Tolerance for rounding two clock readings to whole ms.

const failed = { target: "backedOff", actions: "fail" } as const
const group = setup({
  types: { context: {} as Failing, events: {} as GroupEvent },
  guards: {
    isNeeded: described(
      "event.by is positive, and at most event.pods.",
      when("nodeGroup.asked", (_context, { by, pods }) => by > 0 && pods >= by)
    ),
    waitedLong: described(
      `The back-off is over: event.clock_ms − context.since_ms ≥ min(backoff_ms × 2^(context.failures − 1),
        backoff_ms_max) − 2.`,
      ({ context: { failures, since_ms }, event }) => event.clock_ms - since_ms >=
        exponentialBackoff_ms(limits.backoff_ms, limits.backoff_ms_max, failures - 1) - slack_ms
    )
  },
  actions: {
    fail: assigning(
      "Adds 1 to context.failures. Sets context.since_ms to event.clock_ms.",
      ({ context, event }) => ({ failures: context.failures + 1, since_ms: event.clock_ms })
    ),
    prolong: assigning("Sets context.since_ms to event.clock_ms.", ({ event }) => ({ since_ms: event.clock_ms })),
    resetFailures: assign({ failures: 0 })
  }
}).createMachine({
  id: "group",
  context: { failures: 0, since_ms: 0 },
  initial: "steady",
  states: {
    steady: {
      description: "No scale-up is in progress.",
      on: { "nodeGroup.asked": { guard: "isNeeded", target: "asking" }, "nodeGroup.failed": failed }
    },
    asking: {
      description: "A single request for more machines is in flight.",
      on: { "nodeGroup.accepted": "growing", "nodeGroup.failed": failed }
    },
    growing: {
      description: "Machines are being provisioned. More are requested only for pods that would not fit on these.",
      on: {
        "nodeGroup.asked": { guard: "isNeeded", target: "asking" }, "nodeGroup.failed": failed,
        "nodeGroup.completed": { target: "steady", actions: "resetFailures" }
      }
    },
    backedOff: {
      description: "A scale-up failed, so other groups are used until the back-off ends.",
      on: { "nodeGroup.reopened": { guard: "waitedLong", target: "steady" },
        // A failure during the back-off restarts it without doubling it (exponentialBackoff.Backoff).
        "nodeGroup.failed": { actions: "prolong" } }
    }
  }
})

type NodeEvent = Judged<EventOf<"idleNode">>
const node = setup({
  types: { context: {} as { readonly since_ms: number }, events: {} as NodeEvent },
  guards: {
    wasIdleLong: described(
      "event.clock_ms − context.since_ms ≥ unneeded_ms − 2.",
      ({ context, event }) => event.clock_ms - context.since_ms >= limits.unneeded_ms - slack_ms
    )
  },
  actions: {
    begin: assigning("Sets context.since_ms to event.clock_ms.", ({ event }) => ({ since_ms: event.clock_ms }))
  }
}).createMachine({
  id: "node",
  context: { since_ms: 0 },
  initial: "needed",
  states: {
    needed: {
      description: "The Node is well utilized, its pods fit nowhere else, or its group is at its minimum size.",
      on: { "idleNode.seen": { target: "idle", actions: "begin" } }
    },
    idle: {
      description: "Every round since the Node became idle has found it unneeded.",
      on: { "idleNode.needed": "needed", "idleNode.drained": { guard: "wasIdleLong", target: "draining" } }
    },
    draining: {
      description: "The Node accepts no new pods, and its pods are being evicted.",
      on: { "idleNode.returned": "needed", "idleNode.kept": "needed" }
    }
  }
})

export const charts = { "node-group.group": group, "node-group.node": node } as const
