/**
 * virtual-machine: the placement of a virtual machine. hardware.machine models what runs on it, as for any machine.
 *
 * States: absent, running, moving, homeless, noticed (initial: absent).
 * Time:   a live migration pauses the VM for at most migrationPause_ms_max; it is not reclaimed before its notice ends.
 * Errors: a host failure is an event; the VM restarts on another host, or never.
 * Source: Amazon EC2 "Spot Instance interruption notices", Google Compute Engine
 *         "Live migration process during maintenance events".
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import * as limits from "#model/limits/hardware.ts"
import { typed } from "#model/typed.ts"

type VmEvent = Judged<EventOf<"vm">>
export interface Placed {
  readonly host: string
  readonly paused_ms: number
  /** On the machine's own clock. */
  readonly ends_ms: number
}
/** Tolerance: clock readings are rounded to ms, and a change of the clock rate rounds once more. */
const slack_ms = 2
const { take, when } = typed<Placed, VmEvent>()

export const virtualMachine = setup({
  types: { context: {} as Placed, events: {} as VmEvent },
  guards: {
    isElsewhereSoon: described(
      `event.host differs from context.host, and the pause was short: event.clock_ms − context.paused_ms ≤
        migrationPause_ms_max + 2.`,
      when("vm.resumed", ({ host, paused_ms }, event) => event.host !== host
        && event.clock_ms - paused_ms <= limits.migrationPause_ms_max + slack_ms)
    ),
    isElsewhere: described(
      "event.host differs from context.host.",
      when("vm.restarted", (before, { host }) => host !== before.host)
    ),
    noticeIsOver: described(
      "The notice period is over: event.clock_ms ≥ context.ends_ms − 2.",
      ({ context, event }) => event.clock_ms >= context.ends_ms - slack_ms
    )
  },
  actions: {
    notePlace: assigning(
      "Sets context.host to event.host.",
      ({ event }) => ("host" in event ? { host: event.host } : {})
    ),
    notePause: assigning("Sets context.paused_ms to event.clock_ms.", ({ event }) => ({ paused_ms: event.clock_ms })),
    noteNotice: assigning(
      "Sets context.ends_ms to event.clock_ms + event.notice_ms.",
      take("vm.noticed", (_, { clock_ms, notice_ms }) => ({ ends_ms: clock_ms + notice_ms }))
    )
  }
}).createMachine({
  id: "virtualMachine",
  context: { host: "", paused_ms: 0, ends_ms: Infinity },
  initial: "absent",
  states: {
    absent: {
      description: "The VM is not placed on a host.",
      on: { "vm.placed": { target: "running", actions: "notePlace" } }
    },
    running: {
      description: "The VM runs on a host.",
      on: {
        "vm.paused": { target: "moving", actions: "notePause" },
        "vm.hostFailed": "homeless",
        "vm.noticed": { target: "noticed", actions: "noteNotice" }
      }
    },
    moving: {
      description: "The VM is paused while the last of its memory is copied to another host. The guest does not " +
        "notice.",
      on: { "vm.resumed": { guard: "isElsewhereSoon", target: "running", actions: "notePlace" } }
    },
    homeless: {
      description: "The host failed. The VM may restart on another host, keeping only its identity and disk.",
      on: { "vm.restarted": { guard: "isElsewhere", target: "running", actions: "notePlace" } }
    },
    noticed: {
      description: "The VM received a reclamation notice, and runs until the notice period ends.",
      on: { "vm.reclaimed": { guard: "noticeIsOver", target: "absent" }, "vm.kept": "running" }
    }
  }
})
