/**
 * A heap ordered by (time, order). Every entry stores its index, so a cancelled entry is removed immediately; otherwise
 * the heap would grow with every request that did not time out.
 *
 * A large cluster has tens of thousands of timers. The heap is 4-ary, which halves its depth, and keeps the times in a
 * parallel array, so that most comparisons do not touch the entries.
 */
export interface Scheduled {
  time_us: number
  /** Breaks ties: at equal times, the entry scheduled first comes first. */
  readonly order: number
  /** Index in the heap, or -1 if not in it. Maintained by the heap. */
  index: number
}

export class Heap<A extends Scheduled> {
  #entries: Array<A> = []
  /** The entries' times, at the same indexes. */
  #times_us: Array<number> = []

  get size(): number {
    return this.#entries.length
  }
  get first(): A | undefined {
    return this.#entries[0]
  }

  push(entry: A): void {
    this.#up(this.#entries.length, entry)
  }

  remove(entry: A): void {
    const i = entry.index
    entry.index = -1
    const last = this.#entries.pop()!
    this.#times_us.pop()
    if (last === entry) return
    if (i > 0 && this.#isBefore(last, (i - 1) >> 2)) this.#up(i, last)
    else this.#down(i, last)
  }

  /** Retains the entries for which `keep` returns true. `keep` may change their times. */
  rebuild(keep: (entry: A) => boolean): void {
    const kept: Array<A> = []
    for (const entry of this.#entries) {
      if (keep(entry)) kept.push(entry)
      else entry.index = -1
    }
    this.#entries = kept
    this.#times_us = kept.map(({ time_us }) => time_us)
    for (let i = 0; i < kept.length; i++) kept[i]!.index = i
    for (let i = (kept.length - 2) >> 2; i >= 0; i--) this.#down(i, kept[i]!)
  }

  #isBefore({ order, time_us }: A, position: number): boolean {
    const other_us = this.#times_us[position]!
    return time_us < other_us || (time_us === other_us && order < this.#entries[position]!.order)
  }
  #put(position: number, entry: A): void {
    this.#entries[position] = entry
    this.#times_us[position] = entry.time_us
    entry.index = position
  }

  #up(from: number, entry: A): void {
    let i = from
    while (i > 0) {
      const parent = (i - 1) >> 2
      if (!this.#isBefore(entry, parent)) break
      this.#put(i, this.#entries[parent]!)
      i = parent
    }
    this.#put(i, entry)
  }

  #down(from: number, entry: A): void {
    const times_us = this.#times_us
    const n = times_us.length
    let i = from
    for (;;) {
      const begin = 4 * i + 1
      if (begin >= n) break
      const end = begin + 4 < n ? begin + 4 : n
      let least = begin
      let least_us = times_us[begin]!
      for (let c = begin + 1; c < end; c++) {
        const time_us = times_us[c]!
        if (time_us < least_us || (time_us === least_us && this.#entries[c]!.order < this.#entries[least]!.order)) {
          least = c
          least_us = time_us
        }
      }
      if (this.#isBefore(entry, least)) break
      this.#put(i, this.#entries[least]!)
      i = least
    }
    this.#put(i, entry)
  }
}
