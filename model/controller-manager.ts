/**
 * kube-controller-manager: the process that hosts controllers. Two instances run, and only the leader runs the
 * controllers. A single instance with --leader-elect=false leaves standby at once.
 *
 * States: process: unheard, starting, standby, leading, ended (initial: unheard).
 * Time:   none; see leader-election for the lease.
 * Errors: a failed lease renewal ends the process (`process.crashed`), which restarts on standby.
 * Source: cmd/kube-controller-manager/app/controllermanager.go Run, v1.36.
 */
import { assign, setup } from "xstate"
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
    isNewer: when("process.started", (context, { incarnation }) => incarnation > context.incarnation),
    isSameIncarnation: when("controllerManager.started", (context, { incarnation }) =>
      incarnation === context.incarnation),
    /** Controllers start in any order: each has its own goroutine and its own jitter. */
    isFirst: when("controllerManager.controllerStarted", (context, { controller }) =>
      !context.running.includes(controller))
  },
  actions: {
    start: assign(take("process.started", (_context, { incarnation }) => ({ incarnation, running: [] }))),
    recordIncarnation: assign(take("controllerManager.started", (_context, { incarnation }) => ({ incarnation }))),
    run: assign(take("controllerManager.controllerStarted", (context, { controller }) =>
      ({ running: [...context.running, controller] })))
  }
})

const ends = { "process.crashed": { target: "ended" }, "process.stopped": { target: "ended" } } as const

const process = machine.createMachine({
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
