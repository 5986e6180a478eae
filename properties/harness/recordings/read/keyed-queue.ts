/** A priority queue of items with numeric keys. Items with equal keys leave in the order in which they came. */
import { Heap } from "#impl/heap.ts"

export class KeyedQueue<T> {
  readonly #heap = new Heap<{ readonly key: number; readonly n: number; readonly item: T }>((a, b) =>
    a.key < b.key || (a.key === b.key && a.n < b.n))
  #n = 0

  get first(): T | undefined {
    return this.#heap.peek()?.item
  }
  /** Infinity if the queue is empty. */
  get firstKey(): number {
    return this.#heap.peek()?.key ?? Infinity
  }
  add(key: number, item: T): void {
    this.#heap.push({ key, n: this.#n++, item })
  }
  take(): T {
    return this.#heap.pop()!.item
  }
}
