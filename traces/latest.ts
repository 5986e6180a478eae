/** A map that keeps at least the latest `max` entries. Older entries are dropped in bulk, which is cheap. */
export class Latest<Key, Value> {
  readonly #max: number
  #entries = new Map<Key, Value>()
  #older = new Map<Key, Value>()

  constructor(max: number) {
    this.#max = max
  }

  get(key: Key): Value | undefined {
    return this.#entries.get(key) ?? this.#older.get(key)
  }
  set(key: Key, value: Value): void {
    if (this.#entries.size >= this.#max) {
      this.#older = this.#entries
      this.#entries = new Map()
    }
    this.#entries.set(key, value)
  }
}
