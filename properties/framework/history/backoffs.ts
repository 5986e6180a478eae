/**
 * The retry backoff of each work queue key. Failures on a stale cache can build a backoff that outlasts the fault, and
 * a process that restarts has none.
 */
import type { Line } from "#model/events.ts"
import { backoff_ms } from "#model/work-queue.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { slow } from "#properties/framework/history/bounds.ts"
import { RetryBucket } from "#properties/framework/history/retry-bucket.ts"
import { ValueHistory } from "#properties/framework/history/value-history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"

export class Backoffs {
  readonly hears = ["retry.postponed", "retry.forgotten", "process.crashed", "process.stopped"] as const
  readonly #moment: Moment
  /** By process, then by "<queue>:<key>". */
  readonly #byProcess = new Map<string, Map<string, ValueHistory<number>>>()
  /** By "<queue>:<key>": when the back-off after its latest failure ends, in whichever process. */
  readonly #ends_ms = new Map<string, ValueHistory<number>>()
  /** By process and queue. */
  readonly #buckets = new ByActor<RetryBucket>()

  constructor(moment: Moment) {
    this.#moment = moment
  }

  onEvent({ actor, at_ms, entity, event, seq }: Line): void {
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      for (const key of this.#byProcess.get(event.process)?.values() ?? []) if (key.newest > 0) key.set(seq, 0)
      this.#buckets.forget(event.process)
    } else if (event.type === "retry.postponed") {
      let keys = this.#byProcess.get(actor)
      if (keys === undefined) this.#byProcess.set(actor, keys = new Map())
      let key = keys.get(entity)
      if (key === undefined) keys.set(entity, key = new ValueHistory(0))
      const queue = entity.slice(0, entity.indexOf(":"))
      const bucket = this.#buckets.get(actor, queue) ?? new RetryBucket()
      this.#buckets.set(actor, queue, bucket)
      bucket.take(at_ms)
      key.set(seq, Math.max(backoff_ms(queue, event.failures), bucket.wait_ms(at_ms)))
      const end = this.#ends_ms.get(entity) ?? new ValueHistory(-Infinity)
      this.#ends_ms.set(entity, end)
      end.set(seq, at_ms + slow(key.newest))
    } else this.#byProcess.get(actor)?.get(entity)?.set(seq, 0)
  }

  /** When the back-off after the key's latest failure ends, or ended. -Infinity if no sync has failed. */
  end_ms(queue: string, key: string): number {
    return this.#ends_ms.get(`${queue}:${key}`)?.at(this.#moment) ?? -Infinity
  }

  /** The delay after the key's latest failure; 0 if its latest sync succeeded. */
  of(queue: string, key: string): number {
    let longest_ms = 0
    for (const keys of this.#byProcess.values()) {
      longest_ms = Math.max(longest_ms, keys.get(`${queue}:${key}`)?.at(this.#moment) ?? 0)
    }
    return longest_ms
  }
}
