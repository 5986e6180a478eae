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
  /** Neither discharged nor waived. */
  open: boolean
}

interface ActorObligations {
  readonly byEntity: Map<string, Array<Obligation>>
  paused_ms: number | undefined
}

export class Obligations {
  readonly #debtors = new Map<string, ActorObligations>()
  /** Ordered by due time. A closed obligation stays until it is due. */
  readonly #heap = new Heap<Obligation>((a, b) => a.due_ms < b.due_ms)

  /**
   * Opens an obligation. If one of the same type is open for the entity, the two merge and the earlier deadline stays.
   */
  owe(obligation: Obligation): void {
    let debtor = this.#debtors.get(obligation.actor)
    if (debtor === undefined) {
      this.#debtors.set(obligation.actor, debtor = { byEntity: new Map(), paused_ms: undefined })
    }
    const open = debtor.byEntity.get(obligation.entity)
    if (open === undefined) debtor.byEntity.set(obligation.entity, [obligation])
    else if (open.some((other) => other.type === obligation.type && other.chart === obligation.chart)) return
    else open.push(obligation)
    this.#heap.push(obligation)
  }

  discharge(actor: string, chart: string, entity: string, type: string): void {
    const debtor = this.#debtors.get(actor)
    const open = debtor?.byEntity.get(entity)
    if (debtor === undefined || open === undefined) return
    for (let i = 0; i < open.length; i++) {
      const obligation = open[i]!
      if (obligation.type !== type || obligation.chart !== chart) continue
      obligation.open = false
      open.splice(i, 1)
      if (open.length === 0) debtor.byEntity.delete(entity)
      return
    }
  }

  /** Waives all obligations of a crashed or stopped process. */
  waive(actor: string): void {
    const debtor = this.#debtors.get(actor)
    if (debtor === undefined) return
    for (const open of debtor.byEntity.values()) for (const obligation of open) obligation.open = false
    this.#debtors.delete(actor)
  }

  pause(actor: string, at_ms: number): void {
    let debtor = this.#debtors.get(actor)
    if (debtor === undefined) this.#debtors.set(actor, debtor = { byEntity: new Map(), paused_ms: undefined })
    debtor.paused_ms = at_ms
  }

  resume(actor: string, at_ms: number): void {
    const debtor = this.#debtors.get(actor)
    if (debtor?.paused_ms === undefined) return
    // The key of an entry in the heap must not change, so each obligation is replaced.
    for (const open of debtor.byEntity.values()) {
      for (const [i, obligation] of open.entries()) {
        this.#heap.push(open[i] = { ...obligation, due_ms: obligation.due_ms + at_ms - debtor.paused_ms })
        obligation.open = false
      }
    }
    debtor.paused_ms = undefined
  }

  /** The first obligation whose deadline has passed. Each is returned once. */
  overdue(now_ms: number): Obligation | undefined {
    while (this.next_ms < now_ms) {
      const first = this.#heap.pop()!
      if (!first.open) continue
      // `resume` puts it back.
      if (this.#debtors.get(first.actor)!.paused_ms !== undefined) continue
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
