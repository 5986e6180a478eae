/** Links a test's written history to the allowance that it is a near miss of. */
import { type Assertion, expect } from "vitest"

/**
 * Like `expect`, for the result of the nearest wrong behaviour that an exemption or a known defect must not cover.
 * Give `allowance` as a string literal, because the list of near misses is read from the source of the tests.
 */
export const expectNearMiss = <Result>(allowance: string, result: Result): Assertion<void, Result> =>
  expect(result, `the near miss of ${allowance}`)
