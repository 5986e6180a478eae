import { expect, it } from "vitest"
import { bestOf } from "#harness/search/on-kubernetes/real-search.ts"

const offer = (scenario, newFor, premiseOf) => ({ scenario, newFor, premiseOf })
const best = (offers, ...ids) =>
  bestOf(
    offers,
    ids.map((id) => ({ id }))
  )?.scenario

it("a scenario with a new case comes before one that only meets premises", () => {
  const offers = [offer("new", ["a"], []), offer("known", [], ["a", "b"])]
  expect([best(offers, "a", "b"), best(offers, "b"), best(offers, "c")]).toEqual(["new", "known", undefined])
})
