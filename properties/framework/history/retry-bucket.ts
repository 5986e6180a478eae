/**
 * The token bucket that the retries of all keys of a work queue share. If many keys fail, it delays a retry beyond the
 * key's own back-off.
 * Source: client-go util/workqueue/default_rate_limiters.go DefaultTypedControllerRateLimiter, v0.37.
 */
import { queueBurst, queueRate_per_s } from "#model/limits/client.ts"

const perToken_ms = 1_000 / queueRate_per_s

export class RetryBucket {
  /** When it has made up for all its tokens. */
  #refilled_ms = 0

  /** Call it for each retry. */
  take(at_ms: number): void {
    this.#refilled_ms = Math.max(this.#refilled_ms, at_ms) + perToken_ms
  }

  /** The time until the token of the latest retry is available. */
  wait_ms(at_ms: number): number {
    return Math.max(0, this.#refilled_ms - at_ms - queueBurst * perToken_ms)
  }
}
