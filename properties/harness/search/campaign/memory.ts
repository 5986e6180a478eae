/**
 * Detects that the process is about to run out of memory. Memory use depends on the machine, so it is never a verdict
 * on the cluster: it only stops the campaign, which is then inconclusive.
 */
import { setFlagsFromString, getHeapStatistics } from "node:v8"
import { runInNewContext } from "node:vm"

const heapShare_max = 0.85 // ASSUMED: leaves enough for one slice of a run.

/** Heap usage and limit, in bytes. */
export interface Heap {
  readonly used: number
  readonly limit: number
}
const heap = (): Heap => {
  const { used_heap_size, heap_size_limit } = getHeapStatistics()
  return { used: used_heap_size, limit: heap_size_limit }
}
const collect = (): void => {
  setFlagsFromString("--expose-gc")
  ;(runInNewContext("gc") as () => void)()
}

export class Memory {
  readonly #heap: () => Heap
  readonly #collect: () => void
  #nextCollectionAt = 0

  constructor(readHeap: () => Heap = heap, collectGarbage: () => void = collect) {
    this.#heap = readHeap
    this.#collect = collectGarbage
  }

  /** Collects garbage before it reports a full heap, and does not collect again until usage has grown considerably. */
  isFull(): boolean {
    const { limit, used } = this.#heap()
    if (used < Math.max(heapShare_max * limit, this.#nextCollectionAt)) return false
    this.#collect()
    const usedAfterCollection = this.#heap().used
    this.#nextCollectionAt = (usedAfterCollection + limit) / 2
    return usedAfterCollection >= heapShare_max * limit
  }
}
