import * as fc from "fast-check"
import { expect, it } from "vitest"
import { interned } from "#model/objects/string-interning.ts"

const join = (first: string, second: string): string => `${first}/${second}`

it("returns what its function returns, whatever was requested before", async () => {
  const part = fc.constantFrom("", "a", "b", "a/", "/b")
  await fc.assert(fc.property(fc.array(fc.tuple(part, part)), (asked) => {
    const joined = interned(join)
    expect(asked.map((parts) => joined(...parts))).toEqual(asked.map((parts) => join(...parts)))
  }))
})

it("builds a string once, until it has built very many others", () => {
  let made = 0
  const joined = interned((first, second) => {
    if (second === "often") made++
    return join(first, second)
  })
  for (let i = 0; i < 3; i++) joined("a", "often")
  expect(made).toBe(1)
  for (let i = 0; i < 100_000; i++) joined("a", String(i))
  expect([joined("a", "often"), made]).toEqual(["a/often", 2])
})
