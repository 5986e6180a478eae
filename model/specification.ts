/**
 * What a component decides, as rules over a view: the objects that it has observed, its clock, and the little that it
 * remembers. A rule knows nothing of faults, processes or traces.
 *
 * The rules are the guards of a chart that decision-chart.ts builds.
 */
import type { AnyStateMachine } from "xstate"
import type { Condition, DescribedGuard, Rule } from "#model/described.ts"
import type { Difference } from "#model/difference.ts"

export interface Observed<View> {
  readonly type: "view.observed"
  readonly view: View
}

export interface AnyWrite {
  readonly type: string
}

/** Something that a component owes. */
export interface Work<Write extends AnyWrite = AnyWrite> {
  /** It is due only once for one subject. */
  readonly name: string
  /** The type of the write that does it. */
  readonly write: Write["type"]
  /** The Unix time on the component's clock from which it is due. Absent if it is due at once. */
  readonly from_ms?: number
  /**
   * Present if it waits for a timer of this length on the component's monotonic clock, which starts again with each
   * leader. The timer ends at `from_ms`. Without `from_ms`, it starts with the first view that has this work.
   */
  readonly timer_ms?: number
  /** True if it returns for ever, so that a run does not wait for its time. */
  readonly isPeriodic?: boolean
  /** The field of the subject that is wrong, if the work is only to correct that. */
  readonly field?: string
  /** What is found, and what is expected. */
  readonly detail: string
  /** The same as data, if one field shows it. */
  readonly difference?: Difference | undefined
}

export interface Duties<View, Write extends AnyWrite> {
  /** The work that the component owes in this view. It does not read the view's clock. */
  readonly due: (view: View) => Iterable<Work<Write>>
}

export interface Specification<View, Write extends AnyWrite> extends Duties<View, Write> {
  /** Its context is the view. */
  readonly chart: AnyStateMachine
}

/** A condition that a write does not meet. */
export interface Unmet {
  readonly condition: string
  /** Completes "It requires that …". */
  readonly requires: string
}

/** The name under which `unmetBy` reports a write that the chart's state does not allow at all. */
export const stateCondition = "isAllowedInState"

export interface Transition {
  readonly guard?: string
  readonly target?: string
}
interface State {
  readonly description?: string
  readonly on?: Readonly<Record<string, Transition | ReadonlyArray<Transition>>>
}

const statesOf = (chart: AnyStateMachine): Readonly<Record<string, State>> =>
  chart.config.states as Readonly<Record<string, State>>

const transitionsOf = (chart: AnyStateMachine, state: string, type: string): ReadonlyArray<Transition> => {
  const given = statesOf(chart)[state]!.on?.[type] ?? []
  return Array.isArray(given) ? given : [given as Transition]
}

const ruleOf = (chart: AnyStateMachine, { guard }: Transition): Rule<unknown, unknown> => {
  if (guard === undefined) return {}
  const { rule } = chart.implementations.guards[guard] as unknown as DescribedGuard<unknown, unknown>
  return rule as Rule<unknown, unknown>
}

const unmetOf = (rule: Rule<unknown, unknown>, context: unknown, event: unknown): ReadonlyArray<Unmet> => {
  const unmet: Array<Unmet> = []
  for (const condition in rule) {
    const { holds, requires } = rule[condition]!
    if (!holds(context, event)) unmet.push({ condition, requires })
  }
  return unmet
}

/** The state in which the chart decides on this view. */
export const stateFor = <View>(chart: AnyStateMachine, view: View): string => {
  const observed: Observed<View> = { type: "view.observed", view }
  const transitions = transitionsOf(chart, chart.config.initial as string, observed.type)
  return transitions.find((transition) => unmetOf(ruleOf(chart, transition), view, observed).length === 0)!.target!
}

/**
 * Returns every condition that the write does not meet, or none if the chart allows it in this view. Unlike in other
 * charts, a condition may therefore not rely on those before it. Of several guards, the one that applies is reported.
 */
export const unmetBy = <View>(chart: AnyStateMachine, view: View, write: AnyWrite): ReadonlyArray<Unmet> => {
  const state = stateFor(chart, view)
  const results = transitionsOf(chart, state, write.type).map((transition) =>
    unmetOf(ruleOf(chart, transition), view, write)
  )
  if (results.some((unmet) => unmet.length === 0)) return []
  const applicable = results.find((unmet) => unmet.every(({ condition }) => condition !== "applies"))
  if (applicable !== undefined) return applicable
  const { description } = statesOf(chart)[state]!
  return [
    {
      condition: stateCondition,
      requires: `the state "${state}" of its chart allows such a write. That state means: ${description}`
    }
  ]
}

const rulesFor = <View>(chart: AnyStateMachine, view: View, write: AnyWrite): ReadonlyArray<Rule<unknown, unknown>> =>
  transitionsOf(chart, stateFor(chart, view), write.type)
    .map((transition) => ruleOf(chart, transition))
    .filter(({ applies }) => applies?.holds(view, write) !== false)

/** The names of the conditions that the chart puts to this write in this view. */
export const conditionsFor = <View>(chart: AnyStateMachine, view: View, write: AnyWrite): ReadonlyArray<string> =>
  rulesFor(chart, view, write).flatMap((rule) => Object.keys(rule))

/** The condition that `unmetBy` has reported under this name. Undefined for one of the state. */
export const conditionNamed = <View>(
  chart: AnyStateMachine,
  view: View,
  write: AnyWrite,
  name: string
): Condition<unknown, unknown> | undefined => rulesFor(chart, view, write)[0]?.[name]

/** The rules of each state, by the type of the event. The chart takes the first transition whose rule holds. */
export const rulesOf = (
  chart: AnyStateMachine
): ReadonlyArray<{
  readonly state: string
  readonly description: string
  readonly on: ReadonlyArray<Transition & { readonly type: string; readonly rule: Rule<unknown, unknown> }>
}> =>
  Object.entries(statesOf(chart)).map(([state, { description = "", on = {} }]) => ({
    state,
    description,
    on: Object.keys(on).flatMap((type) =>
      transitionsOf(chart, state, type).map((transition) => ({ ...transition, type, rule: ruleOf(chart, transition) }))
    )
  }))

/** The names of the conditions for each type of write, in any state. */
export const conditionsOf = (chart: AnyStateMachine): ReadonlyMap<string, ReadonlySet<string>> => {
  const byWrite = new Map<string, Set<string>>()
  for (const { rule, type } of rulesOf(chart).flatMap(({ on }) => on)) {
    if (type.startsWith("view.")) continue
    const names = Object.keys(rule).filter((name) => name !== "applies")
    byWrite.set(type, new Set([stateCondition, ...(byWrite.get(type) ?? []), ...names]))
  }
  return byWrite
}
