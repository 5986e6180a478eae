/**
 * Chooses the fields that get the lowest bits of a packed state. States that differ only in those bits share a block of
 * the state set, so a good choice makes the set smaller and its lookups hit the CPU cache. Which fields vary
 * independently of the others depends on the scope, so it is measured on the first states of the search.
 */
import { blockShift, type StateSet } from "#harness/model-check/explore/state-set.ts"

/** The number of states that the choice is based on. */
export const sampleSize = 1 << 13

/**
 * Picks fields greedily, by how much each of their bits shrinks the number of blocks. A field that does not fit comes
 * last, because the low bits of its first values say little about those of later ones. `widths` are the new widths.
 */
export const lowFields = ({ data, layout }: StateSet, widths: ReadonlyArray<number>): ReadonlyArray<number> => {
  const column = (field: number): Int32Array => {
    const values = new Int32Array(sampleSize)
    for (let i = 0; i < sampleSize; i++) values[i] = layout.get(data, i * layout.words, field)
    return values
  }
  const left = new Map(widths.flatMap((width, field) => width === 0 ? [] : [[field, column(field)] as const]))
  // A state's key is the XOR of a hash per field, so that one field can be taken out of it.
  let keys: Int32Array = new Int32Array(sampleSize)
  for (const [field, values] of left) keys = toggled(keys, field, values, 32)
  const chosen: Array<number> = []
  for (let room = blockShift; room > 0 && left.size > 0;) {
    const before = distinct(keys)
    const fitting = [...left].filter(([field]) => widths[field]! <= room)
    const best = (fitting.length > 0 ? fitting : [...left]).map(([field, values]) => {
      const bits = Math.min(room, widths[field]!)
      const without = toggled(keys, field, values, bits)
      return { field, bits, without, gain: Math.log(before / distinct(without)) / bits }
    }).reduce((one, other) => other.gain > one.gain ? other : one)
    chosen.push(best.field)
    left.delete(best.field)
    keys = best.without
    room -= best.bits
  }
  return chosen
}

/** Adds the lowest `bits` bits of a field to the keys, or takes them out again. */
const toggled = (keys: Int32Array, field: number, values: Int32Array, bits: number): Int32Array => {
  const kept = ~(-1 >>> (32 - bits))
  const result = new Int32Array(keys.length)
  for (let i = 0; i < keys.length; i++) {
    result[i] = keys[i]! ^ mixed(field, values[i]!) ^ mixed(field, values[i]! & kept)
  }
  return result
}

const mixed = (field: number, value: number): number => {
  const h = Math.imul(Math.imul(field + 1, 0x9e3779b1) ^ value, 0x85ebca6b)
  const g = Math.imul(h ^ (h >>> 15), 0xc2b2ae35)
  return g ^ (g >>> 16)
}

/** The number of distinct keys, but for the few that agree in their upper 20 bits. */
const distinct = (keys: Int32Array): number => {
  const seen = new Int32Array(1 << 15)
  let count = 0
  for (let i = 0; i < keys.length; i++) {
    const key = keys[i]! >>> 12
    count += ~seen[key >> 5]! >> key & 1
    seen[key >> 5]! |= 1 << key
  }
  return count
}
