/**
 * Outputs that must follow: what a chart emitted, until a later line discharges it, a crash of its actor waives it,
 * or its time is up. While its process is paused an obligation's time stands still.
 */
import { Heap } from "#impl/heap.ts"

/** What a chart emits: the event that must follow and where. */
export interface Emitted {
  readonly type: string
  readonly entity: string
  readonly chart: string
  readonly within_ms: number
  /** Who owes it; the actor of the line that caused it, unless said. */
  readonly actor?: string
}

export interface Obligation extends Omit<Emitted, "actor"> {
  readonly actor: string
  /** The line that caused it. */
  readonly since: number
  due_ms: number
  /** Neither discharged nor waived. */
  open: boolean
}

interface Debtor {
  readonly byEntity: Map<string, Array<Obligation>>
  paused_ms: number | undefined
  /** Came due while its process was paused. */
  readonly held: Array<Obligation>
}

export class Obligations {
  readonly #debtors = new Map<string, Debtor>()
  /** Ordered by due time. A closed obligation stays until it is due. */
  readonly #heap = new Heap<Obligation>((a, b) => a.due_ms < b.due_ms)

  /** Two of the same kind for the same entity are one: a single line discharges both, the earlier deadline holds. */
  owe(obligation: Obligation): void {
    let debtor = this.#debtors.get(obligation.actor)
    if (debtor === undefined) {
      this.#debtors.set(obligation.actor, debtor = { byEntity: new Map(), paused_ms: undefined, held: [] })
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

  /** A crashed or stopped process owes nothing any more. */
  waive(actor: string): void {
    const debtor = this.#debtors.get(actor)
    if (debtor === undefined) return
    for (const open of debtor.byEntity.values()) for (const obligation of open) obligation.open = false
    this.#debtors.delete(actor)
  }

  pause(actor: string, at_ms: number): void {
    let debtor = this.#debtors.get(actor)
    if (debtor === undefined) this.#debtors.set(actor, debtor = { byEntity: new Map(), paused_ms: undefined, held: [] })
    debtor.paused_ms = at_ms
  }

  resume(actor: string, at_ms: number): void {
    const debtor = this.#debtors.get(actor)
    if (debtor?.paused_ms === undefined) return
    for (const open of debtor.byEntity.values()) {
      for (const obligation of open) obligation.due_ms += at_ms - debtor.paused_ms
    }
    debtor.paused_ms = undefined
    for (const obligation of debtor.held.splice(0)) this.#heap.push(obligation)
  }

  /** The first obligation whose time was up before now; it is reported once. */
  overdue(now_ms: number): Obligation | undefined {
    while (this.next_ms < now_ms) {
      const first = this.#heap.pop()!
      if (!first.open) continue
      const debtor = this.#debtors.get(first.actor)!
      if (debtor.paused_ms !== undefined) {
        debtor.held.push(first)
        continue
      }
      this.discharge(first.actor, first.chart, first.entity, first.type)
      return first
    }
    return undefined
  }

  /** The earliest deadline that may still be open: before it nothing can be overdue. */
  get next_ms(): number {
    return this.#heap.peek()?.due_ms ?? Infinity
  }
}
