/** Compares the probe results of simulated containers with the properties' independent computation of them. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { endOfCommand, type Program } from "#model/objects/programs.ts"
import { canReachThreshold, firstSuccess_ms } from "#model/kubelet/probes/results.ts"
import { type ProbeSpec, failingAges, failuresOf } from "#properties/kubernetes/kubelet/programs.ts"

const some_ms = fc.integer({ min: 0, max: 50 })
const program: fc.Arbitrary<Program> = fc.record({
  kind: fc.constant("server" as const), ready_ms: some_ms, answer_ms: fc.constantFrom(0, 999, 1_000),
  sickAfter_ms: some_ms, sickFor_ms: some_ms, hangAfter_ms: some_ms
}, { requiredKeys: ["kind"] })
const specOf = (path: string): ProbeSpec => ({ exec: { command: ["get", path] }, timeoutSeconds: 1 })

const isWell = (of: Program, path: string, age_ms: number): boolean => {
  const end = endOfCommand(of, ["get", path], age_ms)
  return end !== undefined && end.exitCode === 0 && end.after_ms < 1_000
}

it("both agree on the result at each age, the first success and the longest failure", async () => {
  await fc.assert(fc.property(program, fc.constantFrom("/", "/livez"), some_ms, (of, path, from_ms) => {
    const spec = specOf(path)
    const wellAt = Array.from({ length: 101 }, (_, age_ms) => isWell(of, path, age_ms))
    const failures = failingAges(of, spec)
    expect(wellAt.map((_, age_ms) => !failures.some(([from, to]) => age_ms >= from && age_ms < to))).toEqual(wellAt)
    const first = wellAt.findIndex((well, age_ms) => well && age_ms >= from_ms)
    expect(firstSuccess_ms(spec, failuresOf(of, spec), from_ms)).toBe(first < 0 ? Infinity : first)
    let longest = 0
    for (let age_ms = from_ms, row = 0; age_ms < 100; age_ms++) {
      row = wellAt[age_ms]! ? 0 : row + 1
      longest = Math.max(longest, row)
    }
    // With a period of 1 ms, n + 1 probes need a failure of n ms.
    const reaches = (failureThreshold: number) => canReachThreshold(
      { periodSeconds: 0.001, timeoutSeconds: 0, failureThreshold }, failuresOf(of, spec),
      { from_ms, to_ms: 100, wasLate: false })
    expect([reaches(longest + 1), reaches(longest + 2)]).toEqual([longest > 0, false])
  }), { seed: 1, numRuns: 2_000 })
})
