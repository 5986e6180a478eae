/**
 * controller/custom: the process that runs a user's controller, as controller-runtime's manager does. It installs the
 * definitions, fills the caches, and reconciles keys from a work queue.
 *
 * Deviates: A custom controller has one instance, without leader election, and no periodic resync. No verdict rests on
 * this, because such a controller is the user's own code, and runs only in the simulator.
 */
import { Effect, Result } from "effect"
import { Client, make as makeClient } from "#impl/client.ts"
import { reasonOf } from "#impl/client/errors.ts"
import { withRateLimit } from "#impl/client/rate-limit.ts"
import { type Controller, namesOf, type ReconcileResult, watchedBy } from "#impl/controller/custom/definition.ts"
import {
  ApiError, apiErrorOf, type Cache, cacheOf, Call, clientOf, copied, type Key, keyOfText, textOfKey
} from "#impl/controller/custom/requests.ts"
import { type Informer, make as makeInformers } from "#impl/informer.ts"
import type { Journal } from "#impl/journal.ts"
import { type Draws, type Network, Process } from "#impl/ports.ts"
import { make as makeQueue, run as runQueue, type WorkQueue } from "#impl/work-queue.ts"
import type { GivenObject, Resource } from "#model/kinds.ts"
import { definitions, type OpenObject } from "#model/kinds/catalogue.ts"
import { controllerBurst, controllerRate_per_s } from "#model/limits/client.ts"
import { asDefinition, isEstablished } from "#model/objects/custom-resource-definition.ts"

/** The start of the reason with which the process exits after an exception in the user's code. */
export const threw = "threw "

/** Receives what the journal leaves out. */
export interface Observer {
  /** The process exits because of this exception. */
  readonly threw?: (error: unknown) => void
  /** A reconcile has ended, with this error if it did not catch one. */
  readonly reconciled?: (key: string, error: ApiError | undefined) => void
  /** A cache has received a change. A creation has no `before`, and a removal has no `after`. */
  readonly changed?: (before: OpenObject | undefined, after: OpenObject | undefined) => void
  /** The caches are filled. The harness may call `enqueue` to add keys to this incarnation's work queue. */
  readonly started?: (enqueue: (keysOf: (cache: Cache) => ReadonlyArray<Key>) => void) => void
}
export interface Hosted extends Observer {
  readonly controller: Controller
}

const installRetry_ms = 200 // ASSUMED
const requeueAfter_min_ms = 1 // ASSUMED: simulated time must pass between two reconciles.

/** Runs `work`. An exception ends the process, as a panic does in Go, with a reason that has no stack. */
const exitingOnException = <A, E>(
  work: Effect.Effect<A, E>, process: Process["Service"], hosted: Hosted, where: string
): Effect.Effect<A, E> => Effect.catchDefect(work, (error) => {
  hosted.threw?.(error)
  const text = error instanceof Error ? `${error.name}: ${error.message}` : JSON.stringify(error) ?? String(error)
  return process.exit(`${threw}in ${where}: ${text.split("\n")[0]!}`)
})

/** Creates the definition unless it exists, and waits until it is established. */
const install = Effect.fnUntraced(function*(client: Client["Service"], definition: object) {
  const { name } = asDefinition(definition).metadata
  for (;;) {
    const result = yield* Effect.result(Effect.catchTag(client.get(definitions, "", name), "NotFound",
      () => client.create(definitions, copied(definition) as GivenObject)))
    if (Result.isSuccess(result) && isEstablished(asDefinition(result.success))) return
    if (Result.isFailure(result) && ["Invalid", "BadRequest"].includes(reasonOf(result.failure))) {
      throw apiErrorOf(result.failure)
    }
    yield* Effect.sleep(installRetry_ms)
  }
})

/** The key of the object's controller, if that is of the reconciled resource. */
const ownerKeys = ({ definitions: given = [], for: reconciled }: Controller) => {
  const { group, kind, namespaced } = namesOf(reconciled, given)!
  return ({ metadata: { namespace, ownerReferences = [] } }: OpenObject): ReadonlyArray<Key> => ownerReferences
    .filter((owner) => owner.controller === true && owner.kind === kind
      && owner.apiVersion.slice(0, Math.max(0, owner.apiVersion.indexOf("/"))) === group)
    .map(({ name }) => namespaced ? { namespace, name } : { name })
}

interface Running {
  readonly hosted: Hosted
  readonly process: Process["Service"]
  readonly client: Client["Service"]
  readonly queue: WorkQueue
  readonly cache: Cache
  readonly memory: unknown
}

