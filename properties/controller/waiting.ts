/** Tracks the keys for which a controller takes no action until its informers have observed its writes. */
import type { Line } from "#model/events.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import { expectationsTimeout_ms } from "#model/limits/controller.ts"
import { backoff_ms } from "#model/work-queue.ts"
import { ByActor } from "#properties/by-actor.ts"
import { keyIn } from "#properties/controller/description.ts"
import type { LeadsTo, Obligation } from "#properties/property.ts"

export const heardByWaiting = ["expectations.", "sync.began", "sync.stale", "sync.failed", "retry.", "process.crashed",
  "process.stopped"]

/** True if the sync found its cache stale, or an adoption or release failed with a conflict. */
const sawOldCopies = ({ event }: Line): boolean => event.type === "sync.stale"
  || (event.type === "sync.failed" && event.verb === "patch" && event.reason === "Conflict")

/** The controller's timer and the events may read the clock one tick apart. */
const givenUp_ms = expectationsTimeout_ms + clockGrain_ms

export class Waiting {
  readonly #queue: string
  /** When expectations were set, by the process's clock. It reports their expiry only when it next sets some. */
  readonly #keys = new ByActor<{ readonly since_ms: number; isGivenUp: boolean }>()
  /**
   * The backoff of each key after a sync on a stale cache. Informer events do not shorten it. Those failures count
   * until a sync succeeds, so the next failure of any kind waits at least as long.
   */
  readonly #stale = new ByActor<number>()
  /** The keys whose latest sync began with unsatisfied expectations. */
  readonly #looked = new Set<string>()

  constructor(queue: string) {
    this.#queue = queue
  }

  line(line: Line): void {
    const { actor, clock_ms, entity, event } = line
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      this.#keys.forget(event.process)
      this.#stale.forget(event.process)
    }
    const key = keyIn(this.#queue, entity)
    if (key === undefined) return
    if (sawOldCopies(line)) this.#stale.set(actor, key, 0)
    else if (event.type === "retry.forgotten") this.#stale.take(actor, key)
    else if (event.type === "retry.postponed") {
      if (this.#stale.get(actor, key) === undefined) return
      this.#stale.set(actor, key, backoff_ms(this.#queue, event.failures))
    } else if (event.type === "sync.began") {
      const wait = this.#keys.get(actor, key)
      if (wait !== undefined && clock_ms - wait.since_ms > givenUp_ms) wait.isGivenUp = true
      if (wait?.isGivenUp === false) this.#looked.add(key)
      else this.#looked.delete(key)
    } else if (event.type === "expectations.set") this.#keys.set(actor, key, { since_ms: clock_ms, isGivenUp: false })
    else if (event.type.startsWith("expectations.")) this.#keys.take(actor, key)
  }

  /** The extra time allowed: an informer never observes an object that was created and deleted before a relist. */
  longer_ms(key: string): number {
    // Expired expectations have delayed the controller too.
    for (const [, name] of this.#keys) if (name === key) return Math.max(expectationsTimeout_ms, this.backOff_ms(key))
    return this.backOff_ms(key)
  }
  /** True if the key has unsatisfied expectations and no sync has begun since they expired. */
  isWaiting(key: string): boolean {
    for (const [, name, { isGivenUp }] of this.#keys) if (name === key && !isGivenUp) return true
    return false
  }
  /** The backoff before the key's next sync, regardless of expectations. */
  backOff_ms(key: string): number {
    for (const [, name, wait_ms] of this.#stale) if (name === key) return wait_ms
    return 0
  }
  /** True if the key's latest sync began with unsatisfied, unexpired expectations. Such a sync takes no action. */
  waitedAtLook(key: string): boolean {
    return this.#looked.has(key)
  }
}

export const heardByTrying = ["retry.", "process.crashed", "process.stopped"]

/**
 * Extends each obligation by its key's current backoff. Every change to a dependent triggers a sync, so failures on a
 * stale cache can build a backoff that outlasts the fault. The last word of the obligation's `entity` must be the key.
 */
export const onceTried = (queue: string, make: LeadsTo["make"]): LeadsTo["make"] => (history, giveUp) => {
  const waits = new ByActor<number>()
  const made = make(history, giveUp)
  return {
    line: (line) => {
      const { actor, entity, event } = line
      if (event.type === "process.crashed" || event.type === "process.stopped") return waits.forget(event.process)
      if (!event.type.startsWith("retry.")) return made.line?.(line)
      const key = keyIn(queue, entity)
      if (key === undefined) return
      if (event.type === "retry.postponed") waits.set(actor, key, backoff_ms(queue, event.failures))
      else if (event.type === "retry.forgotten") waits.take(actor, key)
    },
    open: function*(): Iterable<Obligation> {
      for (const one of made.open()) {
        const own = one.entity.slice(one.entity.lastIndexOf(" ") + 1)
        const longer_ms = Math.max(0, ...Array.from(waits, ([, key, wait_ms]) => key === own ? wait_ms : 0))
        yield { ...one, within_ms: one.within_ms + longer_ms }
      }
    }
  }
}
