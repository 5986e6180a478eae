/** The `Cluster` service: its calls, which take turns, and the end of its scope. */
import {
  Cause,
  Clock,
  Context,
  Duration,
  Effect,
  Exit,
  Metric,
  Option,
  Random,
  Scheduler,
  type Scope,
  Semaphore,
  Stream
} from "effect"
import type { Line } from "#model/events.ts"
import type { Fault } from "#model/events/faults.ts"
import { epoch_ms } from "#model/limits.ts"
import { ClusterClock } from "#harness/library/effect/clock.ts"
import { openSession } from "#harness/library/effect/open.ts"
import type { ClusterError, LayerOptions, Manifests, Requests } from "#harness/library/effect/public-types.ts"
import { type Perform, requestsOf } from "#harness/library/effect/requests.ts"
import type { Session } from "#harness/library/effect/session.ts"
import { UnhandledErrors } from "#harness/library/effect/unhandled.ts"
import { plainData, type ScenarioResult } from "#harness/library/scenario-test.ts"
import { Inconclusive, Violated } from "#harness/library/verdict-errors.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import type { Topology } from "#harness/generate/run-input.ts"
import type { Sliced } from "#harness/processes/slices.ts"
import { warn } from "#harness/report/output-directory.ts"
import type { Body, ScenarioObject, StepName } from "#harness/scenario/schema.ts"
import { writtenStep } from "#harness/scenario/write.ts"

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
  /** Performs a step of a scenario, as in `step({ drain: "node-a1" })` or `step("heal")`. `steer` is not available. */
  readonly step: (step: Step) => Effect.Effect<void, ClusterError>
  /** Begins a value of the arbitrary `fault()` now. */
  readonly inject: (fault: Fault) => Effect.Effect<void, ClusterError>
  /** Lets simulated time pass: "1m30s" as in a scenario, or a duration of Effect. */
  readonly advance: (by: Duration.Input | (string & {})) => Effect.Effect<void, ClusterError>
  /** Waits until the application has recovered on the nodes that are up, or until a deadline. It does not fail then. */
  readonly settle: Effect.Effect<void, ClusterError>
  /**
   * Ends every fault, checks that the application recovers, and returns the ids that held in `checked`. The end of the
   * scope does this too.
   */
  readonly finish: Effect.Effect<ScenarioResult, ClusterError>
  /**
   * The events from the start of the run. The stream ends with the latest one and lets no time pass, so it needs no
   * fork. To wait for a state, use the step `wait`.
   */
  readonly events: Stream.Stream<Line>
  /** The simulated time since the start of the run. */
  readonly now_ms: Effect.Effect<number>
  readonly topology: Topology
}

/** Counted and not timed, so that the order of the caller's fibers does not depend on the machine. */
const slicesPerYield = 50 // ASSUMED: some tens of milliseconds.

const isExpected = (error: unknown): error is ClusterError =>
  error instanceof Violated || error instanceof Inconclusive || error instanceof BadInput

const durationText = (by: unknown): unknown =>
  Option.match(Duration.fromInput(by as Duration.Input), {
    onNone: () => by,
    onSome: (duration) => `${Math.round(Duration.toMillis(duration))}ms`
  })

/** Runs the work of the calls, one after the other. */
class Calls {
  clock: ClusterClock<ClusterError> | undefined
  /** The calls that are in progress or wait for their turn. */
  count = 0
  /** True once a call has failed with the error that ended the run. */
  hasDelivered = false
  readonly #session: Session
  readonly #turns = Semaphore.makeUnsafe(1)

  constructor(session: Session) {
    this.#session = session
  }

