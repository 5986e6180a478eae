// skip-inconclusive.test.ts
import * as fc from "fast-check"
import { Inconclusive, scenario } from "plimsoll"
import { it } from "vitest"

const manifests = "node_modules/plimsoll/examples/scenario/app.yaml"

it("the application stays available when any node is lost", { timeout: 120_000 }, async () => {
  const survives = fc.property(fc.constantFrom("node-a1", "node-a2", "node-b1"), async (node) => {
    try {
      await scenario({ manifests, requirements: ["available"], steps: [{ loseNode: node }] })
    } catch (error) {
      // The node may have had no pod. fast-check then generates another value.
      fc.pre(!(error instanceof Inconclusive))
      throw error
    }
  })
  await fc.assert(survives, { numRuns: 3, seed: 1 })
})
