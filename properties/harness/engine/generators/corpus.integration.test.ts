import { expect, it } from "vitest"
import { examples } from "#properties/harness/engine/generators/corpus.ts"
import { judging } from "#properties/harness/engine/mode/checks.ts"
import { run } from "#properties/harness/engine/run.ts"
import { sampleOf } from "#properties/testing/sample.ts"

// The unit tests play the other written entries, and check what they reach.
const hints = examples().filter(({ isHint }) => isHint)

it.each(sampleOf(hints, 4))("the hint $name holds", ({ input }) => {
  expect(run(input, judging().options).broken?.message).toBeUndefined()
})
