import { describe, expect, it } from "vitest"
import { storedDecisionVectors } from "#harness/spec/decision-vectors.ts"
import { boundariesOf, crossed } from "#harness/spec/decision-vectors/boundaries.ts"
import { evaluatorOf } from "#harness/spec/decision-vectors/evaluator.ts"
import { outcomeVectors } from "#harness/spec/decision-vectors/outcomes.ts"
import { deciders } from "#harness/spec/decisions.ts"

const stored = storedDecisionVectors()

it("each decision chart has vectors", () => {
  expect([...stored.keys()]).toEqual(
    deciders()
      .map(({ name }) => name)
      .toSorted()
  )
})

describe.each(deciders())("the vectors of $name", (decider) => {
  const { collections, missing, work, writes } = stored.get(decider.name) ?? { missing: [], work: [], writes: [] }
  const vectors = [...writes, ...work]

  it("have the results that the chart gives", () => {
    const evaluate = evaluatorOf(decider, collections).resultOf
    expect(vectors.length).toBeGreaterThan(0)
    for (const { name, view, write, ...result } of vectors) {
      expect(evaluate({ view, ...(write && { write }) }), `${name}; run npm run generate -- vectors`).toEqual(result)
    }
  })

  it("have a pair at each boundary that they do not list as missing", () => {
    const pairs = vectors.flatMap((vector, index) => (index % 2 === 0 ? crossed(vector, vectors[index + 1]) : []))
    expect(boundariesOf(decider).filter((boundary) => !pairs.includes(boundary))).toEqual(missing)
  })
})

it("a Job's back-off has a vector at its last millisecond, and one at its end", () => {
  const [allowed, refused] = stored
    .get("job-controller")
    .writes.filter(({ name }) => /isAfterBackOff: .* view\.now_ms$/.test(name))
  expect([allowed.unmet, refused.unmet]).toEqual([[], ["isAfterBackOff"]])
  expect(allowed.view.now_ms - refused.view.now_ms).toBe(1)
})

const outcomesOf = (name) => {
  const decider = deciders().find(({ exportedName }) => exportedName === name)
  return outcomeVectors(decider, stored.get(decider.name)).cases
}

it("a pod that is Ready and terminating has an endpoint that is serving and not ready", () => {
  const conditions = outcomesOf("endpoint-slice").flatMap(({ expected: { groups = [] } }) =>
    groups.flatMap(({ endpoints }) => endpoints.map((endpoint) => endpoint.conditions))
  )
  expect(conditions).toContainEqual({ serving: true, terminating: true, ready: false })
  expect(conditions).toContainEqual({ serving: false, terminating: false, ready: true })
})

it("the scheduler's outcomes agree with the vectors of its bindings", () => {
  const feasible = new Map(
    outcomesOf("scheduler").map(({ expected, view }) => [JSON.stringify(view), expected.feasible])
  )
  const bindings = stored.get("scheduler").writes.filter(({ write }) => write.type === "pod.bound")
  const compared = bindings.flatMap(({ unmet, view, write }) => {
    const nodes = feasible.get(JSON.stringify(view))
    return nodes === undefined ? [] : nodes.includes(write.node) === (unmet.length === 0)
  })
  expect(compared.length).toBeGreaterThan(20)
  expect(compared).not.toContain(false)
})
