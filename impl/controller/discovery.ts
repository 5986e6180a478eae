/**
 * Tells controllers which resources the cluster serves, including custom ones.
 *
 * Deviates: Controllers discover custom resources by watching CustomResourceDefinitions, and remember a deleted one
 * until their process ends. Kubernetes' controllers poll discovery every 30 s.
 */
import type { Informers } from "#impl/informer.ts"
import type { Resource } from "#model/kinds.ts"
import { builtInResourceOf, definitions, isNamespaced } from "#model/kinds/catalogue.ts"
import { asDefinition, type Definition, isEstablished } from "#model/objects/custom-resource-definition.ts"

export interface Mapping {
  readonly resource: Resource
  readonly namespaced: boolean
}

/** Calls `found` with every version of an established definition, and with `isNew` once for each resource. */
export const watchDefinitions = (
  informers: Informers["Service"], found: (mapping: Mapping, isNew: boolean, definition: Definition) => void
): void => {
  const known = new Set<string>()
  const changed = (object: object): void => {
    const definition = asDefinition(object)
    const { metadata: { name }, spec: { scope } } = definition
    if (!isEstablished(definition)) return
    const isNew = !known.has(name)
    known.add(name)
    found({ resource: name as Resource, namespaced: scope === "Namespaced" }, isNew, definition)
  }
  informers.of(definitions).addHandlers({ added: changed, updated: (_, object) => changed(object) })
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
