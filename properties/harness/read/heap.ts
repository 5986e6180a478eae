/** A binary heap of items with numeric keys. Items with equal keys leave in the order in which they came. */
export class Heap<T> {
  readonly #entries: Array<{ readonly key: number; readonly n: number; readonly item: T }> = []
  #n = 0

  get first(): T | undefined {
    return this.#entries[0]?.item
  }
  /** Infinity if the heap is empty. */
  get firstKey(): number {
    return this.#entries[0]?.key ?? Infinity
  }
  add(key: number, item: T): void {
    let at = this.#entries.push({ key, n: this.#n++, item }) - 1
    for (let up = (at - 1) >> 1; at > 0 && this.#isBefore(at, up); up = (at - 1) >> 1) {
      this.#swap(at, up)
      at = up
    }
  }
  take(): T {
    const entries = this.#entries
    const { item } = entries[0]!
    const last = entries.pop()!
    if (entries.length === 0) return item
    entries[0] = last
    for (let at = 0; ;) {
      const left = 2 * at + 1
      let least = left < entries.length && this.#isBefore(left, at) ? left : at
      if (left + 1 < entries.length && this.#isBefore(left + 1, least)) least = left + 1
      if (least === at) return item
      this.#swap(at, least)
      at = least
    }
  }
  #isBefore(a: number, b: number): boolean {
    const one = this.#entries[a]!
    const other = this.#entries[b]!
    return one.key < other.key || (one.key === other.key && one.n < other.n)
  }
  #swap(a: number, b: number): void {
    const entry = this.#entries[a]!
    this.#entries[a] = this.#entries[b]!
    this.#entries[b] = entry
  }
}
