import { delimiter, join } from "node:path"
import { fileURLToPath } from "node:url"
import { defineConfig, type TestProjectInlineConfiguration } from "vitest/config"
import { BaseSequencer, type TestSpecification } from "vitest/node"
import { DurationRecorder } from "./.toolchain/test-durations.ts"
import { GateReporter, gateDirectory } from "./.toolchain/gate-files.ts"
import { TestSummary } from "./.toolchain/test-summary.ts"
import { type Tier, tiersIn } from "./.toolchain/test-tiers.ts"

const isCi = process.env["CI"] !== undefined
const root = fileURLToPath(new URL(".", import.meta.url))
const tiers = tiersIn(root)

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
/** These save CPU time but lengthen the pauses, which the other tiers' tests in real time would notice. */
const computingFlags = [...nodeFlags, "--min-semi-space-size=64", "--no-incremental-marking"]

type Settings = NonNullable<TestProjectInlineConfiguration["test"]>

const withPrograms: Settings = {
  testTimeout: 600_000,
  hookTimeout: 600_000,
  env: { PATH: [join(root, ".ci/tools/bin"), process.env["PATH"]].join(delimiter) }
}

const computing: Settings = {
  execArgv: computingFlags,
  testTimeout: 0,
  hookTimeout: 0,
  setupFiles: process.env["PLIMSOLL_PRIORITY"] === "lowest" ? [".toolchain/lowest-priority.js"] : []
}

const settings: Readonly<Record<Tier, Settings>> = {
  quick: { execArgv: computingFlags },
  suites: computing,
  simulations: computing,
  components: withPrograms,
  package: withPrograms,
  controllers: withPrograms,
  applications: withPrograms,
  commands: {}
}

const filesOf = (tier: string): Array<string> => [...tiers.keys()].filter((file) => tiers.get(file) === tier)

/** Runs one tier after the other, because a worker keeps its loaded modules only while its project stays the same. */
class InListedOrder extends BaseSequencer {
  override async sort(files: Array<TestSpecification>): Promise<Array<TestSpecification>> {
    const listed = Object.keys(settings).flatMap(filesOf)
    const positions = new Map(listed.map((file, position) => [join(root, file), position]))
    return files.toSorted((a, b) => positions.get(a.moduleId)! - positions.get(b.moduleId)!)
  }
}

export default defineConfig({
  test: {
    projects: Object.entries(settings).map(([name, own]) => ({
      extends: true,
      test: { name, include: filesOf(name), ...own }
    })),
    reporters: [
      isCi ? "default" : "minimal",
      new TestSummary(),
      ...(process.env["PLIMSOLL_DURATIONS"] === "update" ? [new DurationRecorder()] : []),
      ...(gateDirectory === undefined ? [] : [new GateReporter(gateDirectory)])
    ],
    // A file that the gate's runner does not start has no tests.
    ...(gateDirectory === undefined ? {} : { runner: ".toolchain/gate-runner.ts", passWithNoTests: true }),
    sequence: { sequencer: InListedOrder },
    pool: "forks",
    // By default Vitest leaves one core free, which is half of a small machine.
    maxWorkers: "100%",
    // No test mocks a module, and a run is the same in any process, so test files share the loaded modules.
    isolate: false,
    // Node loads the TypeScript itself. Vite's module runner turns each import into a getter, which slows runs down.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    execArgv: nodeFlags,
    env: { NODE_COMPILE_CACHE: join(root, "node_modules/.cache/node") },
    testTimeout: 300_000,
    hookTimeout: 300_000
  }
})
