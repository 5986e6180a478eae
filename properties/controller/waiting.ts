/** controller/waiting: keys for which a controller does nothing until its informers show what it wrote. */
import type { Line } from "#model/events.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import { expectationsTimeout_ms } from "#model/limits/controller.ts"
import { backoff_ms } from "#model/work-queue.ts"
import { ByActor } from "#properties/by-actor.ts"
import { keyIn } from "#properties/controller/ruled.ts"
import type { LeadsTo, Obligation } from "#properties/property.ts"

export const heardByWaiting = ["expectations.", "sync.began", "sync.stale", "sync.failed", "retry.", "process.crashed",
  "process.stopped"]

/** Or it was told that what it would take in, or let go, is another by now. */
const sawOldCopies = ({ event }: Line): boolean => event.type === "sync.stale"
  || (event.type === "sync.failed" && event.verb === "patch" && event.reason === "Conflict")

/** Its timer and the lines may read the clock a grain apart. */
const givenUp_ms = expectationsTimeout_ms + clockGrain_ms

export class Waiting {
  readonly #queue: string
  /** Since when, by its own clock. That it gives a wait up it says only when it next expects something. */
  readonly #keys = new ByActor<{ readonly since_ms: number; isGivenUp: boolean }>()
  /**
   * After a look at old copies it is tried again with a back-off, which nothing that is shown cuts short. Until a sync
   * succeeds those looks count: whatever else fails next waits as long.
   */
  readonly #stale = new ByActor<number>()
  /** Keys that were waited for when somebody last looked at them. */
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

  /** How much longer it may take: what came and went while an informer had to list anew is never shown. */
  longer_ms(key: string): number {
    // Who has given it up has lost that time all the same.
    for (const [, name] of this.#keys) if (name === key) return Math.max(expectationsTimeout_ms, this.backOff_ms(key))
    return this.backOff_ms(key)
  }
  /** It has not been shown yet what it did, and has not looked since its time for that was up. */
  isWaiting(key: string): boolean {
    for (const [, name, { isGivenUp }] of this.#keys) if (name === key && !isGivenUp) return true
    return false
  }
  /** How much longer it takes until somebody looks at it, whatever he waits for. */
  backOff_ms(key: string): number {
    for (const [, name, wait_ms] of this.#stale) if (name === key) return wait_ms
    return 0
  }
  /** Who waited when he looked at it decides nothing in that sync, though it be shown meanwhile. */
  waitedAtLook(key: string): boolean {
    return this.#looked.has(key)
  }
}

export const heardByTrying = ["retry.", "process.crashed", "process.stopped"]

/**
 * Who has failed with old copies in its hands, woken by each change of what it owns, waits out a back-off that may last
 * longer than all that was wrong. Of the obligations the last word is the object's key.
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
