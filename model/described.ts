/**
 * Guards and actions that carry their own descriptions. A guard is a rule: a set of named conditions, each with the one
 * sentence that the exported specification and the failure messages use.
 *
 * To add a guard or an action, write its code with its sentence through this file, and name it in the statechart's
 * `setup`. Compare fields with `comparing`, so that a violation has their values.
 */
import {
  type ActionFunction,
  type AnyEventObject,
  type AnyStateMachine,
  assign,
  type Assigner,
  type EventObject,
  type LowInfer,
  type MachineContext,
  type ParameterizedObject,
  type PropertyAssigner,
  type ProvidedActor
} from "xstate"
import type { Difference } from "#model/difference.ts"
import type { Args } from "#model/typed.ts"

export interface Condition<Context, Event> {
  /**
   * Completes "It requires that …". It names each field that `holds` reads, directly or through a term. A line that
   * begins with "- " is an item of a list.
   */
  readonly requires: string
  readonly holds: (context: Context, event: Event) => boolean
  /** The field that keeps it from holding. */
  readonly difference?: (context: Context, event: Event) => Difference | undefined
}

/** A condition that holds if `difference` finds none. */
export const comparing = <Context, Event>(
  requires: string,
  difference: (context: Context, event: Event) => Difference | undefined
): Condition<Context, Event> => ({
  requires,
  difference,
  holds: (context, event) => difference(context, event) === undefined
})

/**
 * All of its conditions must hold. A condition may rely on those before it. Where a state has several rules for one
 * event, the condition named `applies` says which events a rule is meant for, so that the right rule explains a
 * failure.
 */
export type Rule<Context, Event> = Readonly<Record<string, Condition<Context, Event>>>

/** Several charts may share the function, so the description goes on a copy. */
const withDescription = <Code>(description: string, code: Code): Code =>
  Object.assign((code as () => unknown).bind(undefined), code, { description: description.replace(/\s+/g, " ") })

/**
 * A guard with the text that the exported specification and the failure messages give for it. The text names each field
 * that the code reads: context.FIELD, event.FIELD (which includes the line's clock_ms, actor and entity), or a limit.
 * It omits the event's type, and may use the terms in the chart's `meta.terms`.
 */
export const described = <Arguments>(
  description: string,
  guard: (args: Arguments) => boolean
): ((args: Arguments) => boolean) => withDescription(description, guard)

/** XState's `assign` with a description. It has the same type parameters, so that `setup` infers them. */
export const assigning = <
  Context extends MachineContext,
  Event extends AnyEventObject,
  Params extends ParameterizedObject["params"] | undefined,
  AnyEvent extends EventObject,
  Actor extends ProvidedActor
>(
  description: string,
  assignment:
    | Assigner<LowInfer<Context>, Event, Params, AnyEvent, Actor>
    | PropertyAssigner<LowInfer<Context>, Event, Params, AnyEvent, Actor>
): ActionFunction<Context, Event, AnyEvent, Params, Actor, never, never, never, never> =>
  withDescription(description, assign<Context, Event, Params, AnyEvent, Actor>(assignment))

const firstUnmet = <Context, Event>(rule: Rule<Context, Event>, context: Context, event: Event): string | undefined => {
  for (const name in rule) if (!rule[name]!.holds(context, event)) return name
  return undefined
}

export const allows = <Context, Event>(rule: Rule<Context, Event>, context: Context, event: Event): boolean =>
  firstUnmet(rule, context, event) === undefined

/** What the first rule that applies requires in vain. Undefined if one of the rules allows the event. */
export const unmetRequirement = <Context, Event>(
  rules: ReadonlyArray<Rule<Context, Event>>,
  context: Context,
  event: Event
): string | undefined => {
  const unmet = rules.map((rule) => firstUnmet(rule, context, event))
  if (unmet.includes(undefined)) return undefined
  const index = unmet.findIndex((name) => name !== "applies")
  if (index < 0) return rules.map((rule) => rule["applies"]!.requires).join(", or ")
  return rules[index]![unmet[index]!]!.requires
}

export interface DescribedGuard<Context, Event> {
  (args: Args<Context, Event>): boolean
  readonly rule: Rule<Context, never>
  readonly description: string
  /** See `Explained` in api-server/rules.ts. */
  readonly why: (args: Args<Context, Event>) => string | undefined
}

const sentence = (text: string): string =>
  /^[a-z]+ /.test(text) ? `${text[0]!.toUpperCase()}${text.slice(1)}.` : `${text}.`

/** What a failure message says of a condition that does not hold. */
export const reasonFor = ({ requires }: { readonly requires: string }): string =>
  `it requires that ${requires.replace(/\s+/g, " ")}`

/** A guard for the events of one type. The chart's transitions give that type. */
export const guardOf = <Context, Event>(rule: Rule<Context, never>): DescribedGuard<Context, Event> => {
  const typed = rule as Rule<Context, Event>
  return Object.assign(({ context, event }: Args<Context, Event>) => allows(typed, context, event), {
    rule,
    description: Object.values(rule)
      .map(({ requires }) => sentence(requires.replace(/\s+/g, " ")))
      .join(" "),
    why: ({ context, event }: Args<Context, Event>) => {
      const name = firstUnmet(typed, context, event)
      return name === undefined || name === "applies" ? undefined : reasonFor(rule[name]!)
    }
  })
}

/** An action that changes the context for the events of one type. The chart's transitions give that type. */
export const assignmentOf = <Context extends MachineContext, Event extends EventObject>(
  description: string,
  change: (context: Context, event: never) => Partial<Context>
) =>
  Object.assign(
    assign<Context, Event, undefined, Event, never>(({ context, event }) => change(context, event as never)),
    { description }
  )

/** The chart without the condition of this name in any guard. A scope uses it to show what the condition prevents. */
export const withoutCondition = (chart: AnyStateMachine, name: string): AnyStateMachine => {
  const guards = Object.entries(chart.implementations.guards as Record<string, Partial<DescribedGuard<never, never>>>)
  const weakened = guards.flatMap(([guard, { rule = {} }]) => {
    const { [name]: removed, ...others } = rule
    return removed === undefined ? [] : [[guard, guardOf(others)] as const]
  })
  if (weakened.length === 0) throw new Error(`no guard of the chart ${chart.id} has the condition "${name}"`)
  return chart.provide({ guards: Object.fromEntries(weakened) })
}
