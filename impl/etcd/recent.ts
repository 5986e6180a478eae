/**
 * A FIFO set of the last N ids. A ring buffer tracks their order, because finding the oldest entry of a Set has to skip
 * the holes left by earlier deletions.
 */
export class Recent {
  readonly #ids = new Set<string>()
  readonly #ring: Array<string> = []
  #next = 0
  readonly #max: number

  constructor(max: number) {
    this.#max = max
  }
  /** A set of these distinct ids, oldest first. */
  static of(ids: ReadonlyArray<string>, max: number): Recent {
    const recent = new Recent(max)
    for (const id of ids) recent.add(id)
    return recent
  }
  /** The ids, oldest first. */
  ids(): ReadonlyArray<string> {
    return this.#ring.slice(this.#next).concat(this.#ring.slice(0, this.#next))
  }
  clear(): void {
    this.#ids.clear()
    this.#ring.length = 0
    this.#next = 0
  }
  copy(): Recent {
    const copy = new Recent(this.#max)
    for (const id of this.#ids) copy.#ids.add(id)
    copy.#ring.push(...this.#ring)
    copy.#next = this.#next
    return copy
  }
  has(id: string): boolean {
    return this.#ids.has(id)
  }
  /** Adds an id, which must not be in the set. */
  add(id: string): void {
    const oldest = this.#ring[this.#next]
    if (oldest !== undefined) this.#ids.delete(oldest)
    this.#ids.add(id)
    this.#ring[this.#next] = id
    this.#next = (this.#next + 1) % this.#max
  }
}
