/**
 * Which conditions of the rules a run has exercised. Each condition has two targets: it is true for a write that the
 * component makes, and it is the only reason why some write is not allowed.
 *
 * A correct component never makes a write of the second kind. So each of its writes is also tried in the views before
 * and after it, as if it had come too early or too late, and in its own view with one field changed. The condition of
 * a state counts as the only reason when it passes a view on to a later state.
 *
 * This search costs time, so only one run in four does it. A condition that only postpones a sync never reaches its
 * second target.
 */
import type { AnyStateMachine } from "xstate"
import type { Rule } from "#model/described.ts"
import { type AnyWrite, rulesOf } from "#model/specification.ts"
import type { Part } from "#properties/framework/history.ts"
import type { AnyComponent } from "#properties/framework/specification/component.ts"
import { drawsFrom, editedWrite } from "#properties/framework/specification/edited-write.ts"

export const sides = ["true", "decisive"] as const
export type Side = (typeof sides)[number]

/** `condition` is "job-controller/createsPod/hasRoom", or "job-controller/isRunning" for a state. */
export const targetOf = (condition: string, side: Side): string => `${condition} ${side}`

/** "job-controller". */
export const deciderName = ({ decides, name }: Pick<AnyComponent, "decides" | "name">): string =>
  [name.replace(/^the /, ""), decides ?? []].flat().join("-").replaceAll(" ", "-").toLowerCase()

interface NamedCondition {
  readonly holds: Rule<unknown, unknown>[string]["holds"]
  /** Undefined for the condition that only says which events a rule is meant for. */
  readonly name: string | undefined
}

interface NamedState {
  readonly when: NamedCondition | undefined
  /** By the type of a write: the conditions of each of its rules. */
  readonly rules: ReadonlyMap<string, ReadonlyArray<ReadonlyArray<NamedCondition>>>
}

const namedStatesOf = (decider: string, chart: AnyStateMachine): ReadonlyArray<NamedState> => {
  const states = rulesOf(chart)
  const initial = states.find(({ state }) => state === chart.config.initial)!
  return initial.on.map(({ guard, rule, target }) => {
    const rules = new Map<string, Array<ReadonlyArray<NamedCondition>>>()
    for (const transition of states.find(({ state }) => state === target)!.on) {
      const conditions = Object.entries(transition.rule).map(([condition, { holds }]) => ({
        holds,
        name: condition === "applies" ? undefined : `${decider}/${transition.guard}/${condition}`
      }))
      rules.set(transition.type, [...(rules.get(transition.type) ?? []), conditions])
    }
    const holds = rule["applies"]?.holds
    return { when: holds && { holds, name: `${decider}/${guard}` }, rules }
  })
}

const statesByComponent = new WeakMap<AnyComponent, ReadonlyArray<NamedState>>()

const statesOf = (component: AnyComponent): ReadonlyArray<NamedState> => {
  const { chart } = component.specification
  if (!statesByComponent.has(component)) {
    statesByComponent.set(component, chart === undefined ? [] : namedStatesOf(deciderName(component), chart))
  }
  return statesByComponent.get(component)!
}

/** The names of the conditions of the component's states and rules. */
export const conditionNames = (component: AnyComponent): ReadonlyArray<string> => {
  const conditions = statesOf(component).flatMap(({ rules, when }) => [when, ...[...rules.values()].flat(2)])
  return [...new Set(conditions.flatMap((condition) => condition?.name ?? []))]
}

/** The targets that a run has reached, each with the simulated time at which it first did. */
export class ReachedTargets implements Part {
  readonly hears = []
  readonly at_ms = new Map<string, number>()
  /** Finding them takes a twentieth of a run's time and checks nothing, so it is done only on request. */
  isWanted = false

  onEvent(): void {}
}

const writesTried_max = 3 // ASSUMED: a run has few objects of one kind.
const earlierViews_max = 6 // ASSUMED
const editsTried = 6 // ASSUMED: for the first write of each rule in a run.
const viewsTried_max = 150 // ASSUMED: a large cluster would otherwise spend its time here.

/** Follows one component in one run. */
export class TargetWatch {
  readonly #states: ReadonlyArray<NamedState>
  readonly #reach: (target: string) => void
  /** By type, the newest first. */
  readonly #writes = new Map<string, ReadonlyArray<AnyWrite>>()
  /** The newest last. */
  readonly #earlier: Array<{ readonly view: unknown; readonly state: NamedState }> = []
  /** The rules of which a write has been edited. */
  readonly #edited = new Set<ReadonlyArray<NamedCondition>>()
  #views = 0

  constructor(component: AnyComponent, reach: (target: string) => void) {
    this.#states = statesOf(component)
    this.#reach = reach
  }

  /** Call it for a write that the component has made, with a view that allows it. `seq` is that of its event. */
  noteWrite(view: unknown, write: AnyWrite, seq: number): void {
    const state = this.noteView(view)
    if (state === undefined) return
    for (const earlier of this.#earlier) this.#try(earlier.state.rules.get(write.type) ?? [], earlier.view, write)
    const rule = state.rules.get(write.type)?.find((conditions) => conditions.every(({ holds }) => holds(view, write)))
    for (const { name } of rule ?? []) if (name !== undefined) this.#reach(targetOf(name, "true"))
    if (rule !== undefined && !this.#edited.has(rule)) {
      this.#edited.add(rule)
      const draw = drawsFrom(Math.imul(seq, 0x9e37_79b1))
      for (let edit = 0; edit < editsTried; edit++)
        this.#try(state.rules.get(write.type)!, view, editedWrite(write, draw))
    }
    this.#writes.set(write.type, [write, ...(this.#writes.get(write.type) ?? [])].slice(0, writesTried_max))
  }

  /** Returns the state for the view; undefined once the run has had enough views. */
  noteView(view: unknown): NamedState | undefined {
    if (this.#views++ >= viewsTried_max) return undefined
    const state = this.#stateFor(view)
    if (state === undefined) return undefined
    if (this.#earlier.push({ view, state }) > earlierViews_max) this.#earlier.shift()
    for (const [type, rules] of state.rules) {
      for (const write of this.#writes.get(type) ?? []) this.#try(rules, view, write)
    }
    return state
  }

  #stateFor(view: unknown): NamedState | undefined {
    const observed = { type: "view.observed", view }
    return this.#states.find(({ when }) => {
      if (when === undefined) return true
      const holds = when.holds(view, observed)
      this.#reach(targetOf(when.name!, holds ? "true" : "decisive"))
      return holds
    })
  }

  #try(rules: ReadonlyArray<ReadonlyArray<NamedCondition>>, view: unknown, write: AnyWrite): void {
    const unmet = rules.map((conditions) => firstTwoUnmet(conditions, view, write))
    if (unmet.some((conditions) => conditions?.length === 0)) return
    for (const conditions of unmet) {
      const name = conditions?.length === 1 ? conditions[0]!.name : undefined
      if (name !== undefined) this.#reach(targetOf(name, "decisive"))
    }
  }
}

/** Undefined if a condition cannot be evaluated, because the write was edited or made for another object. */
const firstTwoUnmet = (
  conditions: ReadonlyArray<NamedCondition>,
  view: unknown,
  write: AnyWrite
): ReadonlyArray<NamedCondition> | undefined => {
  const unmet: Array<NamedCondition> = []
  try {
    for (const condition of conditions) {
      if (!condition.holds(view, write) && unmet.push(condition) === 2) break
    }
  } catch {
    return undefined
  }
  return unmet
}
