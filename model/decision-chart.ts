/**
 * Builds the chart of what one sync or scheduling cycle may write.
 *
 * States: idle, and the given ones (initial: idle). `view.observed` leads to the first state whose `when` holds. Each
 *         write that the state allows stays in it, and `view.dropped` leads back.
 * Time:   none. A view has the component's clock, if a rule reads it.
 * Errors: a write that fails is no event of the chart.
 * Source: each component's own file names it.
 */
import { type AnyStateMachine, setup } from "xstate"
import { assignmentOf, type Condition, guardOf, type Rule } from "#model/described.ts"
import type { AnyWrite, Observed } from "#model/specification.ts"

/** By the name of its guard. A write must meet one of the rules, or nothing if there is none. */
export type Alternatives<View, Write> = Readonly<Record<string, Rule<View, Write>>>

/** By the type of a write. A write of another type is not allowed. */
export type Allowed<View, Write extends AnyWrite> = {
  readonly [Type in Write["type"]]?: Alternatives<View, Write & { readonly type: Type }>
}

/**
 * A substate, which says where its subject stands in its life. It allows what its state allows, so the checks do not
 * compute it. The first one whose `when` holds applies.
 */
export interface Phase<View> {
  readonly when?: { readonly requires: string; readonly holds: (view: View) => boolean }
  readonly description: string
  /** By "STATE" or "STATE.PHASE": the usual reason why a later view leads there. A view may lead to any other too. */
  readonly next?: Readonly<Record<string, string>>
}

export type Phases<View> = Readonly<Record<string, Phase<View>>>

export interface DecisionState<View, Write extends AnyWrite> {
  /** The last state has none, and takes every other view. */
  readonly when?: { readonly requires: string; readonly holds: (view: View) => boolean }
  readonly description: string
  readonly allows?: Allowed<View, Write>
  readonly phases?: Phases<View>
}

/** What the exported specification says beside the rules. It is the chart's `meta`. */
export interface Words<View = Record<string, unknown>, Write extends AnyWrite = AnyWrite> {
  /** What each field of the view holds. Views and writes are plain JSON, so that test vectors can give them. */
  readonly view: { readonly [Field in keyof View]-?: string }
  /** For each type of write: its request, and what the other fields of the event hold. */
  readonly writes: { readonly [Type in Write["type"]]: string }
  /** For each name of work: when it is due, and from when. */
  readonly work: Readonly<Record<string, string>>
  /** The definitions of the phrases that these texts and the rules use. */
  readonly terms?: Readonly<Record<string, string>>
}

export interface Decisions<View, Write extends AnyWrite> extends Words<View, Write> {
  readonly states: Readonly<Record<string, DecisionState<View, Write>>>
}

type AnyRule = Rule<never, never>

const guardNameOf = (state: string): string => `is${state[0]!.toUpperCase()}${state.slice(1)}`

const selection = <View>({ holds, requires }: NonNullable<DecisionState<View, never>["when"]>): AnyRule => {
  const applies: Condition<View, Observed<View>> = { requires, holds: (_, { view }) => holds(view) }
  return { applies }
}

export const decisionChart = <View, Write extends AnyWrite>(decisions: Decisions<View, Write>): AnyStateMachine => {
  const { terms = {}, view, work, writes } = decisions
  const rules = new Map<string, AnyRule>()
  const named = (guard: string, rule: AnyRule): { readonly guard: string } => {
    if ((rules.get(guard) ?? rule) !== rule) throw new TypeError(`two rules have the name ${guard}`)
    rules.set(guard, rule)
    return { guard }
  }
  const choices: Array<object> = []
  const states: Record<string, object> = {}
  for (const [target, { allows = {}, description, phases = {}, when }] of Object.entries(decisions.states)) {
    choices.push({ ...(when && named(guardNameOf(target), selection(when))), target, actions: "observe" })
    const events = Object.entries(allows as Record<string, Record<string, AnyRule>>).map(([type, alternatives]) => {
      const guarded = Object.entries(alternatives).map(([guard, rule]) => ({ ...named(guard, rule), target }))
      return [type, guarded.length === 0 ? { target } : guarded]
    })
    states[target] = {
      description,
      meta: { phases },
      on: { ...Object.fromEntries(events), "view.dropped": { target: "idle" } }
    }
  }
  const observe = assignmentOf("Sets the context to event.view.", (_, event: Observed<object>) => event.view)
  const guards = Object.fromEntries([...rules].map(([name, rule]) => [name, guardOf(rule)]))
  return setup({ guards, actions: { observe } } as never).createMachine({
    id: "decision",
    meta: { view, writes, work, terms },
    context: {},
    initial: "idle",
    states: { idle: { description: "The component is not deciding.", on: { "view.observed": choices } }, ...states }
  } as never) as unknown as AnyStateMachine
}

export const phasesOf = <View>(chart: AnyStateMachine, state: string): Phases<View> =>
  (chart.states[state]!.meta as { readonly phases: Phases<View> }).phases

/** The phase of the view within this state. Undefined if the state has no phases. */
export const phaseFor = <View>(chart: AnyStateMachine, state: string, view: View): string | undefined =>
  Object.entries(phasesOf<View>(chart, state)).find(([, { when }]) => when?.holds(view) !== false)?.[0]
