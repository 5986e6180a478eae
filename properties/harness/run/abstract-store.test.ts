/** Whole runs on the abstract store, under faults of its endpoints and their machines. */
import { describe, expect, it } from "vitest"
import type { Line } from "#model/events.ts"
import { judging } from "#harness/options/checks.ts"
import { withAbstractStore } from "#harness/generate/abstract-store.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { run } from "#harness/run.ts"

const template = { containers: [{ name: "main", image: "web:1" }] }
const inputOf = (faults, rest = {}) => withAbstractStore(decodeRunInput({
  seed: 1, swarm: [], choices: [], safety_ms: 25_000, core_ms: 0, healed_ms: 0, faults,
  topology: { etcds: 3, apiServers: 2, schedulers: 1, controllerManagers: 1,
    workers: [{ name: "worker-1", zone: "zone-a", capacity: { cpu: "4", memory: "8Gi", pods: "20" } }] },
  operations: [{ type: "replicaSet.create", id: 1, at_ms: 10_010, name: "web-0", replicas: 8, template }], ...rest
}))
const ran = (input, parts?) => {
  const lines: Array<Line> = []
  return { ...run(input, { ...judging(parts).options, record: (line) => lines.push(line) }), lines }
}

describe("a run on the abstract store", () => {
  it("holds through all phases with an isolated endpoint, which cancels its stale watches", () => {
    const cut = { type: "network.partition", id: 1, at_ms: 10_000, from: ["cp-1"], to: ["cp-0", "cp-2"], oneWay: false }
    const { lines, verdict } = ran(inputOf([cut], { core_ms: 320_000, healed_ms: 1_500_000 }))
    expect(verdict).toBe("held")
    expect(lines.filter(({ chart }) => /^etcd\.(raft|disk|member)$/.test(chart))).toEqual([])
    const canceled = lines.filter(({ event }) => event.type === "etcdWatch.canceled")
    expect(new Set(canceled.map(({ actor }) => actor))).toEqual(new Set(["etcd/1"]))
    // The core phase would end at once if the endpoints counted as members that have not bootstrapped.
    const [, core, healed] = lines.filter(({ event }) => event.type === "phase.began")
    expect(healed!.at_ms - core!.at_ms).toBeGreaterThanOrEqual(30_000)
  })

  it("checks the watches", () => {
    const watchStart = (requested, revision) => Math.max(requested, revision + 1) + 1
    expect(ran(inputOf([]), { etcd: { watchStart } }).broken?.id).toMatch(/^etcd\.(watch-complete|progress-not)/)
  })

  it("waits for a watch event instead of a log entry, and drops the faults that wait for an election", () => {
    const crash = (id, event) => ({ type: "process.crash", id, at_ms: 10_000, process: "etcd", restart_ms: 500,
      upon: { actor: "etcd", event, nth: 1, delay_ms: 0 } })
    const input = inputOf([crash(1, "entry.applied"), crash(2, "raft.elected")])
    expect(input.faults).toEqual([crash(1, "etcdWatch.sent")])
    expect(ran(input).counts.faults).toEqual({ "process.crash": 1 })
  })
})
