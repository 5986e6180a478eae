/** Wrong controllers play cases of the suite. The rules must catch each one without the case's outcome. */
import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/controllers/horizontal-pod-autoscaler.ts"
import { Run } from "#harness/run.ts"
import { writtenCasesIn } from "#properties/cases/suites.ts"
import { autoscalerSuite } from "#properties/cases/components/autoscaler.ts"
import { inputOf, withoutOutcomes } from "#harness/suite/input.ts"
import { outcomeProperties } from "#properties/outcome.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"

const inputFor = (name, cluster = {}) => {
  const found = writtenCasesIn(autoscalerSuite).find((one) => one.name === name)
  return inputOf([{ ...found, cluster: { ...found.cluster, ...cluster } }], 1)
}
const fromOutside = properties.filter(({ isOurs }) => isOurs !== true)
const checked = (input, options) => {
  const run = new Run(input, options)
  while (run.step());
  return { broken: run.result().broken, cases: run.cases() }
}
const play = (input, parts) =>
  checked(
    { ...withoutOutcomes(input), healed_ms: 60_000 },
    { properties: fromOutside, parts: { horizontalPodAutoscaler: parts } }
  )

it.each([
  {
    bug: "multiplies a value's ratio by all pods",
    name: "The ratio of a value multiplies only the pods that are ready",
    parts: { multiplied: (ratio, pods) => Math.ceil(ratio * pods.length) },
    id: "follows-load"
  },
  {
    bug: "rounds a value's ratio down",
    name: "An Object metric below its value scales down",
    parts: { multiplied: (ratio, pods) => Math.floor(ratio * pods.length) },
    id: "scaling-justified"
  },
  {
    bug: "raises a target that a user has paused",
    name: "A target that a user scales to zero is left alone, although minReplicas is 0",
    parts: { scalesFromZero: () => true },
    id: "scaling-justified"
  },
  {
    bug: "never leaves zero",
    name: "An average scales up from zero",
    parts: { scalesFromZero: () => false },
    id: "follows-load"
  },
  {
    bug: "does not report its scaling to zero",
    name: "An External metric of 0 scales to zero",
    parts: { isScaledToZero: () => false },
    id: "scaling-to-zero-reported"
  }
])("a controller that $bug violates $id", ({ id, name, parts }) => {
  expect(play(inputFor(name), parts).broken?.id).toBe(`horizontal-pod-autoscaler.${id}`)
  expect(play(inputFor(name)).broken).toBeUndefined()
})

const promptly = "horizontal-pod-autoscaler.change-synced-promptly"
const added = "An HPA whose minimum exceeds its target's replicas is added"

it("the wait for the first sync is a known defect in 1.36, and a longer one is a violation", () => {
  const { broken, cases } = play(inputFor(added))
  expect([broken, Object.keys(cases[promptly].exempted)]).toEqual([undefined, ["autoscaler-sync-delayed"]])
  expectNearMiss("autoscaler-sync-delayed", play(inputFor(added), { delay_ms: 29_000 }).broken?.id).toBe(promptly)
})

it.each([added, "An HPA's maximum falls below its target's replicas"])(
  "in 1.37 that wait is a violation: %s",
  (name) => {
    const input = inputFor(name, { kubernetes: "1.37" })
    const { broken, cases } = play(input)
    expect([broken, cases[promptly].exempted]).toEqual([undefined, {}])
    expect(play(input, { delay_ms: 15_000 }).broken?.id).toBe(promptly)
  }
)

it("a target stays at zero if the status write of that scaling fails", () => {
  const input = inputFor("The status write that reports a scaling to zero fails once")
  const { broken, cases } = checked(input, { properties: outcomeProperties })
  const exempted = Object.keys(cases["case.end-state-reached"].exempted)
  expect([broken, exempted]).toEqual([undefined, ["scaling-to-zero-forgotten"]])
})

it("a target that stays at zero is a violation if no status write has failed", () => {
  const input = inputFor("An average scales up from zero")
  const parts = { horizontalPodAutoscaler: { scalesFromZero: () => false } }
  const { broken } = checked(input, { properties: outcomeProperties, parts })
  expectNearMiss("scaling-to-zero-forgotten", broken?.id).toBe("case.end-state-reached")
})
