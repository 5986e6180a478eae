import { expect, it } from "vitest"
import type { Fault } from "#model/events/faults.ts"
import { properties } from "#properties/all.ts"
import { Run } from "#properties/harness/run.ts"
import { smallRun } from "#properties/testing/small-run.ts"

const id = "node-lifecycle.grace-period-respected"
const cutOff: Fault = {
  id: 1,
  at_ms: 20_000,
  type: "network.partition",
  from: ["worker-1"],
  to: ["cp-0"],
  oneWay: false
}
const pause = (at_ms: number): Fault => ({
  id: 2,
  at_ms,
  duration_ms: 3_000,
  type: "process.pause",
  process: "controller-manager/0"
})

it.each([
  { name: "a partition of its worker", faults: [cutOff], exempted: {} },
  { name: "an earlier pause of the controller", faults: [cutOff, pause(25_000)], exempted: {} },
  { name: "a pause near the deadline", faults: [cutOff, pause(63_000)], exempted: { "control-plane-fault": 1 } }
])("a silent node after $name has the exemptions $exempted", ({ exempted, faults }) => {
  const run = new Run(
    { ...smallRun(faults), healed_ms: 0 },
    { properties: properties.filter((property) => property.id === id) }
  )
  while (run.step()) continue
  expect(run.cases()[id]).toEqual({ premises: 1, exempted })
})
