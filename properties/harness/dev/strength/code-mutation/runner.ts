/**
 * Stryker's test runner. A test is one run of the cluster, checked by the properties and the charts.
 *
 * Everything runs in one warm process, so a mutant costs only its runs. Stryker loads this file from the project, but
 * the code under test is the instrumented copy in the working directory, hence the dynamic imports.
 *
 * A mutant times out only if it loops: by Stryker's hit count for the mutated code, by the number of its events, or as
 * a last resort by the wall clock.
 */
import { resolve } from "node:path"
import { pathToFileURL } from "node:url"
import { type FileDescriptions, INSTRUMENTER_CONSTANTS, type InstrumenterContext } from "@stryker-mutator/api/core"
import { commonTokens, declareClassPlugin, PluginKind, tokens } from "@stryker-mutator/api/plugin"
import { determineHitLimitReached, DryRunStatus, MutantRunStatus, TestStatus, toMutantRunResult, type DryRunOptions,
  type DryRunResult, type MutantRunOptions, type MutantRunResult, type TestResult, type TestRunner
} from "@stryker-mutator/api/test-runner"
import { boundedHits, boundOf } from "#properties/harness/dev/strength/code-mutation/bounded-inputs.ts"
import type { Judged, Case } from "#properties/harness/dev/strength/code-mutation/cases.ts"

/** A run with this many times the events of the unmutated run counts as an endless loop. */
const runaway = 20 // ASSUMED
/** The lower bound of that limit, for runs with few events. */
const leastLines = 50_000 // ASSUMED

const context = ((globalThis as Record<string, unknown>)[INSTRUMENTER_CONSTANTS.NAMESPACE] ??=
  {}) as InstrumenterContext

/** The ids of the mutants that the last run killed. */
const done = new Set((process.env["PLIMSOLL_MUTATE_DONE"] ?? "").split(","))

const inputsPerMutant_max = boundOf(process.env["PLIMSOLL_INPUTS_PER_MUTANT"])

interface Suite {
  readonly casesOf: (files: ReadonlyArray<string>) => ReadonlyArray<Case>
  readonly judged: (one: Case, mostLines: number) => Judged
}

class ClusterRunner implements TestRunner {
  static readonly inject = tokens(commonTokens.fileDescriptions)
  readonly #mutatedFiles: ReadonlyArray<string>
  #suite: Suite | undefined
  #cases: ReadonlyArray<Case> = []
  readonly #lines = new Map<string, number>()
  readonly #kills = new Map<string, number>()

  constructor(files: FileDescriptions) {
    this.#mutatedFiles = Object.keys(files).filter((name) => files[name]!.mutate !== false)
  }

  /** No reload is really needed, because static mutants are not run. */
  capabilities() {
    return { reloadEnvironment: true }
  }

  async init(): Promise<void> {
    const cases = pathToFileURL(resolve("properties/harness/dev/strength/code-mutation/cases.ts"))
    this.#suite = await import(cases.href) as Suite
    this.#cases = this.#suite.casesOf(this.#mutatedFiles)
  }

  async dryRun(options: DryRunOptions): Promise<DryRunResult> {
    delete context.activeMutant
    const tests = this.#cases.map((one) => {
      context.currentTestId = one.name
      return this.#test(one, Infinity).result
    })
    delete context.currentTestId
    const coverage = context.mutantCoverage
    if (options.coverageAnalysis === "off" || coverage === undefined) return { status: DryRunStatus.Complete, tests }
    // Stryker gives a mutant the tests that cover it, in whichever process.
    const perTest = boundedHits(coverage.perTest, (name) => this.#lines.get(name)!, inputsPerMutant_max)
    return { status: DryRunStatus.Complete, tests, mutantCoverage: { ...coverage, perTest } }
  }

  async mutantRun(options: MutantRunOptions): Promise<MutantRunResult> {
    // The last run killed this mutant, and the tally ignores this result.
    if (done.has(options.activeMutant.id)) return { status: MutantRunStatus.Survived, nrOfTests: 0 }
    const cases = this.#cases.filter(({ name }) => options.testFilter?.includes(name) ?? true)
    // Runs each case once without a mutant, to count its events.
    delete context.activeMutant
    for (const one of cases) if (!this.#lines.has(one.name)) this.#test(one, Infinity)
    context.activeMutant = options.activeMutant.id
    context.hitCount = 0
    context.hitLimit = options.hitLimit ?? Infinity
    const tests: Array<TestResult> = []
    for (const one of cases.toSorted((a, b) => this.#worth(b) - this.#worth(a))) {
      const { result, ranAway } = this.#test(one, Math.max(leastLines, runaway * this.#lines.get(one.name)!))
      tests.push(result)
      const endless = determineHitLimitReached(context.hitCount, context.hitLimit)
      if (endless !== undefined) return toMutantRunResult(endless)
      if (ranAway) return { status: MutantRunStatus.Timeout, reason: `${one.name} records events without end` }
      if (result.status !== TestStatus.Failed) continue
      this.#kills.set(one.name, (this.#kills.get(one.name) ?? 0) + 1)
      if (!options.disableBail) break
    }
    return toMutantRunResult({ status: DryRunStatus.Complete, tests }, options.disableBail)
  }

  /** The cheapest cases run first, and a case moves up with each mutant that it kills. */
  #worth({ name }: Case): number {
    return ((this.#kills.get(name) ?? 0) + 1) / this.#lines.get(name)!
  }

  #test(one: Case, mostLines: number): { readonly result: TestResult; readonly ranAway: boolean } {
    const { name } = one
    const began = performance.now()
    const { broke, lines, ranAway } = this.#suite!.judged(one, mostLines)
    const timeSpentMs = performance.now() - began
    if (mostLines === Infinity) this.#lines.set(name, lines)
    const test = { id: name, name, timeSpentMs }
    return { ranAway, result: broke === undefined ? { ...test, status: TestStatus.Success }
      : { ...test, status: TestStatus.Failed, failureMessage: broke } }
  }
}

export const strykerPlugins = [declareClassPlugin(PluginKind.TestRunner, "cluster", ClusterRunner)]
