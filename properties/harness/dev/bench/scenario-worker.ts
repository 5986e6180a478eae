/**
 * Plays the scenarios that its parent sends, as the search of one checkout does, and replies with their cost.
 * Usage: node scenario-worker.ts CHECKOUT. It runs no simulator code of its own checkout.
 */
import { load } from "#harness/dev/bench/checkout-module.ts"
import type * as Properties from "#properties/framework/property.ts"
import type { Cost } from "#harness/dev/bench/paired-worker.ts"
import type * as Runs from "#harness/run.ts"
import type * as Inputs from "#harness/search/guided/scenario-input.ts"
import type { ScenarioData } from "#harness/search/recipes/recipe.ts"

await load("run/v8.ts", "engine/run/v8.ts")
const { always, identified } = await load<typeof Properties>("../framework/property.ts")
const { run } = await load<typeof Runs>("run.ts", "engine/run.ts")
const inputs = ["search/guided/scenario-input.ts", "falsify/scenario-input.ts"]
const { fastest, inputOfScenario } = await load<typeof Inputs>(...inputs)

const properties = [
  identified(always({ id: "bench.named", says: "", each: "pods", check: (pod) => pod.metadata.name !== "" }))
]

let began = process.cpuUsage()

process.on("message", (scenario: ScenarioData) => {
  const input = fastest(inputOfScenario(scenario)!, properties)
  const { broken, counts } = run(input, { properties, waitsFor: [], isGenerated: true })
  const { system, user } = process.cpuUsage(began)
  began = process.cpuUsage()
  process.send!({ cpu_s: (user + system) / 1e6, events: counts.lines, violated: broken?.id } satisfies Cost)
})
