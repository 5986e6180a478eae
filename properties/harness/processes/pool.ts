/** Runs tasks with bounded concurrency. */
import { Effect } from "effect"

/**
 * Runs `width` tasks at a time, and returns their results in the order of the tasks. It takes a task from the iterable
 * only when it can start it, so a generator may decide from earlier results whether there is another. The first
 * failure interrupts the running tasks, and waits for their finalizers.
 */
export const pool = <A, E, R>(
  width: number,
  tasks: Iterable<Effect.Effect<A, E, R>>
): Effect.Effect<ReadonlyArray<A>, E, R> =>
  Effect.suspend(() => {
    const remaining = tasks[Symbol.iterator]()
    const results: Array<A> = []
    let started = 0
    const lane = Effect.gen(function* () {
      for (let task = remaining.next(); task.done !== true; task = remaining.next()) {
        const index = started++
        results[index] = yield* task.value
      }
    })
    const lanes = Array.from({ length: width }, () => lane)
    return Effect.as(Effect.all(lanes, { concurrency: "unbounded", discard: true }), results)
  })

/** Like `Effect.promise`, but an interruption also waits until the function has cleaned up and returned. */
export const abortable = <A>(work: (interrupted: AbortSignal) => Promise<A>): Effect.Effect<A> =>
  Effect.callback((resume, interrupted) => {
    const settled = work(interrupted).then(
      (value) => resume(Effect.succeed(value)),
      (error: unknown) => resume(Effect.die(error))
    )
    return Effect.promise(() => settled)
  })
