import * as fc from "fast-check"
import { expect, it } from "vitest"
import { always, holds, runInput } from "#properties/library.ts"
import { drawValues } from "#harness/generate/draw-values.ts"
import { runDetails } from "#properties/testing/run-details.ts"

const ordered = always({
  id: "mine.ordered",
  says: "no StatefulSet is Parallel",
  each: "statefulsets",
  check: ({ spec }) => spec.podManagementPolicy !== "Parallel"
})
const named = always({
  id: "mine.named",
  says: "a Job has a name",
  each: "jobs",
  check: ({ metadata }) => !!metadata.name
})

const parameters = { seed: 1, numRuns: 25, endOnFailure: true }
const sampled = (inputs) => drawValues(inputs, { seed: 1, numRuns: 3 })

it("generates the same inputs for `for`, whatever holds() was called with", async () => {
  const expected = sampled(runInput({ for: [ordered] }))
  const inputs = runInput({ for: [ordered] })
  holds([named])
  expect(sampled(inputs)).toEqual(expected)
  expect(sampled(runInput({ for: [named] }))).not.toEqual(expected)
  expect((await runDetails(fc.property(inputs, holds([ordered])), parameters)).failed).toBe(true)
})

it("checks no property on an input that a shared arbitrary generated for another", async () => {
  const shared = runInput()
  await fc.assert(fc.property(shared, holds([named])), { seed: 1, numRuns: 2 })
  const first = await runDetails(fc.property(shared, holds([ordered])), { ...parameters, maxSkipsPerRun: 0 })
  expect(first).toMatchObject({ numRuns: 0, numSkips: 1 })
  expect((await runDetails(fc.property(shared, holds([ordered])), parameters)).counterexample).not.toBeNull()
})

it("does not aim an arbitrary that an earlier test has created", async () => {
  const expected = sampled(runInput())
  const earlier = runInput()
  await Promise.resolve()
  holds([ordered])
  expect(sampled(earlier)).toEqual(expected)
})
