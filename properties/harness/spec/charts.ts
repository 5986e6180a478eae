/** The charts of the model as data. */
import { dirname } from "node:path"
import { type AnyStateMachine, initialTransition } from "xstate"
import { Structure } from "#harness/checks/conformance/structure.ts"
import { describeAction, describeGuard, describeTerms } from "#harness/checks/guard-descriptions.ts"
import type { ChartSpec, Json, JsonObject, StateSpec, TransitionSpec } from "#harness/spec/shape.ts"
import { headerOf, limitId, sourceNotes } from "#harness/spec/source-notes.ts"

const toJson = (value: unknown): Json => JSON.parse(JSON.stringify(value ?? {},
  (_, one: unknown) => one === Infinity || one === -Infinity ? String(one) : one)) as Json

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
  const { charts, headers, limits } = sourceNotes()
  const { context: contextDescriptions, file } = charts[name]!
  const structure = new Structure(machine)
  const transitions = transitionsOf(structure)
  const [{ context, value }] = initialTransition(machine, {})
  const guards = [...new Set(transitions.flatMap(({ guard }) => guard ?? []))]
    .map((guard) => ({ name: guard, ...describeGuard(name, guard) }))
  const actions = [...new Set(transitions.flatMap((one) => one.actions))]
    .map((action) => ({ name: action, ...describeAction(name, action, context) }))
  // A chart that describes itself has its rules in the files beside it.
  const isOwnFile = (user: string): boolean =>
    machine.root.meta?.terms === undefined ? user === file : dirname(user) === dirname(file)
  return {
    name, component: name.split(".")[0]!, file, ...file !== componentFile && { header: headerOf(headers[file]!) },
    states: statesOf(structure), type: machine.root.type as ChartSpec["type"], initial: toJson(value),
    context: toJson(context) as JsonObject, contextDescriptions, transitions,
    guards, actions,
    terms: describeTerms(name, [...guards.map((one) => one.requires), ...actions.map((one) => one.description)]),
    limits: limits.filter(({ users }) => users.some(isOwnFile)).map(limitId),
    events: [...new Set(transitions.map(({ event }) => event))]
  }
}
