/**
 * kube-controller-manager: the process that hosts controllers. Two instances run, and only the leader runs the
 * controllers. A single instance with --leader-elect=false leaves standby at once.
 *
 * States: process: unheard, starting, standby, leading, ended (initial: unheard).
 * Time:   none; see leader-election for the lease.
 * Errors: a failed lease renewal ends the process (`process.crashed`), which restarts on standby.
 * Source: cmd/kube-controller-manager/app/controllermanager.go Run, v1.36.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { typed } from "#model/typed.ts"

type ProcessEvent = Judged<EventOf<"controllerManager"> | EventOf<"process">>
interface Context {
  readonly incarnation: number
  readonly running: ReadonlyArray<string>
}

const { take, when } = typed<Context, ProcessEvent>()

const machine = setup({
  types: { context: {} as Context, events: {} as ProcessEvent },
  guards: {
    isNewer: described(
      "event.incarnation exceeds context.incarnation.",
      when("process.started", (context, { incarnation }) => incarnation > context.incarnation)
    ),
    isSameIncarnation: described(
      "event.incarnation equals context.incarnation.",
      when("controllerManager.started", (context, { incarnation }) => incarnation === context.incarnation)
    ),
    /** Controllers start in any order: each has its own goroutine and its own jitter. */
    isFirst: described(
      "The controller starts once: context.running does not contain event.controller.",
      when("controllerManager.controllerStarted", (context, { controller }) => !context.running.includes(controller))
    )
  },
  actions: {
    start: assigning(
      "Sets context.incarnation to event.incarnation. Empties context.running.",
      take("process.started", (_context, { incarnation }) => ({ incarnation, running: [] }))
    ),
    recordIncarnation: assigning(
      "Sets context.incarnation to event.incarnation.",
      take("controllerManager.started", (_context, { incarnation }) => ({ incarnation }))
    ),
    run: assigning(
      "Appends event.controller to context.running.",
      take("controllerManager.controllerStarted", (context, { controller }) =>
        ({ running: [...context.running, controller] }))
    )
  }
})

const ends = { "process.crashed": { target: "ended" }, "process.stopped": { target: "ended" } } as const

const process = machine.createMachine({
  id: "controller-manager.process",
  context: { incarnation: 0, running: [] },
  initial: "unheard",
  states: {
    unheard: {
      description: "The process has emitted no event yet. Its first event gives its incarnation.",
      on: { "controllerManager.started": { target: "standby", actions: "recordIncarnation" } }
    },
    ended: {
      description: "The process has exited, usually after losing its lease. Only its machine restarts it.",
      on: { "process.started": { guard: "isNewer", target: "starting", actions: "start" } }
    },
    starting: {
      description: "The process is running but has not emitted an event yet.",
      on: { ...ends, "controllerManager.started": { guard: "isSameIncarnation", target: "standby" } }
    },
    standby: {
      description: "The process competes for the lease. No informer or controller runs.",
      on: { ...ends, "controllerManager.led": { target: "leading" } }
    },
    leading: {
      description: "The process runs its controllers, each started once, and leads until it exits.",
      on: { ...ends, "controllerManager.controllerStarted": { guard: "isFirst", actions: "run" } }
    }
  }
})

export const charts = { "controller-manager.process": process } as const
