/**
 * A batch of steps whose target states are looked up together. The CPU can then fetch their memory in parallel, instead
 * of waiting for each cache miss in turn.
 */
const fullAt = 1024

export class Batch {
  /** The packed target state of each step. It is meaningless for a step that was cut. */
  states: Int32Array
  from = new Int32Array(fullAt * 2)
  /** Twice the action, plus 1 if the step is cut. */
  codes = new Int32Array(fullAt * 2)
  count = 0

  constructor(words: number) {
    this.states = new Int32Array(fullAt * 2 * words)
  }

  get isFull(): boolean {
    return this.count >= fullAt
  }
  clear(): void {
    this.count = 0
  }
  /** The capacity, in steps. */
  get capacity(): number {
    return this.from.length
  }
  grow(): this {
    const longer = (old: Int32Array): Int32Array<ArrayBuffer> => {
      const larger = new Int32Array(old.length * 2)
      larger.set(old)
      return larger
    }
    this.states = longer(this.states)
    this.from = longer(this.from)
    this.codes = longer(this.codes)
    return this
  }
}
