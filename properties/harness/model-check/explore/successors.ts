/**
 * Fills the tables from which expand.ts computes the successors of a packed state. A step is an XOR with a mask that
 * rules.ts computes once, and that is found again by the few fields on which it depends (decisions.ts). A tick changes
 * all components at once, so it has a table for each of them.
 */
import type { At, Scope } from "#model/cluster/scope.ts"
import { Decisions } from "#harness/model-check/explore/decisions.ts"
import { calm, inChange, type Tables, urgent } from "#harness/model-check/explore/expand.ts"
import { Layout } from "#harness/model-check/explore/state-set.ts"
import { type Option, Rules } from "#harness/model-check/explore/rules.ts"

/** A table outgrew the width of its field. */
export class Widen extends Error {}

/** A step that a menu offered, with that menu and the fields that it read. */
interface Candidate {
  readonly option: Option
  readonly menu: number
  readonly settled: ReadonlyArray<number>
}

export class Successors {
  readonly rules: Rules
  layout!: Layout
  tables!: Tables
  /** The bits of each field that the tables cover. The layout may reserve more. */
  widths: ReadonlyArray<number> = []
  readonly #questions: ReadonlyArray<(at: At) => boolean>
  readonly #ticks: ReadonlyArray<number>
  readonly #tickActions: ReadonlyArray<number>
  /** The fields of the loaded state. The recorder shares this array. */
  readonly #fields: Int32Array
  /** The fields of non-zero width; the others are always 0. */
  #varying = new Int32Array(0)
  #decisions!: Decisions
  readonly #candidates = new Map<number, Candidate>()
  /** The usual value of each predicate that the inner loop evaluates. */
  readonly #usual = new Map<number, boolean>()

  /** `questions`: the predicates on states. They must read nothing but the state. */
  constructor(scope: Scope, questions: ReadonlyArray<(at: At) => boolean>) {
    this.rules = new Rules(scope)
    this.#questions = questions
    this.#ticks = scope.ticks_ms ?? []
    this.#tickActions = this.#ticks.map((tick) => this.rules.action(`${tick} ms pass`, true))
    this.#fields = this.rules.state.fields
    const widths = this.#firstWidths()
    this.widen(new Layout(widths), widths)
  }

