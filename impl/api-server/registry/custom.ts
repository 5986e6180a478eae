/**
 * The kind and the strategy that a CustomResourceDefinition gives to its objects.
 *
 * Source: apiextensions-apiserver pkg/registry/customresource/{strategy,status_strategy}.go, v1.36.
 * Deviates: A custom object is stored and returned in the version in which it was created, and has no scale
 * subresource.
 */
import { decodeBody, type Decoded } from "#impl/api-server/decode.ts"
import { storedStrategy, withoutStatus } from "#impl/api-server/registry/stored.ts"
import type { Served } from "#impl/api-server/registry/strategy.ts"
import type { ApiObject, Kind, Resource } from "#model/kinds.ts"
import type { Definition } from "#model/objects/custom-resource-definition.ts"
import { type CustomSchema, normalized, validateValue } from "#model/objects/custom-schema.ts"
import { equal } from "#model/objects/equality.ts"

const metaSchema = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta"

/** Uses the served version that `apiVersion` names, or else the storage version. */
export const servedBy = ({ spec: { group, names, scope, versions } }: Definition, apiVersion: unknown): Served => {
  const version = versions.find(({ name, served }) => served && `${group}/${name}` === apiVersion)
    ?? versions.find(({ storage }) => storage)!
  const schema = version.schema!.openAPIV3Schema as CustomSchema
  const hasStatus = version.subresources?.status !== undefined
  const kind: Kind = {
    group, version: version.name, kind: names.kind, singular: names.singular ?? names.kind.toLowerCase(),
    shortNames: names.shortNames ?? [], namespaced: scope === "Namespaced", subresources: hasStatus ? ["status"] : [],
    generations: "fixed", selectableFields: [], chart: "api-server.object", schema: "", guaranteed: []
  }
  const decode = (body: unknown): Decoded => {
    const meta = decodeBody(metaSchema, (body as { readonly metadata?: unknown }).metadata ?? {})
    const unknown = meta.unknown.map((path) => `metadata.${path}`)
    const object = normalized(schema, { ...body as object, metadata: meta.object }, unknown)
    return { object, unknown, wrong: meta.wrong }
  }
  const counted = (object: ApiObject): object => ({ ...hasStatus ? withoutStatus(object) : object, metadata: {} })
  const withStatusOf = (object: ApiObject, source: ApiObject): ApiObject =>
    ({ ...withoutStatus(object), ..."status" in source ? { status: source.status } : {} }) as ApiObject
  const common = storedStrategy(kind, (object) => validateValue(schema, object))
  return {
    resource: `${names.plural}.${group}` as Resource, kind: { ...kind, decode },
    strategy: {
      ...common, allowsUnconditionalUpdate: false,
      prepareForCreate: (object) => hasStatus ? withoutStatus(object) : object,
      isWhole: true,
      prepareForUpdate: (given, existing) => {
        const next = hasStatus ? withStatusOf(given, existing) : given
        return equal(counted(next), counted(existing)) ? next
          : { ...next, metadata: { ...next.metadata, generation: existing.metadata.generation! + 1 } } as ApiObject
      },
      ...hasStatus ? { status: { ...common.status!, prepare: (given, existing) => withStatusOf(existing, given) } } : {}
    }
  }
}
