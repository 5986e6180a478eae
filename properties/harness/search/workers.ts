/** Runs the workers of a campaign as child processes. Each takes every n-th run and writes its own results file. */
import { Effect } from "effect"
import type { Topic } from "#harness/search/campaign/run-sources.ts"
import type { SearchPlan } from "#harness/search/guided/plan.ts"
import type { ChoiceFlags } from "#harness/options/user-properties.ts"
import { exitOrStop } from "#harness/processes/child.ts"
import { pool } from "#harness/processes/pool.ts"
import { stopSignal } from "#harness/processes/signals.ts"
import { listenToParent, sendToParent, type WorkerProcess, workerProcess } from "#harness/processes/worker.ts"

export interface Worker {
  readonly first: number
  readonly every: number
  /** The number of shards of the campaign. Each machine divides its shard among its workers. */
  readonly shards: number
}

/** What all workers of a campaign have in common. */
export interface Plan {
  readonly seed: number
  readonly runs: number | undefined
  readonly minutes: number | undefined
  /** When `minutes` began, in milliseconds since 1970, so that the start of a worker counts too. */
  readonly began_ms?: number
  readonly examples: boolean
  /** The directory of --corpus, and the generation that this campaign adds to it. */
  readonly corpus?: { readonly directory: string; readonly generation: number }
  readonly about: Topic | undefined
  readonly bug: string | undefined
  /** The release in --kubernetes. */
  readonly kubernetes?: string | undefined
  readonly selfCheck: boolean
  readonly failFast?: boolean
  readonly out: string
  /** Absent if all built-in properties are checked, and no others. */
  readonly selected?: ChoiceFlags
  /** Present if the campaign begins with a search for counterexamples to the selected properties. */
  readonly search?: SearchPlan | undefined
}

/** A worker's message to its parent. */
export type Report =
  | { readonly type: "progress"; readonly virtual_ms: number }
  /** A line of its results that the worker could not write. */
  | { readonly type: "unwritten"; readonly line: string; readonly problem: string }
  /** `thrown` says which property has thrown which exception. */
  | { readonly type: "finished"; readonly run: number; readonly name: string; readonly violated: string | undefined
    readonly thrown?: string | undefined }

export interface Controls {
  readonly signal: AbortSignal
  /** The index of the last generated run that is still wanted; -1 if no run is. */
  readonly lastRun: () => number
  readonly report: (report: Report) => void
  /** The ids of the properties that other workers have found violated. */
  readonly violated?: ReadonlySet<string>
}

/** A worker that has not reacted to a stop by then is killed. A busy machine can delay the reaction by seconds. */
const stop_max_ms = 5_000

/** Resolves to the number of workers that ended with an error. Aborting the signal stops all of them. */
export const runWorkers = async (
  plan: Plan, workers: ReadonlyArray<Worker>,
  { lastRun, signal }: Omit<Controls, "report">, onReport: (report: Report, worker: Worker) => void
): Promise<number> => {
  const children: Array<WorkerProcess> = []
  const runWorker = Effect.fnUntraced(function* (worker: Worker) {
    const onMessage = (report: Report): void => {
      const before = lastRun()
      onReport(report, worker)
      if (lastRun() < before) for (const other of children) other.send(lastRun())
      const violated = report.type === "finished" ? report.violated : undefined
      if (violated !== undefined && plan.search !== undefined) for (const other of children) other.send(violated)
    }
    const child = yield* workerProcess({ args: ["check", "--worker", JSON.stringify({ plan, worker })], onMessage })
    children.push(child)
    return yield* exitOrStop({ exited: child.ended, signal: child.signal }, signal, stop_max_ms)
  }, Effect.scoped)
  const statuses = await Effect.runPromise(pool(workers.length, workers.map((worker) => runWorker(worker))))
  // A worker that a signal killed has no code. Its results file lacks the end, which the verdict reports.
  return statuses.filter(({ code }) => code !== null && code !== 0).length
}

/** The worker's side of `runWorkers`. The worker also stops when its parent is gone. */
export const asWorker = (run: (controls: Controls) => Promise<void>): Promise<void> =>
  Effect.gen(function* () {
    let lastRun = Infinity
    const violated = new Set<string>()
    const parentIsGone = yield* listenToParent((message: number | string) => {
      if (typeof message === "number") lastRun = message
      else violated.add(message)
    })
    const signal = AbortSignal.any([yield* stopSignal, parentIsGone])
    yield* Effect.promise(() => run({ signal, lastRun: () => lastRun, report: sendToParent, violated }))
  }).pipe(Effect.scoped, Effect.runPromise)
