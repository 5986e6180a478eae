import { expect, it } from "vitest"
import { exponentialBackoff_ms, nextBackoff_ms } from "#impl/backoff.ts"

it("doubles the delay up to the maximum, however many failures there were", () => {
  expect([0, 1, 2, 3, 5_000].map((doublings) => exponentialBackoff_ms(10, 50, doublings))).toEqual([10, 20, 40, 50, 50])
  expect(exponentialBackoff_ms(0, 50, 5_000)).toBe(0)
  expect([10, 40].map((previous_ms) => nextBackoff_ms(previous_ms, 50))).toEqual([20, 50])
})
