import { expect, it } from "vitest"
import { examples } from "#harness/generate/corpus.ts"
import { judging } from "#harness/options/checks.ts"
import { run } from "#harness/run.ts"
import { sampleOf } from "#properties/testing/sample.ts"

// The unit tests play the other written entries, and check what they reach.
const hints = examples().filter(({ isHint }) => isHint)

it.each(sampleOf(hints, 4))("the hint $name holds", ({ input }) => {
  expect(run(input, judging().options).broken?.message).toBeUndefined()
})
