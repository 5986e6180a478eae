/**
 * Runs the inputs that its parent sends, with every property and chart of one checkout, and replies with their cost.
 * Usage: node paired-worker.ts CHECKOUT. It imports nothing of its own checkout at run time.
 */
import { existsSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import type { RunInput } from "#properties/harness/engine/generators/run-input.ts"
import type * as Checks from "#properties/harness/engine/mode/checks.ts"
import type * as Runs from "#properties/harness/engine/run.ts"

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

/** Each module is given by its paths in this release and in 0.4.0. */
const load = <Module>(...paths: ReadonlyArray<string>): Promise<Module> => {
  const files = paths.map((path) => join(process.argv[2]!, "properties", "harness", path))
  return import(pathToFileURL(files.find((file) => existsSync(file)) ?? files[0]!).href) as Promise<Module>
}

await load("engine/run/v8.ts", "run/v8.ts")
const { judging } = await load<typeof Checks>("engine/mode/checks.ts", "modes/checks.ts")
const { run } = await load<typeof Runs>("engine/run.ts", "run.ts")
const { options } = judging()

/** Compilation goes on while this worker waits for the other one, so each cost counts from the previous reply. */
let began = process.cpuUsage()

process.on("message", ({ findsTargets, input }: Task) => {
  const { broken, counts } = run(input, { ...options, findsTargets })
  const { system, user } = process.cpuUsage(began)
  began = process.cpuUsage()
  process.send!({ cpu_s: (user + system) / 1e6, events: counts.lines, violated: broken?.id } satisfies Cost)
})
