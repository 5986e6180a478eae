import { expect, it } from "vitest"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

it("a process owes no work once its own machine has vanished", () => {
  const node = objectOf("Node", "one", {
    status: { capacity: { memory: "8Gi" }, conditions: [{ type: "MemoryPressure", status: "True" }] }
  })
  const after = (machine, type) =>
    new Outcomes()
      .event(0, "machine/one", { type: "process.started", process: "kubelet/one" })
      .put(0, "nodes", node)
      .event(1_000, `machine/${machine}`, { type }, machine)
      .check("kubelet.pressure-condition-cleared", 3_600_000)
  expect(after("one", "machine.vanished")).toBe("machine-vanished")
  expectNearMiss("machine-vanished", after("other", "machine.vanished")).toContain("MemoryPressure is True")
  expect(after("one", "machine.unitsStarted")).toContain("MemoryPressure is True")
})
