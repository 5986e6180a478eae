/**
 * Generates and simplifies single faults. Correlated faults are in scenarios.ts.
 *
 * To add a fault, write its schema in model/events/faults/kinds.ts and its effect in impl/sim/faults/effects.ts.
 * Generate it here, and name it in docs/reference/simulator.md.
 */
import * as fc from "fast-check"
import type { Fault, FaultOf } from "#model/events/faults.ts"
import { fastestClock, slowestClock, spotNotices_ms } from "#model/limits/hardware.ts"
import { machinesOf } from "#properties/framework/faults.ts"
import {
  duration, type FaultKind, type FaultKinds, fields, machine, pair, process, restart_ms, type Targets, worker
} from "#harness/generate/faults/kind.ts"
import { defined, logUniform, roundedTime } from "#harness/generate/numbers.ts"
import type { Placed } from "#harness/generate/fault-timing.ts"
import type { Swarm, Topology } from "#harness/generate/run-input.ts"

const rate_max = 1.2 // This rate and its inverse differ by a factor of less than 1.5.
const rate = fc.oneof(fc.constantFrom(0.99, 1.01, 0.9, 1.1),
  fc.nat(1_000).map((draw) => 1 / rate_max + (rate_max - 1 / rate_max) * draw / 1_000))
/** Up to about an hour in either direction, as from NTP corrections, suspended machines and wrong time zones. */
const jump = fc.tuple(fc.boolean(), logUniform(10, 4_000_000)).map(([back, by]) => back ? -by : by)

type Partition = FaultOf<"network.partition">
type Sides = Pick<Partition, "from" | "to">

/** One machine from the rest, a random split, or two machines. */
const split = (targets: Targets): fc.Arbitrary<Sides> =>
  fc.oneof(
    machine(targets).map((one) => ({ from: [one], to: targets.machines.filter((other) => other !== one) })),
    fc.tuple(...targets.machines.map(() => fc.boolean())).map((sides) => ({
      from: targets.machines.filter((_, i) => sides[i]), to: targets.machines.filter((_, i) => !sides[i])
    })).filter(({ from, to }) => from.length > 0 && to.length > 0),
    fc.tuple(machine(targets), machine(targets)).filter(([a, b]) => a !== b).map(([a, b]) => ({ from: [a], to: [b] }))
  )

/** Shrink candidates with one machine fewer on either side. */
const narrower = (fault: Partition): ReadonlyArray<Partition> => (["from", "to"] as const).flatMap((side) =>
  fault[side].length === 1 ? []
    : fault[side].map((name) => ({ ...fault, [side]: fault[side].filter((other) => other !== name) })))

/** Long enough to affect several requests. */
const load_ms = fc.oneof({ weight: 7, arbitrary: logUniform(5_000, 400_000) },
  { weight: 1, arbitrary: fc.constant(undefined) })

const hasCloud = ({ cloud }: Topology): boolean => cloud !== undefined
const cloudOnly = {
  isPossible: hasCloud,
  isValid: ({ machine }: { readonly machine: string }): boolean => !machine.startsWith("cp-")
}
const margin_ms = 1_000 // The margin by which the fault outlasts the machine.

const watches = (name: string): boolean => !/^(etcd|container-runtime)\//.test(name)

