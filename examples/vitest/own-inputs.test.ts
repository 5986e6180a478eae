import * as fc from "fast-check"
import { check, fault, inputOf, topology, workload } from "plimsoll"
import { it } from "vitest"

// Any cluster and workload, but only crashes and losses of power.
const inputs = topology().chain((cluster) =>
  fc.record({
    topology: fc.constant(cluster),
    operations: workload(cluster),
    faults: fc.array(fault(cluster, { types: ["process.crash", "machine.powerLoss"] }), { maxLength: 3 }),
    seed: fc.nat()
  })
)

it("no property is violated under crashes", { timeout: 120_000 }, async () => {
  await check({ inputs: inputs.map(inputOf), runs: 3 })
})
