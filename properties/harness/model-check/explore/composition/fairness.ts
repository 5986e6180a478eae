/**
 * Weak fairness: a loop is no counterexample if one duty is owed in all of its states, and done in none of its steps.
 * A change and a crash are never owed. Nor is a sync that needs a stale cache, because the cache may catch up first.
 */
import { keyOf } from "#model/kinds.ts"
import { asStored, isAnonymous } from "#harness/model-check/explore/composition/anonymity.ts"
import type { Action, RuleModel, Step, SyncAction } from "#harness/model-check/explore/composition/model.ts"
import { memo } from "#harness/model-check/explore/composition/pool.ts"
import { resourceOf } from "#harness/model-check/explore/composition/reads.ts"
import { isStale } from "#harness/model-check/explore/composition/views.ts"

/**
 * Each level adds duties to the one before it, and so leaves fewer loops.
 * - cluster: some mover takes a step, and a stale cache advances.
 * - mover: each mover takes a step.
 * - object: each mover takes a step for each subject, as a work queue ensures. Equal anonymous pods are one subject.
 *   Each delay of a chart ends too, unless it begins again.
 *   This level needs a model with all catch-ups, and without the symmetry of nodes, which renames subjects.
 */
export type Fairness = "cluster" | "mover" | "object"

/** The number for a step that does no duty. */
export const noDuty = 0

const isOwed = (action: Action): boolean =>
  action.type === "catch-up" || (action.type === "sync" && !isStale(action.behind))

export class Duties {
  readonly #model: RuleModel
  readonly #fairness: Fairness
  readonly #numbers = new Map<unknown, number>()

  constructor(model: RuleModel, fairness: Fairness) {
    this.#model = model
    this.#fairness = fairness
  }

  /** By number: true for a duty. */
  get all(): ReadonlyArray<boolean> {
    return Array.from({ length: this.#numbers.size + 1 }, (_, number) => number !== noDuty)
  }

  /** For each step of one state, the numbers of the owed duties that it does. */
  doneBy(steps: ReadonlyArray<Step>): ReadonlyArray<ReadonlyArray<number>> {
    const own = steps.map(({ action }) => this.#dutiesOf(action))
    const owed: Array<number> = []
    steps.forEach(({ action }, index) => {
      if (isOwed(action)) owed.push(...own[index]!)
    })
    const hasCatchUp = steps.some(({ action }) => action.type === "catch-up")
    return steps.map((step, index) => {
      const duties = hasCatchUp ? [...own[index]!, ...this.#advancedBy(step)] : own[index]!
      return (this.#fairness === "object" ? [...duties, ...this.#restartedBy(step)] : duties).filter((duty) =>
        owed.includes(duty)
      )
    })
  }

  /** The lag has a bound, so commits also make the caches of their table advance. */
  #advancedBy({ commits }: Step): ReadonlyArray<number> {
    const { tableOf } = this.#model.tables
    return commits.map(({ after, before }) => this.#numberOf(tableOf(resourceOf((before ?? after)!))))
  }

  #dutiesOf(action: Action): ReadonlyArray<number> {
    if (action.type === "catch-up") return [this.#numberOf(action.table)]
    if (action.type !== "sync") return []
    const { mover, subject } = action
    const ofMover = this.#numberOf(this.#fairness === "cluster" ? "any mover" : mover)
    if (this.#fairness !== "object") return [ofMover]
    const identity = isAnonymous(subject) ? this.#model.options.rows.pool.idOf(asStored(subject)) : keyOf(subject)
    const duties = [ofMover, this.#numberOf(`${ofMover} ${identity}`)]
    const delay = action.sync.delays?.due
    return delay === undefined ? duties : [...duties, this.#dutyOfDelay(action, delay)]
  }

  #dutyOfDelay({ mover, subject }: SyncAction, delay: string): number {
    return this.#numberOf(`${mover.name} ${keyOf(subject)} ${delay}`)
  }

  #restartedBy({ action }: Step): ReadonlyArray<number> {
    if (action.type !== "sync" || action.sync.delays === undefined) return []
    return action.sync.delays.started.map((delay) => this.#dutyOfDelay(action, delay))
  }

  #numberOf(duty: unknown): number {
    return memo(this.#numbers, duty, () => this.#numbers.size + 1)
  }
}
