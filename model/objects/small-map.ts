/**
 * A map for short-lived entries, such as in-flight requests and running fibers. It keeps a few entries in arrays.
 *
 * A Map is unsuitable: V8 allocates a new table each time a Map has lost half of its entries, and the old table points
 * to the new one. Once one table is in the old generation, all later ones and their values survive until a full
 * collection. A cluster of 1,500 nodes filled gigabytes that way.
 */
const few_max = 8

export class SmallMap<Key, Value> {
  readonly #keys: Array<Key | undefined> = []
  readonly #values: Array<Value | undefined> = []
  #count = 0
  /** Holds all entries while there are more than `few_max`. */
  #many: Map<Key, Value> | undefined

  get size(): number {
    return this.#many === undefined ? this.#count : this.#many.size
  }
  get(key: Key): Value | undefined {
    if (this.#many !== undefined) return this.#many.get(key)
    const place = this.#placeOf(key)
    return place < 0 ? undefined : this.#values[place]
  }
  has(key: Key): boolean {
    return this.#many === undefined ? this.#placeOf(key) >= 0 : this.#many.has(key)
  }
  set(key: Key, value: Value): void {
    if (this.#many !== undefined) return void this.#many.set(key, value)
    const index = this.#placeOf(key)
    if (index < 0 && this.#count === few_max) {
      this.#many = new Map([...this])
      this.#many.set(key, value)
      this.#forget()
      return
    }
    const place = index < 0 ? this.#count++ : index
    this.#keys[place] = key
    this.#values[place] = value
  }
  /** Returns false if the key was absent. */
  delete(key: Key): boolean {
    if (this.#many !== undefined) {
      const wasPresent = this.#many.delete(key)
      if (this.#many.size === 0) this.#many = undefined
      return wasPresent
    }
    const place = this.#placeOf(key)
    if (place < 0) return false
    this.#count--
    for (let i = place; i < this.#count; i++) {
      this.#keys[i] = this.#keys[i + 1]
      this.#values[i] = this.#values[i + 1]
    }
    // The arrays keep their length, because resizing costs more than the empty slots.
    this.#keys[this.#count] = undefined
    this.#values[this.#count] = undefined
    return true
  }
  clear(): void {
    this.#many = undefined
    this.#forget()
  }

  /** A copy in insertion order, so the caller may change the map while it iterates. */
  keys(): ReadonlyArray<Key> {
    return this.#many === undefined ? this.#keys.slice(0, this.#count) as Array<Key> : [...this.#many.keys()]
  }
  values(): ReadonlyArray<Value> {
    return this.#many === undefined ? this.#values.slice(0, this.#count) as Array<Value> : [...this.#many.values()]
  }
  *[Symbol.iterator](): Generator<readonly [key: Key, value: Value]> {
    const keys = this.keys()
    const values = this.values()
    for (let i = 0; i < keys.length; i++) yield [keys[i]!, values[i]!]
  }

  #placeOf(key: Key): number {
    for (let i = 0; i < this.#count; i++) if (this.#keys[i] === key) return i
    return -1
  }
  #forget(): void {
    this.#keys.fill(undefined)
    this.#values.fill(undefined)
    this.#count = 0
  }
}
