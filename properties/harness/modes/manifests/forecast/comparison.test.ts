/** A forecast agrees with what happens in the whole simulated cluster. PLIMSOLL_SEED and PLIMSOLL_CASES choose more. */
import { expect, it } from "vitest"
import { compareForecast } from "#properties/testing/forecast-comparison.ts"

const first = Number(process.env["PLIMSOLL_SEED"] ?? 1)
const seeds = Array.from({ length: Number(process.env["PLIMSOLL_CASES"] ?? 5) }, (_, index) => first + index)

it.each(seeds)("cluster %i", async (seed) => {
  expect(await compareForecast(seed)).toMatchObject({ missed: [], invented: [], undecided: [] })
})
