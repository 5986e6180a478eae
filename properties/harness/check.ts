/**
 * The whole job of `plimsoll check`:
 *
 *   generate  Sources draw clusters, workloads and faults with fast-check: generate.ts, search/.
 *   run       The cluster's Effect program, impl/cluster.ts, plays each input in simulated time: run.ts.
 *   check     The statecharts of model/ and the properties receive each event of the run: checks/.
 *   shrink    An input that violates one is reduced, and saved as a trace: counterexample.ts.
 *   report    The findings and the evidence for the other claims decide the verdict: report/.
 */
import { setImmediate } from "node:timers/promises"
import type { Counterexample } from "#harness/counterexample/finding.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import type { Report } from "#harness/report/report.ts"
import { type Options, Run } from "#harness/run.ts"
import { runInputOf } from "#harness/saved/stored.ts"
import { campaignReport, checksFor, type ReportOptions } from "#harness/search/report.ts"
import type { Campaign } from "#harness/search/results.ts"
import { shareWork } from "#harness/search/share-work.ts"
import { nameOf } from "#harness/search/tally.ts"
import type { Source } from "#harness/search/trial.ts"
import { type Given, trialsOf } from "#harness/search/worker.ts"
import { asWorker, type Plan, type Worker } from "#harness/search/workers.ts"

const yieldEvery_ms = 50 // ASSUMED: the longest time that Ctrl-C waits for the event loop.

/** The loop: runs and checks each trial that the source generates. */
export const playAll = async <Result>(source: Source<Result>): Promise<Result> => {
  let yielded_ms = performance.now()
  let next = await source.next()
  while (next.done !== true) {
    const { input, isAtLimit, isWanted, options } = next.value
    using run = new Run(input, options)
    // A step advances the cluster, and passes its events to the checks. The first violation ends the run.
    while (isAtLimit?.() !== true && run.step()) {
      if (performance.now() - yielded_ms < yieldEvery_ms) continue
      await setImmediate()
      yielded_ms = performance.now()
      if (!isWanted(run)) break
    }
    next = await source.next(run)
  }
  return next.value
}

export interface CheckOptions extends ReportOptions {
  /** The time limit for shrinking, shared by all failures. */
  readonly shrinkSeconds: number
  /** The checks for rerunning a failure; default: the selected properties and charts. */
  readonly rerun?: Options
}

/** Shrinks one failure of each violated property. Each gets an equal share of what is left of the time. */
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
  const end_ms = performance.now() + options.shrinkSeconds * 1000
  const counterexamples: Array<Counterexample> = []
  for (const [index, failed] of failures.entries()) {
    const share_ms = Math.max(0, end_ms - performance.now()) / (failures.length - index)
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

/** A single worker runs in this process. Several are child processes, each of which begins in `actAsWorker`. */
export const check = async (
  plan: Plan,
  workers: ReadonlyArray<Worker>,
  options: CheckOptions & Pick<Given, "inputs">,
  context: ModeContext
): Promise<Report> => {
  const campaign = await shareWork(plan, workers, context.signal, (worker, controls) =>
    playAll(trialsOf(plan, worker, controls, options))
  )
  return shrinkAndReport(campaign, options, context)
}

/** `task` is the value of --worker. */
export const actAsWorker = (task: string): Promise<void> => {
  const { plan, worker } = JSON.parse(task) as { readonly plan: Plan; readonly worker: Worker }
  return asWorker((controls) => playAll(trialsOf(plan, worker, controls)))
}
