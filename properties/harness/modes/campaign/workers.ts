/** Runs the workers of a campaign as child processes. Each takes every n-th run and writes its own results file. */
import { spawn } from "node:child_process"
import type { FocusArea } from "#properties/harness/generators/focus-area-names.ts"
import type { ChoiceFlags } from "#properties/harness/modes/user-properties.ts"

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
  readonly examples: boolean
  /** The directory of --corpus, and the generation that this campaign adds to it. */
  readonly corpus?: { readonly directory: string; readonly generation: number }
  readonly about: FocusArea | undefined
  readonly bug: string | undefined
  readonly selfCheck: boolean
  readonly failFast?: boolean
  readonly out: string
  /** Absent if all built-in properties are checked, and no others. */
  readonly selected?: ChoiceFlags
}

/** A worker's message to its parent. */
export type Report =
  | { readonly type: "progress"; readonly virtual_ms: number }
  | { readonly type: "finished"; readonly run: number; readonly name: string; readonly violated: string | undefined }

export interface Controls {
  readonly signal: AbortSignal
  /** The index of the last generated run that is still wanted; -1 if no run is. */
  readonly lastRun: () => number
  readonly report: (report: Report) => void
}

/** A run allocates many short-lived objects; a larger young generation collects them less often. */
export const v8Flags = ["--max-semi-space-size=64"]

/** Resolves to the number of workers that ended with an error. Aborting the signal stops all of them. */
export const runWorkers = async (
  plan: Plan, workers: ReadonlyArray<Worker>,
  { lastRun, signal }: Omit<Controls, "report">, onReport: (report: Report, worker: Worker) => void
): Promise<number> => {
  const children = workers.map((worker) => spawn(process.execPath,
    [...v8Flags, ...process.execArgv, process.argv[1]!, "check", "--worker", JSON.stringify({ plan, worker })],
    { stdio: ["ignore", "inherit", "inherit", "ipc"] }
  ).on("message", (report: Report) => {
    const before = lastRun()
    onReport(report, worker)
    // The callback drops the error of a send to a worker that has just ended.
    if (lastRun() < before) for (const child of children) child.send(lastRun(), () => {})
  }))
  signal.addEventListener("abort", () => children.forEach((child) => child.kill("SIGINT")))
  const codes = await Promise.all(children.map((child) => new Promise<number>((resolve, reject) => {
    child.on("error", reject)
    // A worker that a signal killed has no code. Its results file lacks the end, which the verdict reports.
    child.on("close", (code) => resolve(code ?? 0))
  })))
  return codes.filter((code) => code !== 0).length
}

/** The worker's side of `runWorkers`. The worker also stops when its parent is gone, however the parent ended. */
export const asWorker = async (
  stop: AbortController, run: (controls: Controls) => Promise<void>
): Promise<void> => {
  let lastRun = Infinity
  const onDisconnect = (): void => stop.abort()
  if (process.send !== undefined && !process.connected) stop.abort()
  process.on("disconnect", onDisconnect).on("message", (index: number) => lastRun = index)
  try {
    await run({ signal: stop.signal, lastRun: () => lastRun, report: (report) => process.send?.(report, () => {}) })
  } finally {
    process.off("disconnect", onDisconnect)
    if (process.connected) process.disconnect?.()
  }
}
