/**
 * The set of visited states, packed into 32-bit words: one field per component, channel and budget, and no field spans
 * two words. The order of insertion is the BFS queue. If the search needs state numbers, the index is an
 * open-addressing hash table. Otherwise it is a bitset: a flat one for small states, or else a hash table of blocks. A
 * bitset keeps neighbouring states together, which matters because the cost of a lookup is its cache miss. States are
 * added in batches, by loops that allocate nothing.
 */
import { Batch, doubled } from "#harness/model-check/explore/batch.ts"

export class Layout {
  readonly words: number
  readonly bits: number
  readonly wordOf: Int32Array
  readonly shift: Int32Array
  readonly mask: Int32Array
  readonly widths: ReadonlyArray<number>

  /** `low`: the fields that get the lowest bits. States that differ only in them are neighbours. */
  constructor(widths: ReadonlyArray<number>, low: ReadonlyArray<number> = []) {
    this.widths = widths
    this.wordOf = new Int32Array(widths.length)
    this.shift = new Int32Array(widths.length)
    this.mask = new Int32Array(widths.length)
    const used: Array<number> = []
    for (const field of new Set([...low, ...widths.keys()])) {
      const width = widths[field]!
      let word = used.findIndex((bits) => bits + width <= 32)
      if (word < 0) word = used.push(0) - 1
      this.wordOf[field] = word
      this.shift[field] = used[word]!
      this.mask[field] = width === 32 ? -1 : (1 << width) - 1
      used[word]! += width
    }
    // The inner loops handle two words without a loop.
    this.words = Math.max(2, used.length)
    this.bits = used.reduce((sum, bits) => sum + bits, 0)
  }

  get(words: Int32Array, at: number, field: number): number {
    return (words[at + this.wordOf[field]!]! >>> this.shift[field]!) & this.mask[field]!
  }
  set(words: Int32Array, at: number, field: number, value: number): void {
    const i = at + this.wordOf[field]!
    const shift = this.shift[field]!
    words[i] = (words[i]! & ~(this.mask[field]! << shift)) | (value << shift)
  }
}

/** Above this, a flat bitset is too sparse to be worth its memory (2^30 bits are 128 MB). */
const bitset_max_bits = 30
/** Each page that a flat bitset touches costs a page fault, so it has at most 2^12 bits per state of capacity. */
const bitset_bits_per_state = 12
/** The most bits that a field gets beyond its width. */
const spare_bits_max = 3

/**
 * A layout whose fields can grow without repacking the states: they share the bits that its words have to spare, the
 * widest first. Low fields get none, so that blocks stay dense, and neither do states that fit a flat bitset.
 */
export const roomyLayout = (widths: ReadonlyArray<number>, low: ReadonlyArray<number>): Layout => {
  let layout = new Layout(widths, low)
  if (layout.bits <= bitset_max_bits) return layout
  const growing = [...widths.keys()].filter((field) => widths[field]! > 0 && !low.includes(field))
    .toSorted((a, b) => widths[b]! - widths[a]!)
  for (let round = 0; round < spare_bits_max; round++) {
    for (const field of growing) {
      const wider = new Layout(layout.widths.with(field, layout.widths[field]! + 1), low)
      if (wider.words > layout.words) return layout
      layout = wider
    }
  }
  return layout
}

/** `numbered`: `add` must also find the number of a known state. */
export const makeStateSet = (layout: Layout, numbered: boolean, capacity = 1 << 12): StateSet =>
  numbered ? new HashSet(layout, capacity)
    : layout.bits <= Math.min(bitset_max_bits, Math.log2(capacity) + bitset_bits_per_state)
      ? new BitSet(layout, capacity) : new BlockSet(layout, capacity)

/**
 * Copies the states, with the same numbers, into another layout. `via` is not copied, because changes belong to a
 * layout.
 */
export const repacked = (from: StateSet, layout: Layout, numbered: boolean): StateSet => {
  const pool = makeStateSet(layout, numbered, from.parent.length)
  const runs = runsBetween(from.layout, layout)
  const batch = new Batch(layout.words)
  for (let first = 0; first < from.count; first += Batch.fullAt) {
    const end = Math.min(first + Batch.fullAt, from.count)
    const source = from.data.subarray(first * from.layout.words, end * from.layout.words)
    batch.states.fill(0)
    for (const run of runs) move(run, source, from.layout.words, batch.states, layout.words)
    batch.from.set(from.parent.subarray(first, end))
    pool.add(batch, 0, end - first)
  }
  return pool
}

