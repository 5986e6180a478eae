/**
 * Scope machine-power: a machine's power and boot chain, its management controller, and an administrator.
 *
 * States: site, a chart of this scope: there, with the state in its context. machine: hardware.machine.
 * Time:   none; each stage may take any time.
 * Errors: anything may fail at any time, up to a total number of failures; every failure is eventually repaired.
 * Source: the chart of model/hardware.ts and its sources.
 */
import { assign, setup } from "xstate"
import type { At, Channel, Component, LocalStep, EventValue, Labels, Scope } from "#model/cluster/scope.ts"
import { machine } from "#model/hardware.ts"

interface Size {
  /** The total number of failures and of requests to power the machine off. */
  readonly failures: number
}
interface Site {
  readonly failures: number
  /** Which of the two power supplies work. */
  readonly a: boolean
  readonly b: boolean
  readonly isWanted: boolean
}

const changes = {
  "site.aFailed": { a: false }, "site.bFailed": { b: false }, "site.aMended": { a: true }, "site.bMended": { b: true },
  "site.unwanted": { isWanted: false }, "site.wanted": { isWanted: true },
  "site.controllerHung": {}, "site.kernelHung": {}, "site.kernelPanicked": {}, "site.memoryLost": {},
  "site.coolingFailed": {}
} as const satisfies Readonly<Record<string, Partial<Site>>>
type What = keyof typeof changes
const isFailure = (what: What): boolean => !/(Mended|\.wanted)$/.test(what)

const possible = ({ a, b, failures, isWanted }: Site, size: Size): ReadonlyArray<What> => {
  const mended: ReadonlyArray<What | false> = [
    !a && "site.aMended", !b && "site.bMended", !isWanted && "site.wanted"
  ]
  const failing: ReadonlyArray<What | false> = failures >= size.failures ? [] : [
    a && "site.aFailed", b && "site.bFailed", isWanted && "site.unwanted", "site.controllerHung", "site.kernelHung",
    "site.kernelPanicked", "site.memoryLost", "site.coolingFailed"
  ]
  return [...mended, ...failing].filter((what) => what !== false)
}

const siteOf = (size: Size): Component => ({
  chart: setup({
    types: {} as { context: Site; events: { readonly type: What } },
    actions: {
      step: assign(({ context, event: { type } }) =>
        ({ ...changes[type], failures: context.failures + Number(isFailure(type)) }))
    }
  }).createMachine({
    context: { failures: 0, a: true, b: true, isWanted: true },
    initial: "there",
    states: { there: {
      description: "The power supplies, and whether the machine should be on.",
      on: Object.fromEntries(Object.keys(changes).map((what) => [what, { actions: "step" }])) as {}
    } }
  }),
  does: ({ context }) => possible(context, size).map((type): LocalStep =>
    // The administrator may leave the machine off.
    ({ event: { type }, fair: !isFailure(type) && type !== "site.wanted" }))
})

const siteAt = (at: At): Site => at("site").context
const isFed = (at: At): boolean => siteAt(at).a || siteAt(at).b
const isWanted = (at: At): boolean => siteAt(at).isWanted
const partAt = (at: At, region: string): string => (at("machine").state as Readonly<Record<string, string>>)[region]!
const powerAt = (at: At): string => partAt(at, "power")

/** The steps of the machine and of its administrator. */
const localSteps = (
  state: Readonly<Record<string, string>>, asked: boolean, bootId: string
): ReadonlyArray<LocalStep | false> => {
  const { bmc, cpu, dimms, power } = state
  const isUp = bmc === "up"
  const isOn = power !== "off"
  return [
    bmc === "down" && { event: { type: "machine.bmcStarted" }, if: isFed },
    bmc === "blind" && { event: { type: "machine.bmcStarted" } },
    bmc === "unreachable" && { event: { type: "machine.bmcReset" } },
    cpu === "throttled" && { event: { type: "machine.cpuChanged", cpu: "ok" } },
    cpu === "throttled" && isOn && { event: { type: "machine.powerLost", by: "heat" }, fair: false },
    dimms === "uncorrected" && { event: { type: "machine.dimmsChanged", dimms: "ok" } },
    !isOn && isUp && { event: { type: "machine.poweredOn" }, if: isWanted },
    isOn && isUp && !asked && { event: { type: "machine.softOffAsked" }, if: (at) => !isWanted(at) },
    // The operating system may react to the power button.
    power === "serving" && asked && { event: { type: "machine.shutdownBegan" }, fair: false },
    power === "shuttingDown" && { event: { type: "machine.poweredOff" } },
    isOn && isUp && asked && { event: { type: "machine.powerLost", by: "bmc" }, if: (at) => !isWanted(at) },
    power === "post" && { event: { type: dimms === "uncorrected" ? "machine.postFailed" : "machine.postPassed" } },
    power === "boot" && {
      event: { type: "machine.kernelLoaded", machineId: "m", bootId: bootId === "odd" ? "even" : "odd" }
    },
    power === "kernel" && { event: { type: "machine.initStarted" } },
    power === "os" && { event: { type: "machine.unitsStarted" } },
    power === "panicked" && { event: { type: "machine.panicTimedOut" } },
    power === "stuck" && { event: { type: "machine.reset", by: "watchdog" }, fair: false },
    isUp && (power === "stuck" || (power === "halted" && dimms !== "uncorrected"))
      && { event: { type: "machine.reset", by: "bmc" } }
  ]
}