export const faultKinds: FaultKinds = {
  "process.crash": { generate: (targets) => fields("process.crash", { process: process(targets), restart_ms }) },
  "process.restart": { generate: (targets) => fields("process.restart", { process: process(targets), restart_ms }) },
  "process.pause": {
    generate: (targets) => fields("process.pause", { duration_ms: duration, process: process(targets) })
  },
  "machine.powerLoss": {
    generate: (targets) => fields("machine.powerLoss", { duration_ms: duration, machine: machine(targets) })
  },
  "supply.fail": {
    likelihood: 0.2,
    generate: (targets) => fields("supply.fail",
      { duration_ms: duration, machine: machine(targets), feed: fc.constantFrom("a", "b") })
  },
  "bmc.fail": {
    likelihood: 0.2,
    generate: (targets) => fields("bmc.fail", { duration_ms: duration, machine: machine(targets) }), isOutage: false
  },
  "machine.switchOff": {
    likelihood: 0.2,
    generate: (targets) => fields("machine.switchOff",
      { duration_ms: duration, machine: machine(targets), heeds: fc.boolean() }),
    simpler: (fault) => fault.heeds ? [] : [{ ...fault, heeds: true }]
  },
  "machine.kernelPanic": { generate: (targets) => fields("machine.kernelPanic", { machine: machine(targets) }) },
  "machine.reboot": { generate: (targets) => fields("machine.reboot", { machine: machine(targets) }) },
  "memory.fail": {
    likelihood: 0.1,
    generate: (targets) => fields("memory.fail", { duration_ms: duration, machine: machine(targets),
      hits: fc.constantFrom("nothing", "process", "kernel") }),
    simpler: (fault) => fault.hits === "nothing" ? [] : [{ ...fault, hits: "nothing" }]
  },
  "device.fail": {
    isOutage: false,
    isPossible: ({ workers }) => workers.some(({ devices = [] }) => devices.length > 0),
    generate: ({ topology }) => fc.oneof(...topology.workers.flatMap(({ devices = [], name }) => devices.map((device) =>
      fields("device.fail", { duration_ms: duration, machine: fc.constant(name), device: fc.constant(device.name) }))))
  },
  "cooling.fail": {
    likelihood: 0.1,
    generate: (targets) => fields("cooling.fail",
      { duration_ms: duration, machine: machine(targets), trips: fc.boolean() }),
    simpler: (fault) => fault.trips ? [{ ...fault, trips: false }] : []
  },
  "kernel.hang": {
    likelihood: 0.1,
    generate: (targets) => fields("kernel.hang",
      { duration_ms: duration, machine: machine(targets), isWatched: fc.boolean() }),
    simpler: (fault) => fault.isWatched ? [] : [{ ...fault, isWatched: true }]
  },
  "machine.pressure": {
    generate: (targets) => fields("machine.pressure", {
      duration_ms: duration, machine: worker(targets), resource: fc.constantFrom("memory", "disk", "pid"),
      isSoft: fc.constantFrom(undefined, undefined, true)
    })
  },
  "network.partition": {
    generate: (targets) => fc.tuple(split(targets), fc.boolean(), duration).map(([sides, oneWay, duration_ms]) =>
      defined({ type: "network.partition", ...sides, oneWay, duration_ms })),
    simpler: narrower,
    within: (fault, machines) => ({
      ...fault, from: fault.from.filter((name) => machines.has(name)), to: fault.to.filter((name) => machines.has(name))
    }),
    // A partition is an outage of its smaller side.
    affected: ({ from, to }) => from.length === to.length ? [...from, ...to] : from.length < to.length ? from : to
  },
  "network.loss": {
    generate: (targets) => fc.tuple(pair(targets), fc.constantFrom(0.01, 0.1, 0.5, 0.9), duration)
      .map(([ends, probability, duration_ms]) => defined({ type: "network.loss", ...ends, probability, duration_ms }))
  },
  "network.slow": {
    generate: (targets) => fc.tuple(pair(targets), logUniform(5, 20_000), duration)
      .map(([ends, latency_ms, duration_ms]) => defined({ type: "network.slow", ...ends, latency_ms, duration_ms }))
  },
  "network.reset": { generate: (targets) => pair(targets).map((ends) => ({ type: "network.reset", ...ends })) },
  "network.halfOpen": { generate: (targets) => pair(targets).map((ends) => ({ type: "network.halfOpen", ...ends })) },
  "nic.fail": {
    generate: (targets) => fields("nic.fail",
      { duration_ms: duration, machine: machine(targets), state: fc.constantFrom("down", "rxOnly", "txOnly") })
  },
  "nic.flap": {
    likelihood: 0.1,
    generate: (targets) => fields("nic.flap", { duration_ms: duration, machine: machine(targets) })
  },
  "balancer.pin": {
    generate: ({ topology }) => fields("balancer.pin",
      { duration_ms: duration, backend: fc.nat(topology.apiServers - 1).map((i) => `api-server/${i}`) }),
    isOutage: false
  },
  "disk.fail": {
    generate: (targets) => fields("disk.fail", { duration_ms: duration, machine: machine(targets),
      state: fc.constantFrom("slow", "full", "readonly", "io") })
  },
  "disk.lose": { generate: (targets) => fields("disk.lose", { machine: machine(targets) }) },
  "clock.jump": { generate: (targets) => fields("clock.jump", { machine: machine(targets), by_ms: jump }) },
  "clock.rate": {
    generate: (targets) => fields("clock.rate", { duration_ms: duration, machine: machine(targets), rate }),
    isValid: (fault) => fault.rate > slowestClock && fault.rate < fastestClock,
    isOutage: false
  },
  "registry.fail": { generate: () => fields("registry.fail", { duration_ms: duration }) },
  "containers.kill": { generate: (targets) => fields("containers.kill", { machine: worker(targets) }) },
  "runtime.slow": {
    generate: (targets) => fields("runtime.slow",
      { duration_ms: load_ms, machine: worker(targets), latency_ms: logUniform(200, 60_000) })
  },
  // A process's watch of one resource stalls. For an API server, all its watches on etcd stall.
  "watch.hold": {
    generate: (targets) => process(targets).filter(watches).chain((name) => fields("watch.hold", {
      duration_ms: duration, process: fc.constant(name),
      resource: name.startsWith("api-server/") ? fc.constant(undefined) : targets.watched
    }))
  },
  "vm.migrate": { ...cloudOnly, generate: (targets) => fields("vm.migrate", { machine: worker(targets) }) },
  "host.fail": {
    ...cloudOnly, generate: (targets) => fields("host.fail", { duration_ms: duration, machine: worker(targets) })
  },
  "vm.reclaim": {
    ...cloudOnly, generate: (targets) => fc.tuple(worker(targets), fc.constantFrom(...spotNotices_ms))
      .map(([machine, notice_ms]) =>
        ({ type: "vm.reclaim" as const, machine, notice_ms, duration_ms: notice_ms + margin_ms }))
  },
  "machine.lose": {
    ...cloudOnly, generate: (targets) => fields("machine.lose", { machine: worker(targets) })
  },
  "cloud.trouble": {
    generate: () => fields("cloud.trouble", {
      duration_ms: duration, trouble: fc.constantFrom("failing", "throttling", "silent", "soldOut")
    }),
    isPossible: hasCloud
  },
  // A fault on single requests. request-faults.ts generates it, because it is aimed at the run's operations.
  "request.fail": {
    isOutage: false,
    affected: () => [],
    isValid: ({ nth }) => nth >= 1,
    simpler: (fault) => [
      ...fault.outcome !== "stall" && fault.duration_ms !== 0 ? [{ ...fault, duration_ms: 0 }] : [],
      ...fault.nth > 1 ? [{ ...fault, nth: 1 }] : [],
      ...fault.outcome === "error" ? [] : [{ ...fault, outcome: "error" as const }]
    ]
  }
}
const kindOf = (fault: Fault): FaultKind<Fault> => faultKinds[fault.type] as unknown as FaultKind<Fault>

