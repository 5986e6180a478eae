/** The charts of the model as data, and as the machine configuration that XState and Stately's editor read. */
import { type AnyStateMachine, initialTransition } from "xstate"
import { Structure } from "#properties/harness/check/conformance/structure.ts"
import { describeGuard } from "#properties/harness/pages/guard-descriptions.ts"
import type {
  ActionSpec, ChartSpec, Json, JsonObject, StateSpec, TransitionSpec
} from "#properties/harness/spec/shape.ts"
import { headerOf, sourceNotes } from "#properties/harness/spec/source-notes.ts"

const toJson = (value: unknown): Json => JSON.parse(JSON.stringify(value ?? {},
  (_, one: unknown) => one === Infinity || one === -Infinity ? String(one) : one)) as Json

const actionOf = (machine: AnyStateMachine, name: string, context: unknown): ActionSpec => {
  const action = machine.implementations.actions[name] as { readonly type?: string; readonly event?: Function }
  if (action.type === "xstate.assign") return { name, kind: "assign", description: "Updates the context." }
  if (action.type !== "xstate.emit") return { name, kind: "none", description: "Changes nothing." }
  const { chart, type, within_ms } = action.event!({ context, event: {} })
  return { name, kind: "emit", obligation: { event: type, chart, within_ms },
    description: `Requires \`${type}\` in the chart \`${chart}\` within ${within_ms} ms.` }
}

const statesOf = ({ nodes }: Structure): ReadonlyArray<StateSpec> => nodes.flatMap(({ parent, path, state }) =>
  parent === undefined ? [] : [{
    path, key: state.key, parent: parent.path, type: state.type as StateSpec["type"],
    isInitial: parent.state.type === "compound" && parent.state.initial.target?.[0] === state,
    description: state.description ?? "", tags: state.tags
  }])

const transitionsOf = ({ transitions }: Structure): ReadonlyArray<TransitionSpec> =>
  transitions.map(({ actions, descriptor, guard, index, source, target }) => ({
    index, source: source.path, event: descriptor, ...target !== undefined && { target: target.path },
    ...guard !== undefined && { guard: guard as string }, actions: actions as ReadonlyArray<string>
  }))

/** `componentFile` is the model file of the chart's component. */
export const chartSpec = (name: string, machine: AnyStateMachine, componentFile: string): ChartSpec => {
  const { files } = sourceNotes()
  const ownFile = Object.keys(files).find((file) => files[file]!.header.startsWith(`${name}:`))
  const file = ownFile ?? componentFile
  const structure = new Structure(machine)
  const transitions = transitionsOf(structure)
  const [{ context, value }] = initialTransition(machine, {})
  return {
    name, component: name.split(".")[0]!, file, ...ownFile !== undefined && { header: headerOf(files[file]!.header) },
    states: statesOf(structure), type: machine.root.type as ChartSpec["type"], initial: toJson(value),
    context: toJson(context) as JsonObject, contextDescriptions: files[file]?.contexts[machine.id] ?? {}, transitions,
    guards: [...new Set(transitions.flatMap(({ guard }) => guard ?? []))]
      .map((guard) => ({ name: guard, ...describeGuard(name, guard) })),
    actions: [...new Set(transitions.flatMap(({ actions }) => actions))].map((one) => actionOf(machine, one, context)),
    events: [...new Set(transitions.map(({ event }) => event))]
  }
}
