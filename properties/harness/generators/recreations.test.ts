import { describe, expect, it } from "vitest"
import { charts } from "#model/cluster.ts"
import { Conformance } from "#properties/harness/check/conformance.ts"
import { withRecreations } from "#properties/harness/generators/recreations.ts"
import { decodeRunInput } from "#properties/harness/generators/run-input.ts"
import { run } from "#properties/harness/run.ts"

const spec = { containers: [{ name: "main", image: "web:1" }] }
const written = (seed, operations = [{ id: 1, at_ms: 3_000, type: "pod.create", name: "pod-0", spec }]) =>
  decodeRunInput({
    seed, swarm: ["program:server"], operations, faults: [], choices: [], safety_ms: 10_000, core_ms: 0, healed_ms: 0,
    topology: { etcds: 1, store: "abstract", apiServers: 1, schedulers: 1, controllerManagers: 1,
      workers: [{ name: "worker-1", zone: "zone-a", capacity: { cpu: "2", memory: "4Gi", pods: "10" } }] }
  })
const seeds = Array.from({ length: 20 }, (_, i) => i)

describe("re-creations", () => {
  it("leave a run without creations as it is", () => {
    expect(withRecreations(written(1, []))).toEqual(written(1, []))
  })
  it("add operations to those of the run, and give a valid input", () => {
    for (const seed of seeds) {
      const { operations } = decodeRunInput(withRecreations(written(seed)))
      expect(operations).toContainEqual(written(seed).operations[0])
      expect(operations.length).toBeGreaterThan(1)
    }
  })
})

describe("a deletion behind a finalizer", () => {
  it("removes even a namespace only after the finalizer, and conforms to the charts", () => {
    const input = written(1, [
      { id: 1, at_ms: 1_000, type: "any.create", resource: "namespaces", object: { metadata: { name: "team" } } },
      { id: 2, at_ms: 2_000, type: "any.delete", resource: "namespaces", namespace: "", name: "team", held_ms: 15_000 }
    ])
    const removals_ms = []
    const { broken } = run({ ...input, safety_ms: 20_000 }, {
      properties: [], judge: () => new Conformance({ charts }),
      record: ({ at_ms, event }) => {
        if (event.type === "object.deleted" && event.resource === "namespaces") removals_ms.push(at_ms)
      }
    })
    expect(broken?.message).toBeUndefined()
    expect(removals_ms.map((at_ms) => at_ms > 17_000)).toEqual([true])
  })
})
