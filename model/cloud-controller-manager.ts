/**
 * cloud-controller-manager: the process that hosts the cloud-specific controllers. Two instances run, and only the
 * leader runs the controllers.
 *
 * States: process: ended, standby, leading (initial: ended); call: idle, waiting, ended (initial: idle).
 * Time:   none; see leader-election for the lease.
 * Errors: a failed lease renewal ends the process (`process.crashed`), which restarts on standby. Cloud calls that are
 *         in flight at that point are not fenced.
 * Source: staging/src/k8s.io/cloud-provider/app/controllermanager.go Run, v0.36.
 */
import { assign, setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { typed } from "#model/typed.ts"

type ProcessEvent = Judged<EventOf<"cloudManager"> | EventOf<"process">>
interface Context {
  readonly running: ReadonlyArray<string>
}
const { take, when } = typed<Context, ProcessEvent>()
const ends = { "process.crashed": "ended", "process.stopped": "ended" } as const

const process = setup({
  types: { context: {} as Context, events: {} as ProcessEvent },
  guards: {
    isFirst: described(
      "The controller starts once: context.running does not contain event.controller.",
      when("cloudManager.controllerStarted", ({ running }, { controller }) => !running.includes(controller))
    )
  },
  actions: {
    begin: assign({ running: [] }),
    run: assigning(
      "Appends event.controller to context.running.",
      take("cloudManager.controllerStarted", ({ running }, { controller }) =>
        ({ running: [...running, controller] }))
    ),
    wait: () => {}
  }
}).createMachine({
  id: "cloud-controller-manager.process",
  context: { running: [] },
  initial: "ended",
  states: {
    ended: {
      description: "The process is not running, or has not emitted an event yet.",
      on: {
        "process.started": { actions: "wait" }, "process.crashed": { actions: "wait" },
        "process.stopped": { actions: "wait" }, "cloudManager.started": { target: "standby", actions: "begin" }
      }
    },
    standby: {
      description: "The process competes for the lease. No informer or controller runs.",
      on: { ...ends, "cloudManager.led": "leading" }
    },
    leading: {
      description: "The process runs its controllers, each started once, and leads until it exits.",
      on: { ...ends, "cloudManager.controllerStarted": { guard: "isFirst", actions: "run" } }
    }
  }
})

const call = setup({ types: { events: {} as Judged<EventOf<"cloudCall">> } }).createMachine({
  id: "call",
  initial: "idle",
  states: {
    idle: { description: "The client has not called the cloud yet.", on: { "cloudCall.sent": "waiting" } },
    waiting: { description: "The client waits for the cloud's response.", on: { "cloudCall.ended": "ended" } },
    ended: { type: "final", tags: ["gone"], description: "The client has a response, or has given up." }
  }
})

export const charts = { "cloud-controller-manager.process": process, "cloud-controller-manager.call": call } as const
