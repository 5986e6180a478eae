import * as fc from "fast-check"
import { expect, test } from "vitest"
import { perObjectCacheBy } from "#model/objects/per-object-cache.ts"

const objects = Array.from({ length: 6 }, (_, size) => ({ size }))

test("returns the values of the current list after any sequence of changes", async () => {
  await fc.assert(fc.property(fc.array(fc.array(fc.constantFrom(...objects))), fc.integer(), (lists, more) => {
    const cache = perObjectCacheBy((of: { more: number }, { size }: { size: number }) => size + of.more)
    const key = { more }
    for (const list of lists) expect(cache(key).of(list)).toEqual(list.map(({ size }) => size + more))
  }))
})

test("does not recompute the value of an object that stays at its index", () => {
  let calls = 0
  const cache = perObjectCacheBy((_key: object, _object: object) => ++calls)({})
  cache.of(objects)
  cache.of([...objects.slice(0, 3), { size: 9 }, ...objects.slice(4)])
  expect(calls).toBe(objects.length + 1)
})
