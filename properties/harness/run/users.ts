/**
 * Users: processes outside the cluster that perform operations through the API, as kubectl does.
 *
 * A user reads before it writes where kubectl does, and retries a conflict a few times. Otherwise it accepts an error,
 * or a lost response that leaves the outcome unknown. Operations run concurrently. Their kinds are in
 * generators/operations/.
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import { reasonOf } from "#impl/client/errors.ts"
import { type Network, Process } from "#impl/ports.ts"
import type { Operation } from "#model/events/operations.ts"
import type { Shell } from "#harness/generate/operations/shell.ts"
import { perform } from "#harness/generate/operations/table.ts"
import type { Journal } from "#impl/journal.ts"

type Needs = Client | Journal | Network | Shell

/** An operation belongs to the user whose number is its id modulo this. */
export const userCount = 3

/** Receives what users do. The harness records it as events of the actor "world". */
export interface Report {
  readonly invoked: (operation: Operation) => void
  /** outcome: "ok", the Status reason, "unreachable", or "unknown". */
  readonly completed: (operation: Operation, outcome: string) => void
  /** Called when the user has started. `begin` starts an operation whose event trigger fired. */
  readonly ready: (begin: (operation: Operation) => void) => void
}

const outcomeOf = (operation: Operation): Effect.Effect<string, never, Needs> =>
  Effect.map(Effect.result(perform(operation)), (result) => result._tag === "Success" ? "ok" : reasonOf(result.failure))

/** How long a persistent user waits before it tries again. */
const retry_ms = 5_000 // ASSUMED
/** Transient outcomes: the server was unreachable or failing, or its response was lost. */
export const transient: ReadonlySet<string> = new Set(["unreachable", "unknown", "InternalError",
  "ServiceUnavailable", "Timeout", "TooManyRequests"])

/**
 * Retries until the outcome is final, because the pods of a production workload did exist. AlreadyExists on a retry
 * means that an earlier attempt succeeded.
 */
const persistently = (operation: Operation): Effect.Effect<string, never, Needs> => Effect.gen(function*() {
  for (let isFirst = true; ; isFirst = false) {
    const outcome = yield* outcomeOf(operation)
    if (!isFirst && outcome === "AlreadyExists") return "ok"
    if (!transient.has(outcome)) return outcome
    yield* Effect.sleep(retry_ms)
  }
})

/** A user's process. It starts each operation at its time, without waiting for earlier ones. */
export const user = (
  operations: ReadonlyArray<Operation>, report: Report, isPersistent: boolean
): Effect.Effect<never, never, Needs | Process> => Effect.gen(function*() {
  const process = yield* Process
  const context = yield* Effect.context<Needs>()
  const begin = (operation: Operation) => {
    report.invoked(operation)
    process.fork(Effect.provideContext(
      Effect.map(isPersistent ? persistently(operation) : outcomeOf(operation),
        (outcome) => report.completed(operation, outcome)), context))
  }
  report.ready(begin)
  // Only one timer is armed at a time, because ten thousand timers in the heap would slow the whole run down.
  let next = 0
  const arm = () => {
    const operation = operations[next++]
    if (operation === undefined) return
    process.after(Math.max(0, operation.at_ms - process.monotonic_ms()), () => {
      begin(operation)
      arm()
    })
  }
  arm()
  return yield* Effect.never
})
