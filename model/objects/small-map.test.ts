import * as fc from "fast-check"
import { expect, it } from "vitest"
import { SmallMap } from "#model/objects/small-map.ts"

it("holds what a Map holds, in the same order", async () => {
  const change = fc.tuple(fc.constantFrom("set", "delete"), fc.nat(14), fc.nat(99))
  await fc.assert(fc.property(fc.array(change, { maxLength: 200 }), (changes) => {
    const few = new SmallMap<number, number>()
    const map = new Map<number, number>()
    for (const [what, key, value] of changes) {
      if (what === "delete") expect(few.delete(key)).toBe(map.delete(key))
      else {
        few.set(key, value)
        map.set(key, value)
      }
      expect([few.size, few.get(key), few.has(key)]).toEqual([map.size, map.get(key), map.has(key)])
      expect([...few]).toEqual([...map])
      expect([few.keys(), few.values()]).toEqual([[...map.keys()], [...map.values()]])
    }
  }))
})
