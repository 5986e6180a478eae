/** Which state of a machine survives which fault. */
import { Effect } from "effect"
import { expect, it } from "vitest"
import { Disk, Machine, Process } from "#impl/ports.ts"
import { World } from "#impl/sim/world.ts"
import type { Line } from "#model/events.ts"
import type { Fault } from "#model/events/faults.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { properties } from "#properties/kubernetes/hardware.ts"

interface Found {
  /** State in memory outside the process, such as containers. */
  readonly memory: number
  readonly disk: number
  readonly bootId: string
  readonly machineId: string
}

/** Returns the state that a process finds at each of its starts, and the event types of the run. */
const foundAfter = (fault: object, isVirtual: boolean) => {
  const found: Array<Found> = []
  const lines: Array<Line> = []
  const world = new World({ seed: 1, listen: (line) => void lines.push(line) })
  world.addMachine({ name: "m", role: "worker", capacity: {}, labels: {}, isVirtual })
  world.addProcess({ name: "kubelet/m", machine: "m", program: Effect.gen(function* () {
    const disk = yield* Disk
    const machine = yield* Machine
    yield* Process
    const memory = machine.memory("starts", () => ({ count: 0 }), () => {})
    found.push({ memory: memory.count++, disk: (yield* disk.read("f")).length, bootId: machine.bootId(),
      machineId: machine.machineId() })
    yield* disk.append("f", { data: "x", checksum: 1 }, 1)
    yield* disk.sync("f")
    return yield* Effect.never
  }).pipe(Effect.orDie) })
  world.inject({ id: 1, at_ms: 1_000, machine: "m", ...fault } as unknown as Fault)
  world.start()
  world.run(900_000)
  expect(new Monitors(properties).onEvent(lines).map(({ message }) => message)).toEqual([])
  return { found, types: new Set(lines.map(({ event }) => event.type)) }
}

const [lost, keeps] = ["lost", "kept"] as const
interface Row {
  readonly what: string
  readonly fault: object
  readonly isVirtual?: true
  readonly memory: "lost" | "kept"
  readonly disk: "lost" | "kept"
  readonly boot: "lost" | "kept"
  readonly machine: "lost" | "kept"
}
const long = { duration_ms: 60_000 }
const rows: ReadonlyArray<Row> = [
  { what: "the restart of a process", fault: { type: "process.crash", process: "kubelet/m", restart_ms: 10 },
    memory: keeps, disk: keeps, boot: keeps, machine: keeps },
  { what: "a reboot", fault: { type: "machine.reboot" }, memory: lost, disk: keeps, boot: lost, machine: keeps },
  { what: "a panic", fault: { type: "machine.kernelPanic" }, memory: lost, disk: keeps, boot: lost, machine: keeps },
  { what: "a loss of power", fault: { type: "machine.powerLoss", ...long },
    memory: lost, disk: keeps, boot: lost, machine: keeps },
  { what: "the reset of a kernel that hangs", fault: { type: "kernel.hang", isWatched: true, ...long },
    memory: lost, disk: keeps, boot: lost, machine: keeps },
  { what: "a stop and a start", fault: { type: "machine.switchOff", heeds: true, ...long }, isVirtual: true,
    memory: lost, disk: keeps, boot: lost, machine: keeps },
  { what: "a restart on another host", fault: { type: "host.fail", ...long }, isVirtual: true,
    memory: lost, disk: keeps, boot: lost, machine: keeps },
  { what: "a new image on a new disk", fault: { type: "disk.lose" },
    memory: lost, disk: lost, boot: lost, machine: lost }
]

it.each(rows)("$what", ({ boot, disk, fault, isVirtual = false, machine, memory }) => {
  const { found: [before, after, ...more] } = foundAfter(fault, isVirtual)
  expect(more).toEqual([])
  expect({
    memory: after!.memory === 1 ? keeps : lost, disk: after!.disk === 1 ? keeps : lost,
    boot: after!.bootId === before!.bootId ? keeps : lost,
    machine: after!.machineId === before!.machineId ? keeps : lost
  }).toEqual({ memory, disk, boot, machine })
})

it("a live migration goes unnoticed", () => {
  const { found, types } = foundAfter({ type: "vm.migrate" }, true)
  expect(found).toHaveLength(1)
  expect(types).toContain("vm.resumed")
})

it("a reclaimed virtual machine is destroyed, but not before its notice period ends", () => {
  const { found, types } = foundAfter({ type: "vm.reclaim", notice_ms: 30_000, duration_ms: 31_000 }, true)
  expect(found).toHaveLength(1)
  expect(types).toContain("machine.vanished")
  expect(foundAfter({ type: "vm.reclaim", notice_ms: 30_000, duration_ms: 20_000 }, true).types).toContain("vm.kept")
})
