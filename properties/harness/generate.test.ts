import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { generateRun } from "#harness/generate.ts"
import { faultKinds } from "#harness/generate/faults.ts"
import { focusAreaNames, onlyAbout } from "#harness/generate/focus-areas.ts"
import { largeOnly } from "#harness/generate/swarm.ts"
import { machineOf } from "#properties/framework/faults.ts"
import { frozenAfter, validFaults, survivable, survivableCore } from "#harness/generate/fault-constraints.ts"
import { controlPlane, decodeRunInput, RunInput } from "#harness/generate/run-input.ts"
import { operationKinds } from "#harness/generate/operations/table.ts"

const mixed = Array.from({ length: 100 }, (_, i) => generateRun(7, i))
const large = Array.from({ length: 200 }, (_, i) => generateRun(7, i, { weights: largeOnly }))
const runs = [...mixed, ...large]

describe("arbitraries", () => {
  it("generates runs that survive a round trip through JSON", () => {
    const encode = Schema.encodeUnknownSync(RunInput)
    for (const run of runs) expect(decodeRunInput(JSON.parse(JSON.stringify(encode(run))))).toEqual(run)
  })

  it("is a function of the seed and the index", () => {
    expect(generateRun(7, 3)).toEqual(runs[3])
    expect(generateRun(8, 3)).not.toEqual(runs[3])
  })

  it("generates every kind of operation and fault, in order of time, with distinct ids", () => {
    // Some operations belong to one focus area, which 200 runs may hardly visit.
    const focused = focusAreaNames.flatMap((area) =>
      Array.from({ length: 8 }, (_, i) => generateRun(7, i, { weights: new Map([...onlyAbout(area), ...largeOnly]) })))
    const operations = new Set([...runs, ...focused].flatMap((run) => run.operations.map(({ type }) => type)))
    const faults = new Set(runs.flatMap((run) => run.faults.map(({ type }) => type)))
    expect([...operations, "etcd.session"].sort()).toEqual(Object.keys(operationKinds).sort())
    expect(Object.keys(faultKinds).filter((kind) => !faults.has(kind as never))).toEqual([])
    for (const { operations, faults, safety_ms } of runs) {
      for (const list of [operations, faults]) {
        expect(new Set(list.map(({ id }) => id)).size).toBe(list.length)
        expect(list.every(({ at_ms }, i) => at_ms <= safety_ms && (i === 0 || list[i - 1]!.at_ms <= at_ms))).toBe(true)
      }
    }
  })

  it("generates runs with a focus area, whose operations are mostly of that area and never of another", () => {
    const about = runs.filter(({ swarm }) => swarm.includes("about:jobs"))
    expect(about.length).toBeGreaterThan(2)
    // A session and an operation on any kind of object count for the kind that they concern.
    const types = about.flatMap(({ operations }) => operations.map((one) => one.type === "api.session" ? one.topic
      : one.type.startsWith("any.") && "resource" in one && one.resource === "jobs" ? "job.any" : one.type))
    expect(types.filter((type) => type.startsWith("job.")).length).toBeGreaterThan(types.length / 2)
    expect(types.filter((type) => /^(deployment|service|budget|quota)\./.test(type))).toEqual([])
  })

  it("generates valid faults whose targets exist", () => {
    for (const { faults, topology } of runs) {
      expect(validFaults(faults, topology)).toEqual(faults)
      const carriers = controlPlane(topology).slice(0, topology.etcds)
      const lost = new Set(faults.flatMap((fault) => fault.type === "disk.lose" ? [fault.machine] : []))
      const left = carriers.filter((machine) => !lost.has(machine))
      expect(left.length).toBeGreaterThan(carriers.length / 2)
      const core = survivableCore(topology, faults, lost)
      expect(left.filter((machine) => core.machines.has(machine)).length).toBeGreaterThan(carriers.length / 2)
    }
  })

  it("generates long lists of operations and faults in large runs", () => {
    const mean = (numbers: ReadonlyArray<number>) => numbers.reduce((a, b) => a + b, 0) / numbers.length
    expect(mean(large.map(({ operations }) => operations.length))).toBeGreaterThan(20)
    expect(mean(large.map(({ faults }) => faults.length))).toBeGreaterThan(8)
  })

  it("generates mostly small runs, and disables components only in those", () => {
    const small = mixed.filter(({ swarm }) => swarm.includes("run:small"))
    expect(small.length).toBeGreaterThan(0.75 * mixed.length)
    expect(small.every(({ topology }) => topology.workers.length <= 3)).toBe(true)
    expect(small.filter(({ topology }) => topology.disabled !== undefined).length).toBeGreaterThan(small.length / 2)
    expect(large.filter(({ topology }) => topology.disabled !== undefined)).toEqual([])
  })
})

describe("faults", () => {
  it("know the machine of a process, and which faults outlast the safety phase", () => {
    expect(machineOf("etcd/1")).toBe("cp-1")
    expect(machineOf("kubelet/worker-3")).toBe("worker-3")
    const crash = { type: "process.crash", id: 1, at_ms: 5, process: "etcd/0", restart_ms: 1 } as const
    expect(frozenAfter(crash, 0)).toBe(crash)
    const registry = { type: "registry.fail", id: 1, at_ms: 5, duration_ms: 10 } as const
    expect(frozenAfter(registry, 100)).toBe(registry)
    expect(frozenAfter(registry, 10)).toEqual({ type: "registry.fail", id: 1, at_ms: 5 })
  })
})

describe("survivable faults", () => {
  const down = (id: number, machine: string, duration_ms?: number) =>
    ({ type: "machine.powerLoss", id, at_ms: id, machine,
      ...(duration_ms === undefined ? {} : { duration_ms }) }) as const
  const topology = runs.find((run) => run.topology.etcds === 3)!.topology

  it("keep the long outages of a minority of the control plane, and shorten the others", () => {
    const faults = [down(1, "cp-0"), down(2, "cp-1", 1_000), down(3, "cp-1"), down(4, "cp-0", 60_000),
      down(5, "worker-1")]
    const kept = survivable(faults, topology)
    expect([kept[0], kept[1], kept[3], kept[4]]).toEqual([faults[0], faults[1], faults[3], faults[4]])
    expect(kept[2]).toEqual({ ...faults[2], duration_ms: 4 })
  })

  it("count a partition of one machine from the rest as that machine's outage", () => {
    const cut = { type: "network.partition", id: 1, at_ms: 1, from: ["cp-2"], to: ["cp-0", "cp-1"],
      oneWay: false } as const
    expect(survivable([cut, down(2, "cp-2")], topology)).toEqual([cut, down(2, "cp-2")])
  })
})

it("gives storage to a run about volumes whose swarm options lack it", () => {
  const { swarm, topology } = generateRun(402, 23, { weights: onlyAbout("volumes") })
  expect([swarm.includes("run:storage"), topology.hasStorage]).toEqual([false, true])
})
