/** Exponential back-off for all components. Jitter and resets differ among them and stay with the callers. */

/** The delay after `doublings` doublings of `first_ms`, capped at `max_ms`. */
export const exponentialBackoff_ms = (first_ms: number, max_ms: number, doublings: number): number =>
  Math.min(first_ms * 2 ** Math.min(doublings, 64), max_ms)

/** The delay that follows `previous_ms`. */
export const nextBackoff_ms = (previous_ms: number, max_ms: number): number =>
  exponentialBackoff_ms(previous_ms, max_ms, 1)
