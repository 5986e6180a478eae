/**
 * The NamespaceLifecycle plugin: rejects creations in a missing or terminating namespace, and the deletion of system
 * namespaces. Spec: model/controllers/namespace.ts.
 *
 * Source: apiserver pkg/admission/plugin/namespace/lifecycle/admission.go, v1.36.
 */
import { Effect } from "effect"
import type { Base } from "#impl/api-server/base.ts"
import { keyFor } from "#impl/api-server/codec.ts"
import { ApiFailed, forbiddenTo } from "#impl/api-server/status.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { forceLiveLookup_ms, missingNamespaceWait_ms } from "#model/limits/api-server.ts"
import type { Namespace } from "#model/objects/namespace.ts"
import type { Status } from "#model/objects/status.ts"

const immortal: ReadonlySet<string> = new Set(["default", "kube-system", "kube-public"])

const fail = (status: Status): Effect.Effect<never, ApiFailed> => Effect.fail(new ApiFailed({ status }))

export class NamespaceLifecycle {
  readonly #base: Base
  /** For namespaces whose deletion this server was asked for: the monotonic time until which the cache is bypassed. */
  readonly #liveLookupUntil = new Map<string, number>()

  constructor(base: Base) {
    this.#base = base
  }

  #cached(name: string): Namespace | undefined {
    return this.#base.cachers.namespaces.cache.get(keyFor("namespaces", "", name)) as Namespace | undefined
  }

  #needsLiveLookup(name: string): boolean {
    const until_ms = this.#liveLookupUntil.get(name)
    if (until_ms === undefined) return false
    if (until_ms > this.#base.process.monotonic_ms()) return true
    this.#liveLookupUntil.delete(name)
    return false
  }

  create(
    resource: Resource, { metadata: { name, namespace = "" } }: ApiObject, deadline_ms: number
  ): Effect.Effect<void, ApiFailed> {
    const cachedNamespace = this.#cached(namespace)
    if (cachedNamespace !== undefined && cachedNamespace.status.phase !== "Terminating"
      && !this.#needsLiveLookup(namespace)) {
      return Effect.void
    }
    return Effect.gen({ self: this }, function* () {
      let found = cachedNamespace
      if (found === undefined) {
        yield* Effect.sleep(missingNamespaceWait_ms)
        found = this.#cached(namespace)
      }
      const isLive = found === undefined || (this.#needsLiveLookup(namespace) && found.status.phase === "Active")
      if (isLive) found = (yield* this.#base.storage.get("namespaces", "", namespace, deadline_ms)) as Namespace
      if (found!.status.phase !== "Terminating") return
      yield* fail(forbiddenTo(resource, name,
        `unable to create new content in namespace ${namespace} because it is being terminated`, [{
          reason: "NamespaceTerminating", field: "metadata.namespace",
          message: `namespace ${namespace} is being terminated`
        }]))
    })
  }

  remove(name: string): Effect.Effect<void, ApiFailed> {
    return Effect.suspend(() => {
      if (immortal.has(name)) return fail(forbiddenTo("namespaces", name, "this namespace may not be deleted"))
      this.#liveLookupUntil.set(name, this.#base.process.monotonic_ms() + forceLiveLookup_ms)
      return Effect.void
    })
  }
}
