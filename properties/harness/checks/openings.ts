/**
 * An obligation cannot be older than the last check at which it was not open. A monitor may date it from an earlier
 * event, such as the start of a container that has only now become unready.
 */
import type { Obligation } from "#properties/framework/property.ts"

export class Openings {
  /** By the entity of each open obligation: the last check at which it had none. */
  #closed_ms: ReadonlyMap<string, number> = new Map()
  #checked_ms = -Infinity

  /** Receives all open obligations of one property at each check. */
  record(obligations: ReadonlyArray<Obligation>, now_ms: number): void {
    if (obligations.length > 0 || this.#closed_ms.size > 0) {
      this.#closed_ms = new Map(obligations.map((obligation) => [obligation.entity, this.lastClosed_ms(obligation)]))
    }
    this.#checked_ms = now_ms
  }

  lastClosed_ms({ entity }: Obligation): number {
    return this.#closed_ms.get(entity) ?? this.#checked_ms
  }
}
