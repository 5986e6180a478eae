/** Turns the signals that ask a command to stop into an AbortSignal, because a stopped command still reports. */
import { Effect, type Scope } from "effect"

export const stopSignals: ReadonlyArray<NodeJS.Signals> = ["SIGINT", "SIGTERM", "SIGHUP"]

/** npm forwards a Ctrl-C that the terminal has already delivered, so one key press can arrive twice. */
const repeat_ms = 1_000

/**
 * Aborts at the first of `stopSignals`, with its name as the reason. A repeat within a second is ignored, and a later
 * one ends the process as usual. Node handles a signal only between tasks, so long work must use slices.ts.
 */
export const stopSignal: Effect.Effect<AbortSignal, never, Scope.Scope> = Effect.gen(function* () {
  const stop = new AbortController()
  const removeHandlers = (): void => {
    for (const name of stopSignals) process.off(name, onSignal)
  }
  const onSignal = (name: NodeJS.Signals): void => {
    if (stop.signal.aborted) return
    setTimeout(removeHandlers, repeat_ms).unref()
    stop.abort(name)
  }
  yield* Effect.addFinalizer(() => (stop.signal.aborted ? Effect.void : Effect.sync(removeHandlers)))
  for (const name of stopSignals) process.on(name, onSignal)
  return stop.signal
})

/** Succeeds when the signal is aborted, or at once if it already is. */
export const whenAborted = (signal: AbortSignal): Effect.Effect<void> =>
  Effect.callback((resume) => {
    const onAbort = (): void => resume(Effect.void)
    if (signal.aborted) return onAbort()
    signal.addEventListener("abort", onAbort, { once: true })
    return Effect.sync(() => signal.removeEventListener("abort", onAbort))
  })

/** Node fires a longer timer at once. */
const timer_max_ms = 2 ** 31 - 1

/** A signal that aborts with `signal`, or after `limit_ms`, which may be Infinity. */
export const withTimeLimit = (signal: AbortSignal, limit_ms: number): AbortSignal => {
  if (limit_ms > timer_max_ms) return signal
  if (limit_ms <= 0) return AbortSignal.abort()
  // AbortSignal.any holds its sources weakly, so an AbortSignal.timeout could be collected before it fires.
  const limit = new AbortController()
  setTimeout(() => limit.abort(), limit_ms).unref()
  return AbortSignal.any([signal, limit.signal])
}