/** Bits that are adjacent in two layouts, and so can be moved together. */
interface Run {
  readonly oldWord: number
  readonly oldShift: number
  readonly word: number
  readonly shift: number
  width: number
}
const runsBetween = (old: Layout, layout: Layout): ReadonlyArray<Run> => {
  const runs: Array<Run> = []
  for (const [field, width] of old.widths.entries()) {
    if (width === 0) continue
    const run = { oldWord: old.wordOf[field]!, oldShift: old.shift[field]!, word: layout.wordOf[field]!,
      shift: layout.shift[field]!, width }
    const last = runs.at(-1)
    if (last?.oldWord === run.oldWord && last.word === run.word && last.oldShift + last.width === run.oldShift
      && last.shift + last.width === run.shift) last.width += width
    else runs.push(run)
  }
  return runs
}

const move = (run: Run, source: Int32Array, oldWords: number, target: Int32Array, words: number): void => {
  const { oldWord, oldShift, word, shift, width } = run
  const mask = -1 >>> (32 - width) | 0
  for (let from = oldWord, to = word; from < source.length; from += oldWords, to += words) {
    target[to]! |= ((source[from]! >> oldShift) & mask) << shift
  }
}

export abstract class StateSet {
  readonly layout: Layout
  /** The words of each state, in the order of insertion. */
  data: Int32Array
  /** The state from which it was first reached. */
  parent: Int32Array
  /** The change (expand.ts) by which it was first reached; 0 if that is not known. */
  via: Int32Array
  count = 0
  /** What the prefetching loops read. It is stored so that the compiler keeps them. */
  protected touched = 0
  /** The steps whose targets `index` found to be new. */
  protected fresh = new Int32Array(0)

  constructor(layout: Layout, capacity: number) {
    this.layout = layout
    this.data = new Int32Array(capacity * layout.words)
    this.parent = new Int32Array(capacity)
    this.via = new Int32Array(capacity)
  }

  /** Adds the new targets of the batch's steps from `first` up to `end`. A set with numbers also fills `batch.to`. */
  add(batch: Batch, first: number, end: number): void {
    while (this.count + end - first >= this.parent.length) this.grow()
    if (this.fresh.length < batch.capacity) this.fresh = new Int32Array(batch.capacity)
    this.#append(batch, this.index(batch, first, end))
  }

  /** Enters the targets into the index, lists the steps with a new one in `fresh`, and returns how many there are. */
  protected abstract index(batch: Batch, first: number, end: number): number

  #append({ states, from, changes }: Batch, found: number): void {
    const { data, parent, via, fresh, count, layout: { words } } = this
    for (let i = 0; i < found; i++) {
      const step = fresh[i]!
      const id = count + i
      parent[id] = from[step]!
      via[id] = changes[step]!
      copy(states, step * words, data, id * words, words)
    }
    this.count = count + found
  }

  protected grow(): void {
    this.data = doubled(this.data)
    this.parent = doubled(this.parent)
    this.via = doubled(this.via)
  }
}

class BitSet extends StateSet {
  readonly #bits: Int32Array

  constructor(layout: Layout, capacity: number) {
    super(layout, capacity)
    this.#bits = new Int32Array(Math.max(1, 2 ** (layout.bits - 5)))
  }

  protected override index({ states }: Batch, first: number, end: number): number {
    const { fresh, layout: { words } } = this
    const bits = this.#bits
    let found = 0
    for (let i = first; i < end; i++) {
      const state = states[i * words]!
      const before = bits[state >> 5]!
      bits[state >> 5] = before | (1 << state)
      fresh[found] = i
      found += ~before >> state & 1
    }
    return found
  }
}

/** States that differ only in their lowest `blockShift` bits share a block, which is two words of bits. */
export const blockShift = 6
const inBlock = (1 << blockShift) - 1

/**
 * An open-addressing table of blocks. A slot has the words that its states share, then their bits. The lowest
 * `blockShift` bits of its first word are all set, so that word is 0 only in a free slot.
 */
class BlockSet extends StateSet {
  #blocks: Int32Array
  #used = 0
  #mask: number

  constructor(layout: Layout, capacity: number) {
    super(layout, capacity)
    this.#mask = Math.max(1, capacity >> 2) - 1
    this.#blocks = new Int32Array((this.#mask + 1) * (layout.words + 2))
  }

  protected override index(batch: Batch, first: number, end: number): number {
    while ((this.#used + end - first) * 3 > this.#mask * 2) this.#rehash()
    this.#prefetch(batch, first, end)
    return this.#probe(batch, first, end)
  }

  /** Notes each target's first slot, and reads it in a loop so short that many cache misses overlap. */
  #prefetch({ states, to }: Batch, first: number, end: number): void {
    const { words } = this.layout
    const blocks = this.#blocks
    const mask = this.#mask
    for (let i = first; i < end; i++) to[i] = Math.imul(hash(states, i * words, words, inBlock) & mask, words + 2)
    let touched = 0
    for (let i = first; i < end; i++) touched ^= blocks[to[i]!]!
    this.touched = touched
  }

  #probe({ states, to }: Batch, first: number, end: number): number {
    const { fresh, layout: { words } } = this
    const blocks = this.#blocks
    const { length } = blocks
    let used = this.#used
    let found = 0
    for (let i = first; i < end; i++) {
      const at = Math.imul(i, words)
      const state = states[at]!
      const key = state | inBlock
      let slot = to[i]!
      for (let held = blocks[slot]!; held !== key || !sameTail(states, at, blocks, slot, words); held = blocks[slot]!) {
        if (held === 0) {
          copy(states, at, blocks, slot, words)
          blocks[slot] = key
          used++
          break
        }
        slot += words + 2
        if (slot === length) slot = 0
      }
      const word = (slot + words + (state >> 5 & 1)) | 0
      const before = blocks[word]!
      blocks[word] = before | (1 << state)
      // Whether a state is new cannot be predicted, so this is done without a branch.
      fresh[found] = i
      found = (found + (~before >> state & 1)) | 0
    }
    this.#used = used
    return found
  }

