/** Long computations as generators. A command lets Node handle signals between two slices; the library does not. */
import { setImmediate } from "node:timers/promises"

/** A computation that yields after each short slice of its work. */
export type Sliced<A> = Generator<void, A, void>

/** True for one in 4,096 iterations, for a loop whose body is cheaper than a yield. */
export const endsSlice = (iteration: number): boolean => (iteration & 0xfff) === 0

const pauseEvery_ms = 20
let paused_ms = 0

const isPauseDue = (): boolean => performance.now() - paused_ms >= pauseEvery_ms

/** Lets Node handle signals, timers and messages, unless it has just done so. */
export const pause = async (): Promise<void> => {
  if (!isPauseDue()) return
  await setImmediate()
  paused_ms = performance.now()
}

/** Runs the computation without a pause. */
export const runBlocking = <A>(work: Sliced<A>): A => {
  for (;;) {
    const slice = work.next()
    if (slice.done === true) return slice.value
  }
}

/** Runs the computation with pauses. The computation reads its own AbortSignal, and returns what it has by then. */
export const runYielding = async <A>(work: Sliced<A>): Promise<A> => {
  for (;;) {
    if (isPauseDue()) await pause()
    const slice = work.next()
    if (slice.done === true) return slice.value
  }
}

/** Abandons the computation, and returns undefined, once the signal is aborted. */
export function* unlessAborted<A>(work: Sliced<A>, signal: AbortSignal | undefined): Sliced<A | undefined> {
  while (signal?.aborted !== true) {
    const slice = work.next()
    if (slice.done === true) return slice.value
    yield
  }
  return undefined
}
