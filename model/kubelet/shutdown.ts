/**
 * shutdown: graceful node shutdown. The kubelet stops its pods, lowest priority first, and then lets the machine shut
 * down.
 *
 * States: serving, stopping, allowed (initial: serving).
 * Time:   each priority group has its own grace period; the next group starts when that ends or all pods have stopped.
 * Errors: none; a pod that has not stopped in time is killed with the machine.
 * Source: pkg/kubelet/nodeshutdown/nodeshutdown_manager.go killPods, v1.36.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { typed } from "#model/typed.ts"

type ShutdownEvent = Judged<EventOf<"shutdown">>
export interface ShutdownContext {
  /** The minimum priority of the group that is being stopped. */
  readonly priority: number
}
const { take, when } = typed<ShutdownContext, ShutdownEvent>()

export const shutdown = setup({
  types: {} as { context: ShutdownContext; events: ShutdownEvent; input: object | undefined },
  guards: {
    isHigher: described(
      "event.priority exceeds context.priority, and event.pods is not empty.",
      when("shutdown.advanced", (context, { pods, priority }) => priority > context.priority && pods.length > 0)
    )
  },
  actions: {
    rememberPriority: assigning(
      "Sets context.priority to event.priority.",
      take("shutdown.advanced", (_, { priority }) => ({ priority }))
    )
  }
}).createMachine({
  id: "kubelet.shutdown",
  context: { priority: -Infinity },
  initial: "serving",
  states: {
    serving: { description: "No shutdown has been announced.", on: { "shutdown.began": "stopping" } },
    stopping: {
      description: "The shutdown is delayed. New pods are rejected, and the current priority group is being stopped.",
      on: {
        "shutdown.advanced": { guard: "isHigher", actions: "rememberPriority" },
        "shutdown.allowed": "allowed"
      }
    },
    allowed: { description: "The machine shuts down, and the kubelet with it." }
  }
})
