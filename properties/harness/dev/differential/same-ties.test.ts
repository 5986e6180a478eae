import { expect, it } from "vitest"
import { withSameTies } from "#harness/dev/differential/same-ties.ts"
import { run } from "#harness/run.ts"

const capacity = { cpu: "2", memory: "4Gi", pods: "10" }
const workers = ["worker-1", "worker-2", "worker-3"].map((name) => ({ name, zone: "zone-a", capacity }))
const spec = (nodeSelector) => ({ nodeSelector, containers: [{ name: "main", image: "web:1" }] })

const play = (seed, parts, nodeSelector) => {
  const lines = []
  const input = {
    seed,
    topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1, store: "abstract", workers },
    operations: [{ type: "pod.create", id: 1, at_ms: 20_000, name: "web", spec: spec(nodeSelector) }],
    ...{ swarm: [], faults: [], choices: [], safety_ms: 25_000, core_ms: 0, healed_ms: 0 }
  }
  run(input, { properties: [], parts, listen: (line) => lines.push(line) })
  return { lines, node: lines.findLast(({ event }) => event.object?.kind === "Pod").event.object.spec.nodeName }
}
const seeds = [2, 3, 4, 5, 6, 7]

it("a tie is decided as in the other run, and a filter still applies", () => {
  const first = play(1)
  const parts = () => ({ scheduler: { best: withSameTies(first.lines) } })
  expect(new Set(seeds.map((seed) => play(seed).node)).size).toBeGreaterThan(1)
  expect(new Set(seeds.map((seed) => play(seed, parts()).node))).toEqual(new Set([first.node]))
  const other = workers.find(({ name }) => name !== first.node).name
  expect(play(2, parts(), { "kubernetes.io/hostname": other }).node).toBe(other)
})
