/** Forces a new simulator version whenever the bytes of a run change. */
import { expect, it } from "vitest"
import { fixedInputs, simulatorDigest } from "#harness/dev/simulator-version/digest.ts"
import digests from "#harness/run/simulator-digests.json" with { type: "json" }
import { simulatorVersion } from "#harness/run/simulator-version.ts"

it("the simulator writes the bytes of its version", () => {
  expect(fixedInputs().length).toBeGreaterThan(10)
  const advice = "runs changed: if that is intended, run npm run generate -- simulator-version"
  expect(simulatorDigest(), advice).toBe(digests[simulatorVersion])
})
