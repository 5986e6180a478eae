/**
 * process: one process under the supervisor of its machine, over all its incarnations.
 *
 * States: stopped, running, paused, terminating (initial: stopped).
 * Time:   a terminating process is killed after stopTimeout_ms, on the machine's own clock.
 * Errors: the machine records a crash and its reason, since a crashed process cannot emit an event.
 * Source: systemd.service(5), signal(7).
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import * as limits from "#model/limits/hardware.ts"

/** Tolerance: clock readings are rounded to ms, and a change of the clock rate rounds once more. */
const slack_ms = 2

type ProcessEvent = Judged<EventOf<"process">>

export interface ProcessContext {
  readonly stopTimeout_ms: number
  readonly incarnation: number
  readonly terminatingSince_ms: number
}

export const process = setup({
  types: {
    context: {} as ProcessContext,
    events: {} as ProcessEvent,
    input: {} as { readonly limits?: { readonly stopTimeout_ms?: number } }
  },
  guards: {
    isTheNextIncarnation: described(
      "event.process equals event.entity, and event.incarnation is context.incarnation + 1.",
      ({ context, event }) => event.type === "process.started"
        && event.process === event.entity && event.incarnation === context.incarnation + 1
    ),
    endedInTime: described(
      `The process ended within its stop timeout: event.clock_ms − context.terminatingSince_ms ≤ context.stopTimeout_ms
        + 2.`,
      ({ context, event }) => event.clock_ms - context.terminatingSince_ms <= context.stopTimeout_ms + slack_ms
    ),
    saysWhy: described(
      "event.reason is not empty.",
      ({ event }) => event.type === "process.crashed" && event.reason !== ""
    )
  },
  actions: {
    noteIncarnation: assigning(
      "Sets context.incarnation to event.incarnation.",
      ({ event }) => ("incarnation" in event ? { incarnation: event.incarnation } : {})
    ),
    noteTerminating: assigning(
      "Sets context.terminatingSince_ms to event.clock_ms.",
      ({ event }) => ({ terminatingSince_ms: event.clock_ms })
    )
  }
}).createMachine({
  id: "process",
  initial: "stopped",
  context: ({ input }) => ({
    stopTimeout_ms: input?.limits?.stopTimeout_ms ?? limits.stopTimeout_ms, incarnation: 0, terminatingSince_ms: 0
  }),
  states: {
    stopped: {
      description: "No incarnation runs.",
      on: { "process.started": { guard: "isTheNextIncarnation", target: "running", actions: "noteIncarnation" } }
    },
    running: {
      description: "One incarnation runs.",
      on: {
        "process.crashed": { guard: "saysWhy", target: "stopped" },
        "process.terminating": { target: "terminating", actions: "noteTerminating" },
        "process.paused": { target: "paused" }
      }
    },
    paused: {
      description: "The process is paused (SIGSTOP). Its tasks and messages wait, while its clock keeps running.",
      on: {
        "process.crashed": { guard: "saysWhy", target: "stopped" },
        "process.resumed": { target: "running" }
      }
    },
    terminating: {
      description: "The process received SIGTERM and runs its shutdown handlers.",
      on: {
        "process.crashed": { guard: "saysWhy", target: "stopped" },
        "process.stopped": { guard: "endedInTime", target: "stopped" }
      }
    }
  }
})
