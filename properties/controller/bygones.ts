/**
 * controller/bygones: where an excuse by a name ends. Whoever sees an old copy, or has an old request under way,
 * may take one object for another of its name; but not once nothing has been wrong for long. Where nobody tells of
 * faults it is never known that nothing is wrong, and nothing ends.
 */
import type { Line } from "#model/events.ts"
import { ByActor } from "#properties/by-actor.ts"
import { caughtUp_ms, settled_ms } from "#properties/history/bounds.ts"
import { backTo, type Version } from "#properties/history/kept.ts"
import type { History } from "#properties/history.ts"

/** All informers know what there is, and what was begun on older copies is done or given up. */
export const bygone_ms = caughtUp_ms + settled_ms

/** Nobody acts any more on what was over at that time. `longer_ms`: somebody may lawfully take so much longer. */
export const isBygone = ({ calm }: Pick<History, "calm">, over_ms: number, at_ms: number, longer_ms = 0): boolean =>
  at_ms - over_ms > bygone_ms + longer_ms && calm.wasWellFor(bygone_ms + longer_ms, at_ms)

/** Of the versions of a name, the newest first, those that somebody may still act on. */
export const notBygone = <T>(
  history: History, versions: Iterable<Version<T>>, at_ms: number, longer_ms = 0
): Generator<Version<T>> => backTo(versions, (version) => isBygone(history, version.at_ms, at_ms, longer_ms))

/** Of the same, those that a process can have been shown since it started: its first list is of the newest state. */
export const sinceStart = <T>(
  { processes }: History, versions: Iterable<Version<T>>, process: string
): Generator<Version<T>> => {
  const started = processes.get(process)?.started ?? -1
  return backTo(versions, ({ seq }) => seq < started)
}

export const heardByUnanswered = ["request.sent", "request.answered", "request.unreached"]

interface Request<Note> {
  readonly key: string
  readonly sent_ms: number
  readonly note: Note
}

/** Requests that may still take effect: also those whose sender has given up, or is no more. */
export class Unanswered<Note> {
  readonly #history: History
  readonly #sent = new ByActor<Request<Note>>()

  constructor(history: History) {
    this.#history = history
  }

  sent({ actor, at_ms, entity }: Line, key: string, note: Note): void {
    this.#sent.set(actor, entity, { key, sent_ms: at_ms, note })
  }
  hear({ actor, entity, event }: Line): void {
    if (event.type === "request.answered" || event.type === "request.unreached") this.#sent.take(actor, entity)
  }
  /** One of those for that key has taken effect: the notes of all that it can have been. An only one is spent. */
  arrived(key: string, at_ms: number): ReadonlyArray<Note> {
    const all = [...this.#sent].filter(([, , one]) => one.key === key && !isBygone(this.#history, one.sent_ms, at_ms))
    if (all.length === 1) this.#sent.take(all[0]![0], all[0]![1])
    return all.map(([, , { note }]) => note)
  }
}
