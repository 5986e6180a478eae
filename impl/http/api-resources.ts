/** The resources that a cluster serves over HTTP: one entry for each group, version and plural. */
import type { Resource } from "#model/kinds.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import { type Definition, isEstablished, type Version } from "#model/objects/custom-resource-definition.ts"

type Fields = Readonly<Record<string, unknown>>

/** Converts between a served version of a kind and the stored one. No function changes apiVersion. */
export interface View {
  readonly storedVersion: string
  readonly fromStored: (object: Fields) => Fields
  /** Takes an object or a merge patch, which has not been validated. */
  readonly toStored: (given: Fields) => Fields
  /** Converts a JSON pointer. Throws Refusal. */
  readonly pointer: (given: string) => string
  readonly fieldSelector: (given: string) => string
}

export interface ApiResource {
  /** The identifier in requests: the plural of a built-in kind, or "plural.group". */
  readonly resource: Resource
  readonly group: string
  readonly version: string
  readonly plural: string
  readonly kind: string
  readonly listKind: string
  readonly singular: string
  readonly shortNames: ReadonlyArray<string>
  readonly namespaced: boolean
  readonly subresources: ReadonlyArray<string>
  /** Of a built-in kind: the name of its schema in model/objects/schemas.json. */
  readonly schema?: string
  /** Of a built-in kind that is stored in another group or version. */
  readonly view?: View
  /** Of a custom resource: its definition, and this version in it. */
  readonly custom?: { readonly definition: Definition; readonly version: Version }
}

/** "v1", "apps/v1" */
export const groupVersionOf = ({ group, version }: Pick<ApiResource, "group" | "version">): string =>
  group === "" ? version : `${group}/${version}`

export const builtInApiResource = (resource: string): ApiResource => {
  const { group, kind, namespaced, schema, shortNames, singular, subresources, version } = builtInKind(resource)!
  return { resource: resource as Resource, group, version, plural: resource, kind, listKind: `${kind}List`, singular,
    shortNames, namespaced, subresources, schema }
}

/** The served versions of a definition; none until it is established. */
export const customApiResources = (definition: Definition): ReadonlyArray<ApiResource> => {
  const { metadata: { name }, spec: { group, names, scope, versions } } = definition
  const { kind, listKind = `${kind}List`, plural, shortNames = [], singular = kind.toLowerCase() } = names
  return !isEstablished(definition) ? [] : versions.filter(({ served }) => served).map((version) => ({
    resource: name as Resource, group, version: version.name, plural, kind, listKind, singular, shortNames,
    namespaced: scope === "Namespaced", custom: { definition, version },
    subresources: (["scale", "status"] as const).filter((one) => version.subresources?.[one] !== undefined)
  }))
}
