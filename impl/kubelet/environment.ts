/**
 * Checks that the ConfigMaps and Secrets of a container's environment exist before the container is created.
 * Source: makeEnvironmentVariables in pkg/kubelet/kubelet_pods.go; util/manager/watch_based_manager.go, v1.36.
 * Deviates: The kubelet fetches the ConfigMaps and Secrets of a container's environment instead of watching them.
 * Without a response it uses the version that it last fetched for the pod, as it would use the cache of a watch.
 * Programs do not read these objects. (row requests-of-kubelet)
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import type { Worker } from "#impl/kubelet/worker.ts"
import type { Process } from "#impl/ports.ts"
import { objectCacheSync_ms } from "#model/limits/kubelet.ts"
import type { Container } from "#model/objects/pod.ts"
import { environmentReferences, problemWith, type Reference, type Referenced } from "#model/objects/pod/references.ts"

/** By resource and name; undefined for an object that was not found. */
type Fetched = Map<string, Referenced | undefined>
const keyOf = ({ name, resource }: Reference): string => `${resource}/${name}`

export class Environment {
  readonly #process: Process["Service"]
  readonly #client: Client["Service"]
  readonly #fetched = new WeakMap<Worker, Fetched>()

  constructor(process: Process["Service"], client: Client["Service"]) {
    this.#process = process
    this.#client = client
  }

  /** Returns the message of the CreateContainerConfigError, or undefined if the container can be created. */
  problem(worker: Worker, container: Container): Effect.Effect<string | undefined> {
    return Effect.gen({ self: this }, function*() {
      const { namespace } = worker.pod!.metadata
      const fetched: Fetched = this.#fetched.get(worker) ?? new Map()
      this.#fetched.set(worker, fetched)
      const requested = new Set<string>()
      for (const reference of environmentReferences(container)) {
        const key = keyOf(reference)
        if (!requested.has(key)) yield* this.#fetch(reference, namespace, fetched)
        requested.add(key)
        const problem = fetched.has(key) ? problemWith(reference, namespace, fetched.get(key))
          : `failed to sync ${reference.resource.slice(0, -1)} cache: timed out waiting for the condition`
        if (problem !== undefined) return problem
      }
      return undefined
    })
  }

  /** A response that arrives after the wait is kept for the next attempt. */
  #fetch(reference: Reference, namespace: string, fetched: Fetched): Effect.Effect<void> {
    const done = this.#process.cell<void>()
    const timer = this.#process.after(objectCacheSync_ms, () => done.succeed(undefined))
    const store = (object: Referenced | undefined): void => {
      fetched.set(keyOf(reference), object)
      timer.cancel()
      done.succeed(undefined)
    }
    this.#process.fork(Effect.match(this.#client.get(reference.resource, namespace, reference.name),
      { onSuccess: store, onFailure: ({ _tag }) => _tag === "NotFound" ? store(undefined) : undefined }))
    return done.await
  }
}
