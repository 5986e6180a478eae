/** A chart as the machine configuration that XState's `createMachine` and Stately's editor read. */
import type { ChartSpec, LimitSpec, StateSpec, TransitionSpec } from "#harness/spec/shape.ts"

const byName = <T extends { readonly name: string }>(items: ReadonlyArray<T>): Record<string, Omit<T, "name">> =>
  Object.fromEntries(items.map(({ name, ...rest }) => [name, rest]))

/** `limits` are all the limits of the specification. */
export const machineConfig = (chart: ChartSpec, limits: ReadonlyArray<LimitSpec>): object => {
  // A dot separates the states of a target, so the id cannot be the chart's whole name.
  const id = chart.name.slice(chart.name.indexOf(".") + 1)
  const guards = byName(chart.guards)
  const transitionOf = ({ actions, guard, index, target }: TransitionSpec): object => ({
    ...target !== undefined && { target: `#${id}.${target}` },
    ...guard !== undefined && { guard, description: guards[guard]!.requires },
    ...actions.length > 0 && { actions }, meta: { index }
  })
  const contentOf = (path: string): object => {
    const children = chart.states.filter(({ parent }) => parent === path)
    const initial = children.find(({ isInitial }) => isInitial)?.key
    const on: Record<string, Array<object>> = {}
    for (const one of chart.transitions) if (one.source === path) (on[one.event] ??= []).push(transitionOf(one))
    return {
      ...initial !== undefined && { initial }, ...Object.keys(on).length > 0 && { on },
      ...children.length > 0 && { states: Object.fromEntries(children.map((child) => [child.key, stateOf(child)])) }
    }
  }
  const stateOf = ({ description, path, tags, type }: StateSpec): object => ({
    ...description !== "" && { description }, ...(type === "parallel" || type === "final") && { type },
    ...tags.length > 0 && { tags }, ...contentOf(path)
  })
  return {
    id, ...chart.header !== undefined && { description: chart.header.summary },
    ...chart.type === "parallel" && { type: "parallel" }, context: chart.context, ...contentOf(""),
    meta: {
      chart: chart.name, context: chart.contextDescriptions, guards, actions: byName(chart.actions), terms: chart.terms,
      limits: Object.fromEntries(limits.filter((limit) => chart.limits.includes(limit.id))
        .map(({ name, value }) => [name, value]))
    }
  }
}
