/**
 * Tracks since when the leader's informers have been up to date. A leader keeps its lease through a short API outage,
 * but its reflectors may then wait out their longest backoff, twice if their revision has expired.
 */
import type { Line } from "#model/events.ts"
import { expiredRelist_ms } from "#properties/history/bounds.ts"
import type { Moment } from "#properties/history/kept.ts"
import type { Part } from "#properties/history.ts"
import type { KeptResource } from "#model/observed.ts"
import type { LeadsTo, Obligation } from "#properties/property.ts"

export class Informed implements Part {
  readonly hears = ["reflector.watchEnded", "reflector.failed", "reflector.watched", "reflector.listed",
    "elector.acquired", "process.crashed", "process.stopped"] as const
  readonly #leaders = new Map<string, string>()
  /** By process and resource. Infinity means that the informer has no watch. */
  readonly #since_ms = new Map<string, Map<string, number>>()

  constructor(_moment: Moment) { /* queried only as of the last event */ }

  hear({ actor, at_ms, entity, event }: Line): void {
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      this.#since_ms.delete(event.process)
      return
    }
    if (event.type === "elector.acquired") return void this.#leaders.set(entity, actor)
    let own = this.#since_ms.get(actor)
    if (own === undefined) this.#since_ms.set(actor, own = new Map())
    if (event.type === "reflector.failed" || event.type === "reflector.watchEnded") own.set(entity, Infinity)
    else if ((own.get(entity) ?? Infinity) === Infinity) own.set(entity, at_ms)
  }

  /** For the most recent leader. Returns Infinity if it has exited or an informer has no watch yet. */
  since_ms(election: string, resources: ReadonlyArray<KeptResource>): number {
    const leader = this.#leaders.get(election)
    if (leader === undefined) return -Infinity
    const own = this.#since_ms.get(leader)
    return Math.max(...resources.map((resource) => own?.get(resource) ?? Infinity))
  }
}

/** Counts each obligation from when the leader's informers for these resources caught up. That wait is bounded too. */
export const onceShown = (
  resources: ReadonlyArray<KeptResource>, make: LeadsTo["make"], election = "kube-controller-manager"
): LeadsTo["make"] => (history, giveUp) => {
  const informed = history.part(Informed)
  const made = make(history, giveUp)
  return {
    ...made,
    open: function*(): Iterable<Obligation> {
      const shown_ms = informed.since_ms(election, resources)
      for (const one of made.open()) {
        yield shown_ms === Infinity ? { ...one, within_ms: one.within_ms + expiredRelist_ms }
          : { ...one, since_ms: Math.max(one.since_ms, shown_ms) }
      }
    }
  }
}
