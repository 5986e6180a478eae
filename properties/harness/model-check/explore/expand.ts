/**
 * The search's inner loop: it expands states by the tables that successors.ts has filled so far, and stops at a state
 * for which they lack an entry. The loop leaves all slow cases to its caller and keeps its tables in one array,
 * so that the compiler can hold that array's address and length in registers.
 *
 * Most steps lead to a known state, and for many of them that follows without a lookup. Let state s have been found by
 * step a from state p, and let b be a step of s from an earlier menu than a, where neither writes a field that the
 * other reads. Then b was taken from p before a, so its target was expanded before s, and a led from there to the
 * target of b from s. This is the idea of sleep sets. It omits no state and does not change the order of the states.
 */
import { Batch } from "#harness/model-check/explore/batch.ts"
import type { Decisions } from "#harness/model-check/explore/decisions.ts"
import type { StateSet } from "#harness/model-check/explore/state-set.ts"

/**
 * The offsets within a change, which is the record of a computed step. `code` is twice the action, plus 1 if the step
 * is cut. `reads` and `writes` have a bit per field; more than 32 fields share bits, which can only make two steps look
 * dependent. `xor` starts the mask that turns a state into its successor.
 */
export const inChange = { code: 0, menu: 1, reads: 2, writes: 3, xor: 4 } as const

/** Where the tables are in `decisions.entries`. */
export interface Tables {
  readonly decisions: Decisions
  readonly words: number
  /** The words of the state whose fields are at the start of the entries. */
  readonly unpacked: number
  /** Four entries per bit of a state: the field that it belongs to, that field's shift and mask, and padding. */
  readonly bits: number
  /** Two entries per predicate: its decisions, and the decision at which the loop goes on, or 0 to ignore it. */
  readonly questions: number
  readonly questionsEnd: number
  /**
   * The decisions of each menu. A result is a list: its length, then the decisions of each candidate step,
   * whose results are changes. The result 0 stands for an empty list, and for a step that is not enabled.
   */
  readonly menus: number
  readonly menusEnd: number
  /** The change of each tick. */
  readonly ticks: number
  readonly tickCount: number
  /** For each component: the offset of its rows, its word and its shift. */
  readonly clocks: number
  readonly components: number
}

/** The first entry of a local state's row, if it is known. For each tick, the next local state plus 1 follows. */
export const urgent = 1
export const calm = 2

/** Which states to expand, and how. */
export interface Task {
  readonly first: number
  readonly end: number
  /** If false, a step is only counted if it is cut or its target is certain to be known. */
  readonly everyStep: boolean
  /** The caller has evaluated the predicates. */
  readonly isChecked: boolean
}

/**
 * Adds the steps of states to the batch, and returns the first state that it did not expand. It stops early if the
 * batch is full or too small, an entry is missing, or a predicate has an unusual value. `| 0` spares an overflow check.
 */
export const expand = (tables: Tables, pool: StateSet, batch: Batch, task: Task): number => {
  const { decisions: { entries }, words, unpacked, bits, questions, menus, menusEnd, tickCount } = tables
  const { first, end, everyStep, isChecked } = task
  const { data, via } = pool
  const { states, from, changes, capacity } = batch
  const { code, menu: menuOf, reads, writes, xor } = inChange
  const questionsEnd = isChecked ? questions : tables.questionsEnd
  let { count, steps, cut } = batch
  let current = first
  all: for (; current < end && steps < Batch.fullAt; current++) {
    const offset = current * words
    const word0 = data[offset]!
    const word1 = data[offset + 1]!
    const last = via[current]!
    const lastMenu = entries[last + menuOf]! & (everyStep || last === 0 ? 0 : -1)
    const lastReads = entries[last + reads]!
    const lastWrites = entries[last + writes]!
    for (let i = 0; i < words; i++) {
      const word = data[(offset + i) | 0]!
      // Consecutive states differ in few fields, so only those are unpacked.
      for (let differing = word ^ entries[(unpacked + i) | 0]!; differing !== 0;) {
        const at = (bits + ((i << 5) + 31 - Math.clz32(differing) << 2)) | 0
        const shift = entries[(at + 1) | 0]!
        const mask = entries[(at + 2) | 0]!
        entries[entries[at]!] = (word >> shift) & mask
        differing &= ~(mask << shift)
      }
      entries[(unpacked + i) | 0] = word
    }
    for (let at = questions; at < questionsEnd; at += 2) {
      const usual = entries[(at + 1) | 0]!
      if (usual === 0) continue
      let answer = entries[at]!
      while (answer > 0) answer = entries[(answer + 1 + entries[entries[answer]!]!) | 0]!
      if (answer !== usual) break all
    }
    for (let menu = menus; menu < menusEnd; menu++) {
      let list = entries[menu]!
      while (list > 0) list = entries[(list + 1 + entries[entries[list]!]!) | 0]!
      if (list === ~0) continue
      if (list === 0) break all
      const lastStep = (~list + entries[~list]!) | 0
      for (let step = (~list + 1) | 0; step <= lastStep; step++) {
        let change = entries[step]!
        while (change > 0) change = entries[(change + 1 + entries[entries[change]!]!) | 0]!
        if (change === ~0) continue
        if (change === 0 || count === capacity) break all
        change = ~change
        steps = (steps + 1) | 0
        if ((entries[(change + code) | 0]! & 1) === 1) {
          cut++
          if (!everyStep) continue
        } else if (menu < lastMenu && (entries[(change + reads) | 0]! & lastWrites
          | entries[(change + writes) | 0]! & lastReads) === 0) continue
        from[count] = current
        changes[count] = change
        const to = Math.imul(count++, words)
        states[to] = word0 ^ entries[(change + xor) | 0]!
        states[(to + 1) | 0] = word1 ^ entries[(change + xor + 1) | 0]!
        for (let i = 2; i < words; i++) states[to + i] = data[offset + i]! ^ entries[change + xor + i]!
      }
    }
    const ticks = tickCount === 0 ? 0 : addTicks(tables, data, current, batch, count)
    if (ticks < 0) break
    batch.count = count += ticks
    batch.steps = steps += ticks
    batch.cut = cut
  }
  return current
}

/** Writes the ticks of the unpacked state into the batch. Returns their number, or -1 without an entry or room. */
const addTicks = (tables: Tables, data: Int32Array, current: number, batch: Batch, count: number): number => {
  const { decisions: { entries }, words, ticks, tickCount, clocks, components } = tables
  const { states } = batch
  const row = tickCount + 1
  for (let c = 0; c < components; c++) {
    const kind = entries[entries[clocks + c * 3]! + entries[c]! * row]!
    if (kind !== calm) return kind === urgent ? 0 : -1
  }
  if (count + tickCount > batch.capacity) return -1
  for (let t = 0; t < tickCount; t++) {
    batch.from[count + t] = current
    batch.changes[count + t] = entries[ticks + t]!
    const to = (count + t) * words
    for (let i = 0; i < words; i++) states[to + i] = data[current * words + i]!
    for (let c = 0; c < components; c++) {
      const clock = clocks + c * 3
      const local = entries[c]!
      const next = entries[entries[clock]! + local * row + 1 + t]!
      if (next === 0) return -1
      states[to + entries[clock + 1]!]! ^= (local ^ (next - 1)) << entries[clock + 2]!
    }
  }
  return tickCount
}
