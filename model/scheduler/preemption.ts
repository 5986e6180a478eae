/**
 * Preemption: an unschedulable pod evicts pods of lower priority, and is nominated to their node meanwhile. Part of
 * model/scheduler.ts, whose header also applies to these charts.
 *
 * States: nomination: none, nominated. preemption: idle, evicting.
 * Time:   none; victims terminate with their own grace periods, and the pod is retried when they are gone.
 * Errors: a failed request fails the preemption, and the pod is retried.
 * Source: pkg/scheduler/framework/preemption, backend/queue/nominator.go, v1.36.
 */
import { assign, setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"

export const nomination = setup({
  types: { context: {} as { readonly node: string }, events: {} as Judged<EventOf<"podNomination">> },
  actions: {
    keep: assigning(
      "Sets context.node to event.node.",
      { node: ({ event }) => event.type === "podNomination.began" ? event.node : "" }
    ),
    free: assign({ node: "" })
  }
}).createMachine({
  id: "scheduler.nomination",
  context: { node: "" },
  initial: "none",
  states: {
    none: {
      description: "The pod has no nominated node.",
      on: { "podNomination.began": { target: "nominated", actions: "keep" } }
    },
    nominated: {
      description: "Pods of equal or lower priority must fit on the nominated node as if this pod were already there.",
      on: { "podNomination.ended": { target: "none", actions: "free" } }
    }
  }
})

export interface Preemption {
  /** The number of pods being preempted. */
  readonly victims: number
}

export const preemption = setup({
  types: { context: {} as Preemption, events: {} as Judged<EventOf<"preemption">> },
  guards: {
    makesRoom: described(
      "event.node and event.victims are not empty, and event.violations is at most the number of victims.",
      ({ event }) => event.type === "preemption.began" && event.victims.length > 0 &&
        event.violations <= event.victims.length && event.node !== ""
    )
  },
  actions: {
    begin: assigning(
      "Sets context.victims to the length of event.victims.",
      { victims: ({ event }) => event.type === "preemption.began" ? event.victims.length : 0 }
    ),
    end: assign({ victims: 0 })
  }
}).createMachine({
  id: "scheduler.preemption",
  context: { victims: 0 },
  initial: "idle",
  states: {
    idle: {
      description: "No preemption is in progress for this pod.",
      on: { "preemption.began": { guard: "makesRoom", target: "evicting", actions: "begin" } }
    },
    evicting: {
      description: "The victims are marked and deleted, the last one after all others. The preemptor waits for that.",
      on: { "preemption.ended": { target: "idle", actions: "end" } }
    }
  }
})
