/** Converts a chart to the data from which the pages draw it. */
import type { AnyStateMachine } from "xstate"
import { Structure } from "#harness/checks/conformance/structure.ts"
import { describeGuard, describeTerms } from "#harness/checks/guard-descriptions.ts"
import type { ChartDrawing, DrawnState } from "#traces/page-data/chart.ts"

export const chartDrawing = (name: string, machine: AnyStateMachine): ChartDrawing => {
  const { nodes, root, transitions } = new Structure(machine)
  const guards = Object.fromEntries(transitions.flatMap(({ guard }) =>
    guard === undefined ? [] : [[String(guard), describeGuard(name, String(guard)).requires]]))
  return {
    name, isParallel: root.state.type === "parallel",
    states: nodes.filter((node) => node !== root).map(({ parent, path, state }) => ({
      path, kind: state.type as DrawnState["kind"], description: state.description ?? "",
      isInitial: parent!.state.type === "compound" && parent!.state.initial.target?.[0] === state
    })),
    transitions: transitions.map(({ descriptor, guard, source, target }) => ({
      source: source.path, event: descriptor, ...target === undefined ? {} : { target: target.path },
      ...guard === undefined ? {} : { guard: String(guard) }
    })),
    guards, terms: describeTerms(name, Object.values(guards))
  }
}
