import { expect, it } from "vitest"
import { ruleScopes } from "#model/composition.ts"
import { runBlocking } from "#harness/processes/slices.ts"
import { searchRuleScope } from "#harness/modes/model-check/rule-scopes.ts"

it.each(ruleScopes)("every property of $name holds, and has a case", (scope) => {
  const { verdicts } = runBlocking(searchRuleScope(scope, {}))
  expect(verdicts.length).toBeGreaterThan(3)
  expect(verdicts.filter(({ verdict }) => verdict !== "holds")).toEqual([])
})
