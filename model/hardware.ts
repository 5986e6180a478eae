/**
 * hardware: a physical machine: its power and boot chain, its management controller (BMC), and its other components.
 *
 * States: power off, post, halted, boot, kernel, os, serving, shuttingDown, panicked, stuck, gone; in parallel, the
 *         regions supply, bmc, cpu, and one for each other component.
 * Time:   each stage of the boot chain lasts between two limits; a panicked kernel waits
 *         panicTimeout_ms, a watchdog watchdogTimeout_ms. On the machine's own clock.
 * Errors: power loss, a panic and a lost disk are events; process.crashed reports each process that they end.
 * Source: kernel.org admin-guide/sysctl/kernel (panic), systemd-system.conf(5); stage times ASSUMED.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import * as components from "#model/hardware/components.ts"
import type { MachineEvent } from "#model/hardware/components.ts"
import { device } from "#model/hardware/device.ts"
import { process } from "#model/hardware/process.ts"
import { virtualMachine } from "#model/hardware/virtual-machine.ts"
import * as limits from "#model/limits/hardware.ts"

const machineBounds = {
  post_ms: [limits.post_ms_min, limits.post_ms_max],
  bootLoader_ms: [limits.bootLoader_ms_min, limits.bootLoader_ms_max],
  kernel_ms: [limits.kernel_ms_min, limits.kernel_ms_max],
  units_ms: [limits.units_ms_min, limits.units_ms_max],
  bmcStart_ms_min: limits.bmcStart_ms_min,
  bmcReset_ms: [limits.bmcReset_ms_min, limits.bmcReset_ms_max],
  bmcCommand_ms_min: limits.bmcCommand_ms_min,
  softOffTimeout_ms: limits.softOffTimeout_ms,
  panicTimeout_ms: limits.panicTimeout_ms,
  watchdogTimeout_ms: limits.watchdogTimeout_ms,
  trip_ms_min: limits.trip_ms_min,
  shutdown_ms_max: limits.inhibitDelay_ms_max + limits.stopTimeout_ms
} as const
type MachineLimits = { readonly [K in keyof typeof machineBounds]:
  (typeof machineBounds)[K] extends number ? number : readonly [number, number] }

/** Tolerance: clock readings are rounded to ms, and a change of the clock rate rounds once more. */
const slack_ms = 2

interface MachineContext {
  readonly limits: MachineLimits
  /** Empty until the machine first booted or joined. */
  readonly bootId: string
  /** Empty after a disk replacement, when the next boot may bring a new ID. */
  readonly machineId: string
  /** When the power region entered its current state. */
  readonly since_ms: number
  /** When the BMC entered its current state. */
  readonly bmc_ms: number
  readonly bmcAnswers: boolean
  /** When a soft power-off was last requested; Infinity if none was since power-on. */
  readonly asked_ms: number
  /** When the machine began to overheat; Infinity while it is cool. */
  readonly hot_ms: number
  readonly rate: number
}

const within = (elapsed_ms: number, [min, max]: readonly [number, number]): boolean =>
  elapsed_ms >= min - slack_ms && elapsed_ms <= max + slack_ms
const lasted = (context: MachineContext, event: MachineEvent, bounds: readonly [number, number]): boolean =>
  within(event.clock_ms - context.since_ms, bounds)
/** A BMC command needs a responsive BMC and takes a minimum time. */
const bmcActs = (context: MachineContext, event: MachineEvent): boolean => context.bmcAnswers
  && event.clock_ms - context.since_ms >= context.limits.bmcCommand_ms_min - slack_ms

