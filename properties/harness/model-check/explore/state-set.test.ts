/** Every implementation of the state set contains exactly the states that were added. */
import { describe, expect, it } from "vitest"
import { Batch } from "#harness/model-check/explore/batch.ts"
import { Layout, makeStateSet, type StateSet, repacked, roomyLayout } from "#harness/model-check/explore/state-set.ts"

/** Many neighbouring states, some duplicates, and the all-zero state. */
const states = (layout: Layout): Int32Array => {
  const words = new Int32Array(10_000 * layout.words)
  let x = 1
  for (let i = 1; i < words.length / layout.words; i++) {
    for (let field = 0; field < layout.widths.length; field++) {
      x = (Math.imul(x, 1_103_515_245) + 12_345) >>> 0
      const some = field < 3 ? layout.mask[field]! : layout.mask[field]! & 3
      layout.set(words, i * layout.words, field, (x >>> 8) & some)
    }
  }
  return words
}
const keyAt = (data: Int32Array, layout: Layout, i: number): string =>
  layout.widths.map((_, field) => layout.get(data, i * layout.words, field)).join()
const fill = (pool: StateSet, numbered: boolean): ReadonlyArray<string> => {
  const { layout } = pool
  const data = states(layout)
  const numbers = new Map<string, number>()
  const batch = new Batch(layout.words)
  const size = 500
  for (let first = 0; first < data.length / layout.words; first += size) {
    batch.states.set(data.subarray(first * layout.words, (first + size) * layout.words))
    pool.add(batch, 0, size)
    const expected = Array.from({ length: size }, (_, i) => {
      const key = keyAt(data, layout, first + i)
      return numbers.get(key) ?? numbers.set(key, numbers.size).size - 1
    })
    expect(pool.count).toBe(numbers.size)
    if (numbered) expect([...batch.to.subarray(0, size)]).toEqual(expected)
  }
  return [...numbers.keys()]
}

describe.each([
  ["one word, a whole bitset", [4, 5, 3, 4]],
  ["one word, blocks", [4, 5, 3, 9, 11]],
  ["two words, blocks", [4, 5, 3, 17, 9, 8]],
  ["three words, blocks", [4, 5, 3, 17, 9, 8, 30]]
])("%s", (_name, widths) => {
  it.each([false, true])("numbered %s", (numbered) => {
    const layout = new Layout(widths, [2, 1])
    const pool = makeStateSet(layout, numbered, 16)
    const keys = fill(pool, numbered)
    expect(keys.length).toBeLessThan(10_000)
    expect(Array.from({ length: pool.count }, (_, id) => keyAt(pool.data, layout, id))).toEqual(keys)
    const wider = repacked(pool, new Layout(widths.map((width) => width + 1), [0]), numbered)
    expect(Array.from({ length: wider.count }, (_, id) => keyAt(wider.data, wider.layout, id))).toEqual(keys)
  })
})

describe("a roomy layout", () => {
  it("gives spare bits to the widest fields first, but none to low or empty fields", () => {
    expect(roomyLayout([4, 26, 0, 13, 17], [0]).widths).toEqual([4, 28, 0, 14, 18])
  })
  it("leaves states that fit a flat bitset as they are", () => {
    expect(roomyLayout([4, 26], []).widths).toEqual([4, 26])
  })
})
