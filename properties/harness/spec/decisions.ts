/** The decision charts as data: the view, which state it calls for, the writes that each state allows, and the work. */
import type { AnyStateMachine } from "xstate"
import { phasesOf, type Words } from "#model/decision-chart.ts"
import { rulesOf } from "#model/specification.ts"
import { stepsOfCondition, stepsOfWork } from "#model/steps/citations.ts"
import { requirementsOfCondition, requirementsOfWork } from "#model/steps/requirements.ts"
import { properties as allProperties } from "#properties/kubernetes/all.ts"
import { componentOfFile } from "#harness/spec/components.ts"
import type { DecisionSpec, LimitSpec } from "#harness/spec/shape.ts"
import { headerOf, sourceNotes } from "#harness/spec/source-notes.ts"
import type { Property } from "#properties/framework/property.ts"
import type { AnyComponent } from "#properties/framework/specification/component.ts"
import { deciderName } from "#properties/framework/specification/targets.ts"
import { deadlineOf_ms } from "#properties/framework/specification/watch.ts"
import { unwrapped } from "#harness/spec/text.ts"

/** A component that has a decision chart, with the properties that follow from it. */
export interface Decider {
  /** "job-controller". */
  readonly name: string
  /** The component of the specification that it belongs to: "job". */
  readonly owner: string
  /** Its name in the export, which begins with that of its owner. */
  readonly exportedName: string
  readonly component: AnyComponent
  readonly chart: AnyStateMachine
  readonly properties: ReadonlyArray<Property>
}

/** The charts whose exported names do not follow from their owner and from what they decide. */
const exportedNames: Readonly<Record<string, string>> = {
  "disruption-controller-budgets": "disruption",
  "taint-eviction-controller": "node-lifecycle-taint-eviction",
  "claim-protection-controller": "volume-protection-claims"
}

export const deciders = (): ReadonlyArray<Decider> => {
  const components = new Set(allProperties.flatMap(({ specified }) => (specified as AnyComponent | undefined) ?? []))
  return [...components].flatMap((component) => {
    const { chart } = component.specification
    if (chart === undefined) return []
    const name = deciderName(component)
    const properties = allProperties.filter(({ specified }) => specified === component)
    const owner = properties[0]!.id.split(".")[0]!
    const exportedName = exportedNames[name] ?? deciderName({ ...component, name: owner })
    return { name, owner, exportedName, component, chart, properties }
  })
}

const allUnwrapped = (texts: Readonly<Record<string, string>>): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, unwrapped(text)]))

const statesOf = ({ chart }: Decider): DecisionSpec["states"] => {
  const all = rulesOf(chart)
  const initial = all.find(({ state }) => state === chart.config.initial)!
  return initial.on.map(({ rule, target }) => {
    const { description, on, state } = all.find((other) => other.state === target)!
    const writes = on.filter(({ type }) => !type.startsWith("view."))
    return {
      name: state,
      description: unwrapped(description),
      when: Object.values(rule).map(({ requires }) => unwrapped(requires)),
      allows: writes.map(({ guard, type }) => ({ write: type, ...(guard !== undefined && { rule: guard }) })),
      phases: Object.entries(phasesOf(chart, state)).map(([name, phase]) => ({
        name,
        description: unwrapped(phase.description),
        when: phase.when === undefined ? [] : [unwrapped(phase.when.requires)],
        next: phase.next ?? {}
      }))
    }
  })
}

const writeRulesOf = ({ chart, owner, properties }: Decider): DecisionSpec["rules"] => {
  const checking = (write: string, name: string): ReadonlyArray<string> =>
    properties
      .filter(({ conditions = {} }) => conditions[write] === "all" || conditions[write]?.includes(name))
      .map(({ id }) => id)
  const guarded = rulesOf(chart)
    .flatMap(({ on }) => on)
    .filter(({ guard, type }) => guard !== undefined && !type.startsWith("view."))
  return [...new Map(guarded.map((transition) => [transition.guard!, transition]))].map(([name, { rule, type }]) => ({
    name,
    write: type,
    conditions: Object.entries(rule).map(([condition, { requires }]) => ({
      name: condition,
      requires: unwrapped(requires),
      steps: stepsOfCondition(owner, name, condition),
      requirements: requirementsOfCondition(owner, name, condition),
      properties: checking(type, condition)
    }))
  }))
}

/** The model file whose header lists the chart's states. Some components use the chart of another. */
const fileOf = (component: string, states: DecisionSpec["states"]): string => {
  const { headers } = sourceNotes()
  const listing = Object.keys(headers).filter((file) => {
    const listed = new Set(headerOf(headers[file]!).states.match(/\w+/g))
    return listed.has("idle") && states.every(({ name }) => listed.has(name))
  })
  const file = listing.find((one) => componentOfFile(one, [component]) === component) ?? listing[0]
  if (file === undefined) throw new TypeError(`no model file lists the states of a decision chart of ${component}`)
  return file
}

/** The delays double, so this many show the first, the factor and the maximum. */
const retries = 30

export const decisionSpec = (decider: Decider, limitsOf: (component: string) => Iterable<LimitSpec>): DecisionSpec => {
  const { chart, component, exportedName, owner, properties } = decider
  const { terms = {}, view, work, writes } = chart.root.meta as Words
  const states = statesOf(decider)
  const file = fileOf(owner === "replication-controller" ? "replica-set" : owner, states)
  const described = {
    view: allUnwrapped(view),
    writes: allUnwrapped(writes),
    states,
    rules: writeRulesOf(decider),
    work: Object.entries(work).map(([kind, due]) => ({
      name: kind,
      due: unwrapped(due),
      steps: stepsOfWork(owner, kind),
      requirements: requirementsOfWork(owner, kind),
      properties: properties.filter((property) => property.work?.includes(kind)).map(({ id }) => id)
    })),
    terms: allUnwrapped(terms)
  }
  // Kubernetes' ttl-controller is another one, which annotates Nodes.
  const title = owner === "ttl-after-finished" ? "the TTL-after-finished controller" : component.name
  const header = headerOf(sourceNotes().headers[file]!)
  const words = new Set(JSON.stringify([header, described]).match(/\w+/g))
  const delays = new Set(
    Array.from({ length: retries }, (_, failures) => Math.ceil(component.backoff_ms(failures + 1)))
  )
  return {
    name: exportedName,
    title: component.decides === undefined ? title : `${title}: ${component.decides}`,
    component: owner,
    file,
    header,
    subject: component.of,
    reads: component.reads,
    ...described,
    deadline_ms: Math.ceil(deadlineOf_ms(component)),
    retries_ms: [...delays],
    limits: Object.fromEntries(
      [...limitsOf(owner)]
        .filter((one) => /[A-Z_]/.test(one.name) && words.has(one.name))
        .map((one) => [one.id, one.value])
    )
  }
}