export const isPossible = (kind: Fault["type"], topology: Topology): boolean =>
  faultKinds[kind].isPossible?.(topology) ?? true

/** One fault of an enabled kind. */
export const single = (targets: Targets, on: Swarm): fc.Arbitrary<ReadonlyArray<Placed>> | undefined => {
  const enabled = (Object.keys(faultKinds) as Array<Fault["type"]>)
    .filter((kind) => on.has(`fault:${kind}`) && isPossible(kind, targets.topology))
    .flatMap((kind): ReadonlyArray<fc.Arbitrary<object>> => [faultKinds[kind].generate?.(targets) ?? []].flat())
  if (enabled.length === 0) return undefined
  return fc.oneof(...enabled).map((body) => [{ ...body, after_ms: 0 } as Placed])
}

/** Shrink candidates, most aggressive first: those of the kind, a shorter duration, a rounder time, no delay. */
export const simplerFault = (fault: Fault): ReadonlyArray<Fault> => {
  const forms = [...kindOf(fault).simpler?.(fault) ?? []]
  if ("duration_ms" in fault && fault.duration_ms !== undefined && fault.duration_ms > 1_000) {
    forms.push({ ...fault, duration_ms: roundedTime(Math.round(fault.duration_ms / 2)) })
  }
  const at_ms = roundedTime(fault.at_ms)
  if (at_ms !== fault.at_ms) forms.push({ ...fault, at_ms })
  if (fault.upon !== undefined && fault.upon.delay_ms > 0) {
    forms.push({ ...fault, upon: { ...fault.upon, delay_ms: 0 } })
  }
  return forms
}

/** The fault restricted to these machines. The result is invalid if none of its targets remain. */
export const within = (fault: Fault, machines: ReadonlySet<string>): Fault =>
  kindOf(fault).within?.(fault, machines) ?? fault

export const isValid = (fault: Fault): boolean => kindOf(fault).isValid?.(fault) ?? true
/** The machines for which the fault counts as an outage. */
export const affectedMachines = (fault: Fault): ReadonlyArray<string> =>
  kindOf(fault).affected?.(fault) ?? machinesOf(fault)
export const isOutage = (fault: Fault): boolean => kindOf(fault).isOutage ?? true
