/** The settings and the shortcuts that only large clusters use. */
import { expect, it } from "vitest"
import { charts } from "#model/cluster.ts"
import { readyOf } from "#model/controllers/node-lifecycle/taints.ts"
import type { Line } from "#model/events.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { Conformance } from "#harness/checks/conformance.ts"
import { run } from "#harness/run.ts"
import { committed } from "#properties/framework/history.ts"
import { latest, Versioned, View } from "#properties/framework/history/versioned.ts"
import { WatchedPods } from "#properties/kubernetes/kubelet/watched-pods.ts"
import { broken, type Given } from "#properties/testing/history.ts"
import { smallRun } from "#properties/testing/small-run.ts"

const workers = (count: number) => Array.from({ length: count }, (_, i) =>
  ({ name: `worker-${i}`, zone: "zone-a", capacity: { cpu: "4", memory: "8Gi" } }))
const linesOf = (input: Parameters<typeof run>[0]) => {
  const lines: Array<Line> = []
  const result = run(input, { properties, judge: () => new Conformance({ charts }), record: (one) => lines.push(one) })
  return { lines, result }
}

it("with rarer heartbeats, a silent node becomes Unknown after five of them, and every property holds", () => {
  const input = smallRun([{ type: "process.pause", id: 1, at_ms: 100_000, process: "kubelet/worker-0" }])
  const { lines, result } = linesOf({ ...input, safety_ms: 400_000, core_ms: 0,
    topology: { ...input.topology, store: "abstract", leaderElect: false, workers: workers(2), nodeHeartbeat_s: 60 } })
  expect(result).toMatchObject({ verdict: "held", broken: undefined })
  const marked = lines.find((line) =>
    committed(line, "nodes") && readyOf(committed(line, "nodes")!.object) === "Unknown")!
  const renewals = lines.filter((line) =>
    line.seq < marked.seq && committed(line, "leases")?.object.metadata.name === "worker-0")
  expect(renewals.length).toBe(2)
  expect(marked.at_ms - renewals[1]!.at_ms).toBeGreaterThan(300_000)
  expect(marked.at_ms - renewals[1]!.at_ms).toBeLessThan(315_000)
})

it("among many kubelets, one that ignores memory pressure is found", () => {
  const input = smallRun([{ type: "machine.pressure", id: 1, at_ms: 20_000, machine: "worker-17", resource: "memory" }])
  const { lines, result } = linesOf({ ...input, operations: [], safety_ms: 60_000, healed_ms: 0,
    topology: { ...input.topology, store: "abstract", leaderElect: false, workers: workers(18) } })
  expect(result.broken).toBeUndefined()
  const ignored = lines.filter(({ event }) => !event.type.startsWith("shortage."))
    .map(({ actor, at_ms, entity, event, state }): Given => [at_ms, actor, event, entity, state as string])
  expect(broken(properties.find(({ id }) => id === "kubelet.pressure-relieved")!, ignored))
    .toContain('worker-17 has memory pressure level "hard"')
})

it("of many watched pods, an event concerns those of its machine, and all of them once a second", () => {
  const pods = new WatchedPods()
  for (let i = 0; i < 40; i++) pods.add(`u${i}`, `n${i % 20}`)
  const at = (at_ms: number) => [...pods.at({ at_ms, actor: "kubelet/n3", event: { type: "kubelet.synced" } } as Line)]
  expect(at(0).length).toBe(40)
  expect(at(999)).toEqual(["u3", "u23"])
  pods.delete("u3")
  expect(at(999)).toEqual(["u23"])
  expect(at(1_000).length).toBe(39)
})

it("a forgetful history keeps a batch whole, and afterwards the first and the latest versions", () => {
  const kept = new Versioned<number>({}, () => 2)
  const objects = () => new View(kept, latest).versions("u").map(({ object }) => object)
  for (let i = 0; i < 6; i++) kept.put("u", "key", { seq: i, at_ms: i, revision: i, object: i })
  expect(objects()).toEqual([0, 1, 2, 3, 4, 5])
  kept.settle()
  expect(objects()).toEqual([0, 4, 5])
})
