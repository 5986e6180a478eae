import { expect, it } from "vitest"
import { allEvidence, isPlayed } from "#harness/dev/strength/allowances/evidence.ts"
import { isShown } from "#harness/dev/strength/allowances/play.ts"

const played = allEvidence().filter(isPlayed)

it.each(played)("$source shows $allowance", (evidence) => {
  expect(isShown(evidence), "run npm run measure -- allowances --find [SOURCE…]").toBe(true)
})

it("an input does not show an allowance that its property has not counted", () => {
  const evidence = played.find(({ allowance }) => allowance === "unusable-volume")
  expect(isShown({ ...evidence, allowance: "retry-backoff" })).toBe(false)
})
