import { expect, it } from "vitest"
import { causeInTrial, haveSameAim } from "#harness/modes/controller/trials/causes.ts"

const missing = (name, request) => ({
  broken: { id: "operator.end-state-matches", objects: [{ kind: "Secret", namespace: "default", name }] },
  injected: [{ type: "refuse", step: 2, request, code: 500 }],
  plan: { workload: { steps: [] } }
})
const created = missing("a", "create secrets default/a")

it("a refused read is another cause than a refused write with the same effect", () => {
  const listed = missing("a", "list namespaces *")
  expect(causeInTrial(listed)).not.toBe(causeInTrial(created))
  expect(haveSameAim(listed, created)).toBe(false)
})

it("the same mistake for two objects is one finding", () => {
  expect(haveSameAim(missing("b", "create secrets default/b"), created)).toBe(true)
})
