/** The reflector's recovery, compared with client-go's. */
import { expect, it } from "vitest"
import { ofType, runScript } from "#properties/testing/scripted-cluster.ts"

it("resets its back-off during a long outage", () => {
  const lines = runScript({ until_ms: 200_000, topology: { workers: [{ name: "w", zone: "", capacity: {} }] },
    faults: [{ id: 1, at_ms: 25_000, type: "process.crash", process: "api-server/0", restart_ms: 170_000 }] })
  const failures = ofType(lines, "reflector.failed")
    .filter(({ actor, at_ms }) => actor === "kubelet/w" && at_ms > 50_000)
  const times = failures.filter(({ entity }) => entity === failures[0]!.entity).map(({ at_ms }) => at_ms)
  const waits = times.slice(1).map((at_ms, i) => at_ms - times[i]!)
  expect(waits.some((wait_ms, i) => i > 0 && waits[i - 1]! > 10_000 && wait_ms < 5_000)).toBe(true)
})
