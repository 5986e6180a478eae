/**
 * npm run bench. Ratios within one run are comparable; absolute numbers depend on the machine. Times are the CPU time
 * of the main thread (bench/measured.ts), or of a whole process (bench/process.ts).
 *
 * Usage: npm run bench -- [--json] [--only NAME] [--base DIR] [--manifests FILE]
 * NAME is a key of `benches`. --base is a checkout of another release, with which `paired`, `beliefs` and `interfaces`
 * compare this one. With --manifests and --base, `manifests` compares the cost of checking that file.
 */
import "#harness/run/v8.ts"
import { existsSync } from "node:fs"
import { join, resolve } from "node:path"
import { parseArgs } from "node:util"
import type { Measured } from "#harness/dev/bench/measured.ts"
import { meetsBound, meetsGoal, resultLine } from "#harness/dev/bench/result-line.ts"

const refuse = (message: string): never => {
  console.error(`bench: ${message}`)
  process.exit(64)
}

const parseFlags = () => {
  const text = { type: "string" } as const
  try {
    return parseArgs({ options: { json: { type: "boolean" }, only: text, base: text, manifests: text } }).values
  } catch (error) {
    return refuse(`${(error as Error).message}; the flags are --json, --only, --base and --manifests`)
  }
}

const { base, json, manifests, only } = parseFlags()
if (base !== undefined && (base === "" || !existsSync(join(base, "properties/main.ts")))) {
  refuse(`--base ${base}: expected a checkout of Plimsoll, with properties/main.ts`)
}
if (manifests !== undefined && (!existsSync(manifests) || base === undefined)) {
  refuse(`--manifests ${manifests}: expected an existing file, and --base DIR`)
}

/** Each benchmark is imported only when it runs, so that its modules do not slow the others down. */
const benches: Readonly<Record<string, () => Promise<ReadonlyArray<Measured>>>> = {
  cluster: async () => (await import("#harness/dev/bench/cluster.ts")).clusterBench(),
  paired: async () => (await import("#harness/dev/bench/paired.ts")).pairedBench(resolve(base!)),
  beliefs: async () => (await import("#harness/dev/bench/beliefs.ts")).beliefsBench(resolve(base!)),
  explanation: async () => (await import("#harness/dev/bench/explanation.ts")).explanationBench(),
  interfaces: async () => (await import("#harness/dev/bench/interfaces.ts")).interfacesBench(resolve(base!)),
  manifests: async () => (await import("#harness/dev/bench/manifests.ts")).manifestsBench(manifests, base),
  "real-search": async () => (await import("#harness/dev/bench/real-search.ts")).realSearchBench(),
  size: async () => (await import("#harness/dev/bench/size.ts")).sizeBench(500),
  search: async () => (await import("#harness/dev/bench/search.ts")).searchBench(console.error)
}

const lacksBase = (group: string): boolean => base === undefined && ["paired", "beliefs", "interfaces"].includes(group)

if (only !== undefined && !Object.hasOwn(benches, only)) {
  refuse(`--only ${only}: there are ${Object.keys(benches).join(", ")}`)
}
if (only !== undefined && lacksBase(only)) refuse(`--only ${only} needs --base DIR`)

/** `real-search` builds Kubernetes' components, so it runs only when it is named. */
const isSelected = (group: string): boolean =>
  only === undefined ? group !== "real-search" && !lacksBase(group) : group === only

const results: Array<Measured & { readonly group: string }> = []
for (const [group, bench] of Object.entries(benches)) {
  if (isSelected(group)) results.push(...(await bench()).map((one) => ({ group, ...one })))
}

const judged = results.map((result) => ({ ...result, ok: meetsBound(result), meetsGoal: meetsGoal(result) }))
if (json) console.log(JSON.stringify(judged, null, 1))
else for (const result of results) console.log(resultLine(result.group, result))
process.exitCode = results.every(meetsBound) ? 0 : 1
