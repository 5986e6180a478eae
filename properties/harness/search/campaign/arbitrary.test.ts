/** The library's arbitrary and predicate, used as a user's own property test would use them. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { holds, properties, runInput, type RunInput } from "plimsoll"
import { generateRun } from "#harness/generate.ts"
import { sizeOf } from "#harness/generate/run-input.ts"
import { always } from "#properties/framework/property.ts"
import { drawValues } from "#harness/generate/draw-values.ts"
import { runDetails } from "#properties/testing/run-details.ts"

it("the cluster satisfies its properties", async () => {
  await fc.assert(fc.property(runInput(), holds(properties)), { numRuns: 3, seed: 42 })
})

describe("runInput", () => {
  it("generates the same inputs as a campaign, with every component started", () => {
    const ofCampaign = Array.from({ length: 8 }, (_, index) => generateRun(7, index))
    expect(ofCampaign.some(({ topology }) => topology.disabled !== undefined)).toBe(true)
    for (const [index, input] of ofCampaign.entries()) {
      const seed = (7 ^ Math.imul(index + 1, 0x9e37_79b1)) | 0
      expect(drawValues(runInput(), { seed, numRuns: 1 }))
        .toEqual([{ ...input, topology: { ...input.topology, disabled: undefined } }])
    }
  })

  const noDeletion = always("test.no-deletion", "no pod is ever deleted", [], () => ({ event }) =>
    event.type === "object.deleted" && event.resource === "pods" ? event.key : undefined)
  it("shrinks a run, and names the violated property", { timeout: 120_000 }, async () => {
    const few = { operations: 12, faults: 4 }
    const property = fc.property(runInput(few), holds([noDeletion]))
    const details = await runDetails(property, { seed: 5, numRuns: 50, plugins: [fc.interruptAfterTimeLimit(100_000)] })
    expect(details.failed).toBe(true)
    const [small] = details.counterexample as [RunInput]
    expect(String(details.errorInstance)).toContain("violated test.no-deletion: no pod is ever deleted")
    expect(sizeOf(small)).toBeLessThanOrEqual(3)
    expect([small.core_ms, small.healed_ms, small.choices]).toEqual([0, 0, []])
    expect(() => holds([noDeletion])(structuredClone(small))).toThrow("no pod is ever deleted")
  })

  it("keeps the original violation while shrinking, although another is easier", { timeout: 120_000 }, async () => {
    const late = always("test.deleted-late", "no pod is deleted late", [], () => ({ at_ms, event }) =>
      event.type === "object.deleted" && event.resource === "pods" && at_ms > 30_000 ? event.key : undefined)
    const manyCreations = always("test.are-made", "few pods are made", [], () => {
      let made = 0
      return ({ event }) =>
        event.type === "object.created" && event.resource === "pods" && ++made > 6 ? "many" : undefined
    })
    const property = fc.property(runInput({ operations: 20, faults: 2 }), holds([late, manyCreations]))
    const details = await runDetails(property, { seed: 8, numRuns: 50, plugins: [fc.interruptAfterTimeLimit(60_000)] })
    const [small] = details.counterexample as [RunInput]
    const said = String(details.errorInstance)
    const id = [late, manyCreations].map((one) => one.id).find((one) => said.includes(one))!
    expect(() => holds([late, manyCreations].filter((one) => one.id === id))(structuredClone(small))).toThrow(id)
  })

  it("shrinks with a user's own predicate", async () => {
    const property = fc.property(runInput(), ({ operations, faults }) =>
      !operations.some(({ type }) => type === "pod.delete") || !faults.some(({ type }) => type === "process.crash"))
    const { counterexample } = await runDetails(property, { seed: 1, numRuns: 1_000 })
    const [{ choices, faults, operations, topology }] = counterexample as [RunInput]
    expect(operations.map(({ type }) => type)).toEqual(["pod.delete"])
    expect(faults.map(({ type }) => type)).toEqual(["process.crash"])
    expect([choices, topology.workers.length]).toEqual([[], 1])
  })

  it("shrinks any value again, even after another stream has advanced", () => {
    const input = generateRun(7, 3)
    const arbitrary = runInput()
    const first = (n: number) => [...arbitrary.shrink(input, undefined).take(n)]
    const one = first(3)[2]!
    const once = [...arbitrary.shrink(one.value, one.context).take(4)].map(({ value }) => value)
    const again = [...arbitrary.shrink(one.value, one.context).take(4)].map(({ value }) => value)
    expect(again).toEqual(once)
    expect(arbitrary.canShrinkWithoutContext(input)).toBe(true)
    expect(arbitrary.canShrinkWithoutContext({ seed: 1 })).toBe(false)
  })
})
