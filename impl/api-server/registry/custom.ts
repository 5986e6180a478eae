/**
 * The kind and the strategy that a CustomResourceDefinition gives to its objects.
 *
 * Source: apiextensions-apiserver pkg/registry/customresource/{strategy,status_strategy}.go, v1.36.
 * Deviates: Requests name no version, so a custom object is returned in its stored version. Unless the cluster is
 * served, no conversion webhook is
 * called: with the strategy Webhook, an object is stored in the version in which it was written.
 */
import { unevaluatedRules, withRuleFailures } from "#impl/api-server/cel/rules.ts"
import { decodeBody, type Decoded } from "#impl/api-server/decode.ts"
import { storedStrategy, withoutStatus } from "#impl/api-server/registry/stored.ts"
import type { Served } from "#impl/api-server/registry/strategy.ts"
import type { ApiObject, Kind, Resource } from "#model/kinds.ts"
import { type Definition, schemaOf, storageVersionOf } from "#model/objects/custom-resource-definition.ts"
import { normalized, validateValue } from "#model/objects/custom-schema.ts"
import { equal } from "#model/objects/equality.ts"

const metaSchema = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta"

/** Uses the served version that `apiVersion` names, or else the storage version. */
export const servedBy = (definition: Definition, apiVersion: unknown): Served => {
  const { conversion, group, names, scope, versions } = definition.spec
  const storage = storageVersionOf(definition)
  const version = versions.find(({ name, served }) => served && `${group}/${name}` === apiVersion) ?? storage
  const schema = schemaOf(version)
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
  const counted = (object: ApiObject): object =>
    ({ ...hasStatus ? withoutStatus(object) : object, apiVersion: "", metadata: {} })
  const withStatusOf = (object: ApiObject, source: ApiObject): ApiObject =>
    ({ ...withoutStatus(object), ..."status" in source ? { status: source.status } : {} }) as ApiObject
  const common = storedStrategy(kind, { validate: (object: ApiObject, existing?: ApiObject) =>
    withRuleFailures(schema, validateValue(schema, object), object, existing) })
  const converted = (object: ApiObject): ApiObject => conversion?.strategy === "Webhook" ? object
    : normalized(schemaOf(storage), { ...object, apiVersion: `${group}/${storage.name}` }, []) as ApiObject
  return {
    resource: `${names.plural}.${group}` as Resource, kind: { ...kind, decode, customSchema: schema,
      warnings: unevaluatedRules(schema) },
    scale: version.subresources?.scale,
    strategy: {
      ...common, allowsUnconditionalUpdate: false,
      prepareForCreate: (object) => hasStatus ? withoutStatus(object) : object,
      isWhole: true, converted,
      prepareForUpdate: (given, existing) => {
        const next = hasStatus ? withStatusOf(given, existing) : given
        return equal(counted(converted(next)), counted(converted(existing))) ? next
          : { ...next, metadata: { ...next.metadata, generation: existing.metadata.generation! + 1 } } as ApiObject
      },
      ...hasStatus ? { status: { ...common.status!, prepare: (given, existing) => withStatusOf(existing, given) } } : {}
    }
  }
}