const addHandlers = (
  { cache, hosted, process, queue }: Running, informers: ReadonlyMap<string, Informer<OpenObject>>
): void => {
  const { controller } = hosted
  const watch = (resource: string, keysOf: (object: OpenObject) => ReadonlyArray<Key>): void => {
    const changed = (...versions: ReadonlyArray<OpenObject>): void => {
      try {
        for (const key of versions.flatMap(keysOf).map(textOfKey)) queue.add(key)
      } catch (error) {
        process.fork(exitingOnException(Effect.die(error), process, hosted, `the watch of ${resource}`))
      }
    }
    informers.get(resource)!.addHandlers({
      added: (object) => changed(object), updated: (before, object) => changed(before, object),
      deleted: (object) => changed(object)
    })
  }
  const { changed } = hosted
  for (const informer of changed === undefined ? [] : informers.values()) {
    informer.addHandlers({
      added: (object) => changed!(undefined, object), updated: changed!,
      deleted: (object) => changed!(object, undefined)
    })
  }
  watch(controller.for, ({ metadata }) => [metadata])
  for (const resource of controller.owns ?? []) watch(resource, ownerKeys(controller))
  for (const [resource, keysOf] of Object.entries(controller.watches ?? {})) {
    watch(resource, (object) => keysOf(copied(object), cache))
  }
}

/** Drives the user's generator: sends each request that it yields, and resumes it with the response. */
const drive = Effect.fnUntraced(function*({ cache, client, hosted, memory, process }: Running, key: string) {
  const unsent = new Set<Call>()
  const steps = hosted.controller.reconcile(keyOfText(key),
    { cache, client: clientOf(hosted.controller.name, unsent), memory, now_ms: () => process.wall_ms() })
  let resume = (): IteratorResult<unknown, ReconcileResult | void> => steps.next()
  for (;;) {
    let step
    try {
      step = resume()
    } catch (error) {
      if (error instanceof ApiError) return error
      throw error
    }
    if (step.done === true) {
      const [call] = unsent
      if (call === undefined) return step.value ?? {}
      throw new TypeError(`${call.request.verb} ${call.request.resource} was never sent: put yield* before the call`)
    }
    if (!(step.value instanceof Call)) throw new TypeError("only calls of the client can be yielded, with yield*")
    const result = yield* Effect.result(client.send(step.value.request))
    resume = () => Result.isSuccess(result) ? steps.next(result.success) : steps.throw(apiErrorOf(result.failure))
  }
})

/** Fails if the key is to be retried after a back-off. */
const reconcile = (running: Running, key: string): Effect.Effect<void, "retry"> => {
  const { hosted, process, queue } = running
  return exitingOnException(Effect.flatMap(drive(running, key), (result) => {
    hosted.reconciled?.(key, result instanceof ApiError ? result : undefined)
    if (result instanceof ApiError) return Effect.fail("retry" as const)
    const { requeue = false, requeueAfter_ms = 0 } = result
    if (!Number.isFinite(requeueAfter_ms)) throw new TypeError(`requeueAfter_ms is ${requeueAfter_ms}, not a number`)
    if (requeueAfter_ms <= 0) return requeue ? Effect.fail("retry" as const) : Effect.void
    return Effect.sync(() => queue.addAfter(key, Math.max(requeueAfter_min_ms, requeueAfter_ms)))
  }), process, hosted, `the reconcile of ${key}`)
}

export const program = (hosted: Hosted): Effect.Effect<never, never, Process | Network | Journal | Draws> =>
  Effect.gen(function*() {
    const { controller } = hosted
    const process = yield* Process
    const client = yield* makeClient(`${controller.name}-controller`)
    for (const definition of controller.definitions ?? []) {
      yield* exitingOnException(install(client, definition), process, hosted, "the installation of its definitions")
    }
    const shared = yield* Effect.provideService(makeInformers(), Client, client)
    const memory = yield* exitingOnException(Effect.sync(() => controller.memory?.()), process, hosted, "memory()")
    const queue = yield* makeQueue(`${controller.name}-controller`)
    const informers = new Map(watchedBy(controller).map((resource) =>
      [resource, shared.of(resource as Resource) as unknown as Informer<OpenObject>]))
    const running: Running = { hosted, process, queue, memory, cache: cacheOf(informers),
      client: withRateLimit(client, process, controllerRate_per_s, controllerBurst) }
    addHandlers(running, informers)
    for (const informer of informers.values()) yield* informer.synced
    hosted.started?.((keysOf) => void process.after(0, () => {
      for (const key of keysOf(running.cache)) queue.add(textOfKey(key))
    }))
    yield* runQueue(queue, controller.workers ?? 1, (key) => reconcile(running, key))
    return yield* Effect.never
  })
