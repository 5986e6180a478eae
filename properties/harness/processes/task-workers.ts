/** Worker processes that each perform one task at a time for their parent. */
import { Deferred, Effect, Scope } from "effect"
import { describeExit } from "#harness/processes/child.ts"
import { stopSignal, whenAborted } from "#harness/processes/signals.ts"
import { Stalled } from "#harness/processes/stall.ts"
import { stuckWorkerCode } from "#harness/processes/stuck-callback.ts"
import { listenToParent, sendToParent, type WorkerOptions, workerProcess } from "#harness/processes/worker.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { type OutletState, outletState, restoreOutlet } from "#harness/processes/outlet.ts"

type Request<Setup, Task> =
  | { readonly type: "setup"; readonly setup: Setup; readonly outlet: OutletState }
  | { readonly type: "task"; readonly id: number; readonly task: Task }
  | { readonly type: "stop" }

type Reply<Result> = { readonly id: number } & (
  | { readonly type: "result"; readonly result: Result }
  | { readonly type: "badInput" | "stalled" | "defect"; readonly message: string }
)

/**
 * After the signal aborts, the result is what the worker has by then, or undefined if it does not respond soon. It is
 * also undefined after `onLost`.
 */
type Delegate<Task, Result> = (task: Task, signal: AbortSignal) => Effect.Effect<Result | undefined, BadInput>

interface TaskWorkerOptions extends Omit<WorkerOptions<unknown>, "onMessage"> {
  readonly count: number
  /** Each worker receives this before its first task. */
  readonly setup: unknown
  /** Called if a signal has ended a worker that has a task. The caller's results are then incomplete. */
  readonly onLost: (reason: string) => void
}

const stoppedReply_max_ms = 400

const resultOf = <Result>(reply: Reply<Result>): Effect.Effect<Result, BadInput> => {
  if (reply.type === "result") return Effect.succeed(reply.result)
  if (reply.type === "badInput") return Effect.fail(new BadInput({ message: reply.message }))
  return Effect.die(reply.type === "stalled" ? new Stalled(reply.message) : new Error(reply.message))
}

const taskWorker = <Task, Result>(
  options: TaskWorkerOptions
): Effect.Effect<Delegate<Task, Result>, never, Scope.Scope> =>
  Effect.gen(function* () {
    let id = 0
    let awaited = Deferred.makeUnsafe<Result, BadInput>()
    const onMessage = (reply: Reply<Result>): void => {
      if (reply.id === id) Deferred.doneUnsafe(awaited, resultOf(reply))
    }
    const worker = yield* workerProcess({ ...options, onMessage })
    const send: (request: Request<unknown, Task>) => void = worker.send
    send({ type: "setup", setup: options.setup, outlet: outletState() })
    const ended = Effect.flatMap(worker.ended, (status): Effect.Effect<undefined, BadInput> => {
      if (status.code === stuckWorkerCode) {
        return Effect.fail(new BadInput({ message: "a callback of one of your properties has not returned" }))
      }
      const reason = `a worker ended ${describeExit(status)} before its run did`
      if (status.signal === null) throw new Error(reason)
      options.onLost(reason)
      return Effect.succeed(undefined)
    })
    return (task: Task, signal: AbortSignal) =>
      Effect.suspend(() => {
        awaited = Deferred.makeUnsafe()
        send({ type: "task", id: ++id, task })
        const stopped = whenAborted(signal).pipe(
          Effect.map(() => send({ type: "stop" })),
          Effect.andThen(Effect.sleep(stoppedReply_max_ms)),
          Effect.as(undefined)
        )
        return Effect.raceAllFirst([Deferred.await(awaited), ended, stopped])
      })
  })

/** The caller may have `count` tasks open at a time. The worker that was last used goes first, as its code is warm. */
const taskWorkers = <Task, Result>(
  options: TaskWorkerOptions
): Effect.Effect<Delegate<Task, Result>, never, Scope.Scope> =>
  Effect.gen(function* () {
    const idle = yield* Effect.replicateEffect(taskWorker<Task, Result>(options), options.count)
    return (task: Task, signal: AbortSignal) =>
      Effect.acquireUseRelease(
        Effect.sync(() => idle.pop()!),
        (delegate) => delegate(task, signal),
        (delegate) => Effect.sync(() => void idle.push(delegate))
      )
  })

export type Play<Task, Result> = (task: Task, signal: AbortSignal) => Promise<Result>

export interface Pool<Task, Result> extends Omit<TaskWorkerOptions, "args" | "count"> {
  /** The value of --worker, by which a worker finds its `performTasks`. */
  readonly name: string
  readonly jobs: number
  /** Performs a task in this process. A single job needs no worker. */
  readonly playHere: Play<Task, Result>
}

/**
 * `use` may have `jobs` tasks open at a time. The workers start at its first task. A task whose worker does not reply
 * counts as stopped at its start. A task rejects with BadInput or Stalled, as it does in this process.
 */
export const withWorkers = <Task, Result, Value>(
  { jobs, name, playHere, ...options }: Pool<Task, Result>,
  use: (play: Play<Task, Result>) => Promise<Value>
): Promise<Value> => {
  if (jobs === 1) return use(playHere)
  const workers = taskWorkers<Task, Result>({ ...options, args: ["check", "--worker", name], count: jobs })
  const useWorkers = (scope: Scope.Scope): Promise<Value> => {
    let started: Promise<Delegate<Task, Result>> | undefined
    return use(async (task, signal) => {
      const delegate = await (started ??= Effect.runPromise(Scope.provide(workers, scope)))
      const result = signal.aborted ? undefined : await Effect.runPromise(delegate(task, signal))
      return result ?? playHere(task, AbortSignal.abort())
    })
  }
  return Effect.runPromise(Effect.scopedWith((scope) => Effect.promise(() => useWorkers(scope))))
}

const replyTo = async <Result>(id: number, work: Promise<Result>): Promise<Reply<Result>> => {
  try {
    return { id, type: "result", result: await work }
  } catch (error) {
    if (error instanceof BadInput) return { id, type: "badInput", message: error.message }
    if (error instanceof Stalled) return { id, type: "stalled", message: error.message }
    return { id, type: "defect", message: (error as Error).stack ?? String(error) }
  }
}

/** The worker's side. `prepare` turns the setup into the function for a task. Ends when the parent is gone. */
export const performTasks = <Setup, Task, Result>(
  prepare: (setup: Setup) => Promise<(task: Task, signal: AbortSignal) => Promise<Result>>
): Effect.Effect<void> =>
  Effect.gen(function* () {
    // Ctrl-C reaches the whole process group, but the parent decides what stops: it may still need traces.
    yield* stopSignal
    let prepared: ReturnType<typeof prepare>
    let stop = new AbortController()
    const parentIsGone = yield* listenToParent((request: Request<Setup, Task>) => {
      if (request.type === "setup") restoreOutlet(request.outlet)
      if (request.type === "stop") return stop.abort()
      if (request.type === "setup") {
        prepared = prepare(request.setup)
        // The reply to each task reports a failure.
        return void prepared.catch(() => {})
      }
      stop = new AbortController()
      const { signal } = stop
      const work = prepared.then((perform) => perform(request.task, signal))
      void replyTo(request.id, work).then(sendToParent)
    })
    yield* whenAborted(parentIsGone)
    stop.abort()
  }).pipe(Effect.scoped)
