/**
 * Stryker's test runner. A test is one run of the cluster, and the runs are those of `npm run measure -- strength`.
 *
 * Everything runs in one warm process, which keeps the healthy runs. Stryker loads this file from the project, but the
 * code under test is the instrumented copy in the working directory, hence the dynamic imports.
 */
import { resolve } from "node:path"
import { pathToFileURL } from "node:url"
import { declareClassPlugin, PluginKind } from "@stryker-mutator/api/plugin"
import {
  type DryRunResult,
  DryRunStatus,
  type MutantRunOptions,
  type MutantRunResult,
  MutantRunStatus,
  type TestRunner,
  TestStatus
} from "@stryker-mutator/api/test-runner"
import type * as Campaign from "#harness/dev/strength/campaign/healthy-campaign.ts"
import type * as Runs from "#harness/dev/strength/code-mutation/runs.ts"
import { type Hits, switches, takeHits } from "#harness/dev/strength/code-mutation/switches.ts"
import { stopwatch } from "#harness/dev/strength/stopwatch.ts"

const minutes = Number(process.env["PLIMSOLL_MUTATION_MINUTES"] ?? 1)
if (!(minutes > 0)) throw new Error("PLIMSOLL_MUTATION_MINUTES must be a positive number")
/** The CPU time for the repetitions with one mutant. */
const limit_s = 60

const load = <Module>(file: string): Promise<Module> =>
  import(pathToFileURL(resolve("properties/harness/dev/strength", file)).href)
const loadRuns = (): Promise<typeof Runs> => load("code-mutation/runs.ts")

interface Reaching {
  readonly run: Campaign.HealthyRun
  readonly hits: Hits
}

/**
 * A minute is too short for a mutant that most runs reach. Only a few of them may kill it, and those tend to take a
 * rare branch nearby. For example, every run reaches `change === "deleted"`, but few reach the branch for a deletion.
 * So the runs that reach rarely reached mutants come first.
 */
const rarestFirst = (reaching: ReadonlyArray<Reaching>): ReadonlyArray<Reaching> => {
  const runsById = Map.groupBy(
    reaching.flatMap(({ hits }) => Object.keys(hits)),
    (id) => id
  )
  const fewestRunsOf = ({ hits }: Reaching): number =>
    Math.min(...Object.keys(hits).map((id) => runsById.get(id)!.length))
  return reaching.toSorted((a, b) => fewestRunsOf(a) - fewestRunsOf(b))
}

/** The runs that hold without a mutant, and reach one. */
const playHealthy = async (): Promise<ReadonlyArray<Reaching>> => {
  const { playCampaign } = await load<typeof Campaign>("campaign/healthy-campaign.ts")
  const { playSuites } = await loadRuns()
  const reaching: Array<Reaching> = []
  const examine = (run: Campaign.HealthyRun): void => {
    const hits = takeHits()
    if (run.violated === undefined && Object.keys(hits).length > 0) reaching.push({ run, hits })
  }
  takeHits()
  const plan = { seed: 1, length_s: 60 * minutes }
  await playCampaign(plan, [{ observer: {}, examine }])
  playSuites({ observer: {}, examine })
  return rarestFirst(reaching)
}

class ClusterRunner implements TestRunner {
  #healthy: Promise<ReadonlyArray<Reaching>> | undefined

  /** No reload is really needed, because static mutants are not run. */
  capabilities(): { readonly reloadEnvironment: boolean } {
    return { reloadEnvironment: true }
  }

  /** Stryker sees one test, because the runner chooses the runs for each mutant itself. */
  async dryRun(): Promise<DryRunResult> {
    const healthy = await (this.#healthy ??= playHealthy())
    const name = "the campaign and the suites"
    const perTest = { [name]: Object.assign({}, ...healthy.map(({ hits }) => hits)) as Hits }
    return {
      status: DryRunStatus.Complete,
      tests: [{ id: name, name, status: TestStatus.Success, timeSpentMs: 1_000 * limit_s }],
      mutantCoverage: { static: switches.mutantCoverage?.static ?? {}, perTest }
    }
  }

  async mutantRun({ activeMutant: { id }, testFilter = [] }: MutantRunOptions): Promise<MutantRunResult> {
    const { lastingHitsOf, repeatWith } = await loadRuns()
    const healthy = await (this.#healthy ??= playHealthy())
    const seconds = stopwatch()
    let nrOfTests = 0
    for (const { hits, run } of healthy) {
      if (!(id in hits) || seconds() >= limit_s) continue
      if (nrOfTests === 0 && !(id in lastingHitsOf(run))) continue
      nrOfTests++
      const violated = repeatWith([id], run, hits)
      if (violated === undefined) continue
      return {
        status: MutantRunStatus.Killed,
        killedBy: testFilter,
        failureMessage: `${run.name}: ${violated}`,
        nrOfTests
      }
    }
    return { status: MutantRunStatus.Survived, nrOfTests }
  }
}

export const strykerPlugins = [declareClassPlugin(PluginKind.TestRunner, "cluster", ClusterRunner)]