  inTurn<A>(work: () => Sliced<A>): Effect.Effect<A, ClusterError> {
    // No time passes before the other fibers wait. A timeout, for one, sets its timer after it has begun the call.
    const run = Effect.suspend(() => Effect.andThen(this.clock?.untilIdle ?? Effect.void, () => this.#run(work())))
    const inTurn = Semaphore.withPermit(this.#turns, run)
    return Effect.acquireUseRelease(
      Effect.sync(() => this.count++),
      () => inTurn,
      () => Effect.sync(() => this.count--)
    )
  }

  /** Runs the work with pauses, in which the fiber can be interrupted and the clock wakes other fibers. */
  #run<A>(work: Sliced<A>): Effect.Effect<A, ClusterError> {
    return Effect.suspend(() => {
      try {
        for (let count = 0; count < slicesPerYield; count++) {
          const slice = work.next()
          if (slice.done === true) return Effect.succeed(slice.value)
          if (this.clock?.hasDueTimer === true) return Effect.andThen(this.clock.untilIdle, this.#run(work))
        }
        return Effect.andThen(Effect.yieldNow, this.#run(work))
      } catch (error) {
        this.hasDelivered ||= error === this.#session.error
        return isExpected(error) ? Effect.fail(error) : Effect.die(error)
      }
    })
  }
}

const clockOf = (session: Session, calls: Calls): ClusterClock<ClusterError> =>
  new ClusterClock({
    epoch_ms: session.topology.epoch_ms ?? epoch_ms,
    now_ms: () => session.now_ms,
    isBusy: () => calls.count > 0,
    advance: (by_ms) => calls.inTurn(() => session.passTime(by_ms))
  })

/** Fails the scope for an error that the program has not handled, and keeps the trace of a program that has failed. */
const onClose = (
  exit: Exit.Exit<unknown, unknown>,
  {
    calls,
    session,
    unhandled
  }: { readonly calls: Calls; readonly session: Session; readonly unhandled: UnhandledErrors }
): Effect.Effect<void> => {
  const finish = calls.inTurn(() => session.finish())
  // A finalizer has no error channel.
  if (Exit.isSuccess(exit))
    return calls.hasDelivered && !unhandled.hasOne ? Effect.void : Effect.asVoid(Effect.orDie(finish))
  if (Cause.hasInterruptsOnly(exit.cause) && !session.keepsTrace) return Effect.void
  const announce = Effect.sync(() => {
    const isOfCluster = Cause.squash(exit.cause) === session.error
    const trace = isOfCluster ? undefined : session.traceOfFailure()
    if (trace !== undefined) warn(`the test has failed; for its run, see npx plimsoll show ${trace}`)
  })
  // Only the trace of a complete run replays.
  return Effect.andThen(Effect.ignore(finish), announce)
}

export interface Started {
  readonly cluster: ClusterService
  /** What the fibers of the program need beside the cluster. */
  readonly context: Context.Context<never>
}

export const start = Effect.fnUntraced(function* (
  options: LayerOptions,
  hasClock: boolean
): Effect.fn.Return<Started, ClusterError, Scope.Scope> {
  const session = yield* Effect.catch(
    Effect.tryPromise({ try: () => openSession(options), catch: (error) => error }),
    (error) => (isExpected(error) ? Effect.fail(error) : Effect.die(error))
  )
  const calls = new Calls(session)
  yield* calls.inTurn(() => session.untilPaused())
  const unhandled = new UnhandledErrors(() => session.error, yield* Metric.FiberRuntimeMetrics)
  yield* Effect.addFinalizer((exit) => onClose(exit, { calls, session, unhandled }))
  const perform: Perform = (add, read) =>
    calls.inTurn(function* () {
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
  const cluster: ClusterService = {
    ...requestsOf(perform),
    step: (step) => performWritten(() => step),
    inject: (fault) => performWritten(() => writtenStep({ type: "inject", fault: Object(fault) }, session.scope)),
    advance: (by) => performWritten(() => ({ advance: durationText(by) })),
    settle: performWritten(() => "settle"),
    finish: calls.inTurn(() => session.finish()),
    events: Stream.suspend(() => Stream.fromIteratorSucceed(session.lines.values())),
    now_ms: Effect.sync(() => session.now_ms),
    topology: session.topology
  }
  const context = Context.make(Metric.FiberRuntimeMetrics, unhandled)
  if (!hasClock) return { cluster, context }

  const clock = clockOf(session, calls)
  calls.clock = clock
  yield* Effect.forkScoped(clock.run())
  // Other fibers can make their calls while one waits.
  const advance: ClusterService["advance"] = (by) =>
    Effect.flatMap(
      perform(
        () => {},
        () => session.durationOf(durationText(by))
      ),
      (duration_ms) => clock.wait(duration_ms)
    )
  const random = yield* Random.withSeed(Random.Random, session.seed)
  return {
    cluster: { ...cluster, advance },
    context: context.pipe(
      Context.add(Clock.Clock, clock.service),
      Context.add(Scheduler.Scheduler, clock.scheduler),
      Context.add(Random.Random, random)
    )
  }
})
