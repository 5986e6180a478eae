/**
 * Obligations: events that a chart requires to follow. An obligation is open until a later event discharges it, a crash
 * of its actor waives it, or its deadline passes. The deadline is suspended while the actor's process is paused.
 */
import { Heap } from "#impl/heap.ts"

/** What a chart emits: the event that must follow, and its instance. */
export interface Emitted {
  readonly type: string
  readonly entity: string
  readonly chart: string
  readonly within_ms: number
  /** The responsible actor (default: that of the causing event). */
  readonly actor?: string
}

export interface Obligation extends Omit<Emitted, "actor"> {
  readonly actor: string
  /** The seq of the causing event. */
  readonly since: number
  readonly due_ms: number
  /** True until the obligation is discharged or waived. */
  open: boolean
}

interface ActorObligations {
  readonly byEntity: Map<string, Array<Obligation>>
  pausedAt_ms: number | undefined
}

export class Obligations {
  readonly #byActor = new Map<string, ActorObligations>()
  /** Ordered by due time. A closed obligation stays until it is due. */
  readonly #heap = new Heap<Obligation>((a, b) => a.due_ms < b.due_ms)

  /**
   * Opens an obligation. If one of the same type is open for the entity, the two merge and the earlier deadline stays.
   */
  owe(obligation: Obligation): void {
    let ofActor = this.#byActor.get(obligation.actor)
    if (ofActor === undefined) {
      this.#byActor.set(obligation.actor, ofActor = { byEntity: new Map(), pausedAt_ms: undefined })
    }
    const open = ofActor.byEntity.get(obligation.entity)
    if (open === undefined) ofActor.byEntity.set(obligation.entity, [obligation])
    else if (open.some((other) => other.type === obligation.type && other.chart === obligation.chart)) return
    else open.push(obligation)
    this.#heap.push(obligation)
  }

  discharge(actor: string, chart: string, entity: string, type: string): void {
    const ofActor = this.#byActor.get(actor)
    const open = ofActor?.byEntity.get(entity)
    if (ofActor === undefined || open === undefined) return
    for (let i = 0; i < open.length; i++) {
      const obligation = open[i]!
      if (obligation.type !== type || obligation.chart !== chart) continue
      obligation.open = false
      open.splice(i, 1)
      if (open.length === 0) ofActor.byEntity.delete(entity)
      return
    }
  }

  /** Waives all obligations of a crashed or stopped process. */
  waive(actor: string): void {
    const ofActor = this.#byActor.get(actor)
    if (ofActor === undefined) return
    for (const open of ofActor.byEntity.values()) for (const obligation of open) obligation.open = false
    this.#byActor.delete(actor)
  }

  pause(actor: string, at_ms: number): void {
    let ofActor = this.#byActor.get(actor)
    if (ofActor === undefined) this.#byActor.set(actor, ofActor = { byEntity: new Map(), pausedAt_ms: undefined })
    ofActor.pausedAt_ms = at_ms
  }

  resume(actor: string, at_ms: number): void {
    const ofActor = this.#byActor.get(actor)
    if (ofActor?.pausedAt_ms === undefined) return
    // The key of an entry in the heap must not change, so each obligation is replaced.
    for (const open of ofActor.byEntity.values()) {
      for (const [i, obligation] of open.entries()) {
        this.#heap.push(open[i] = { ...obligation, due_ms: obligation.due_ms + at_ms - ofActor.pausedAt_ms })
        obligation.open = false
      }
    }
    ofActor.pausedAt_ms = undefined
  }

  /** The first obligation whose deadline has passed. Each is returned once. */
  overdue(now_ms: number): Obligation | undefined {
    while (this.next_ms < now_ms) {
      const first = this.#heap.pop()!
      if (!first.open) continue
      // The actor is paused. `resume` queues the obligation again with a later deadline.
      if (this.#byActor.get(first.actor)!.pausedAt_ms !== undefined) continue
      this.discharge(first.actor, first.chart, first.entity, first.type)
      return first
    }
    return undefined
  }

  /** A lower bound on the earliest open deadline. */
  get next_ms(): number {
    return this.#heap.peek()?.due_ms ?? Infinity
  }
}
