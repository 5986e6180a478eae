/**
 * Searches one rollout as `model-check -f` does, and prints its cost as JSON.
 * Usage: node rollout-process.ts CHECKOUT exact|coarse, with the workload and its nodes as JSON on the standard input.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import type * as Scope from "#model/composition/scope.ts"
import type * as Slices from "#harness/processes/slices.ts"
import type * as Exact from "#harness/model-check/explore/composition.ts"
import type * as Coarse from "#harness/model-check/workloads/coarse-first.ts"
import type * as Scopes from "#harness/model-check/workloads/scopes.ts"

const [checkout, method] = process.argv.slice(2)
const load = <Module>(path: string): Promise<Module> => import(pathToFileURL(join(checkout!, path)).href)

// In release 0.5.0 every scope is symmetric.
const { withSymmetry } = await load<Partial<typeof Scope>>("model/composition/scope.ts")
const { runBlocking } = await load<typeof Slices>("properties/harness/processes/slices.ts")
const { searchRules } = await load<typeof Exact>("properties/harness/model-check/explore/composition.ts")
const { rolloutOf } = await load<typeof Scopes>("properties/harness/model-check/workloads/scopes.ts")
const coarse =
  method === "coarse" && (await load<typeof Coarse>("properties/harness/model-check/workloads/coarse-first.ts"))

const demands = { requirements: [], expected: [], kinds: [], objects: [] }
const rollout = rolloutOf(JSON.parse(readFileSync(0, "utf8")), demands)
const scope = withSymmetry?.(rollout.scope) ?? rollout.scope
const began = process.cpuUsage()
const { end, states } = runBlocking(coarse ? coarse.searchCoarseFirst({ ...rollout, scope }) : searchRules(scope))
const { system, user } = process.cpuUsage(began)
if (end !== "complete") throw new Error(`the search ended with "${end}"`)
process.stdout.write(JSON.stringify({ states, cpu_s: (system + user) / 1e6 }))
