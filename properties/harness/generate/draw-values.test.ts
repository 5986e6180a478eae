import * as fc from "fast-check"
import { expect, it } from "vitest"
import { drawValues } from "#harness/generate/draw-values.ts"

it.each([0, -7, 2 ** 32 - 1])("draws the values of fc.sample for the seed %i", async (seed) => {
  const lists = fc.array(fc.integer())
  const expected = await fc.sample(lists, { seed, numRuns: 30 })
  expect(drawValues(lists, { seed, numRuns: 30 })).toEqual(expected)
  expect(drawValues(lists, { seed, numRuns: 5, skip: 25 })).toEqual(expected.slice(25))
})
