/**
 * The resources that one API server serves: its built-in ones, and those of the CustomResourceDefinitions in its watch
 * cache. The cacher of a custom resource starts with the first request for it.
 */
import { Effect } from "effect"
import type { Cacher } from "#impl/api-server/cacher.ts"
import { keyFor } from "#impl/api-server/codec.ts"
import { builtIn } from "#impl/api-server/registry.ts"
import { servedBy } from "#impl/api-server/registry/custom.ts"
import { asDefinition } from "#impl/api-server/registry/stored.ts"
import type { Served } from "#impl/api-server/registry/strategy.ts"
import { ApiFailed, internalError, noSuchPath } from "#impl/api-server/status.ts"
import type { Resource } from "#model/kinds.ts"
import { definitions, isCustom } from "#model/kinds/catalogue.ts"
import type { Definition } from "#model/objects/custom-resource-definition.ts"

export class Catalogue {
  readonly #cachers: Record<string, Cacher>
  readonly #start: (resource: Resource) => Cacher
  /** The definition that the last request for each resource found. Requests in flight still need a deleted one. */
  readonly #definitions = new Map<string, Definition>()

  constructor(cachers: Record<string, Cacher>, start: (resource: Resource) => Cacher) {
    this.#cachers = cachers
    this.#start = start
  }

  /** Fails with 404 unless the resource is served. Undefined for a served built-in resource, which needs no wait. */
  open(resource: Resource, deadline_ms: number): Effect.Effect<void, ApiFailed> | undefined {
    if (!isCustom(resource) && Object.hasOwn(this.#cachers, resource)) return undefined
    const missing = Effect.fail(new ApiFailed({ status: noSuchPath }))
    const cacher = this.#cachers[definitions]
    if (!isCustom(resource) || cacher === undefined) return missing
    const key = keyFor(definitions, "", resource)
    // Before it answers 404 the server brings its cache up to date, since another may just have stored the definition.
    const isFresh = cacher.cache.get(key) !== undefined ? Effect.succeed(true) : cacher.currentRevision(deadline_ms)
      .pipe(Effect.flatMap((revision) => cacher.waitUntil(revision)), Effect.orElseSucceed(() => false))
    return Effect.flatMap(isFresh, (isKnown) => {
      const found = cacher.cache.get(key)
      if (found === undefined) {
        return isKnown ? missing : Effect.fail(new ApiFailed({ status: internalError("discovery is out of date") }))
      }
      this.#definitions.set(resource, asDefinition(found))
      this.#cachers[resource] ??= this.#start(resource)
      return Effect.void
    })
  }

  /** The kind and strategy of a resource that has been opened, for an object in the version that it declares. */
  of(resource: Resource, object?: { readonly apiVersion?: unknown }): Served {
    return isCustom(resource) ? servedBy(this.#definitions.get(resource)!, object?.apiVersion) : builtIn(resource)
  }
}
