/**
 * Effect's Clock on the cluster's time. Time passes during a call of the cluster, and when every fiber of the program
 * waits. The program's fibers get a scheduler that counts their tasks, so that the clock knows when none can run.
 */
import { type Clock, Duration, Effect, Exit, Scheduler } from "effect"

/** What the clock needs of the cluster. */
export interface TimeSource<Failure> {
  readonly epoch_ms: number
  now_ms(): number
  /** True while a call of the program is in progress, which lets time pass by itself. */
  isBusy(): boolean
  /**
   * Advances the simulated time by at most `by_ms`. A step that is in progress may advance it further. Returns false if
   * the run is over.
   */
  advance(by_ms: number): Effect.Effect<boolean, Failure>
}

interface Timer<Failure> {
  readonly end_ms: number
  readonly resume: (outcome: Effect.Effect<void, Failure>) => void
}

/** The simulator's times are floating-point sums, so a timer's end may be missed by a rounding error. */
const tolerance_ms = 0.001

export class ClusterClock<Failure> {
  readonly scheduler: Scheduler.Scheduler
  readonly #source: TimeSource<Failure>
  /** In the order of their ends. Timers with the same end are in the order of their starts. */
  #timers: ReadonlyArray<Timer<Failure>> = []
  #tasks = 0
  /** The time that has passed since the end of the run. */
  #afterRun_ms = 0
  #onTimer: (() => void) | undefined

  constructor(source: TimeSource<Failure>) {
    this.#source = source
    this.scheduler = new Scheduler.MixedScheduler("async", (task) => {
      this.#tasks++
      const immediate = setImmediate(() => {
        this.#tasks--
        task()
      })
      return () => {
        this.#tasks--
        clearImmediate(immediate)
      }
    })
  }

  get #now_ms(): number {
    return this.#source.now_ms() + this.#afterRun_ms
  }

  get hasDueTimer(): boolean {
    return this.#timers.length > 0 && this.#timers[0]!.end_ms <= this.#now_ms + tolerance_ms
  }

  get service(): Clock.Clock {
    const millis = (): number => this.#source.epoch_ms + Math.floor(this.#now_ms + tolerance_ms)
    const nanos = (): bigint => BigInt(this.#source.epoch_ms) * 1_000_000n + BigInt(Math.round(this.#now_ms * 1e6))
    return {
      currentTimeMillisUnsafe: millis,
      currentTimeMillis: Effect.sync(millis),
      currentTimeNanosUnsafe: nanos,
      currentTimeNanos: Effect.sync(nanos),
      monotonicTimeNanosUnsafe: nanos,
      monotonicTimeNanos: Effect.sync(nanos),
      // A sleep has no error channel.
      sleep: (duration) => Effect.orDie(this.wait(Duration.toMillis(duration)))
    }
  }

  /** Fails if the run ends with an error before the time has passed. */
  wait(duration_ms: number): Effect.Effect<void, Failure> {
    if (duration_ms === Infinity) return Effect.never
    return Effect.callback((resume) => {
      const timer = { end_ms: this.#now_ms + Math.max(0, duration_ms), resume }
      this.#timers = [...this.#timers, timer].toSorted((a, b) => a.end_ms - b.end_ms)
      this.#onTimer?.()
      return Effect.sync(() => void (this.#timers = this.#timers.filter((other) => other !== timer)))
    })
  }

  /** Wakes the fibers whose time has come, one after the other, and waits until no fiber of the program can run. */
  readonly untilIdle: Effect.Effect<void> = Effect.callback((resume) => {
    const poll = (): void => {
      if (this.#tasks === 0 && !this.hasDueTimer) return resume(Effect.void)
      immediate = setImmediate(poll)
      if (this.#tasks === 0) this.#wakeFirst(Effect.void)
    }
    let immediate = setImmediate(poll)
    return Effect.sync(() => clearImmediate(immediate))
  })

  /** Lets time pass whenever the program only waits for it. It must not run on `scheduler`. */
  run(): Effect.Effect<never> {
    const untilTimer = Effect.callback<void>((resume) => {
      this.#onTimer = () => {
        this.#onTimer = undefined
        resume(Effect.void)
      }
    })
    const turn = Effect.gen({ self: this }, function* () {
      if (this.#timers.length === 0) yield* untilTimer
      yield* this.untilIdle
      const [first] = this.#timers
      if (first === undefined || this.#source.isBusy()) return
      const remaining_ms = first.end_ms - this.#now_ms
      const exit = yield* Effect.exit(this.#source.advance(Math.ceil(remaining_ms - tolerance_ms)))
      if (Exit.isFailure(exit)) this.#wakeFirst(Effect.failCause(exit.cause))
      else if (!exit.value) this.#afterRun_ms += remaining_ms
    })
    return Effect.forever(turn)
  }

  #wakeFirst(outcome: Effect.Effect<void, Failure>): void {
    const [first, ...others] = this.#timers
    this.#timers = others
    first?.resume(outcome)
  }
}
