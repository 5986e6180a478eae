/**
 * Decision diagrams that grow on demand. A predicate is evaluated once, on a recorder that notes which fields it reads.
 * From then on, any state with the same values in those fields gets the result from a walk through an array. So a
 * closure costs a few loads, and a local step need not declare its dependencies.
 */

/** A state that records which of its fields are read and written. */
export class Recorder {
  /** The original values. */
  readonly fields: Int32Array
  /** The fields that were read, in order and without repeats. A written field counts as read. */
  readonly reads: Array<number> = []
  readonly #values: Int32Array
  readonly #readIn: Int32Array
  #round = 0

  constructor(fields: number) {
    this.fields = new Int32Array(fields)
    this.#values = new Int32Array(fields)
    this.#readIn = new Int32Array(fields)
  }

  begin(): void {
    this.#values.set(this.fields)
    this.reads.length = 0
    this.#round++
  }
  get(field: number): number {
    if (this.#readIn[field] !== this.#round) {
      this.#readIn[field] = this.#round
      this.reads.push(field)
    }
    return this.#values[field]!
  }
  set(field: number, value: number): void {
    this.get(field)
    this.#values[field] = value
  }
}

/**
 * One array for all diagrams. An entry is 0 if unknown; if positive, it points to a node (a field, followed by one
 * entry per value); if negative, it is the complement of a result. The array starts with one free entry per field, in
 * which the search's inner loop keeps the current state.
 */
export class Decisions {
  entries: Int32Array = new Int32Array(1 << 12)
  #used = 0
  /** The number of values by field. */
  readonly #sizes: ReadonlyArray<number>

  constructor(sizes: ReadonlyArray<number>) {
    this.#sizes = sizes
    this.place(sizes.length)
  }

  /** Allocates `count` adjacent entries, and returns the index of the first. */
  place(count: number): number {
    const at = this.#used
    this.#used += count
    while (this.#used > this.entries.length) {
      const entries = new Int32Array(this.entries.length * 2)
      entries.set(this.entries)
      this.entries = entries
    }
    return at
  }

  /** Returns the complement of the result, or 0 if it is not known yet. */
  find(root: number, fields: Int32Array): number {
    const entries = this.entries
    let entry = entries[root]!
    while (entry > 0) entry = entries[entry + 1 + fields[entries[entry]!]!]!
    return entry
  }

  /**
   * Stores the result for all states that agree on the fields that were read. `settled` are fields that have the same
   * value whenever this root is consulted, so they need no node.
   */
  learn(root: number, { reads, fields }: Recorder, result: number, settled: ReadonlyArray<number> = []): void {
    let at = root
    for (const field of reads) {
      if (this.#sizes[field] === 1 || settled.includes(field)) continue
      if (this.entries[at] === 0) {
        const node = this.place(1 + this.#sizes[field]!)
        this.entries[node] = field
        this.entries[at] = node
      }
      const node = this.entries[at]!
      if (this.entries[node] !== field) throw new Error("a condition depends on something other than the state")
      at = node + 1 + fields[field]!
    }
    this.entries[at] = ~result
  }
}
