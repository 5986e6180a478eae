/** Starts the runs of a suite one after the other, as many at a time as the program and the host allow. */
import { setTimeout } from "node:timers/promises"

/** ASSUMED: in real time the next run starts only while the event loop is idle for this share of the time. */
const idleShare_min = 0.5
const sample_ms = 200
/** A host that is never idle still makes progress. */
const samples_max = 25

/** Resolves when this process has time for another cluster, so that starting one delays no request for long. */
const whenIdle = async (signal: AbortSignal): Promise<void> => {
  for (let sample = 0; sample < samples_max && !signal.aborted; sample++) {
    const before = performance.eventLoopUtilization()
    await setTimeout(sample_ms)
    if (performance.eventLoopUtilization(before).utilization <= 1 - idleShare_min) return
  }
}

export class SideBySide<Item> {
  /** The most runs at a time. It may be lowered while they go on. */
  width: number
  /** A run may add items. */
  readonly queue: Array<Item>
  readonly #waitsForIdle: boolean
  readonly #running = new Set<Promise<void>>()

  constructor(items: ReadonlyArray<Item>, width: number, waitsForIdle: boolean) {
    this.queue = [...items]
    this.width = width
    this.#waitsForIdle = waitsForIdle
  }

  /** The first error aborts the other runs. It is thrown after all have ended. */
  async run(play: (item: Item, signal: AbortSignal) => Promise<void>, stop: AbortSignal): Promise<void> {
    const failed = new AbortController()
    const signal = AbortSignal.any([stop, failed.signal])
    const mayStart = (): boolean => !signal.aborted && this.queue.length > 0 && this.#running.size < this.width
    while (mayStart() || this.#running.size > 0) {
      if (!mayStart()) {
        await Promise.race(this.#running)
        continue
      }
      const started: Promise<void> = play(this.queue.shift()!, signal)
        .catch((error: unknown) => failed.abort(error))
        .finally(() => this.#running.delete(started))
      this.#running.add(started)
      if (this.#waitsForIdle) await whenIdle(signal)
    }
    failed.signal.throwIfAborted()
  }
}
