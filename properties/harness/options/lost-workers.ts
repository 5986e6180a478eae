/** Lets a mode report what it has if a signal ends one of its workers, as the kernel's OOM killer may. */
import type { ModeContext } from "#harness/options/mode.ts"
import type { Report } from "#harness/report/report.ts"

export interface WorkersContext extends ModeContext {
  /** Aborts `signal`, and makes the verdict inconclusive unless a violation was found. */
  readonly onWorkerLost: (reason: string) => void
}

export const survivingWorkers = async (
  context: ModeContext,
  check: (context: WorkersContext) => Promise<Report>
): Promise<Report> => {
  const lost = new AbortController()
  let signal: AbortSignal | undefined
  // A copy of the context would read `signal` before the mode has read its input.
  const report = await check(
    Object.create(context, {
      signal: { get: () => (signal ??= AbortSignal.any([context.signal, lost.signal])) },
      onWorkerLost: { value: (reason: string) => lost.abort(reason) }
    }) as WorkersContext
  )
  // Ctrl-C also ends a worker that is still starting.
  if (!lost.signal.aborted || context.signal.aborted) return report
  return { ...report, undecided: [String(lost.signal.reason), ...report.undecided] }
}
