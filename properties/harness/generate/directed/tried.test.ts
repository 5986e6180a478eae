import { expect, it } from "vitest"
import { Random } from "#harness/generate/directed/random.ts"
import { Tried } from "#harness/generate/directed/tried.ts"

it("picks every choice before it repeats one, and keeps the shares", () => {
  const [tried, random] = [new Tried(), new Random(1, "test")]
  const picks = Array.from({ length: 8 }, () => tried.pick(random, "fault", ["a", "b", "c", "c"]))
  expect(picks.slice(0, 4).toSorted()).toEqual(["a", "b", "c", "c"])
  expect(picks.slice(4).toSorted()).toEqual(["a", "b", "c", "c"])
})

it("spreads the outcomes of a chance evenly", () => {
  const [tried, random] = [new Tried(), new Random(1, "test")]
  for (let round = 0; round < 20; round++) {
    expect(Array.from({ length: 4 }, () => tried.chance(random, "slow", 0.25)).filter(Boolean)).toHaveLength(1)
  }
})

it("keeps scopes and copies apart", () => {
  const tried = new Tried()
  tried.within("a").add("key")
  const copy = tried.copy()
  tried.within("a").add("key")
  expect([tried.within("a"), tried.within("b"), copy.within("a")].map((view) => view.count("key"))).toEqual([2, 0, 1])
})
