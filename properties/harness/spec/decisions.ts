/** The decision charts as data: which state a view calls for, and which writes each state allows. */
import { rulesOf } from "#model/specification.ts"
import type { DecisionSpec } from "#properties/harness/spec/shape.ts"
import type { Property } from "#properties/property.ts"
import type { AnyComponent } from "#properties/specification/component.ts"

const oneLine = (text: string): string => text.replace(/\s+/g, " ")

/** `properties` are those of the component. Undefined for a component without a decision chart. */
export const decisionSpec = (properties: ReadonlyArray<Property>): DecisionSpec | undefined => {
  const chart = (properties.find(({ specified }) => specified)?.specified as AnyComponent | undefined)?.specification
    .chart
  if (chart === undefined) return undefined
  const all = rulesOf(chart)
  const initial = all.find(({ state }) => state === chart.config.initial)!
  const checking = (write: string, name: string): ReadonlyArray<string> =>
    properties
      .filter(({ conditions = {} }) => conditions[write] === "all" || conditions[write]?.includes(name))
      .map(({ id }) => id)
  const states = initial.on.map(({ rule, target }) => {
    const { description, on, state } = all.find((other) => other.state === target)!
    const writes = on.filter(({ type }) => !type.startsWith("view."))
    return {
      name: state,
      description,
      when: Object.values(rule).map(({ requires }) => oneLine(requires)),
      allows: writes.map(({ guard, type }) => ({ write: type, ...(guard !== undefined && { rule: guard }) }))
    }
  })
  const guarded = all.flatMap(({ on }) => on).filter(({ guard, type }) => guard && !type.startsWith("view."))
  const rules = [...new Map(guarded.map((transition) => [transition.guard!, transition]))].map(
    ([name, { rule, type }]) => ({
      name,
      write: type,
      conditions: Object.entries(rule).map(([condition, { requires }]) => ({
        name: condition,
        requires: oneLine(requires),
        properties: checking(type, condition)
      }))
    })
  )
  const terms = Object.entries((chart.root.meta?.terms ?? {}) as Readonly<Record<string, string>>)
  return { states, rules, terms: Object.fromEntries(terms.map(([term, definition]) => [term, oneLine(definition)])) }
}
