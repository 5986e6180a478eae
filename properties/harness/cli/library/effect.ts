/** The entry point of `import … from "plimsoll/effect"`. docs/effect.md describes it. */
import { Context, Duration, Effect, Exit, Layer, Option, type Scope, Semaphore, Stream } from "effect"
import type { Line } from "#model/events.ts"
import type { Fault } from "#model/events/faults.ts"
import { type LayerOptions, type Manifests, openSession } from "#properties/harness/cli/library/effect/open.ts"
import {
  type ClusterError,
  type Perform,
  type Requests,
  requestsOf
} from "#properties/harness/cli/library/effect/requests.ts"
import { plainData, type ScenarioResult } from "#properties/harness/cli/library/scenario-test.ts"
import { BadInput } from "#properties/harness/engine/files/bad-input.ts"
import type { Topology } from "#properties/harness/engine/generators/run-input.ts"
import type { Sliced } from "#properties/harness/engine/processes/slices.ts"
import { Inconclusive, Violated } from "#properties/harness/cli/library/verdict-errors.ts"
import type { Body, ScenarioObject, StepName } from "#properties/harness/manifests/scenario/schema.ts"
import { writtenStep } from "#properties/harness/manifests/scenario/write.ts"

export {
  AlreadyExists,
  type ApiError,
  Conflict,
  Expired,
  Invalid,
  NotFound,
  OutcomeUnknown,
  Refused,
  TooManyRequests,
  Unreachable
} from "#impl/client/errors.ts"
export { BadInput, Inconclusive, Violated }
export type { ClusterError, LayerOptions, Line }

type ScenarioStep = NonNullable<ScenarioObject["steps"]>[number]
/** A step as a scenario has it. */
export type Step =
  | Exclude<ScenarioStep, StepName | { readonly steer: unknown } | { readonly apply: unknown }>
  | "apply"
  | "heal"
  | "loseControlPlane"
  | "loseRegistry"
  | "restartAll"
  | "settle"
  | "upgrade"
  | { readonly apply: Manifests | (Omit<Body<"apply">, "manifests"> & { readonly manifests?: Manifests }) }

export interface ClusterService extends Requests {
  /** Performs a step of a scenario. */
  readonly step: (step: Step) => Effect.Effect<void, ClusterError>
  /** Begins a value of the arbitrary `fault()` now. */
  readonly inject: (fault: Fault) => Effect.Effect<void, ClusterError>
  /** Lets simulated time pass: "1m30s" as in a scenario, or a duration of Effect. */
  readonly advance: (by: Duration.Input | (string & {})) => Effect.Effect<void, ClusterError>
  /** Waits until the application has recovered on the nodes that are up, or until the deadline. */
  readonly settle: Effect.Effect<void, ClusterError>
  /** Ends every fault, and checks that the application recovers. The end of the scope does this too. */
  readonly finish: Effect.Effect<ScenarioResult, ClusterError>
  /** The events from the start of the run. The stream ends with the latest one, and lets no time pass. */
  readonly events: Stream.Stream<Line>
  /** The simulated time since the start of the run. */
  readonly now_ms: Effect.Effect<number>
  readonly topology: Topology
}

/** Counted and not timed, so that the order of the caller's fibers does not depend on the machine. */
const slicesPerYield = 50 // ASSUMED: some tens of milliseconds.

const isExpected = (error: unknown): error is ClusterError =>
  error instanceof Violated || error instanceof Inconclusive || error instanceof BadInput

const failure = (error: unknown): Effect.Effect<never, ClusterError> =>
  isExpected(error) ? Effect.fail(error) : Effect.die(error)

/** Runs the work with pauses, in which the fiber can be interrupted. */
const runSliced = <A>(work: Sliced<A>): Effect.Effect<A, ClusterError> =>
  Effect.suspend(() => {
    try {
      for (let count = 0; count < slicesPerYield; count++) {
        const slice = work.next()
        if (slice.done === true) return Effect.succeed(slice.value)
      }
      return Effect.andThen(Effect.yieldNow, runSliced(work))
    } catch (error) {
      return failure(error)
    }
  })

const durationText = (by: unknown): unknown =>
  Option.match(Duration.fromInput(by as Duration.Input), {
    onNone: () => by,
    onSome: (duration) => `${Math.round(Duration.toMillis(duration))}ms`
  })

const make = Effect.fnUntraced(function* (
  options: LayerOptions
): Effect.fn.Return<ClusterService, ClusterError, Scope.Scope> {
  const session = yield* Effect.catch(
    Effect.tryPromise({ try: () => openSession(options), catch: (error) => error }),
    failure
  )
  yield* runSliced(session.untilPaused())
  const turns = Semaphore.makeUnsafe(1)
  const inTurn = <A>(work: () => Sliced<A>): Effect.Effect<A, ClusterError> =>
    Semaphore.withPermit(
      turns,
      Effect.suspend(() => runSliced(work()))
    )
  const perform: Perform = (add, read) =>
    inTurn(function* () {
      // The step of an interrupted call may still be in progress.
      yield* session.untilPaused()
      add(session)
      yield* session.untilPaused()
      return read(session)
    })
  const performWritten = (written: () => unknown): Effect.Effect<void, ClusterError> =>
    perform(
      () => session.addWritten(plainData(written())),
      () => {}
    )
  const finish = inTurn(() => session.finish())
  yield* Effect.addFinalizer((exit) => {
    // One of the calls has already returned the verdict.
    if (session.ending !== undefined) return Effect.void
    // A finalizer has no error channel.
    if (Exit.isSuccess(exit)) return Effect.orDie(finish)
    // Only the trace of a complete run replays.
    return options.trace === undefined ? Effect.void : Effect.ignore(finish)
  })
  return {
    ...requestsOf(perform),
    step: (step) => performWritten(() => step),
    inject: (fault) => performWritten(() => writtenStep({ type: "inject", fault: Object(fault) }, session.scope)),
    advance: (by) => performWritten(() => ({ advance: durationText(by) })),
    settle: performWritten(() => "settle"),
    finish,
    events: Stream.suspend(() => Stream.fromIteratorSucceed(session.lines.values())),
    now_ms: Effect.sync(() => session.now_ms),
    topology: session.topology
  }
})

/** A simulated cluster in this process, on virtual time. */
export class Cluster extends Context.Service<Cluster, ClusterService>()("plimsoll/Cluster") {
  /** Starts a cluster, deploys the manifests, and waits until the application has settled. */
  static layer(options: LayerOptions = {}): Layer.Layer<Cluster, ClusterError> {
    return Layer.effect(Cluster, make(options))
  }
}
