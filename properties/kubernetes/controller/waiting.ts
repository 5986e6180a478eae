/**
 * The expectations that a simulated controller records: the keys for which it takes no action until its informers have
 * observed its writes. batches.ts, expectations-lowered.ts, expectations-deleted.ts and the chart check each update.
 */
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import { expectationsTimeout_ms } from "#model/limits/controller.ts"
import { slow, sync_ms } from "#properties/framework/history/bounds.ts"
import { ValueHistory } from "#properties/framework/history/value-history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import type { Part } from "#properties/framework/history.ts"
import type { Unless } from "#properties/framework/property.ts"

/** The controller's timer and the events may read the clock one tick apart. */
const expired_ms = expectationsTimeout_ms + clockGrain_ms

interface Wait {
  /** The event that set the expectations. The controller reports their expiry only when it next sets some. */
  readonly since: Line
  /** True once a sync has begun after they expired. */
  readonly hasExpired: boolean
}
interface Key {
  /** The unsatisfied expectations of each process. */
  readonly waits: ReadonlyMap<string, Wait>
  readonly wasLastSyncBlocked: boolean
  /** When expectations last ended that had been unsatisfied for longer than a sync. */
  readonly stalled_ms: number
}
const idle: Key = { waits: new Map(), wasLastSyncBlocked: false, stalled_ms: -Infinity }

/** Its queries take the entity of a sync: "<queue>:<key>". */
export class PendingExpectations implements Part {
  readonly hears = ["expectations.set", "expectations.met", "expectations.expired", "expectations.forgotten",
    "sync.began", "process.crashed", "process.stopped"] as const
  readonly #moment: Moment
  readonly #keys = new Map<string, ValueHistory<Key>>()

  constructor(moment: Moment) {
    this.#moment = moment
  }

  onEvent(line: Line): void {
    const { actor, clock_ms, entity, event, seq } = line
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      for (const key of this.#keys.values()) if (key.newest.waits.has(event.process)) end(key, event.process, line)
      return
    }
    if (event.type === "expectations.set" && !this.#keys.has(entity)) this.#keys.set(entity, new ValueHistory(idle))
    const key = this.#keys.get(entity)
    if (key === undefined) return
    const { newest } = key
    const waitsWith = (wait: Wait): Key["waits"] => new Map(newest.waits).set(actor, wait)
    const wait = newest.waits.get(actor)
    if (event.type === "expectations.set") {
      key.set(seq, { ...newest, waits: waitsWith({ since: line, hasExpired: false }) })
    } else if (event.type !== "sync.began") end(key, actor, line)
    else if (wait !== undefined && clock_ms - wait.since.clock_ms > expired_ms) {
      key.set(seq, { ...newest, waits: waitsWith({ ...wait, hasExpired: true }), wasLastSyncBlocked: false })
    } else if (newest.wasLastSyncBlocked !== (wait !== undefined)) {
      key.set(seq, { ...newest, wasLastSyncBlocked: wait !== undefined })
    }
  }

  #of(entity: string): Key {
    return this.#keys.get(entity)?.at(this.#moment) ?? idle
  }
  /** The event at which the process set the key's expectations, unless it has reported their end. */
  since(actor: string, entity: string): Line | undefined {
    return this.#of(entity).waits.get(actor)?.since
  }
  /** True if the key has unsatisfied expectations and no sync has begun since they expired. */
  isWaiting(entity: string): boolean {
    return [...this.#of(entity).waits.values()].some(({ hasExpired }) => !hasExpired)
  }
  /** True if the key's latest sync began with unsatisfied, unexpired expectations. Such a sync takes no action. */
  wasLastSyncBlocked(entity: string): boolean {
    return this.#of(entity).wasLastSyncBlocked
  }
  /** The same for the sync that was running at the event with this `seq`. */
  wasBlockedAt(entity: string, seq: number): boolean {
    return this.#keys.get(entity)?.at({ ...this.#moment, seq }).wasLastSyncBlocked === true
  }
  /** Until when the key's expectations keep its syncs from acting, or last did for longer than a sync. */
  blockedUntil_ms(entity: string): number {
    const { stalled_ms, waits } = this.#of(entity)
    const expiries_ms = Array.from(waits.values(), ({ since }) => since.at_ms + slow(expectationsTimeout_ms))
    return Math.max(stalled_ms, ...expiries_ms)
  }
  /** The latest time, up to `now_ms`, at which the key's expectations had been unsatisfied for longer than a sync. */
  stalled_ms(entity: string, now_ms: number): number {
    const { stalled_ms, waits } = this.#of(entity)
    return [...waits.values()].some(({ since }) => now_ms - since.at_ms > sync_ms) ? now_ms : stalled_ms
  }
}

const end = (key: ValueHistory<Key>, process: string, { at_ms, seq }: Line): void => {
  const { newest } = key
  const waits = new Map(newest.waits)
  const since_ms = waits.get(process)?.since.at_ms ?? at_ms
  // Their expiry is reported only with the next expectations.
  const ended_ms = Math.min(at_ms, since_ms + slow(expectationsTimeout_ms))
  waits.delete(process)
  key.set(seq, { ...newest, waits, stalled_ms: ended_ms - since_ms > sync_ms ? ended_ms : newest.stalled_ms })
}

/**
 * An informer never observes an object that was created and deleted before a relist, so the controller waits until its
 * expectations expire. A property with this exemption lists `PendingExpectations` in `uses`.
 */
export const unsatisfiedExpectations = (queue: string): Unless<ApiObject> => ({
  name: "unsatisfied-expectations",
  aliasOf: "unobserved-write",
  reason: `A controller waits until it has observed its own creations and deletions, or its expectations have
    expired.`,
  atMost_ms: slow(expectationsTimeout_ms),
  when: (object, { at_ms, history }) => history.part(PendingExpectations).stalled_ms(`${queue}:${keyOf(object)}`, at_ms)
})
