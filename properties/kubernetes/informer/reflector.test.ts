/** The reflector's recovery, compared with client-go's. */
import { expect, it } from "vitest"
import { firstRejected, ofType, runScript, type Timed } from "#properties/testing/scripted-cluster.ts"

it("resets its back-off during a long outage", () => {
  const lines = runScript({ until_ms: 200_000, topology: { workers: [{ name: "w", zone: "", capacity: {} }] },
    faults: [{ id: 1, at_ms: 25_000, type: "process.crash", process: "api-server/0", restart_ms: 170_000 }] })
  const failures = ofType(lines, "reflector.failed")
    .filter(({ actor, at_ms }) => actor === "kubelet/w" && at_ms > 50_000)
  const times = failures.filter(({ entity }) => entity === failures[0]!.entity).map(({ at_ms }) => at_ms)
  const waits = times.slice(1).map((at_ms, i) => at_ms - times[i]!)
  expect(waits.some((wait_ms, i) => i > 0 && waits[i - 1]! > 10_000 && wait_ms < 5_000)).toBe(true)
})

const list = (at_ms: number, atLeast: number): Timed => [at_ms, { type: "reflector.listStarted", atLeast }]
const failed = (at_ms: number, step: string, reason: string): Timed =>
  [at_ms, { type: "reflector.failed", step, reason }]
const after = (...events: ReadonlyArray<Timed>): number => firstRejected("informer.reflector",
  [list(0, 0), [1, { type: "reflector.listed", resourceVersion: 5, isStreamed: true }], ...events])

it("the chart accepts a relist after a rejected watch, and a resumed watch after a 429 in the stream", () => {
  const ended: Timed = [10, { type: "reflector.watchEnded", resourceVersion: 5 }]
  expect(after(ended, failed(20, "list", "Forbidden"), list(900, 5))).toBe(-1)
  expect(after(failed(20, "watch", "TooManyRequests"), failed(900, "list", "Forbidden"), list(2_500, 5))).toBe(-1)
})

it("the chart accepts an immediate consistent read only after a list's resourceVersion was rejected", () => {
  const relisting = [failed(10, "list", "very short watch"), list(900, 5)]
  expect(after(...relisting, failed(910, "list", "Expired"), list(910, 0))).toBe(-1)
  expect(after(...relisting, failed(910, "list", "Forbidden"), list(910, 5))).toBe(5)
})
