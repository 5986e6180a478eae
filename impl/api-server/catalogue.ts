/**
 * The resources that one API server serves: its built-in ones, and those of the established CustomResourceDefinitions
 * in its watch cache. The cacher of a custom resource starts with the first request for it.
 *
 * Deviates: A request for a custom resource waits until the names of a new definition have been judged; Kubernetes
 * answers 404 meanwhile. A watch needs no definition and outlives it, so controllers never stop an informer. A creation
 * reads the definition from etcd, not from a cache, to see whether it is terminating. (row definition-delay)
 */
import { Effect } from "effect"
import type { Base } from "#impl/api-server/base.ts"
import type { Cacher } from "#impl/api-server/cacher.ts"
import { keyFor } from "#impl/api-server/codec.ts"
import { builtIn } from "#impl/api-server/registry.ts"
import { selectableFieldsOf, servedBy } from "#impl/api-server/registry/custom.ts"
import type { Served } from "#impl/api-server/registry/strategy.ts"
import { ApiFailed, forbiddenTo, internalError, noSuchPath } from "#impl/api-server/status.ts"
import type { Request } from "#impl/ports/api.ts"
import type { Resource } from "#model/kinds.ts"
import { definitions, isCustom } from "#model/kinds/catalogue.ts"
import { establishingPoll_ms } from "#model/limits/api-server.ts"
import { asDefinition, type Definition, isEstablished } from "#model/objects/custom-resource-definition.ts"
import { deprecationOf } from "#model/objects/warnings.ts"
import { cachedNamed } from "#impl/api-server/admission/cached.ts"
import type { CustomFields } from "#impl/api-server/selectors.ts"

const missing = (): Effect.Effect<never, ApiFailed> => Effect.fail(new ApiFailed({ status: noSuchPath }))

export class Catalogue {
  readonly #base: Base
  readonly #start: (resource: Resource) => Cacher
  /** The definition that the last request for each resource found. Requests in flight still need a deleted one. */
  readonly #definitions = new Map<string, Definition>()

  readonly #release: string | undefined

  constructor(base: Base, start: (resource: Resource) => Cacher, release?: string) {
    this.#release = release
    this.#base = base
    this.#start = start
  }

  /** Fails with 404 unless the resource is served. Undefined for a served built-in resource, which needs no wait. */
  open({ resource, verb }: Request, deadline_ms: number): Effect.Effect<void, ApiFailed> | undefined {
    const { cachers } = this.#base
    if (!isCustom(resource)) return Object.hasOwn(cachers, resource) ? undefined : missing()
    if (!Object.hasOwn(cachers, definitions)) return missing()
    return Effect.gen({ self: this }, function*() {
      if (verb !== "watch") {
        const cached = cachers[definitions].cache.get(keyFor(definitions, "", resource))
        const definition = verb !== "create" && cached !== undefined && isEstablished(asDefinition(cached))
          ? asDefinition(cached) : yield* this.#established(resource, deadline_ms)
        if (verb === "create" && definition.metadata.deletionTimestamp !== undefined) {
          return yield* new ApiFailed({ status:
            forbiddenTo(resource, "", "create not allowed while custom resource definition is terminating") })
        }
        this.register(definition)
      }
      const cacher = this.#cacherOf(resource)
      if (!cacher.cache.isReady) yield* cacher.waitUntil(1)
    })
  }

  #cacherOf(resource: Resource): Cacher {
    return (this.#base.cachers as Record<string, Cacher>)[resource] ??= this.#start(resource)
  }

  /** Reads from etcd, since another server may just have stored the definition. */
  #established(resource: Resource, deadline_ms: number): Effect.Effect<Definition, ApiFailed> {
    return Effect.gen({ self: this }, function*() {
      const { process, storage } = this.#base
      while (process.monotonic_ms() < deadline_ms) {
        const found = asDefinition(yield* Effect.catchTag(storage.get(definitions, "", resource, deadline_ms),
          "ApiFailed", (failure) => failure.status.code === 404 ? missing() : Effect.fail(failure)))
        if (isEstablished(found)) return found
        if (found.status?.conditions !== undefined) return yield* missing()
        yield* Effect.sleep(establishingPoll_ms)
      }
      return yield* new ApiFailed({ status: internalError(`the definition of ${resource} is not established yet`) })
    })
  }

  /** Makes the definition's resource available to `of`, and starts its cacher. */
  register(definition: Definition): void {
    this.#definitions.set(definition.metadata.name, definition)
    this.#cacherOf(definition.metadata.name as Resource)
  }

  /** Of a resource that has been opened; undefined for a built-in one. */
  definitionOf(resource: Resource): Definition | undefined {
    return this.#definitions.get(resource)
  }

  /** The warnings of a deprecated kind. For a custom one, they are those of the version in the URL. */
  warningsFor({ apiVersion, resource }: Request): ReadonlyArray<string> {
    if (!isCustom(resource)) return deprecationOf(resource, this.#release)
    if (apiVersion === undefined || !this.#definitions.has(resource)) return []
    return this.of(resource, { apiVersion }).kind.warnings ?? []
  }

  /** Undefined for a built-in resource. A watch does not register its definition, so this reads the cache. */
  selectableFields({ apiVersion, resource }: Request): CustomFields | undefined {
    if (!isCustom(resource)) return undefined
    const cached = (): Definition | undefined => cachedNamed(this.#base.cachers, definitions, resource)
    const first = cached() ?? this.definitionOf(resource)
    return first && selectableFieldsOf(() => cached() ?? first, apiVersion)
  }

  /** The kind and strategy of a resource that has been opened, for an object in the version that it declares. */
  of(resource: Resource, object?: { readonly apiVersion?: unknown }): Served {
    if (!isCustom(resource)) return builtIn(resource, this.#release)
    return servedBy(this.#definitions.get(resource)!, object?.apiVersion)
  }
}
