import { expect, it } from "vitest"
import { asPlayed } from "#harness/dev/differential/as-played.ts"
import { generateRun } from "#harness/generate.ts"

const upon = { actor: "etcd", event: "object.created", nth: 1, delay_ms: 0 }
const cordon = (id) => ({ type: "node.cordon", node: "worker-1", id, at_ms: 0, upon })
const reboot = (id) => ({ type: "machine.reboot", machine: "worker-1", id, at_ms: 0, upon })
const input = { ...generateRun(1, 0), operations: [1, 2, 3, 4].map(cordon), faults: [5, 6].map(reboot) }
const performed = (id, at_ms, outcome) => [
  { at_ms, actor: "world", event: { type: "operation.invoked", operation: cordon(id) } },
  { at_ms, actor: "world", event: { type: "operation.completed", operation: cordon(id), outcome } }
]
const lines = [
  ...performed(2, 9_000, "ok"),
  ...performed(1, 9_010, "NotFound"),
  ...performed(3, 9_020, "unknown"),
  { at_ms: 9_500, actor: "world", event: { type: "fault.injected", fault: { ...reboot(6), at_ms: 9_500 } } }
]
const variants = (shift_ms) => Array.from({ length: 30 }, (_, seed) => asPlayed(input, lines, seed, shift_ms))

it("only the steps that happened are played, at their times and without triggers", () => {
  for (const { faults, operations } of variants(0)) {
    expect(operations[0]).toEqual({ type: "node.cordon", node: "worker-1", id: 2, at_ms: 9_000 })
    expect(faults.filter(({ type }) => type === "machine.reboot")).toEqual([
      { type: "machine.reboot", machine: "worker-1", id: 6, at_ms: 9_500 }
    ])
  }
})

it("a shift keeps the order, and only an operation with an open outcome may be left out", () => {
  const orders = variants(3_000).map(({ operations }) =>
    operations
      .toSorted((a, b) => a.at_ms - b.at_ms)
      .map(({ id }) => id)
      .join()
  )
  expect(new Set(orders)).toEqual(new Set(["2,1", "2,1,3"]))
})
