/**
 * Runs the inputs that its parent sends, with every property and chart of one checkout, and replies with their cost.
 * Usage: node paired-worker.ts CHECKOUT. It runs no simulator code of its own checkout.
 */
import { load } from "#harness/dev/bench/checkout-module.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import type * as Checks from "#harness/options/checks.ts"
import type * as Runs from "#harness/run.ts"

export interface Task {
  readonly input: RunInput
  /** Release 0.4.0 finds the targets of the rules in every run. */
  readonly findsTargets: boolean
}

export interface Cost {
  /** Of all threads, so that it includes compilation and garbage collection. */
  readonly cpu_s: number
  readonly events: number
  /** The id of a violated property, which ended the run early. */
  readonly violated: string | undefined
}

await load("run/v8.ts", "engine/run/v8.ts")
const { judging } = await load<typeof Checks>("options/checks.ts", "engine/mode/checks.ts")
const { run } = await load<typeof Runs>("run.ts", "engine/run.ts")
const { options } = judging()

/** Compilation goes on while this worker waits for the other one, so each cost counts from the previous reply. */
let began = process.cpuUsage()

process.on("message", ({ findsTargets, input }: Task) => {
  const { broken, counts } = run(input, { ...options, findsTargets })
  const { system, user } = process.cpuUsage(began)
  began = process.cpuUsage()
  process.send!({ cpu_s: (user + system) / 1e6, events: counts.lines, violated: broken?.id } satisfies Cost)
})
