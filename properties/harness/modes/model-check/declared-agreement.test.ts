/**
 * Generated properties go through both searches, in the derived scopes. The counterexamples of some properties give
 * the scenarios of a scope. A property that holds in that scope must hold in each of those scenarios.
 */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { drawValues } from "#harness/generate/draw-values.ts"
import { searchDerived } from "#harness/model-check/declared.ts"
import { scenariosOf } from "#harness/model-check/declared/scenarios.ts"
import { derivedScopes } from "#harness/model-check/declared/scopes.ts"
import { runBlocking } from "#harness/processes/slices.ts"
import { always, eventually, hasCondition, Inconclusive, leadsTo, scenario, Violated } from "#properties/library.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"
import { sampleOf } from "#properties/testing/sample.ts"

const isActive = (pod) => pod.metadata.deletionTimestamp === undefined
const active = ({ now }) => now.pods.all().filter(isActive)

const predicates = {
  bound: (pod) => pod.spec.nodeName !== undefined,
  ready: (pod) => hasCondition(pod, "Ready"),
  pending: (pod) => pod.status.phase === "Pending",
  running: (pod) => pod.status.phase === "Running",
  succeeded: (pod) => pod.status.phase === "Succeeded",
  active: isActive,
  owned: (pod) => pod.metadata.ownerReferences?.length === 1,
  updated: (pod) => pod.spec.containers[0].image === "web:2",
  "one of at most two": (_, context) => active(context).length <= 2,
  "one of at most three": (_, context) => active(context).length <= 3,
  alone: (pod, context) => active(context).filter(({ spec }) => spec.nodeName === pod.spec.nodeName).length <= 1,
  "on a ready node": (pod, { now }) => hasCondition(now.nodes.named(pod.spec.nodeName ?? ""), "Ready")
}

const literals = fc.record({ name: fc.constantFrom(...Object.keys(predicates)), isTrue: fc.boolean() })
const formulas = fc.record({
  kind: fc.constantFrom("always", "eventually", "leadsTo"),
  given: literals,
  then: literals
})

const propertyOf = ({ given, kind, then }, index) => {
  const [premise, check] = [given, then].map(
    ({ isTrue, name }) =>
      (pod, at) =>
        predicates[name](pod, at) === isTrue
  )
  const common = { id: `mine.p${index}`, says: JSON.stringify({ kind, given, then }), each: "pods", needs: ["nodes"] }
  if (kind !== "leadsTo") return { always, eventually }[kind]({ ...common, isOptional: true, while: premise, check })
  // The exhaustive search has no deadline, so this one lies beyond the last step.
  const isWaiting = (pod, context) => premise(pod, context) && !check(pod, context)
  return leadsTo({ ...common, isOptional: true, within_ms: 40 * 60_000, while: isWaiting })
}

const violatedIn = async (played, properties) => {
  try {
    await scenario(played, { properties, only: ["mine.*", "app.step-succeeds"], shrinkSeconds: 0 })
  } catch (error) {
    if (!(error instanceof Violated || error instanceof Inconclusive)) throw error
    return (error.findings ?? []).filter(({ property }) => property.startsWith("mine.")).map(({ says }) => says)
  }
  return []
}

const small = derivedScopes(new Set(["pods"])).filter(({ name }) => /drain|failed-rollout|lost-node|^job$/.test(name))

it.each(sampleOf(small, 4))("the searches agree in the scope $name", async (scope) => {
  enterFileTree({})
  const properties = drawValues(formulas, { seed: 1, numRuns: 24 }).map(propertyOf)
  const results = properties.map((property) => ({
    property,
    ...runBlocking(searchDerived(scope, property, undefined, { states_max: 20_000 }))
  }))
  const held = results.filter(({ end, lacking, violation }) => end === "complete" && !violation && lacking.length === 0)
  const refuted = results.filter(({ violation }) => violation !== undefined)
  const scenarios = new Map(
    refuted.flatMap(({ violation }) => scenariosOf(scope, violation.path)).map((one) => [JSON.stringify(one), one])
  )
  expect([held.length, refuted.length]).not.toContain(0)

  const longest = [...scenarios].toSorted(([a], [b]) => b.length - a.length).slice(0, 5)
  const contradicted = []
  for (const [, played] of longest) {
    contradicted.push(
      ...(await violatedIn(
        played,
        held.map(({ property }) => property)
      ))
    )
  }
  expect(contradicted).toEqual([])
  expect(
    await violatedIn(
      longest.at(-1)[1],
      refuted.map(({ property }) => property)
    )
  ).not.toEqual([])
})

it("judges the commits once a helper has read the previous version", () => {
  const staysActive = (pod, context) => context.previous === undefined || isActive(pod)
  const check = (pod, context) => staysActive(pod, context)
  const property = always({ id: "mine.stays", says: "no pod is deleted", each: "pods", check })
  const scope = small.find(({ name }) => name === "deployment-drain")
  expect(runBlocking(searchDerived(scope, property, undefined, {})).violation).toBeDefined()
})