export const machine = setup({
  types: {
    context: {} as MachineContext,
    events: {} as MachineEvent,
    input: {} as { readonly limits?: Partial<MachineLimits> }
  },
  guards: {
    isNew: described("The machine has never booted: context.bootId is empty.", ({ context }) => context.bootId === ""),
    bmcHadTimeToStart: described(
      "The BMC had time to start: event.clock_ms − context.bmc_ms ≥ context.limits.bmcStart_ms_min − 2.",
      ({ context, event }) => event.clock_ms - context.bmc_ms >= context.limits.bmcStart_ms_min - slack_ms
    ),
    bmcResetLasted: described(
      "event.clock_ms − context.bmc_ms is within the bounds context.limits.bmcReset_ms, with a tolerance of 2 ms.",
      ({ context, event }) => within(event.clock_ms - context.bmc_ms, context.limits.bmcReset_ms)
    ),
    bmcSwitchesOn: described(
      `The machine is cool (context.hot_ms is Infinity), the BMC responds (context.bmcAnswers), and event.clock_ms −
        context.since_ms ≥ context.limits.bmcCommand_ms_min − 2.`,
      ({ context, event }) => context.hot_ms === Infinity && bmcActs(context, event)
    ),
    bmcResets: described(
      `event.by is "bmc", the BMC responds (context.bmcAnswers), and event.clock_ms − context.since_ms ≥
        context.limits.bmcCommand_ms_min − 2.`,
      ({ context, event }) => event.type === "machine.reset" && event.by === "bmc" && bmcActs(context, event)
    ),
    watchdogTimedOut: described(
      `event.by is "watchdog", and event.clock_ms − context.since_ms equals context.limits.watchdogTimeout_ms, with a
        tolerance of 2 ms.`,
      ({ context, event }) => event.type === "machine.reset" && event.by === "watchdog"
        && lasted(context, event, [context.limits.watchdogTimeout_ms, context.limits.watchdogTimeout_ms])
    ),
    isOfTheMains: described(
      "The mains failed: event.by is absent.",
      ({ event }) => event.type === "machine.powerLost" && event.by === undefined
    ),
    isLawfulLoss: described(
      `event.by is absent or "host"; or it is "heat", and event.clock_ms − context.hot_ms ≥ context.limits.trip_ms_min −
        2; or it is "bmc", context.bmcAnswers is true, and event.clock_ms − context.asked_ms ≥
        context.limits.softOffTimeout_ms − 2.`,
      ({ context, event }) => event.type === "machine.powerLost" && (event.by === undefined
        || event.by === "host"
        || (event.by === "heat" && event.clock_ms - context.hot_ms >= context.limits.trip_ms_min - slack_ms)
        || (event.by === "bmc" && context.bmcAnswers
          && event.clock_ms - context.asked_ms >= context.limits.softOffTimeout_ms - slack_ms))
    ),
    wasAskedToStop: described(
      `A soft power-off was requested (context.asked_ms is not Infinity), and event.clock_ms − context.since_ms is
        between −2 and context.limits.shutdown_ms_max + 2.`,
      ({ context, event }) => context.asked_ms !== Infinity
        && lasted(context, event, [0, context.limits.shutdown_ms_max])
    ),
    oneIsLeft: described(
      "One power supply works: event.delivering is 1.",
      ({ event }) => event.type === "machine.supplyChanged" && event.delivering === 1
    ),
    bothDeliver: described(
      "Both power supplies work: event.delivering is 2.",
      ({ event }) => event.type === "machine.supplyChanged" && event.delivering === 2
    ),
    postLasted: described(
      `The self-test took its time: event.clock_ms − context.since_ms is within the bounds context.limits.post_ms, with
        a tolerance of 2 ms.`,
      ({ context, event }) => lasted(context, event, context.limits.post_ms)
    ),
    bootLoaderLastedAndBootIdIsNew: described(
      `event.bootId is not empty and differs from context.bootId. event.machineId is not empty, and equals
        context.machineId unless that is empty. event.clock_ms − context.since_ms is within the bounds
        context.limits.bootLoader_ms, with a tolerance of 2 ms.`,
      ({ context, event }) => event.type === "machine.kernelLoaded"
        && event.bootId !== "" && event.bootId !== context.bootId && event.machineId !== ""
        && (context.machineId === "" || event.machineId === context.machineId)
        && lasted(context, event, context.limits.bootLoader_ms)
    ),
    kernelLasted: described(
      `The kernel's startup took its time: event.clock_ms − context.since_ms is within the bounds
        context.limits.kernel_ms, with a tolerance of 2 ms.`,
      ({ context, event }) => lasted(context, event, context.limits.kernel_ms)
    ),
    unitsLasted: described(
      `The units' startup took its time: event.clock_ms − context.since_ms is within the bounds context.limits.units_ms,
        with a tolerance of 2 ms.`,
      ({ context, event }) => lasted(context, event, context.limits.units_ms)
    ),
    panicTimedOut: described(
      `The panic timeout is over: event.clock_ms − context.since_ms equals context.limits.panicTimeout_ms, with a
        tolerance of 2 ms.`,
      ({ context, event }) => lasted(context, event, [context.limits.panicTimeout_ms, context.limits.panicTimeout_ms])
    ),
    unitsStoppedInTime: described(
      `The host reset itself (event.by is absent), and event.clock_ms − context.since_ms is between −2 and
        context.limits.shutdown_ms_max + 2.`,
      ({ context, event }) => event.type === "machine.reset" && event.by === undefined
        && lasted(context, event, [0, context.limits.shutdown_ms_max])
    ),
    becameTooWarm: described(
      `event.cpu is "throttled".`,
      ({ event }) => event.type === "machine.cpuChanged" && event.cpu === "throttled"
    ),
    cooledDown: described(
      `event.cpu is "ok".`,
      ({ event }) => event.type === "machine.cpuChanged" && event.cpu === "ok"
    ),
    ...components.guards
  },
  actions: {
    noteTime: assigning("Sets context.since_ms to event.clock_ms.", ({ event }) => ({ since_ms: event.clock_ms })),
    noteBoot: assigning(
      `Sets context.bootId to event.bootId, context.machineId to event.machineId. Sets context.since_ms to
        event.clock_ms.`,
      ({ event }) => ("bootId" in event
        ? { bootId: event.bootId, machineId: event.machineId, since_ms: event.clock_ms } : {})
    ),
    noteStart: assigning(
      "Sets context.since_ms to event.clock_ms, and context.asked_ms to Infinity.",
      ({ event }) => ({ since_ms: event.clock_ms, asked_ms: Infinity })
    ),
    noteBmc: assigning(
      "Sets context.bmc_ms to event.clock_ms, and context.bmcAnswers to whether the event is machine.bmcStarted.",
      ({ event }) => ({ bmc_ms: event.clock_ms, bmcAnswers: event.type === "machine.bmcStarted" })
    ),
    noteAsked: assigning("Sets context.asked_ms to event.clock_ms.", ({ event }) => ({ asked_ms: event.clock_ms })),
    noteWarmth: assigning(
      `Sets context.hot_ms to Infinity if event.cpu is "ok", and otherwise to event.clock_ms.`,
      ({ event }) => ({ hot_ms: "cpu" in event && event.cpu === "ok" ? Infinity : event.clock_ms })
    ),
    noteRate: assigning(
      "Sets context.rate to event.rate.",
      ({ event }) => ("rate" in event ? { rate: event.rate } : {})
    ),
    replaceDisk: assigning(`Sets context.machineId to "".`, () => ({ machineId: "" })),
    setWallClock: () => {}
  }
}).createMachine({
  id: "machine",
  type: "parallel",
  context: ({ input }) => ({
    limits: { ...machineBounds, ...input?.limits }, bootId: "", machineId: "", since_ms: 0, bmc_ms: 0, bmcAnswers: true,
    asked_ms: Infinity, hot_ms: Infinity, rate: 1
  }),
  states: {
    power: {
      initial: "off",
      description: "What executes on the host.",
      on: { "machine.powerLost": { guard: "isLawfulLoss", target: ".off", actions: "noteTime" } },
      states: {
        off: {
          description: "Nothing executes; only the disk keeps its content.",
          on: {
            "machine.joined": { guard: "isNew", target: "serving", actions: "noteBoot" },
            "machine.diskReplaced": { actions: "replaceDisk" },
            "machine.vanished": "gone",
            "machine.poweredOn": { guard: "bmcSwitchesOn", target: "post", actions: "noteStart" }
          }
        },
        gone: { description: "The machine is permanently gone." },
        post: {
          description: "The firmware tests and initialises the hardware.",
          on: {
            "machine.postPassed": { guard: "postLasted", target: "boot", actions: "noteTime" },
            "machine.postFailed": { guard: "postLasted", target: "halted", actions: "noteTime" }
          }
        },
        halted: {
          description: "The firmware found a defect, and waits for a repair and a reset.",
          on: { "machine.reset": { guard: "bmcResets", target: "post", actions: "noteTime" } }
        },
        boot: {
          description: "The boot loader reads the kernel from the disk.",
          on: {
            "machine.diskReplaced": { actions: "replaceDisk" },
            "machine.kernelLoaded": { guard: "bootLoaderLastedAndBootIdIsNew", target: "kernel", actions: "noteBoot" }
          }
        },
        kernel: {
          description: "The kernel probes devices and mounts the root file system.",
          on: {
            "machine.initStarted": { guard: "kernelLasted", target: "os", actions: "noteTime" },
            "machine.panicked": { target: "panicked", actions: "noteTime" },
            "machine.hung": { target: "stuck", actions: "noteTime" }
          }
        },
        os: {
          description: "The service manager brings up the network and the units' dependencies.",
          on: {
            "machine.unitsStarted": { guard: "unitsLasted", target: "serving", actions: "noteTime" },
            "machine.panicked": { target: "panicked", actions: "noteTime" },
            "machine.hung": { target: "stuck", actions: "noteTime" }
          }
        },
        serving: {
          description: "Processes run.",
          on: {
            "machine.shutdownBegan": { target: "shuttingDown", actions: "noteTime" },
            "machine.panicked": { target: "panicked", actions: "noteTime" },
            "machine.hung": { target: "stuck", actions: "noteTime" }
          }
        },
        shuttingDown: {
          description: "Units are asked to stop, and are killed after their timeout.",
          on: {
            "machine.reset": { guard: "unitsStoppedInTime", target: "post", actions: "noteTime" },
            "machine.poweredOff": { guard: "wasAskedToStop", target: "off", actions: "noteTime" },
            "machine.panicked": { target: "panicked", actions: "noteTime" },
            "machine.hung": { target: "stuck", actions: "noteTime" }
          }
        },
        panicked: {
          description: "The kernel has halted everything, and resets the host after the panic timeout.",
          on: {
            "machine.diskReplaced": { actions: "replaceDisk" },
            "machine.panicTimedOut": { guard: "panicTimedOut", target: "post", actions: "noteTime" }
          }
        },
        stuck: {
          description: "The kernel hangs until the watchdog or the BMC resets the host.",
          on: { "machine.reset": [
            { guard: "watchdogTimedOut", target: "post", actions: "noteTime" },
            { guard: "bmcResets", target: "post", actions: "noteTime" }
          ] }
        }
      }
    },
    supply: {
      initial: "redundant",
      description: "Two power supplies on separate feeds. The loss of both is a mains failure.",
      states: {
        redundant: {
          description: "Both supplies deliver power.",
          on: { "machine.supplyChanged": { guard: "oneIsLeft", target: "single" } }
        },
        single: {
          description: "One supply delivers power. The host is unaffected.",
          on: { "machine.supplyChanged": { guard: "bothDeliver", target: "redundant" } }
        }
      }
    },
    bmc: {
      initial: "up",
      description: "The management controller, on standby power. Without it the host keeps running but cannot be " +
        "power-cycled remotely.",
      on: { "machine.powerLost": { guard: "isOfTheMains", target: ".down", actions: "noteBmc" } },
      states: {
        up: {
          description: "The BMC can power the host on and off.",
          on: { "machine.bmcHung": { target: "unreachable", actions: "noteBmc" },
            "machine.softOffAsked": { actions: "noteAsked" } }
        },
        unreachable: {
          description: "The BMC does not respond.",
          on: { "machine.bmcReset": { target: "blind", actions: "noteBmc" } }
        },
        blind: {
          description: "The BMC is restarting, and can neither monitor nor control the host.",
          on: { "machine.bmcStarted": { guard: "bmcResetLasted", target: "up", actions: "noteBmc" } }
        },
        down: {
          description: "Mains power is lost, or the BMC is still starting.",
          on: { "machine.bmcStarted": { guard: "bmcHadTimeToStart", target: "up", actions: "noteBmc" } }
        }
      }
    },
    cpu: {
      initial: "ok",
      description: "The thermal state of the processors.",
      states: {
        ok: {
          description: "The processors run at full speed.",
          on: { "machine.cpuChanged": { guard: "becameTooWarm", target: "throttled", actions: "noteWarmth" } }
        },
        throttled: {
          description: "The processors are throttled. Continued overheating cuts the host's power until they have " +
            "cooled.",
          on: { "machine.cpuChanged": { guard: "cooledDown", target: "ok", actions: "noteWarmth" } }
        }
      }
    },
    nic: components.nic,
    disk: components.disk,
    dimms: components.dimms,
    memory: components.memory,
    space: components.space,
    pids: components.pids,
    clock: components.clock
  }
})

export const charts = {
  "hardware.machine": machine, "hardware.process": process, "hardware.virtualMachine": virtualMachine,
  "hardware.device": device
} as const
