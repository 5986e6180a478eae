import { delimiter } from "node:path"
import { fileURLToPath } from "node:url"
import { defineConfig } from "vitest/config"
import { LongestFirst } from "./.toolchain/longest-first.js"

const isCi = process.env["CI"] !== undefined
const tests = (pattern: string): Array<string> => [`{model,impl,properties,traces}/**/${pattern}`]
const integration = tests("*.integration.test.ts")
/** These tests go through a whole command or the library, and need no other program. */
const ofCommands = [
  "cli/{*,library/*}",
  "{component,controller,serve,store,model-check}/*",
  "manifests/{application,application/*,forecast/forecast,scenario,values/*}",
  "judge/{evidence,check/cluster-release,check/coverage,check/inputs,history/judge}",
  "spec/{spec,site}",
  "external/server/*",
  "dev/{claims,compatibility}",
  "engine/{campaign,mode,pages,report,secrets}/**/*"
]
/** These are too long for `npm test`. They have processes, sockets or time limits, unlike the simulations. */
const longInRealTime = [
  "impl/client/events.test.ts",
  "properties/library.test.ts",
  "properties/api-server/{answers,mutations}.test.ts",
  "properties/harness/engine/{run,search/scopes}.test.ts"
]
const commands = [...ofCommands.map((pattern) => `properties/harness/${pattern}.test.ts`), ...longInRealTime]

/** These only compute. They must set no time limit, because CI may leave them without a core for minutes. */
const simulations = [
  "properties/{mutated-recordings,recorded-only,kubelet/waits.integration}.test.ts",
  "properties/cluster/linearizability/*.test.ts",
  "properties/framework/{required-events,specification/watch}.test.ts",
  "properties/harness/judge/{check,history/linearizability,read/parsers}.test.ts",
  "properties/harness/judge/check/{audit,removal,unfinished,zero-values}.test.ts",
  "properties/harness/manifests/{forecast/comparison,search/reductions}.test.ts",
  "properties/harness/engine/check/conformance/{charts,recorded}.test.ts",
  "properties/harness/engine/generators/{corpus,*.integration}.test.ts",
  "properties/harness/engine/run/{event-triggers,simulator-version}.test.ts",
  "properties/harness/engine/{search,search/composition}.test.ts",
  "properties/harness/dev/fidelity/rerun-recording.test.ts",
  "properties/harness/dev/strength/{allowances/play,bug-search,near-misses}.test.ts",
  "properties/harness/dev/strength/{code-mutation,generic-delays,lazy-components,simulated-suite}.integration.test.ts",
  "properties/harness/dev/strength/{trace-mutation,trace-mutation/recorded}.integration.test.ts"
]
/** `npm test` runs a sample of these simulations; see properties/testing/sample.ts. */
const sampled = ["properties/epoch.test.ts", "properties/harness/engine/{bugs/catalogue,run/regressions}.test.ts"]

/** The V8 settings of the command; and "plimsoll" resolves to the source instead of dist/. */
const nodeFlags = [
  "--max-semi-space-size=64",
  "--no-allocation-site-pretenuring",
  "--single-threaded-gc",
  "--conditions=plimsoll-source",
  // A worker lives long, and returns to the same code. These trade memory for CPU time.
  "--no-flush-bytecode",
  "--heap-growing-percent=300"
]
/** These save CPU time but lengthen the pauses, which the other projects' tests in real time would notice. */
const unitFlags = [...nodeFlags, "--min-semi-space-size=64", "--no-incremental-marking"]

export default defineConfig({
  test: {
    projects: [
      {
        extends: true,
        test: {
          name: "unit",
          include: tests("*.test.ts"),
          exclude: [...commands, ...simulations, ...integration],
          execArgv: unitFlags,
          provide: { runsSample: true }
        }
      },
      {
        extends: true,
        test: {
          name: "simulations",
          include: [...simulations, ...sampled],
          testTimeout: 0,
          hookTimeout: 0,
          execArgv: unitFlags,
          provide: { runsSample: false },
          setupFiles: isCi ? [".toolchain/lowest-priority.js"] : []
        }
      },
      { extends: true, test: { name: "commands", include: commands, exclude: integration } },
      {
        extends: true,
        test: {
          name: "integration",
          include: integration,
          exclude: simulations,
          testTimeout: 600_000,
          hookTimeout: 600_000,
          env: { PATH: [fileURLToPath(new URL(".ci/tools/bin", import.meta.url)), process.env["PATH"]].join(delimiter) }
        }
      }
    ],
    reporters: isCi ? ["default", "./.toolchain/no-skips.js"] : ["minimal"],
    sequence: { sequencer: LongestFirst },
    pool: "forks",
    // By default Vitest leaves one core free, which is half of a small machine.
    maxWorkers: "100%",
    // No test mocks a module, and a run is the same in any process, so test files share the loaded modules.
    isolate: false,
    // Node loads the TypeScript itself. Vite's module runner turns each import into a getter, which slows runs down.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    execArgv: nodeFlags,
    env: { NODE_COMPILE_CACHE: fileURLToPath(new URL("node_modules/.cache/node", import.meta.url)) },
    testTimeout: 300_000,
    hookTimeout: 300_000
  }
})
