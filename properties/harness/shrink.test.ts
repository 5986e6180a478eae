import { describe, expect, it } from "vitest"
import { generateWholeRun } from "#harness/generate.ts"
import { sizeOf, type RunInput } from "#harness/generate/run-input.ts"
import { runBlocking } from "#harness/processes/slices.ts"
import { shrink as slicedShrink, type Failure } from "#harness/shrink.ts"

const shrink = (
  input: RunInput, test: (candidate: RunInput) => Failure | undefined,
  { budget_ms, now_ms }: { budget_ms: number; now_ms: () => number }
) => runBlocking(slicedShrink(input, function* (candidate) {
  return test(candidate)
}, { isOver: () => now_ms() >= budget_ms }))
const clock = () => {
  let now = 0
  return () => ++now
}
const big = (wanted: (input: RunInput) => boolean): RunInput => {
  for (let i = 0; ; i++) {
    const input = generateWholeRun(11, i)
    if (wanted(input)) return input
  }
}

/**
 * Fails when a pod is deleted after it was created and a certain process crashed before: two operations and a fault.
 */
const synthetic = (input: RunInput): Failure | undefined => {
  const crash = input.faults.find((fault) => fault.type === "process.crash" && fault.process === "etcd/0")
  const create = crash && input.operations.find((one) => one.type === "pod.create" && one.at_ms >= crash.at_ms)
  const remove = create && input.operations.find((one) => one.type === "pod.delete" && one.at_ms >= create.at_ms)
  return remove === undefined ? undefined : { key: "synthetic", at_ms: remove.at_ms, needsLiveness: false }
}

describe("shrink", () => {
  it("reaches the minimum jointly: two operations, one fault, no choices, the smallest topology", () => {
    const input = big((run) => synthetic(run) !== undefined && sizeOf(run) > 60)
    const { input: small, isMinimal } = shrink(input, synthetic, { budget_ms: 100_000, now_ms: clock() })
    expect(small.operations.map(({ type }) => type)).toEqual(["pod.create", "pod.delete"])
    expect(small.faults.map(({ type }) => type)).toEqual(["process.crash"])
    expect(small.choices).toEqual([])
    expect(small.topology.workers).toHaveLength(1)
    expect([small.topology.schedulers, small.topology.controllerManagers]).toEqual([1, 1])
    expect(small.safety_ms).toBeLessThanOrEqual(small.operations[1]!.at_ms + 1)
    expect([small.core_ms, small.healed_ms, isMinimal]).toEqual([0, 0, true])
  })

  it("keeps the violated property, and the task-order choices that it needs", () => {
    const input = { ...big((run) => run.operations.length > 10), choices: Array.from({ length: 300 }, (_, i) => i) }
    const test = (run: RunInput): Failure | undefined => {
      if (run.choices.includes(83)) return { key: "a", at_ms: run.safety_ms, needsLiveness: true }
      return { key: "another", at_ms: 0, needsLiveness: true }
    }
    const { input: small } = shrink(input, test, { budget_ms: 100_000, now_ms: clock() })
    expect(small.choices).toEqual([83])
    expect([small.operations, small.faults]).toEqual([[], []])
    expect(small.healed_ms).toBe(input.healed_ms)
  })

  it("tries other seeds if the failure depends on a race that every removal shifts", () => {
    const input = big((run) => synthetic(run) !== undefined && sizeOf(run) > 60)
    const race = (run: RunInput): Failure | undefined => {
      const chance = Math.imul(run.seed + 7 * run.operations.length + 13 * run.faults.length, 0x9e37_79b1) >>> 29
      const isOfInput = run.operations.length === input.operations.length && run.faults.length === input.faults.length
      return chance === 0 || isOfInput ? synthetic(run) : undefined
    }
    const { input: small } = shrink(input, race, { budget_ms: 100_000, now_ms: clock() })
    expect(race(small)).toBeDefined()
    expect(sizeOf(small)).toBeLessThanOrEqual(12)
  })

  it("returns the best input so far when its time is up", () => {
    const input = big((run) => synthetic(run) !== undefined && sizeOf(run) > 60)
    const { input: small, isMinimal } = shrink(input, synthetic, { budget_ms: 30, now_ms: clock() })
    expect(isMinimal).toBe(false)
    expect(synthetic(small)).toBeDefined()
    expect(sizeOf(small)).toBeLessThan(sizeOf(input))
  })

  it("returns an input that does not fail again unchanged, and reports that", () => {
    const input = generateWholeRun(1, 1)
    expect(shrink(input, () => undefined, { budget_ms: 10, now_ms: clock() }))
      .toEqual({ input, executions: 1, isMinimal: false, repeats: false })
  })

  it("counts the first run against its budget", () => {
    const input = big((run) => synthetic(run) !== undefined && sizeOf(run) > 60)
    let now = 0
    const slow = (run: RunInput): Failure | undefined => {
      now += 100
      return synthetic(run)
    }
    expect(shrink(input, slow, { budget_ms: 50, now_ms: () => now }))
      .toEqual({ input, executions: 0, isMinimal: false, repeats: true })
  })
})
