/**
 * Tells controllers which resources the cluster serves, including custom ones.
 *
 * Source: cmd/kube-controller-manager/app/core.go; pkg/controller/garbagecollector/garbagecollector.go Sync, v1.36.
 * Deviates: Controllers remember a deleted CustomResourceDefinition until their process ends.
 * (row deleted-kind-remembered)
 * Deviates: In a cluster that serves users' programs, controllers discover a resource at once instead of polling.
 * (row discovery-without-delay)
 */
import { Effect } from "effect"
import type { Services } from "#impl/controller.ts"
import { untilNextPass_ms } from "#impl/passes.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { builtInResourceOf, definitions, isNamespaced } from "#model/kinds/catalogue.ts"
import { discoveryPeriod_ms } from "#model/limits/controllers/garbage-collector.ts"
import { asDefinition, type Definition, isEstablished } from "#model/objects/custom-resource-definition.ts"

export interface Mapping {
  readonly resource: Resource
  readonly namespaced: boolean
}

export interface DiscoveryParts {
  readonly discoversAtOnce?: boolean | undefined
}

/**
 * Calls `found` with each established definition at the start, and in each later poll with those that have changed.
 * `isNew` is true once for each resource.
 */
export const watchDefinitions = (
  { informers, process }: Services, { discoversAtOnce = false }: DiscoveryParts,
  found: (mapping: Mapping, isNew: boolean, definition: Definition) => void
): void => {
  const informer = informers.of(definitions)
  const known = new Set<string>()
  const discover = (object: object | undefined): void => {
    if (object === undefined) return
    const definition = asDefinition(object)
    const { metadata: { name }, spec: { scope } } = definition
    if (!isEstablished(definition)) return
    const isNew = !known.has(name)
    known.add(name)
    found({ resource: name as Resource, namespaced: scope === "Namespaced" }, isNew, definition)
  }
  let firstPoll_ms: number | undefined
  const changed = (object: ApiObject): void => {
    if (firstPoll_ms === undefined) return discover(object)
    process.after(untilNextPass_ms(process, discoveryPeriod_ms, firstPoll_ms), () =>
      discover(informer.get(object.metadata.name)))
  }
  informer.addHandlers({ added: changed, updated: (_, object) => changed(object) })
  if (!discoversAtOnce) process.fork(Effect.map(informer.synced, () => void (firstPoll_ms = process.monotonic_ms())))
}

interface Kind {
  readonly apiVersion: string
  readonly kind: string
}

/** Maps kinds to resources, as client-go's RESTMapper does. */
export class Mapper {
  readonly #custom = new Map<string, Mapping>()

  /** Returns true if the definition takes its kind from another resource. */
  add(mapping: Mapping, { spec: { group, names, versions } }: Definition): boolean {
    const kinds = versions.map(({ name }) => ({ apiVersion: `${group}/${name}`, kind: names.kind }))
    const hasMoved = kinds.some((kind) => this.hasMoved(kind, mapping.resource))
    for (const { apiVersion, kind } of kinds) this.#custom.set(`${apiVersion}/${kind}`, mapping)
    return hasMoved
  }

  /** True if another custom resource than this one has the kind now. */
  hasMoved({ apiVersion, kind }: Kind, from: Resource): boolean {
    return this.#custom.size > 0 && (this.#custom.get(`${apiVersion}/${kind}`)?.resource ?? from) !== from
  }

  /** Undefined if the kind is unknown. */
  of({ apiVersion, kind }: Kind): Mapping | undefined {
    const resource = builtInResourceOf(apiVersion, kind)
    return resource === undefined ? this.#custom.get(`${apiVersion}/${kind}`)
      : { resource, namespaced: isNamespaced(resource) }
  }
}
