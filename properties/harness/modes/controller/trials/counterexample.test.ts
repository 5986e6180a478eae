import { expect, it } from "vitest"
import { counterexampleOf } from "#harness/modes/controller/trials/counterexample.ts"
import { Trials } from "#harness/modes/controller/trials/trials.ts"

const crashAt = (name) => ({ type: "crash", step: 1, request: `create secrets default/${name}` })
const [harmful, harmless] = [crashAt("a"), crashAt("b")]
const resultOf = (plan) => ({
  plan,
  step: 1,
  records: [],
  injected: plan.faults,
  broken: plan.faults.includes(harmful) ? { id: "operator.end-state-matches", objects: [] } : undefined
})

it.each([
  [false, [harmful]],
  [true, [harmful, harmless]]
])("says whether time has ended the shrinking: %s", async (isShrinkingCut, faults) => {
  const trial = resultOf({ workload: { steps: [], initial: [] }, faults: [harmful, harmless], reference: [[], []] })
  const trials = new Trials(async (plan) => resultOf(plan), false)
  const { signal } = new AbortController()
  const shrinking = isShrinkingCut ? AbortSignal.abort() : signal
  const options = { trials, width: 1, signal, shrinking, progress: () => {} }
  expect(await counterexampleOf({ trial, found_ms: 0, count: 1 }, options)).toMatchObject({
    isShrinkingCut,
    trial: { plan: { faults } }
  })
})