  #firstWidths(): ReadonlyArray<number> {
    const { components, wires, budgets } = this.rules
    return [...components.map(() => 1), ...wires.map(({ channel }) => channel.kind === "joint" ? 0 : 1),
      ...budgets.map((budget) => budget === 0 ? 0 : 32 - Math.clz32(budget))]
  }

  /** The widths that the fields need for the current tables. */
  neededWidths(): ReadonlyArray<number> {
    const { components, wires } = this.rules
    const sizes = [...components, ...wires].map((table) => table.size)
    return this.widths.map((width, field) => {
      const size = sizes[field]
      return size === undefined || size <= 2 ** width ? width : Math.ceil(Math.log2(size))
    })
  }

  /** Switches to new widths, which the layout must have room for, and discards everything that was cached. */
  widen(layout: Layout, widths: ReadonlyArray<number>): void {
    this.layout = layout
    this.widths = widths
    this.#varying = Int32Array.from(widths.flatMap((width, field) => width > 0 ? field : []))
    this.#candidates.clear()
    const decisions = this.#decisions = new Decisions(widths.map((width) => 2 ** width))
    const stored = (values: ReadonlyArray<number>): number => {
      const at = decisions.place(values.length)
      decisions.entries.set(values, at)
      return at
    }
    const { words, wordOf, shift, mask } = layout
    const { components, menus: { length: menuCount } } = this.rules
    const bits = decisions.place(words * 32 * 4)
    for (const field of this.#varying) {
      const first = wordOf[field]! * 32 + shift[field]!
      for (let bit = first; bit < first + widths[field]!; bit++) {
        decisions.entries.set([field, shift[field]!, mask[field]!], bits + bit * 4)
      }
    }
    const questions = decisions.place(this.#questions.length * 2)
    const menus = decisions.place(menuCount)
    const tickCount = this.#ticks.length
    this.tables = {
      decisions, words, unpacked: decisions.place(words), bits,
      questions, questionsEnd: questions + this.#questions.length * 2, menus, menusEnd: menus + menuCount,
      // A tick's change belongs to no menu, so no step is left out after it.
      ticks: stored(this.#tickActions.map((action) => this.#newChange(action, false))), tickCount,
      clocks: stored(tickCount === 0 ? [] : components.flatMap((_, c) =>
        [decisions.place(2 ** widths[c]! * (tickCount + 1)), wordOf[c]!, shift[c]!])),
      components: components.length
    }
    for (const [question, usual] of this.#usual) this.watch(question, usual)
  }

  /** Makes the inner loop stop at a state in which the predicate differs from `usual`; undefined ends that. */
  watch(question: number, usual: boolean | undefined): void {
    if (usual === undefined) this.#usual.delete(question)
    else this.#usual.set(question, usual)
    this.#decisions.entries[this.tables.questions + question * 2 + 1] = usual === undefined ? 0 : ~Number(usual)
  }

  actionOf(change: number): number {
    return this.#decisions.entries[change + inChange.code]! >> 1
  }
  isCut(change: number): boolean {
    return (this.#decisions.entries[change + inChange.code]! & 1) === 1
  }

  /** The initial state, packed. */
  initial(): Int32Array {
    const { components, wires, budgets } = this.rules
    const first = new Int32Array(this.layout.words)
    for (const [c, table] of components.entries()) this.#pack(first, c, table.initial)
    for (const [i, budget] of budgets.entries()) this.#pack(first, components.length + wires.length + i, budget)
    return first
  }
  #pack(words: Int32Array, field: number, value: number): void {
    this.#requireRoom(field, value)
    this.layout.set(words, 0, field, value)
  }
  #requireRoom(field: number, value: number): void {
    if (value >= 2 ** this.widths[field]!) throw new Widen()
  }

  /** Loads the state at `offset` in `data`. */
  load(data: Int32Array, offset: number): void {
    const fields = this.#fields
    const { wordOf, shift, mask } = this.layout
    const varying = this.#varying
    for (let i = 0; i < varying.length; i++) {
      const field = varying[i]!
      fields[field] = (data[offset + wordOf[field]!]! >>> shift[field]!) & mask[field]!
    }
  }

  /** Evaluates a predicate on the loaded state. */
  holds(question: number): boolean {
    const root = this.tables.questions + question * 2
    const cached = this.#decisions.find(root, this.#fields)
    if (cached !== 0) return ~cached === 1
    this.rules.state.begin()
    const holds = this.#questions[question]!(this.rules.at)
    this.#decisions.learn(root, this.rules.state, holds ? 1 : 0)
    return holds
  }

  /** Fills the entries that the steps of the loaded state need, and returns an upper bound of their number. */
  learn(): number {
    const decisions = this.#decisions
    let steps = this.#ticks.length
    for (let menu = this.tables.menus; menu < this.tables.menusEnd; menu++) {
      const list = ~(decisions.find(menu, this.#fields) || this.#list(menu))
      const length = list === 0 ? 0 : decisions.entries[list]!
      for (let step = list + 1; step <= list + length; step++) {
        if (decisions.find(step, this.#fields) === 0) this.#make(step)
      }
      steps += length
    }
    if (this.#ticks.length > 0) this.#learnTicks()
    return steps
  }

  /** Stores a menu's list, and returns its decision. */
  #list(menu: number): number {
    const { state, menus } = this.rules
    state.begin()
    const options = menus[menu - this.tables.menus]!()
    let list = 0
    if (options.length > 0) {
      const settled = [...state.reads]
      list = this.#decisions.place(1 + options.length)
      this.#decisions.entries[list] = options.length
      for (const [i, option] of options.entries()) this.#candidates.set(list + 1 + i, { option, menu, settled })
    }
    this.#decisions.learn(menu, state, list)
    return ~list
  }

  #make(step: number): void {
    const { state } = this.rules
    const candidate = this.#candidates.get(step)!
    state.begin()
    const outcome = candidate.option.make()
    const change = outcome === "refused" ? 0 : this.#change(candidate, outcome === "cut")
    this.#decisions.learn(step, state, change, candidate.settled)
  }

  #newChange(action: number, cut: boolean): number {
    const at = this.#decisions.place(inChange.xor + this.layout.words)
    this.#decisions.entries[at + inChange.code] = action * 2 + (cut ? 1 : 0)
    return at
  }

  /** Stores what the recorder read and wrote as a change. */
  #change({ option, menu, settled }: Candidate, cut: boolean): number {
    const { state } = this.rules
    const { wordOf, shift } = this.layout
    const at = this.#newChange(option.action, cut)
    const { entries } = this.#decisions
    entries[at + inChange.menu] = menu
    for (const field of settled) entries[at + inChange.reads]! |= 1 << (field % 32)
    for (const field of cut ? [] : state.reads) {
      const value = state.get(field)
      this.#requireRoom(field, value)
      entries[at + inChange.reads]! |= 1 << (field % 32)
      if (value !== state.fields[field]) entries[at + inChange.writes]! |= 1 << (field % 32)
      entries[at + inChange.xor + wordOf[field]!]! ^= (value ^ state.fields[field]!) << shift[field]!
    }
    return at
  }

  /** Fills the rows of the loaded local states. Time does not pass while a component has an urgent step. */
  #learnTicks(): void {
    const { entries } = this.#decisions
    const { components } = this.rules
    const fields = this.#fields
    const rowOf = (c: number): number => entries[this.tables.clocks + c * 3]! + fields[c]! * (this.#ticks.length + 1)
    for (const [c, table] of components.entries()) {
      entries[rowOf(c)] = table.urgent[fields[c]!]! ? urgent : calm
      if (entries[rowOf(c)] === urgent) return
    }
    for (const [t, tick] of this.#ticks.entries()) {
      for (const [c, table] of components.entries()) {
        if (entries[rowOf(c) + 1 + t] !== 0) continue
        const next = table.later(fields[c]!, tick)
        this.#requireRoom(c, next)
        entries[rowOf(c) + 1 + t] = next + 1
      }
    }
  }
}