  #rehash(): void {
    const old = this.#blocks
    const { words } = this.layout
    const size = words + 2
    const blocks = this.#blocks = new Int32Array(old.length * 2)
    const mask = this.#mask = this.#mask * 2 + 1
    for (let from = 0; from < old.length; from += size) {
      if (old[from] === 0) continue
      let i = hash(old, from, words, inBlock) & mask
      while (blocks[i * size] !== 0) i = (i + 1) & mask
      copy(old, from, blocks, i * size, size)
    }
  }
}

/**
 * A slot holds the state's number plus one and, in its upper bits, part of the hash, so that most probes do not read
 * the state. Slots are small so that the table of a million states fits in the CPU cache.
 */
class HashSet extends StateSet {
  #table: Int32Array

  constructor(layout: Layout, capacity: number) {
    super(layout, capacity)
    this.#table = new Int32Array(capacity * 2)
  }

  protected override index(batch: Batch, first: number, end: number): number {
    this.#prefetch(batch, first, end)
    const { states, to } = batch
    const { data, fresh, count, layout: { words } } = this
    const table = this.#table
    const mask = table.length - 1
    let found = 0
    for (let i = first; i < end; i++) {
      const at = i * words
      const key = to[i]!
      for (let slot = key & mask; ; slot = (slot + 1) & mask) {
        const entry = table[slot]!
        if (entry === 0) {
          // A later step of this batch may have the same target, so the words are needed at once.
          copy(states, at, data, (count + found) * words, words)
          to[i] = count + found
          fresh[found++] = i
          table[slot] = (key & ~mask) | (count + found)
          break
        }
        if (((entry ^ key) & ~mask) !== 0) continue
        const id = (entry & mask) - 1
        if (data[id * words] !== states[at] || !sameTail(states, at, data, id * words, words)) continue
        to[i] = id
        break
      }
    }
    return found
  }

  /** Notes each target's hash, and reads its first slot and the state there. */
  #prefetch({ states, to }: Batch, first: number, end: number): void {
    const { data, layout: { words } } = this
    const table = this.#table
    const mask = table.length - 1
    for (let i = first; i < end; i++) to[i] = hash(states, i * words, words, 0)
    let touched = 0
    for (let i = first; i < end; i++) touched ^= data[(table[to[i]! & mask]! & mask) * words]!
    this.touched = touched
  }

  protected override grow(): void {
    super.grow()
    const { data, count, layout: { words } } = this
    const table = new Int32Array(this.parent.length * 2)
    const mask = table.length - 1
    for (let id = 0; id < count; id++) {
      const key = hash(data, id * words, words, 0)
      let slot = key & mask
      while (table[slot] !== 0) slot = (slot + 1) & mask
      table[slot] = (key & ~mask) | (id + 1)
    }
    this.#table = table
  }
}

const copy = (source: Int32Array, from: number, target: Int32Array, to: number, words: number): void => {
  target[to] = source[from]!
  target[(to + 1) | 0] = source[(from + 1) | 0]!
  for (let i = 2; i < words; i++) target[to + i] = source[from + i]!
}

/** Whether two states agree in all words but the first. */
const sameTail = (one: Int32Array, at: number, other: Int32Array, otherAt: number, words: number): boolean => {
  if (one[(at + 1) | 0] !== other[(otherAt + 1) | 0]) return false
  for (let i = 2; i < words; i++) if (one[at + i] !== other[otherAt + i]) return false
  return true
}

/** Hashes a state without the `ignored` bits of its first word. */
const hash = (states: Int32Array, at: number, words: number, ignored: number): number => {
  let h = Math.imul(states[at]! | ignored, 0xcc9e2d51)
  h = Math.imul(h ^ (h >>> 15) ^ states[(at + 1) | 0]!, 0x85ebca6b)
  for (let i = 2; i < words; i++) h = Math.imul(h ^ (h >>> 15) ^ states[at + i]!, 0x85ebca6b)
  h = Math.imul(h ^ (h >>> 16), 0xc2b2ae35)
  return h ^ (h >>> 15)
}
