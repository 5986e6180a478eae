/**
 * The whole job of `plimsoll check`:
 *
 *   generate  Sources draw clusters, workloads and faults with fast-check: search/sources.ts, generate.ts.
 *   run       The loop, search/loop.ts, gives each input to a worker. The cluster's Effect program, impl/cluster.ts,
 *             plays it there in simulated time: search/play.ts, run.ts.
 *   check     The statecharts of model/ and the properties receive each event of the run: checks/.
 *   shrink    An input that violates one is reduced, and saved as a trace, a scenario and a script: counterexample.ts.
 *   report    The findings and the evidence for the other claims decide the verdict: report/.
 */
import type { Counterexample } from "#harness/counterexample/finding.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import type { WorkersContext } from "#harness/options/lost-workers.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { withWorkers } from "#harness/processes/task-workers.ts"
import type { Report } from "#harness/report/report.ts"
import type { Options } from "#harness/run.ts"
import { runInputOf } from "#harness/saved/stored.ts"
import { endsSearch, identityOf, type Plan, timeLeft_ms } from "#harness/search/plan.ts"
import { Player } from "#harness/search/play.ts"
import { CampaignProgress } from "#harness/search/progress.ts"
import { campaignReport, checksFor, type ReportOptions } from "#harness/search/report.ts"
import { type Campaign, Results } from "#harness/search/results.ts"
import { Session } from "#harness/search/session.ts"
import { playCampaign, searchSelected } from "#harness/search/sources.ts"
import { nameOf } from "#harness/search/tally.ts"
import { checksOf } from "#harness/search/worker.ts"

export interface CheckOptions extends ReportOptions {
  /** Inputs to run instead of generated ones, such as a recorded workload. */
  readonly inputs?: Iterable<RunInput> | undefined
  /** The work of shrinking, as the time that it usually takes. It is shared by all failures. */
  readonly shrinkSeconds: number
  /** The checks for rerunning a failure; default: the selected properties and charts. */
  readonly rerun?: Options
}

/** Generates, runs and checks. A single job runs in this process, and several in child processes. */
const playRuns = async (plan: Plan, options: CheckOptions, context: WorkersContext): Promise<Campaign> => {
  const { choice = {}, inputs } = options
  const { jobs } = plan
  const { onWorkerLost: onLost, signal } = context
  const progress = new CampaignProgress(plan, context)
  const checks = checksOf(plan, choice)
  const destination = plan.resultsDirectory === undefined ? undefined : context
  const results = new Results(identityOf(plan, checks.checks, inputs !== undefined), destination)
  const playHere = new Player({ ...checks, onProgress: progress.show }).play
  await withWorkers({ name: "campaign", setup: plan, jobs, onLost, playHere }, async (play) => {
    const limits = { jobs, signal, limit_ms: timeLeft_ms(plan, context), endsAt: endsSearch(plan) }
    const session = new Session({ ...limits, play, playHere, results, onRun: progress.onRun })
    await searchSelected(plan, checks.sought, session, context)
    await playCampaign(plan, checks, session, inputs)
  })
  return results.end(signal.aborted)
}

/** Shrinks one failure of each violated property. Each gets an equal share of the work. */
const shrinkFailures = async (
  campaign: Campaign,
  options: CheckOptions,
  context: ModeContext
): Promise<ReadonlyArray<Counterexample>> => {
  const { failures } = campaign.summary
  if (failures.length === 0) return []
  // The shrinkers take a moment to load, and most checks need none.
  const { counterexampleOf } = await import("#harness/counterexample.ts")
  // Reruns must not count as coverage, so they get checks of their own.
  const checks = options.rerun ?? checksFor(campaign, options.choice).options
  const share_ms = (options.shrinkSeconds * 1000) / failures.length
  const counterexamples: Array<Counterexample> = []
  for (const failed of failures) {
    const input = runInputOf(failed.input ?? null, `the result of ${nameOf(failed)}`)
    counterexamples.push(await counterexampleOf({ ...failed, input }, campaign, checks, share_ms, context))
  }
  return counterexamples
}

/** `merge` begins here, with the results of several machines. Throws BadInput. */
export const shrinkAndReport = async (
  campaign: Campaign,
  options: CheckOptions,
  context: ModeContext
): Promise<Report> => campaignReport(campaign, await shrinkFailures(campaign, options, context), options, context)

export const check = async (plan: Plan, options: CheckOptions, context: WorkersContext): Promise<Report> =>
  shrinkAndReport(await playRuns(plan, options, context), options, context)
