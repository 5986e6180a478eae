/** Starts the workers of a campaign, shows their progress, and collects their results. */
import { wholeCorpus } from "#harness/generate/corpus.ts"
import { probeDirectory } from "#harness/report/outcome.ts"
import { warn } from "#harness/report/output-directory.ts"
import { plannedRuns } from "#harness/search/campaign.ts"
import { CampaignProgress } from "#harness/search/progress.ts"
import { type Campaign, clear, readShares } from "#harness/search/results.ts"
import {
  type Controls,
  type Plan,
  type Report as WorkerMessage,
  runWorkers,
  type Worker
} from "#harness/search/workers.ts"

/** Undefined if only time limits the campaign, or if a search may end early. */
const totalRuns = ({ corpus, examples, runs, search }: Plan, workers: ReadonlyArray<Worker>): number | undefined => {
  if (runs === undefined || search !== undefined) return undefined
  const entries = examples ? wholeCorpus(runs).length : 0
  return workers.reduce((sum, worker) => sum + plannedRuns(worker, runs, entries, corpus !== undefined), 0)
}

export const shareWork = async (
  plan: Plan,
  workers: ReadonlyArray<Worker>,
  signal: AbortSignal,
  workHere: (worker: Worker, controls: Controls) => Promise<void>
): Promise<Campaign> => {
  probeDirectory(plan.out)
  clear(plan.out, workers)
  const progress = new CampaignProgress(plan, totalRuns(plan, workers))
  const unwritten = new Map<Worker, string>()
  const onMessage = (message: WorkerMessage, worker: Worker): void => {
    if (message.type !== "unwritten") return progress.add(message, worker)
    if (!unwritten.has(worker)) warn(message.problem)
    unwritten.set(worker, (unwritten.get(worker) ?? "") + message.line)
  }
  const controls = { signal, lastRun: () => progress.lastRun }
  let failedWorkers = 0
  if (workers.length > 1) failedWorkers = await runWorkers(plan, workers, controls, onMessage)
  else await workHere(workers[0]!, { ...controls, report: (message) => onMessage(message, workers[0]!) })
  progress.clear()
  return readShares(plan, workers, { failedWorkers, isStopped: signal.aborted, unwritten })
}
