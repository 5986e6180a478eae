/** Recognises a controller that only repeats a cycle: its timers fire, nothing changes, and they are set again. */
import type { PendingTimer } from "#harness/external/virtual-time/process.ts"

/** ASSUMED: what has not changed anything in this many cycles will not in later ones. */
const cycles_min = 3
/** A back-off doubles, and has some jitter. */
const growth_max = 2.5

/** It follows the timers since the last change. */
export class Polling {
  /** By the time at which a timer is due: the last look at which it was not pending yet. */
  #pending = new Map<number, number>()
  #lastLook_ms: number
  /** The longest times for which the timers that have fired can have been pending. */
  readonly #fired: Array<number> = []

  constructor(now_ms: number) {
    this.#lastLook_ms = now_ms
  }

  /** `timers` are those that the step would wait for. A longer timer than those of the cycle is no repetition. */
  repeats(timers: ReadonlyArray<PendingTimer>, now_ms: number): boolean {
    for (const [due_ms, set_ms] of this.#pending)
      if (due_ms <= now_ms) this.#fired.push(Math.max(due_ms - set_ms, now_ms - due_ms))
    this.#pending = new Map(timers.map(({ due_ms }) => [due_ms, this.#pending.get(due_ms) ?? this.#lastLook_ms]))
    this.#lastLook_ms = now_ms
    if (this.#fired.length < cycles_min) return false
    const cycle_max_ms = growth_max * Math.max(...this.#fired)
    return timers.every(({ due_ms, purpose }) => purpose !== "resync" && due_ms - now_ms <= cycle_max_ms)
  }
}
