import { expect, it } from "vitest"
import { boundedHits, boundOf } from "#properties/harness/dev/strength/code-mutation/bounded-inputs.ts"

const hits = { dear: { common: 1 }, cheap: { common: 2 }, alike: { common: 3 }, special: { common: 4, rare: 5 } }
const costOf = (input) => ({ cheap: 1, alike: 2, dear: 3, special: 4 })[input]

it("keeps the cheapest inputs, and first those that take another path", () => {
  expect(boundedHits(hits, costOf, 1)).toEqual({ cheap: { common: 2 }, alike: {}, dear: {}, special: { rare: 5 } })
  expect(boundedHits(hits, costOf, 2)).toEqual({ ...hits, alike: {}, dear: {} })
  expect(boundedHits(hits, costOf, 3)).toEqual({ ...hits, dear: {} })
})

it("lifts the bound on request, and refuses a value that is no bound", () => {
  expect(boundedHits(hits, costOf, boundOf("all"))).toEqual(hits)
  expect(() => boundOf("0")).toThrow("PLIMSOLL_INPUTS_PER_MUTANT")
})
