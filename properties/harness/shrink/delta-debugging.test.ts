import * as fc from "fast-check"
import { expect, it } from "vitest"
import { minimized } from "#harness/shrink/delta-debugging.ts"

const search = (fails, tested = []) => ({
  itemsOf: (items) => items,
  firstFailure: async (candidates) => candidates.find((items) => tested.push(items) && fails(items))
})
const upTo = (length) => Array.from({ length }, (_, index) => index)

it("finds exactly the items that the failure needs", () =>
  fc.assert(
    fc.property(fc.subarray(upTo(20)), fc.boolean(), async (needed, testsParts) => {
      const fails = (items) => needed.every((item) => items.includes(item))
      expect(await minimized(upTo(20), { ...search(fails), testsParts })).toEqual({ failure: needed, isMinimal: true })
    }),
    { seed: 1 }
  ))

it("tests a guess first, and simplifies the items that remain", async () => {
  const tested = []
  const { failure } = await minimized([1, 9, 2], {
    ...search((items) => items.some((item) => item >= 7), tested),
    guesses: [[1], [9], [2]],
    simplerLists: (items) => items.map((item, index) => items.with(index, item - 1))
  })
  expect(failure).toEqual([7])
  expect(tested.slice(0, 2)).toEqual([[1], [9]])
  expect(tested).not.toContainEqual([2])
})

it("does not call a list minimal if the search was over early", async () => {
  const tested = []
  const fails = (items) => items.includes(3)
  const result = await minimized(upTo(8), { ...search(fails, tested), isOver: () => tested.length >= 2 })
  expect(result).toEqual({ failure: [0, 1, 2, 3], isMinimal: false })
})
