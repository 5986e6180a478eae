import { describe, expect, it } from "vitest"
import { longTimers_ms, longTimersIn, sometimesWithLongFault, withLongFault } from "#harness/generate/long-faults.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"

const spec = { containers: [{ name: "main", image: "web:1" }] }
const written = (seed, operations = [{ id: 1, at_ms: 3_000, type: "pod.create", name: "pod-0", spec }]) =>
  decodeRunInput({
    seed, swarm: [], operations, faults: [], choices: [], safety_ms: 10_000, core_ms: 0, healed_ms: 0,
    topology: { etcds: 3, apiServers: 1, schedulers: 1, controllerManagers: 1,
      workers: [{ name: "worker-1", zone: "zone-a", capacity: { cpu: "2", memory: "4Gi", pods: "10" } }] }
  })
const seeds = Array.from({ length: 20 }, (_, i) => i)

describe("a long fault", () => {
  it("is measured against the long durations of limits, in any unit", () => {
    expect(longTimersIn([{ short_ms: 1_000, sync_ms: 3_600_000, calls_per_s: 5_000 }, { wait_s: 600, size: 1e9 }]))
      .toEqual([600_000, 3_600_000])
  })
  it("outlasts a long timer, and ends within the safety phase", () => {
    const faults = seeds.map((seed) => withLongFault(written(seed))).flatMap(({ faults, safety_ms }) =>
      faults.map(({ at_ms, duration_ms, restart_ms }) => ({ at_ms, lasts_ms: duration_ms ?? restart_ms, safety_ms })))
    expect(faults.length).toBeGreaterThan(0)
    expect(faults.filter(({ at_ms, lasts_ms, safety_ms }) =>
      !(lasts_ms > longTimers_ms[0] && at_ms + lasts_ms < safety_ms))).toEqual([])
  })
  it("is never added to a cluster with raft", () => {
    const inputs = seeds.map((seed) => ({ ...written(seed), swarm: ["run:faults", "run:small"] }))
    expect(inputs.map(sometimesWithLongFault)).toEqual(inputs)
  })
})