const anyTime = [0, Infinity] as const
const host: Component = {
  chart: machine,
  limits: {
    post_ms: anyTime, bootLoader_ms: anyTime, kernel_ms: anyTime, units_ms: anyTime, bmcReset_ms: anyTime,
    bmcStart_ms_min: 0, bmcCommand_ms_min: 0, softOffTimeout_ms: 0, panicTimeout_ms: 0, watchdogTimeout_ms: 0,
    trip_ms_min: 0, stopTimeout_ms: Infinity
  },
  begins: [{ type: "machine.joined", bootId: "odd", machineId: "m" }],
  instants: ["since_ms", "bmc_ms", "asked_ms", "hot_ms"],
  does: ({ context, state }) =>
    localSteps(state as Readonly<Record<string, string>>, context.asked_ms !== Infinity, context.bootId)
      .filter((step) => step !== false)
}

/** The machine loses power only when both supplies have failed. */
const supplyFailed = ({ after }: { readonly after: { readonly context: Site } }): EventValue =>
  after.context.a || after.context.b ? { type: "machine.supplyChanged", delivering: 1 } : { type: "machine.powerLost" }
const supplyMended = ({ after }: { readonly after: { readonly context: Site } }): EventValue | undefined =>
  after.context.a && after.context.b ? { type: "machine.supplyChanged", delivering: 2 } : undefined

const channels: Readonly<Record<string, Channel>> = {
  strikes: { from: "site", to: "machine", kind: "joint", sends: {
    "site.aFailed": supplyFailed, "site.bFailed": supplyFailed, "site.aMended": supplyMended,
    "site.bMended": supplyMended,
    "site.controllerHung": () => ({ type: "machine.bmcHung" }),
    "site.kernelHung": () => ({ type: "machine.hung" }),
    "site.kernelPanicked": () => ({ type: "machine.panicked" }),
    "site.memoryLost": () => ({ type: "machine.dimmsChanged", dimms: "uncorrected" }),
    "site.coolingFailed": () => ({ type: "machine.cpuChanged", cpu: "throttled" })
  } }
}

const labels: Labels = {
  "a host has power only while a supply delivers":
    { id: "machine-power.host-needs-supply", says: "a host has power only while a power supply delivers" },
  "a management controller answers only while a supply delivers": {
    id: "machine-power.bmc-needs-supply",
    says: "a management controller responds only while a power supply delivers"
  },
  "a machine is off, wanted, and nobody can switch it on":
    { id: "machine-power.power-on-impossible", says: "a machine that should be on is off and cannot be powered on" },
  "a machine halts": { id: "machine-power.machine-halted" },
  "a machine that is wanted comes to serve, whatever failed":
    { id: "machine-power.powers-on", says: "a machine that should be on is eventually up, whatever failed" },
  "a machine that is to be off comes to be off":
    { id: "machine-power.powers-off", says: "a machine that should be off is eventually off" }
}

export const machinePower = (size: Size): Scope => ({
  name: "machine-power",
  says: `a machine and its management controller, with ${size.failures} component failures that are later repaired`,
  components: { site: siteOf(size), machine: host },
  channels,
  labels,
  always: {
    "a host has power only while a supply delivers": (at) => isFed(at) || powerAt(at) === "off",
    "a management controller answers only while a supply delivers": (at) => isFed(at) || partAt(at, "bmc") === "down"
  },
  sometimes: {
    "a machine is off, wanted, and nobody can switch it on": (at) => powerAt(at) === "off" && isWanted(at)
      && partAt(at, "bmc") !== "up",
    "a machine halts": (at) => powerAt(at) === "halted"
  },
  leadsTo: {
    "a machine that is wanted comes to serve, whatever failed": {
      from: (at) => isWanted(at) && powerAt(at) !== "serving", to: (at) => !isWanted(at) || powerAt(at) === "serving"
    },
    "a machine that is to be off comes to be off": {
      from: (at) => !isWanted(at) && powerAt(at) !== "off", to: (at) => isWanted(at) || powerAt(at) === "off"
    }
  }
})
