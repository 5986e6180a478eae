/** A machine fails permanently in the core phase. Its pods must run elsewhere, or a property is violated. */
import { describe, expect, it } from "vitest"
import type { Parts } from "#impl/cluster/options.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { run } from "#harness/run.ts"
import { properties } from "#properties/kubernetes/cluster/machine-loss.ts"

const capacity = { cpu: "2", memory: "8Gi", pods: "20" }
const zone = "zone-a"
const input: RunInput = {
  seed: 1, swarm: [], persistentUsers: false, faults: [], choices: [],
  topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1,
    workers: ["worker-1", "worker-2"].map((name) => ({ name, zone, capacity })),
    cloud: { groups: [{ name: "pool", zone, capacity, size_min: 1, size_max: 4 }], quota: 4 } },
  // One pod per machine, and one that needs a new machine. No taint evicts them: only the cloud reveals the loss.
  operations: [{ id: 1, at_ms: 10_000, type: "replicaSet.create", name: "web-0", replicas: 3, template: {
    containers: [{ name: "main", image: "web:1", resources: { requests: { cpu: "1500m" } } }],
    tolerations: [{ operator: "Exists", effect: "NoExecute" }]
  } }],
  coreFaults: [{ id: 2, type: "machine.lose", machine: "worker-1", at_ms: 5_000 }],
  safety_ms: 30_000, core_ms: 800_000, healed_ms: 0
}
const broken = (parts: Parts = {}): readonly [string | undefined, string | undefined] => {
  const { broken: found } = run(input, { properties, parts })
  return [found?.kind, found?.message]
}

describe("a ReplicaSet's pods run although their machine fails in the core phase", () => {
  it("holds", () => expect(broken()).toEqual([undefined, undefined]))
  it.each<[string, Parts, RegExp]>([
    ["no machine is requested", { cloud: { nodeGroup: { sizeOf: ({ size }) => size } } }, /is pending/],
    ["the Node of the machine stays", { cloud: { cloudNodeLifecycle: { isGone: () => false } } },
      /which no longer exists/]
  ])("but not when %s", (_, parts, message) => {
    const [kind, said] = broken(parts)
    expect(kind).toBe("liveness")
    expect(said).toMatch(message)
  })
})
