/** The tree finds what a comparison with each value finds, and reads each character of the text only a few times. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { type MatchRules, PrefixTree } from "#harness/secrets/prefix-tree.ts"

const treeOf = (values: ReadonlyArray<string>): PrefixTree => {
  const tree = new PrefixTree()
  for (const value of values) tree.add(value)
  return tree
}

const matchLength = (text: string, start: number, value: string, rules: MatchRules): number => {
  let length = 0
  while (length < value.length && text[start + length] === value[length]) length++
  if (length === value.length) return rules.acceptsWhole(value, start) ? length : 0
  return rules.isCut(start, length) && rules.acceptsPart(value) ? length : 0
}

it("gives the longest accepted match at each place", () => {
  const unit = fc.constantFrom("a", "a", "a", "b", "…")
  const values = fc.array(fc.string({ unit, minLength: 1, maxLength: 9 }), { maxLength: 8 })
  const agrees = fc.property(values, fc.string({ unit, maxLength: 60, size: "max" }), (known, text) => {
    const rules: MatchRules = {
      acceptsWhole: (value, start) => (value.length + start) % 3 > 0,
      isCut: (start, length) => (text[start + length] ?? "…") === "…",
      acceptsPart: (value) => value.length % 2 === 0
    }
    const longestAt = treeOf(known).searching(text, rules)
    const places = Array.from(text, (_, start) => start)
    expect(places.map((start) => longestAt(start))).toEqual(
      places.map((start) => Math.max(0, ...known.map((value) => matchLength(text, start, value, rules))))
    )
  })
  return fc.assert(agrees, { numRuns: 1_000, seed: 1 })
})

const lines = Array.from({ length: 200 }, (_, index) => `        key-${index}: value`)

it.each([
  ["one repeated character", ["a".repeat(2_000)], "a".repeat(4_000)],
  ["a value that differs only at its end", [`${"ab".repeat(1_000)}c`], "ab".repeat(2_000)],
  ["lines that begin alike", lines, lines.join("\n")]
])("reads the text only a few times for %s", (_, values, text) => {
  let reads = 0
  const counting = new Proxy([...text], {
    get: (characters, key) => {
      reads++
      return Reflect.get(characters, key)
    }
  })
  const rules = { acceptsWhole: () => true, isCut: () => false, acceptsPart: () => true }
  const longestAt = treeOf(values).searching(counting, rules)
  for (let start = 0; start < text.length; start++) longestAt(start)
  expect(reads).toBeLessThan(5 * text.length)
})
