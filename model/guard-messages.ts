/** The reasons for which a chart's guards reject an event, collected from the guards that tell them apart. */
import type { AnyStateMachine, AnyStateNode, AnyTransitionDefinition } from "xstate"
import { objectRules } from "#model/api-server/object-laws.ts"
import type { Explained } from "#model/api-server/rules.ts"
import { charts } from "#model/cluster.ts"
import { type DescribedGuard, reasonFor } from "#model/described.ts"

/** True if the reason applies, given a chart's context and the rejected event. */
type When = (context: any, event: any) => boolean
/** Checked in order, the most informative first. */
export type Reasons = ReadonlyArray<readonly [says: string, when: When]>

type Guard = Partial<Explained<object> & Pick<DescribedGuard<unknown, unknown>, "rule">>

const reasonsOf = ({ causes, rule, why }: Guard, events: ReadonlyArray<string>): Reasons => {
  const shared = causes === undefined ? [] : events.flatMap((type) => objectRules[type] ?? []).map(([cause]) => cause)
  const own = rule === undefined ? (causes ?? []) : Object.values(rule).map(reasonFor)
  return [...new Set([...shared, ...own])].map((says) => [says, (context, event) => why!({ context, event }) === says])
}

const transitionsIn = (state: AnyStateNode): ReadonlyArray<AnyTransitionDefinition> => [
  ...[...state.transitions.values()].flat(),
  ...Object.values(state.states).flatMap(transitionsIn)
]

const byGuard = ({ implementations, root }: AnyStateMachine): Readonly<Record<string, Reasons>> => {
  const transitions = transitionsIn(root)
  const eventsOf = (name: string): ReadonlyArray<string> =>
    transitions.filter(({ guard }) => guard === name).map(({ eventType }) => eventType)
  const guards = Object.entries(implementations.guards as Record<string, Guard>)
  return Object.fromEntries(guards.map(([name, guard]) => [name, reasonsOf(guard, eventsOf(name))]))
}

/** Chart name, then guard name, then the reasons. */
export const refusals: Readonly<Record<string, Readonly<Record<string, Reasons>>>> = Object.fromEntries(
  Object.entries(charts).map(([name, chart]) => [name, byGuard(chart)])
)
