/** The properties cover their specifications, and the checker reads a decision chart as XState does. */
import { describe, expect, it } from "vitest"
import { initialTransition, transition } from "xstate"
import { conditionsOf, stateFor, unmetBy } from "#model/specification.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { jobController } from "#properties/kubernetes/controllers/job/component.ts"
import { replicaSetController } from "#properties/kubernetes/controllers/replica-set/component.ts"
import { serviceAccountController } from "#properties/kubernetes/controllers/service-account/component.ts"
import { componentRun } from "#harness/search/campaign/component-run.ts"
import { run } from "#harness/run.ts"
import { internalProperties } from "#properties/kubernetes/internal.ts"
import { allowed } from "#properties/framework/specification/checks.ts"

/** Only the facts of a simulated run can falsify these. */
const needFacts = ["hasObservedOwnWrites"]

/** The writes of some generated runs, each with its view. */
const decisionsOf = (component, topic) => {
  const decisions = []
  const observer = (history) => {
    const own = component.observer(history)
    const decisionAt = (line) => {
      const decision = own.decisionAt(line)
      const keeping = (allows) => (view) => decisions.push({ view, write: decision.write }) > 0 && allows(view)
      return decision && { ...decision, someView: (allows) => decision.someView(keeping(allows)) }
    }
    return { ...own, decisionAt }
  }
  const property = allowed({ ...component, observer }, { id: "test.writes", says: "writes", conditions: {} })
  for (let index = 0; index < 4; index++) {
    const { director, input } = componentRun(topic, 1, index)
    run(input, { properties: [property], director })
  }
  return decisions
}

describe.each([
  ["job", jobController, "jobs"],
  ["replica-set", replicaSetController, "deployments"],
  ["service-account", serviceAccountController, "namespaces"]
])("the specification of %s", (prefix, component, topic) => {
  const { chart } = component.specification

  it("has each condition in a property that applies to an external process too", () => {
    const own = properties.filter(({ id }) => id.startsWith(`${prefix}.`) && !internalProperties.has(id))
    const isChecked = (type, name) =>
      own.some(({ conditions }) => conditions?.[type] === "all" || conditions?.[type]?.includes(name))
    const all = [...conditionsOf(chart)].flatMap(([type, names]) => [...names].map((name) => [type, name]))
    expect(all.length).toBeGreaterThan(2)
    expect(all.filter(([type, name]) => !needFacts.includes(name) && !isChecked(type, name))).toEqual([])
  })

  it("allows the same writes as its chart does in XState", () => {
    const decisions = decisionsOf(component, topic).slice(0, 60)
    const outcomes = new Set()
    for (const { view } of decisions) {
      const [snapshot] = transition(chart, initialTransition(chart)[0], { type: "view.observed", view })
      expect(stateFor(chart, view)).toBe(snapshot.value)
      for (const { write } of decisions) {
        outcomes.add(snapshot.can(write))
        expect(unmetBy(chart, view, write).length === 0).toBe(snapshot.can(write))
      }
    }
    expect(outcomes.size).toBe(2)
  })
})
