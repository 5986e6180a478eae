import { expect, it } from "vitest"
import { idOf } from "#harness/dev/strength/distill/pool.ts"
import { select } from "#harness/dev/strength/distill/selection.ts"

const candidate = (name, cost, ...branches) =>
  ({ name, cost, features: Uint32Array.from(branches, (one) => idOf(`branch ${one}`)) })
const pool = [candidate("long", 100, "a", "b", "c", "d"), candidate("repeat", 20, "a"),
  candidate("short", 10, "a", "b"), candidate("rare", 10, "e")]
const names = (budget) => select(pool, budget).map(({ name }) => name)

it("orders inputs by their gain per event, and leaves out one that adds nothing", () => {
  expect(names(1_000)).toEqual(["short", "rare", "long"])
})

it("leaves out an input whose features the runs about components often have", () => {
  const baseline = (count) => Array(count).fill({ ...candidate("generated", 1, "e", "f"), isBaseline: true })
  expect(select([...pool, ...baseline(3)], 1_000).map(({ name }) => name)).toEqual(["short", "long"])
  expect(select([...pool, ...baseline(1)], 1_000).map(({ name }) => name)).toEqual(["short", "rare", "long"])
})

it("stays within the budget", () => {
  expect(names(50)).toEqual(["short", "rare"])
})

it("keeps part of the budget for a branch that only a poor input has", () => {
  const rich = Array.from({ length: 100 }, (_, i) => ({ name: `rich-${i}`, cost: 10,
    features: Uint32Array.from([1, 2, 3], (n) => idOf(`sequence ${i} ${n}`)) }))
  expect(select([...rich, candidate("poor", 40, "a")], 1_000).at(-1).name).toBe("poor")
})
