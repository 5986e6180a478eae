import * as fc from "fast-check"
import { holds, properties, runInput } from "plimsoll"
import { it } from "vitest"

it("no property is violated under random operations and faults", { timeout: 120_000 }, async () => {
  await fc.assert(fc.property(runInput(), holds(properties)), { numRuns: 3, seed: 42 })
})
