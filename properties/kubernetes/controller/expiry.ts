/**
 * Limits the exemptions that match objects by name. A component with a stale cache or an old request in flight may
 * confuse two objects with the same name, but not after a long fault-free period. A trace without fault events never
 * proves such a period, so there the exemptions do not expire.
 */
import type { Line } from "#model/events.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { caughtUp_ms, settled_ms } from "#properties/framework/history/bounds.ts"
import { backTo, type Version } from "#properties/framework/history/versioned.ts"
import type { History } from "#properties/framework/history.ts"

/** The time until every informer is up to date and all work based on stale caches has finished or timed out. */
const longPast_ms = caughtUp_ms + settled_ms

/** True if no component can still act on a state that ended at `over_ms`. `longer_ms` extends the bound. */
export const isLongPast =
  ({ faultFree }: Pick<History, "faultFree">, over_ms: number, at_ms: number, longer_ms = 0): boolean =>
  at_ms - over_ms > longPast_ms + longer_ms && faultFree.hadLasted(longPast_ms + longer_ms, at_ms)

/** Yields those versions of a name, newest first, that a component may still act on. */
export const unexpired = <T>(
  history: History, versions: Iterable<Version<T>>, at_ms: number, longer_ms = 0
): Generator<Version<T>> => backTo(versions, (version) => isLongPast(history, version.at_ms, at_ms, longer_ms))

export const unansweredEvents = ["request.sent", "request.answered", "request.unreached"]

interface Request<Note> {
  readonly key: string
  readonly sent_ms: number
  readonly note: Note
}

/** Tracks requests that may still take effect, even if the sender has timed out or exited. */
export class Unanswered<Note> {
  readonly #history: History
  readonly #sent = new ByActor<Request<Note>>()

  constructor(history: History) {
    this.#history = history
  }

  sent({ actor, at_ms, entity }: Line, key: string, note: Note): void {
    this.#sent.set(actor, entity, { key, sent_ms: at_ms, note })
  }
  onEvent({ actor, entity, event }: Line): void {
    if (event.type === "request.answered" || event.type === "request.unreached") this.#sent.take(actor, entity)
  }
  /** Call when a request for the key takes effect. Returns the notes of all candidates, and removes a sole one. */
  arrived(key: string, at_ms: number): ReadonlyArray<Note> {
    const all = [...this.#sent].filter(([, , one]) => one.key === key && !isLongPast(this.#history, one.sent_ms, at_ms))
    if (all.length === 1) this.#sent.take(all[0]![0], all[0]![1])
    return all.map(([, , { note }]) => note)
  }
}
